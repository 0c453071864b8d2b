package leg

import (
	"net/netip"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// The state of a leg, with that of its SIP dialog, goes into the Raft log.
func TestStateJSONIsFrozen(t *testing.T) {
	wiretest.Frozen(t, "state", State{
		Dialog: signaling.DialogState{
			CallID: "a84b4c76e66710", LocalTag: "ours", RemoteTag: "theirs", LocalCSeq: 7, RemoteCSeq: 314159, RemoteCSeqKnown: true,
			LocalURI: "<sip:100@192.0.2.1>", RemoteURI: `"Ann" <sip:ann@example.com>`, RemoteTarget: "sip:ann@192.0.2.2:5062",
			RouteSet: []string{"<sip:192.0.2.3;lr>"}, LocalContact: "<sip:192.0.2.1:5060>;isfocus",
			Focus: true, Initiator: true, Registered: true, Network: "UDP",
			Local: netip.MustParseAddrPort("192.0.2.1:5060"), Peer: netip.MustParseAddrPort("[2001:db8::2]:5062"),
			PeerUpdates: true, SessionExpires: 30 * time.Minute, WeRefresh: true, Refreshed: time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC),
			LocalSDP: []byte("v=0\r\n"),
		},
		Session: 1<<61 + 1, Version: 3, Held: true,
		Peer: &session.Peer{Heard: netip.MustParseAddr("192.0.2.4"), SSRC: 0xdeadbeef, Learned: true, ConsentTimeout: 10 * time.Second},
		Profile: offeranswer.Profile{
			Keying: offeranswer.SDES, Transport: "RTP/SAVP", Suite: "AES_CM_128_HMAC_SHA1_80", Tag: 1,
			Client: true, ICE: true, Mid: "0", Bundle: true,
		},
		Keys: []byte{1, 2, 3},
	})
}

func TestSealedLoginFormat(t *testing.T) {
	l := &Leg{config: &Config{ClusterKeys: func() [][]byte { return [][]byte{[]byte("the cluster's secret")} }}}
	login := signaling.Credentials{Username: "trunk", Password: "password"}
	got, err := l.Takeover().unsealLogin(wiretest.Recorded(t, "login", (&negotiation{leg: l}).sealLogin(&login)))
	if err != nil || *got != login {
		t.Errorf("got %+v, %v", got, err)
	}
}
