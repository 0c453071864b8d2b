package signaling

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"
)

// before is a Handler that lets callers hear something before it answers.
func before(h *answering) Handler {
	return handlerFunc(func(_ context.Context, in *Invite) {
		d, err := in.Progress([]byte(testAnswer), h.recorder)
		if err != nil {
			h.failed <- err
			return
		}
		h.dialogs <- d
	})
}

func (p *peer) prack(progress *message, body string) {
	p.ask("PRACK", body, fmt.Sprintf("RAck: %s %s", progress.get("rseq"), progress.get("cseq")))
}

// RFC 3262, and RFC 3311 in a dialog that is not answered.
func TestReliableEarlyMedia(t *testing.T) {
	h, clock := newAnswering(), clockwork.NewFakeClock()
	e := serve(t, Config{Clock: clock, T1: 500 * time.Millisecond}, before(h))
	p := newPeer(t, address0(e, "udp"))
	p.ask("INVITE", testOffer, "Require: 100rel")
	invite := p.cseq
	first := p.expect("INVITE", 183)
	if string(first.body) != testAnswer || !first.hasToken("require", "100rel") {
		t.Errorf("183 with %v and %q", first.fields, first.body)
	}
	advance(t, clock, 500*time.Millisecond)
	if again := p.expect("INVITE", 183); again.get("rseq") != first.get("rseq") {
		t.Errorf("the copy has RSeq %s, not %s", again.get("rseq"), first.get("rseq"))
	}
	d := wait(t, h.dialogs, "the dialog")
	if err := d.Answer(); err != nil {
		t.Fatal(err)
	}
	p.remote = tagOf(first.get("to"))
	p.ask("PRACK", "", "RAck: 7 1 INVITE")
	p.expect("PRACK", 481)
	p.ask("INFO", "1", "Content-Type: x/y")
	p.expect("INFO", 200) // a digit; and no 200 to the INVITE has come before it
	p.prack(first, testOffer)
	if m := p.expect("PRACK", 200); string(m.body) != testAnswer {
		t.Errorf("the offer in the PRACK got %q", m.body)
	}
	if m := p.expect("INVITE", 200); len(m.body) > 0 || m.get("to") != first.get("to") {
		t.Errorf("200 to %s has %q", m.get("to"), m.body)
	}
	p.send(p.request("ACK", "", invite, ""))
	p.ask("UPDATE", testOffer)
	p.expect("UPDATE", 200)
	go func() { _ = d.Hangup(context.Background(), Reason{}) }()
	p.respond(p.expectRequest("BYE"), 200, "")
	wait(t, h.ended, "the end")
}

// A call that is hung up right after its answer gets the 200 and a BYE, even if the 200 still waits for a PRACK.
func TestHangupDoesNotOvertakeTheAnswer(t *testing.T) {
	h := newAnswering()
	e := serve(t, Config{Clock: clockwork.NewFakeClock()}, before(h))
	p := newPeer(t, address0(e, "udp"))
	p.ask("INVITE", testOffer, "Require: 100rel")
	invite, progress := p.cseq, p.expect("INVITE", 183)
	d := wait(t, h.dialogs, "the dialog")
	if err := d.Answer(); err != nil {
		t.Fatal(err)
	}
	go func() { _ = d.Hangup(context.Background(), Reason{}) }()
	p.remote = tagOf(progress.get("to"))
	p.ask("INFO", "1", "Content-Type: x/y") // gives the hangup time to begin
	p.expect("INFO", 200)
	p.prack(progress, "")
	p.expect("PRACK", 200)
	p.expect("INVITE", 200)
	p.send(p.request("ACK", "", invite, ""))
	p.respond(p.expectRequest("BYE"), 200, "")
	wait(t, h.ended, "the end")
}

func TestUpdateBeforeTheAnswer(t *testing.T) {
	h := newAnswering()
	e := serve(t, Config{}, before(h))
	p := newPeer(t, address0(e, "udp"))
	p.ask("INVITE", testOffer) // without 100rel
	progress := p.expect("INVITE", 183)
	if progress.has("rseq") || progress.has("require") {
		t.Errorf("a reliable response to who does not know them: %v", progress.fields)
	}
	p.remote = tagOf(progress.get("to"))
	p.ask("UPDATE", testOffer)
	p.expect("UPDATE", 200)
	p.ask("INVITE", testOffer)
	if m := p.expect("INVITE", 500); !m.has("retry-after") {
		t.Error("no Retry-After for a re-INVITE before the answer")
	}
	p.cseq = 1
	d := wait(t, h.dialogs, "the dialog")
	if err := d.Answer(); err != nil {
		t.Fatal(err)
	}
	if m := p.expect("INVITE", 200); string(m.body) != testAnswer {
		t.Errorf("200 has %q", m.body)
	}
	p.ack("")
	p.cseq = 10
	p.bye()
	wait(t, h.ended, "the end")
}

// Before the answer a call ends with the final response to its INVITE, and not with BYE.
func TestEarlyMediaWithoutAnswer(t *testing.T) {
	h := newAnswering()
	e := serve(t, Config{}, before(h))
	for _, c := range []struct {
		name   string
		end    func(p *peer, d *Dialog)
		status int
		cause  Cause
	}{
		{"refused", func(_ *peer, d *Dialog) { _ = d.Hangup(context.Background(), Reason{}) }, 403, CauseHangup},
		{"cancelled", func(p *peer, _ *Dialog) {
			tag := p.remote
			p.remote = ""
			p.send(p.request("CANCEL", "z9hG4bKearly"+p.tag, 1, ""))
			p.remote = tag
		}, 487, CauseCancelled},
		{"hung up", func(p *peer, _ *Dialog) { p.ask("BYE", "") }, 487, CauseBye},
	} {
		p := newPeer(t, address0(e, "udp"))
		p.cseq = 1
		p.send(p.request("INVITE", "z9hG4bKearly"+p.tag, 1, testOffer))
		p.remote = tagOf(p.expect("INVITE", 183).get("to"))
		d := wait(t, h.dialogs, "the dialog")
		c.end(p, d)
		p.expect("INVITE", c.status)
		if end := wait(t, h.ended, "the end"); end.Cause != c.cause {
			t.Errorf("%s: ended by %v", c.name, end)
		}
		var ended *EndedError
		if err := d.Answer(); !errors.As(err, &ended) {
			t.Errorf("%s: answered after the end: %v", c.name, err)
		}
	}
	if s := e.Stats(); s.Pending != 0 || s.Dialogs != 0 {
		t.Errorf("%d INVITEs and %d dialogs are left", s.Pending, s.Dialogs)
	}
}
