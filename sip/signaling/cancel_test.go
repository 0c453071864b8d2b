package signaling

import (
	"context"
	"errors"
	"testing"
)

func TestCancelSaysThatAnotherPhoneHasAnswered(t *testing.T) {
	e := serve(t, Config{}, newAnswering())
	elsewhere := Cancellation{Reason: Reason{Protocol: "SIP", Cause: 200, Text: "Call completed elsewhere"}}
	for cause, want := range map[error]string{elsewhere: `SIP;cause=200;text="Call completed elsewhere"`, context.Canceled: ""} {
		for _, ringsFirst := range []bool{true, false} {
			p, rings := newPeer(t, address0(e, "udp")), make(chan int, 1)
			ctx, cancel := context.WithCancelCause(t.Context())
			done := start(func() error {
				progress := func(status int, _ []byte) { rings <- status }
				_, _, err := e.Dial(ctx, DialRequest{Target: p.uri(""), Offer: []byte(testOffer), Progress: progress}, newRecorder())
				return err
			})
			invite := p.following("INVITE")
			if ringsFirst {
				p.respond(invite, 180, "")
				wait(t, rings, "the ringing")
			}
			cancel(cause)
			if !ringsFirst {
				p.respond(invite, 180, "")
			}
			m := p.following("CANCEL")
			p.respond(m, 200, "")
			p.respond(invite, 487, "")
			if err := wait(t, done, "the end"); !errors.Is(err, cause) || m.get("reason") != want {
				t.Errorf("after %q the CANCEL has the Reason %q: %v", cause, m.get("reason"), err)
			}
		}
	}
}

// The caller gives up while the first provisional response is being handled, so both events ask for the CANCEL.
func TestCancelIsSentOnce(t *testing.T) {
	e := serve(t, Config{}, newAnswering())
	p := newPeer(t, address0(e, "udp"))
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	done := make(chan error, 1)
	go func() {
		request := DialRequest{Target: p.uri(""), Offer: []byte(testOffer), Progress: func(int, []byte) { giveUp() }}
		_, _, err := e.Dial(ctx, request, newRecorder())
		done <- err
	}()
	invite := p.expectRequest("INVITE")
	p.respond(invite, 180, "")
	p.respond(p.expectRequest("CANCEL"), 200, "")
	p.respond(invite, 487, "")
	if err := wait(t, done, "the end"); !errors.Is(err, context.Canceled) {
		t.Errorf("Dial: %v", err)
	}
	e.tasks.callGroup.close()
	e.tasks.callGroup.wait() // for all CANCEL transactions
	if sent := e.Stats().Sent; sent[Outcome{Method: "CANCEL", Status: 200}] != 1 || sent[Outcome{Method: "CANCEL"}] != 0 {
		t.Errorf("want one CANCEL, and its response: %v", sent)
	}
}

func TestAnAnswerThatCrossesTheCancelCanBeKept(t *testing.T) {
	e := serve(t, Config{}, newAnswering())
	for _, keeps := range []bool{false, true} {
		p := newPeer(t, address0(e, "udp"))
		ctx, cancel := context.WithCancelCause(t.Context())
		done := start(func() error {
			progress := func(int, []byte) { cancel(Cancellation{Reason: NodeLost, KeepsAnswer: keeps}) }
			d, _, err := e.Dial(ctx, DialRequest{Target: p.uri(""), Offer: []byte(testOffer), Progress: progress}, newRecorder())
			if err == nil {
				d.Abandon()
			}
			return err
		})
		invite := p.following("INVITE")
		p.respond(invite, 180, "")
		p.respond(p.following("CANCEL"), 200, "")
		p.respond(invite, 200, testOffer)
		p.following("ACK")
		if !keeps {
			p.respond(p.following("BYE"), 200, "")
		}
		if err := wait(t, done, "the outcome"); (err == nil) != keeps {
			t.Errorf("with KeepsAnswer %v: %v", keeps, err)
		}
	}
}
