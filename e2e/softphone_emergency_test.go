package e2e

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
)

const emergencyFailed = "This emergency call cannot be connected. Use another phone."

// isToldToUseAnotherPhone dials a number, and expects the explanation while the announcement still plays. The page must never have shown
// the state never, unless that is empty.
func (s softphone) isToldToUseAnotherPhone(number, never string) {
	s.t.Helper()
	s.Evaluate(`window.states = []; new MutationObserver(() => states.push(document.querySelector('#state').textContent))
		.observe(document.querySelector('#state'), { childList: true, characterData: true, subtree: true })`)
	s.dial(number)
	s.Holds(`states.includes('Not connected')`)
	s.Shows(emergencyFailed)
	if never != "" {
		s.Holds(fmt.Sprintf("!states.includes(%q)", never))
	}
}

func TestSoftphonePageInAnEmergency(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	n := startNode(t, ctx)
	phone, err := caller.Open(caller.Options{Address: netip.MustParseAddr("127.0.0.1")})
	must(t, err)
	t.Cleanup(func() { must(t, phone.Close()) })
	service := phone.Gateway(caller.Account{Tone: int(deskTone)})
	command(t, ctx, n, "carriers", "set", "SOS", phone.Local().String())
	command(t, ctx, n, "routes", "add", "SOS", "--kind", "emergency")
	command(t, ctx, n, "routes", "show", "+4930123456") // has the node read the routes
	s := openSoftphone(t, ctx, n.API()+"/phone/")
	s.signIn("alice", demoPassword)
	s.Shows("Ready for calls.")

	t.Log("the carrier refuses the call")
	refused := make(chan error, 1)
	go func() {
		c, err := service.Ringing(ctx)
		if err == nil {
			err = c.Reject(ctx, 503)
		}
		refused <- err
	}()
	s.isToldToUseAnotherPhone("112", "")
	must(t, <-refused)
	s.Holds(`document.querySelector('#call').hidden`)
	s.Shows(emergencyFailed)

	t.Log("neither the page nor the node ends a call whose media does not get through")
	s.Evaluate(`{ const Real = RTCPeerConnection;
		window.RTCPeerConnection = class extends Real { constructor() { super({ iceTransportPolicy: 'relay' }); } }; }; 0`)
	s.dial("112")
	c := s.rings(service)
	must(t, c.Answer(ctx))
	select {
	case <-c.Done():
		t.Fatal("the call has ended, want it to last")
	case <-time.After(35 * time.Second): // longer than the node waits for any other browser
	}
	s.Shows("The emergency service cannot hear you.")
	s.hangsUpOn(c)
}
