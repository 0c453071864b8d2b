package signaling

import (
	"context"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"
)

func TestScannersAreShunned(t *testing.T) {
	clock := clockwork.NewFakeClock()
	refusing := handlerFunc(func(_ context.Context, in *Invite) {
		_ = in.Reject(Rejection{Status: map[bool]int{true: 401, false: 404}[in.Header("Subject") != nil]})
	})
	e := serve(t, Config{Shun: true, Clock: clock, Limits: Limits{SourceBurst: 1000}}, granting{refusing, make(chan *Register, 2)})
	phone, stranger := newPeer(t, address0(e, "udp")), newPeer(t, address0(e, "udp"))
	ignored := func(want uint64, headers ...string) {
		t.Helper()
		stranger.ask("OPTIONS", "", headers...)
		eventually(t, "it is not answered", func() bool { return e.Stats().Dropped["scanner"] == want })
	}
	guess := func(n int) {
		for range n {
			stranger.ask("INVITE", testOffer)
			stranger.expect("INVITE", 404)
		}
	}
	ignored(1, "User-Agent: friendly-scanner")
	for range maxRefusals { // to be asked for a password is no refusal
		stranger.ask("INVITE", testOffer, "Subject: a first try")
		stranger.expect("INVITE", 401)
	}
	guess(maxRefusals - 1)
	phone.register(false, "Contact: <sip:bob@192.0.2.1>") // from the same office
	phone.expect("REGISTER", 200)
	guess(maxRefusals)
	ignored(2)
	phone.ask("OPTIONS", "")
	phone.expect("OPTIONS", 200)
	clock.Advance(shunTime + time.Second)
	guess(1)
}
