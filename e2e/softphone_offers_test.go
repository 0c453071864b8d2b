package e2e

import (
	"fmt"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
)

// refuseNextOffer answers the page's next INVITE with a status, in place of the node.
const refuseNextOffer = `{
	const send = WebSocket.prototype.send;
	window.refused = false;
	WebSocket.prototype.send = function (message) {
		if (!message.startsWith('INVITE ')) return send.call(this, message);
		WebSocket.prototype.send = send;
		window.refused = true;
		const headers = message.match(/^(Via|From|To|Call-ID|CSeq):.*/gm).join('\r\n');
		const data = 'SIP/2.0 %d Refused\r\n' + headers + '\r\nContent-Length: 0\r\n\r\n';
		setTimeout(() => this.dispatchEvent(new MessageEvent('message', { data })));
	};
}; 0`

// During a failover, a re-INVITE may cross the node's own (491), or reach a node that does not have the call yet (481).
func TestSoftphoneRepeatsARefusedOffer(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 3*time.Minute)
	n := startNode(t, ctx)
	bob := registeredLine(t, ctx, n, "bob", demoPassword)
	s := openSoftphone(t, ctx, n.API()+"/phone/")
	s.signIn("alice", demoPassword)
	s.Shows("Ready for calls.")
	s.dial("bob")
	c := s.rings(bob)
	must(t, c.Answer(ctx))
	s.talksWith(c)

	for _, status := range []int{491, 481} {
		s.Evaluate(fmt.Sprintf(refuseNextOffer, status))
		s.Click("main", "Hold")
		s.Holds("refused")
		s.HearsNone(deskTone)
		s.Evaluate(fmt.Sprintf(refuseNextOffer, status))
		s.Click("main", "Resume")
		s.Holds("refused")
		s.talksWith(c)
	}
	s.hangsUpOn(c)
}
