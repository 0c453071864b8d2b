package signaling

import (
	"context"
	"net/netip"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv"
)

func TestTheACKOfASuddenAnswerWaits(t *testing.T) {
	for _, until := range []string{"it is replicated", "the next request", "a takeover"} {
		t.Run(until, func(t *testing.T) {
			e := serve(t, Config{}, newAnswering())
			callee, dialled := newPeer(t, address0(e, "udp")), make(chan *Dialog, 1)
			held, release := context.WithCancel(t.Context())
			defer release()
			go func() {
				r := DialRequest{Target: callee.uri(""), Offer: []byte(testOffer), BeforeACK: func() { <-held.Done() }}
				d, _, _ := e.Dial(t.Context(), r, newRecorder())
				dialled <- d
			}()
			invite := callee.expectRequest("INVITE")
			callee.respond(invite, 200, testAnswer)
			d := wait(t, dialled, "the answer")
			defer d.Abandon()
			callee.ask("OPTIONS", "")
			for m := callee.next(); m.isRequest(); m = callee.next() {
				if m.method == "ACK" {
					t.Fatal("the ACK has not waited")
				}
			}
			switch until {
			case "it is replicated":
				release()
			case "the next request":
				go func() { _ = d.Hangup(t.Context(), NodeLost) }()
				defer func() { callee.respond(callee.expectRequest("BYE"), 200, "") }()
			case "a takeover":
				restored, err := serve(t, Config{}, newAnswering()).Restore(t.Context(), d.State(), newRecorder())
				if err == nil {
					err = restored.SendOwedACK(d.OwedACK())
				}
				if err != nil {
					t.Fatal(err)
				}
				defer restored.Abandon()
			}
			if got, want := callee.next().get("cseq"), strings.Replace(invite.get("cseq"), "INVITE", "ACK", 1); got != want {
				t.Errorf("the callee gets %s, want %s", got, want)
			}
		})
	}
}

func TestAByeFollowsACancelWithoutAResponse(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	pending, _ := ringing(t, "udp", newAnswering(), newRecorder())
	e := serve(t, Config{}, newAnswering())
	callee, result := newPeer(t, address0(e, "udp")), make(chan error, 1)
	pending.Peer = netip.MustParseAddrPort(callee.wire.addr())
	pending.Dialog.Peer, pending.Dialog.RemoteTarget = pending.Peer, callee.uri("")
	go func() { result <- e.Terminate(t.Context(), pending) }()
	callee.expectRequest("CANCEL")
	callee.respond(callee.expectRequest("BYE"), 200, "")
	if err := wait(t, result, "the end"); err != nil {
		t.Error(err)
	}
}
