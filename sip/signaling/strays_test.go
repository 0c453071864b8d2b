package signaling

import (
	"context"
	"testing"
)

// A proxy or a phone may send a dialog's request to any node of the site.
func TestRequestAtAnotherNode(t *testing.T) {
	h := newAnswering()
	owner := serve(t, Config{}, h)
	other := serve(t, Config{Elsewhere: func(_ context.Context, r StrayRequest) bool { return owner.Strays.Serve(r) }}, newAnswering())
	p := newPeer(t, address0(owner, "udp"))
	p.call()
	wait(t, h.dialogs, "the dialog")
	p.wire.(*udpWire).to = address0(other, "udp")

	p.ask("INFO", "")
	if res := p.expect("INFO", 500); !res.has("retry-after") {
		t.Error("a request that can be repeated has no Retry-After")
	}
	own := p.tag
	p.tag = "stranger"
	p.ask("BYE", "")
	p.expect("BYE", 481)
	p.tag = own
	p.bye()
	if end := wait(t, h.ended, "the end"); end.By != ByPeer || end.Cause != CauseBye {
		t.Errorf("ended: %v", end)
	}
	p.ask("BYE", "")
	p.expect("BYE", 481)
}

// A 481 would end the call. The dialog is restored when the request has looked for it once.
func TestARefreshWaitsForTheFailoverOfItsDialog(t *testing.T) {
	t.Parallel()
	for sameNode, want := range map[bool]int{true: 200, false: 500} {
		h, missed := newAnswering(), make(chan struct{}, 100)
		lost, next := serve(t, Config{}, h), serve(t, Config{}, newAnswering())
		asked := serve(t, Config{Elsewhere: func(_ context.Context, r StrayRequest) bool {
			defer func() { missed <- struct{}{} }()
			return next.Strays.Serve(r)
		}}, newAnswering())
		p := newPeer(t, address0(lost, "udp"))
		p.call()
		state := wait(t, h.dialogs, "the dialog").State()
		p.wire.(*udpWire).to = address0(asked, "udp")
		p.ask("UPDATE", "")
		wait(t, missed, "the first search")
		successor := next
		if sameNode {
			successor = asked
		}
		if _, err := successor.Restore(t.Context(), state, newRecorder()); err != nil {
			t.Fatal(err)
		}
		p.expect("UPDATE", want)
	}
}

// A NAT may let a late copy through, and that would undo the offer of the node that has the call by then.
func TestAnAbandonedReinviteIsNotRetransmitted(t *testing.T) {
	t.Parallel() // it waits for a transaction's timeout
	h := newAnswering()
	e := serve(t, Config{}, h)
	p := newPeer(t, address0(e, "udp"))
	p.call()
	d, done := wait(t, h.dialogs, "the dialog"), make(chan error, 1)
	go func() {
		_, err := d.Reinvite(context.Background(), []byte(testOffer))
		done <- err
	}()
	p.expectRequest("INVITE")
	d.Abandon()
	wait(t, done, "the end of the re-INVITE")
	p.ask("OPTIONS", "")
	p.expect("OPTIONS", 481) // all earlier copies have been read
	eventually(t, "the transaction's timeout", func() bool { return e.Stats().ClientTransactions == 0 })
	p.ask("OPTIONS", "")
	for m := p.next(); m.isRequest(); m = p.next() {
		t.Errorf("a %s came after the dialog's end", m.method)
	}
}
