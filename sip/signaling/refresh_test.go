package signaling

import (
	"testing"
	"time"

	"github.com/jonboulle/clockwork"
)

// A call outlives refreshes of its session that fail: there is another way, and another time.
func TestFailedRefreshes(t *testing.T) {
	t.Parallel()
	h, clock := newAnswering(), clockwork.NewFakeClock()
	e := serve(t, Config{Clock: clock, SessionExpires: 600 * time.Second}, h)
	p := newPeer(t, address0(e, "udp"))
	p.ask("INVITE", testOffer, "Allow: INVITE, ACK, BYE, UPDATE")
	p.remote = tagOf(p.expect("INVITE", 200).get("to"))
	p.ack("")
	d := wait(t, h.dialogs, "the dialog")
	refreshed := func() {
		t.Helper()
		eventually(t, "the refresh", func() bool { return d.State().Refreshed.Equal(clock.Now()) })
	}
	pause := func() {
		t.Helper()
		eventually(t, "the pause before the next try", func() bool {
			d.mu.Lock()
			defer d.mu.Unlock()
			return !d.timer.again.IsZero()
		})
		advance(t, clock, refreshPause)
	}

	advance(t, clock, 300*time.Second)
	p.respond(p.expectRequest("UPDATE"), 501, "") // though it is allowed
	p.respond(p.expectRequest("INVITE"), 500, "")
	p.expectRequest("ACK")
	pause()
	p.respond(p.expectRequest("INVITE"), 200, testAnswer)
	p.expectRequest("ACK")
	refreshed()

	advance(t, clock, 300*time.Second)
	lost := p.expectRequest("INVITE") // none is answered, until the transaction gives up
	eventually(t, "the end of the transaction", func() bool { return e.Stats().Sent[Outcome{"INVITE", 0}] == 1 })
	pause()
	again := p.expectRequest("INVITE")
	for again.get("cseq") == lost.get("cseq") {
		again = p.expectRequest("INVITE")
	}
	p.respond(again, 200, testAnswer)
	p.expectRequest("ACK")
	refreshed()
	p.bye()
}
