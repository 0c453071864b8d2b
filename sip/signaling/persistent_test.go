package signaling

import (
	"testing"
	"time"

	"github.com/jonboulle/clockwork"
)

// persistentCall returns a persistent dialog whose 200 has not been acknowledged.
func persistentCall(t *testing.T, headers ...string) (*peer, *Dialog, *answering, *clockwork.FakeClock) {
	h, clock := newAnswering(), clockwork.NewFakeClock()
	e := serve(t, Config{Clock: clock, T1: 500 * time.Millisecond, SessionExpires: 600 * time.Second}, before(h))
	p := newPeer(t, address0(e, "udp"))
	p.ask("INVITE", testOffer, headers...)
	p.remote = tagOf(p.expect("INVITE", 183).get("to"))
	d := wait(t, h.dialogs, "the dialog")
	d.Persist()
	if err := d.Answer(); err != nil {
		t.Fatal(err)
	}
	p.expect("INVITE", 200)
	return p, d, h, clock
}

func TestAPersistentDialogOutlastsItsTimers(t *testing.T) {
	p, d, _, clock := persistentCall(t, "Supported: timer", "Session-Expires: 300;refresher=uac")
	advance(t, clock, 32*time.Second)
	eventually(t, "the dialog does without the ACK", d.Confirmed)
	advance(t, clock, 300*time.Second)
	eventually(t, "the session timer is off", func() bool { return d.State().SessionExpires == 0 })
	p.ask("OPTIONS", "")
	p.expect("OPTIONS", 200)
}

func TestAPersistentDialogEndsOnlyIfThePeerHasForgottenIt(t *testing.T) {
	for status, ends := range map[int]bool{408: false, 481: true} {
		p, d, h, clock := persistentCall(t, "Allow: INVITE, ACK, BYE, UPDATE")
		p.ack("")
		eventually(t, "the ACK has arrived", d.Confirmed)
		advance(t, clock, 300*time.Second)
		p.respond(p.expectRequest("UPDATE"), status, "")
		if ends {
			p.respond(p.expectRequest("BYE"), 200, "")
			if end := wait(t, h.ended, "the end"); end.Status != status {
				t.Errorf("the dialog has ended with %+v, want status %d", end, status)
			}
			continue
		}
		p.ask("OPTIONS", "")
		p.expect("OPTIONS", 200)
	}
}
