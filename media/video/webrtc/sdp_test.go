package webrtc

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/pion/sdp/v3"

	"github.com/conclave-voice/conclave/media/secure"
	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/sfu"
)

const (
	session = "v=0\no=- 1 1 IN IP4 0.0.0.0\ns=-\nt=0 0\na=fingerprint:sha-256 AB:CD\n"
	camera  = `m=video 9 UDP/TLS/RTP/SAVPF 96 97
a=mid:0
a=ice-ufrag:abcd
a=sendonly
a=extmap:4 ` + sdp.SDESMidURI + `
a=extmap:9/sendonly ` + sdp.SDESRTPStreamIDURI + `
a=extmap:20 ` + sdp.TransportCCURI + `
a=rtpmap:96 VP8/90000
a=rtpmap:97 rtx/90000
a=fmtp:97 apt=96
a=rid:0 send
a=rid:1 send
`
	slot = `m=video 0 UDP/TLS/RTP/SAVPF 98 100 102 103
a=mid:1
a=recvonly
a=rtpmap:98 VP9/90000
a=rtpmap:100 H264/90000
a=fmtp:100 packetization-mode=0;profile-level-id=42e01f
a=rtpmap:102 H264/90000
a=fmtp:102 profile-level-id=42E01F;packetization-mode=1
a=rtpmap:103 rtx/90000
a=fmtp:103 apt=102
`
)

func TestAnswer(t *testing.T) {
	n, err := negotiate(session + camera + slot)
	if err != nil {
		t.Fatal(err)
	}
	if p := n.peer; !slices.Equal(p.In, []sfu.Format{{Codec: video.VP8, PayloadType: 96, RTX: 97}}) || len(p.Slots) != 1 ||
		!slices.Equal(p.Out, []sfu.Format{{Codec: video.H264, PayloadType: 102, RTX: 103}}) || p.Extensions != (sfu.Extensions{Mid: 4, Rid: 9}) {
		t.Errorf("negotiated: %+v", p)
	}
	answer := n.answer(netip.MustParseAddrPort("192.0.2.1:20000"), secure.New())
	if err := new(sdp.SessionDescription).UnmarshalString(answer); err != nil {
		t.Error(err)
	}
	for _, want := range []string{"BUNDLE 0 1\r", "a=simulcast:recv 0;1\r", "192.0.2.1 20000 typ host", "SAVPF 102 103\r", "ssrc-group:FID"} {
		if !strings.Contains(answer, want) {
			t.Errorf("no %q in\n%s", want, answer)
		}
	}
}

func TestRefusedOffers(t *testing.T) {
	for want, offer := range map[string]string{
		"not SDP":       "hello",
		"0 streams":     session,
		"41 streams":    session + camera + strings.Repeat(slot, 40),
		"65536 bytes":   session + strings.Repeat(camera, 400),
		"a=ice-ufrag":   session + slot,
		"VP8 or H.264":  session + strings.ReplaceAll(camera, "VP8", "AV1"),
		"same codecs":   session + camera + slot + strings.ReplaceAll(slot, "102", "104"),
		"must be video": session + strings.ReplaceAll(camera, "m=video", "m=audio"),
	} {
		if _, err := negotiate(offer); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
