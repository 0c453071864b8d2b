package signaling

import (
	"context"
	"net/netip"
	"testing"
	"time"
)

// carriers are the only ones that the endpoint of these tests trusts.
var carriers = Limits{SourceBurst: 1000, Trusted: []netip.Prefix{netip.MustParsePrefix("127.0.0.9/32")}}

// A refusal of a stranger by UDP, who may be somebody else than it says, is sent once, and nothing is
// kept of it. To a request that is sent again it is sent again. A carrier's is kept and repeated, as ever.
func TestRefusalsToStrangersAreSentOnce(t *testing.T) {
	e := serve(t, Config{Limits: carriers}, handlerFunc(func(_ context.Context, in *Invite) {
		_ = in.Reject(Rejection{Status: 403})
	}))
	stranger, carrier := newPeer(t, address0(e, "udp")), newPeerOn(t, "127.0.0.9:0", address0(e, "udp"))
	refused := func(p *peer, status int) {
		t.Helper()
		if m := p.next(); m.status != status {
			t.Fatalf("got %d, want %d and nothing else", m.status, status)
		}
	}
	stranger.remote = "of-no-dialog"
	stranger.ask("BYE", "")
	refused(stranger, 481)
	stranger.remote = ""
	stranger.ask("OPTIONS", "")
	refused(stranger, 200)
	invite := stranger.request("INVITE", "", 9, testOffer)
	for range 2 {
		stranger.send(invite)
		refused(stranger, 403)
		eventually(t, "nothing is kept", func() bool { s := e.Stats(); return s.ServerTransactions == 0 && s.Pending == 0 })
	}
	carrier.ask("INVITE", testOffer)
	refused(carrier, 100)
	for range 2 { // it has sent no ACK
		refused(carrier, 403)
	}
	w := stranger.wire.(*udpWire) // as long as that took, nothing has come here
	_ = w.conn.SetReadDeadline(time.Now().Add(time.Millisecond))
	if n, _, err := w.conn.ReadFromUDPAddrPort(make([]byte, 2000)); err == nil {
		t.Errorf("%d octets came again", n)
	}
}

// Strangers whose calls are being decided leave room for those of carriers.
func TestStrangersLeaveRoomForCarriers(t *testing.T) {
	limits, release := carriers, make(chan struct{})
	limits.MaxPending, limits.MaxConnections = 4, 4
	e := serve(t, Config{Limits: limits}, handlerFunc(func(_ context.Context, in *Invite) {
		<-release
		_ = in.Reject(Rejection{Status: 486})
	}))
	defer close(release)
	for range limits.MaxPending {
		newPeer(t, address0(e, "udp")).ask("INVITE", testOffer)
	}
	eventually(t, "they wait", func() bool { return e.Stats().Pending == limits.MaxPending })
	late, carrier := newPeer(t, address0(e, "udp")), newPeerOn(t, "127.0.0.9:0", address0(e, "udp"))
	late.ask("INVITE", testOffer)
	late.expect("INVITE", 503)
	carrier.ask("INVITE", testOffer)
	eventually(t, "the carrier's is taken", func() bool { return e.Stats().Pending == limits.MaxPending+1 })
	if room(8, true) != 8 || room(8, false) != 10 {
		t.Error("no room is kept")
	}
}
