package caller

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/conclave-voice/conclave/testenv/pcap"
)

func TestAPhoneWithAllHabits(t *testing.T) {
	node := newTCPServer(t)
	habits := Habits{LateOffer: true, Codec: pcap.PCMA, EventType: 96, SessionRefresh: 200 * time.Millisecond}
	p, err := Open(Options{Address: netip.MustParseAddr("127.0.0.1"), Transport: TCP, Habits: habits})
	node.must(err)
	defer p.Close()
	var call *Call
	done := make(chan error, 1)
	go func() {
		var err error
		call, err = p.Call(t.Context(), Dial{To: node.address(), Number: "100"})
		done <- err
	}()
	offer := describe(netip.MustParseAddrPort("127.0.0.1:0"), 1, inactive, pcap.PCMA, 101)
	invite, _ := node.answer(offer, &sip.ContactHeader{Address: uri("", node.address())})
	node.must(<-done)
	if len(invite.Body()) > 0 || invite.GetHeader("Session-Expires") == nil {
		t.Errorf("the INVITE has an offer, or no session timer:\n%s", invite)
	}
	if ack := node.read().(*sip.Request); ack.Method != sip.ACK || !strings.Contains(string(ack.Body()), "RTP/AVP 8 96") {
		t.Errorf("the ACK lacks the answer:\n%s", ack)
	}
	for { // a slow machine may let a refresh time out
		refresh := node.read().(*sip.Request)
		if refresh.Method != sip.UPDATE {
			t.Fatalf("no session refresh:\n%s", refresh)
		}
		node.write(response(refresh, sip.StatusCallTransactionDoesNotExists, "Call Does Not Exist", ""))
		select {
		case <-call.ended:
			return
		case <-time.After(time.Second):
		}
	}
}
