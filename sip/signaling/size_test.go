package signaling

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv/loopback"
)

func TestOfferOfTheGivenRoomFitsBehindAProxy(t *testing.T) {
	sizes := make(chan int, 100)
	e := serve(t, Config{Observe: func(sent bool, _ netip.AddrPort, raw []byte) {
		if sent && strings.HasPrefix(string(raw), "INVITE") {
			sizes <- len(raw)
		}
	}}, newAnswering())
	p := newPeer(t, address0(e, "udp"))
	done := start(func() error {
		_, _, err := e.Dial(t.Context(), DialRequest{
			Target: p.uri(""), From: Party{User: "+4930111222", Display: "Eve Smith"},
			Headers: []Header{{"Diversion", "<sip:+498955501@192.0.2.1>;reason=unconditional"}},
			MakeOffer: func(_ netip.Addr, room int) ([]byte, error) {
				return []byte(testOffer + strings.Repeat(" ", room-len(testOffer))), nil
			},
		}, newRecorder())
		return unlessBusy(err)
	})
	p.respond(p.following("INVITE"), 486, "")
	succeeds(t, done)
	if size := <-sizes + proxyHeaders; size > maxDatagram || size < maxDatagram-50 {
		t.Errorf("behind a proxy the INVITE has %d bytes", size)
	}
}

func TestLargeInviteToARegisteredPhone(t *testing.T) {
	e, addr := serve(t, Config{}, newAnswering()), loopback.Address(loopback.Ports(t, 1))
	serve(t, Config{Listen: []ListenAddr{{"udp", addr}, {"tcp", addr}}}, newAnswering())
	registered := Flow{Network: "UDP", Local: address0(e, "udp"), Remote: netip.MustParseAddrPort(addr)}
	for contact, want := range map[string]string{addr: "TCP", "127.0.0.2:5060": "UDP"} { // the second is behind a NAT
		d, _, err := e.Dial(t.Context(), DialRequest{Target: "sip:bob@" + contact, Flow: &registered,
			Offer: []byte(testOffer + strings.Repeat("a=x\r\n", 200))}, newRecorder())
		if err != nil {
			t.Fatal(err)
		}
		if got := d.Flow().Network; got != want {
			t.Errorf("the phone with the Contact %s is called by %s", contact, got)
		}
		if err := d.Hangup(t.Context(), Reason{}); err != nil {
			t.Error(err)
		}
	}
}
