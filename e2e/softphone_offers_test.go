package e2e

import (
	"fmt"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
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

// loseNextOffer closes the page's WebSocket at the next message with a method. That message is lost, or else all that the node answers.
const loseNextOffer = `{
	const send = WebSocket.prototype.send;
	window.lost = false;
	WebSocket.prototype.send = function (message) {
		if (!message.startsWith('%s ')) return send.call(this, message);
		WebSocket.prototype.send = send;
		window.lost = true;
		if (%t) send.call(this, message);
		this.close();
	};
}; 0`

// During a failover, a re-INVITE may cross the node's own (491), or reach a node that does not have the call yet (481).
func TestSoftphoneRepeatsARefusedOffer(t *testing.T) {
	s, c := callFromSoftphone(t)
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

// A re-INVITE, its answer or its ACK is lost with the WebSocket. The call must accept further offers without waiting for a timeout.
func TestSoftphoneLosesItsSocketInAnOffer(t *testing.T) {
	s, c := callFromSoftphone(t)
	for _, loss := range []struct {
		method    string
		delivered bool
	}{{"INVITE", false}, {"INVITE", true}, {"ACK", false}} {
		t.Logf("%+v", loss)
		s.Evaluate(fmt.Sprintf(loseNextOffer, loss.method, loss.delivered))
		s.Click("main", "Hold")
		s.Holds("lost")
		s.HearsNone(deskTone)
		s.Click("main", "Resume")
		s.talksWith(c)
	}
	s.hangsUpOn(c)
}

func callFromSoftphone(t *testing.T) (softphone, *caller.Call) {
	t.Helper()
	testenv.Long(t)
	ctx := within(t, 3*time.Minute)
	n := startNode(t, ctx)
	bob := registeredLine(t, ctx, n, "bob", demoPassword)
	s := openSoftphone(t, ctx, n.API()+"/phone/")
	s.signIn("alice", demoPassword)
	s.Shows("Ready for calls.")
	s.dial("bob")
	return s, s.isAnsweredBy(bob)
}
