package e2e

import (
	"context"
	"net"
	"net/netip"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

var (
	videoPorts = node.Options{RTPPorts: 100}
	onlyH264   = []baresip.VideoCodec{baresip.H264}
	bothCodecs = []baresip.VideoCodec{baresip.VP8, baresip.H264}
)

func seeEachOther(t *testing.T, ctx context.Context, red, blue *baresip.Phone) {
	t.Helper()
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	must(t, red.Sees(ctx, baresip.Blue))
	must(t, blue.Sees(ctx, baresip.Red))
}

func hasVideoEndpoints(t *testing.T, ctx context.Context, n *node.Node, want float64) {
	t.Helper()
	must(t, n.AwaitMetric(ctx, "conclave_video_endpoints", nil, func(v float64) bool { return v == want }))
}

func TestVideoPhonesInARoom(t *testing.T) {
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	n := startNode(t, ctx)
	red := phone(t, 0, baresip.Options{Camera: baresip.Red})
	blue := phone(t, 1, baresip.Options{Camera: baresip.Blue, Encryption: baresip.SDES})
	dialIn(t, ctx, n, red, "123456#")
	dialIn(t, ctx, n, blue, "123456#")
	seeEachOther(t, ctx, red, blue)
	must(t, red.Hears(ctx, tone.Caller(1), 300*time.Millisecond))

	must(t, blue.Hold(ctx))
	must(t, red.SeesNothing(ctx, time.Second))
	must(t, blue.Resume(ctx))
	seeEachOther(t, ctx, red, blue)

	must(t, red.SetVideoDirection(ctx, "recvonly"))
	must(t, blue.SeesNothing(ctx, time.Second))
	must(t, red.Sees(ctx, baresip.Blue))
	must(t, red.SetVideoDirection(ctx, "sendrecv"))
	seeEachOther(t, ctx, red, blue)

	must(t, red.Hangup(ctx))
	hasVideoEndpoints(t, ctx, n, 1)
}

func TestVideoPhoneInARoomWithoutVideo(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 2*time.Minute)
	n := startNode(t, ctx)
	command(t, ctx, n, "rooms", "edit", "Demo room", "--video=false")
	red := phone(t, 0, baresip.Options{Camera: baresip.Red})
	dialIn(t, ctx, n, red, "123456#")
	dialIn(t, ctx, n, phone(t, 1, baresip.Options{}), "123456#")
	must(t, red.Hears(ctx, tone.Caller(1), 300*time.Millisecond))
	if log := red.Log(); !strings.Contains(log, "m=video 0 ") || regexp.MustCompile("(?m)^INVITE sip:"+red.Name()).MatchString(log) {
		t.Error("the video was not refused, or the phone has got a re-INVITE")
	}
}

// Users at two nodes agree on a codec, whichever of them has only one.
func TestVideoCallBetweenUsers(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	ctx := within(t, 6*time.Minute)
	c := startClusterOf(t, ctx, videoPorts, []string{"a1"}, []string{"b1"})
	a, b := c.nodes["a1"], c.nodes["b1"]
	register := func(user string, at *node.Node, voice int, o baresip.Options) *baresip.Phone {
		addUser(t, ctx, at, user, "acme-1")
		o.Answers = true
		p := deskPhone(t, ctx, voice, user, at.SIP(), o)
		hasPhones(t, ctx, a, user, 1)
		hasPhones(t, ctx, b, user, 1)
		return p
	}
	talk := func(from *baresip.Phone, at *node.Node, to *baresip.Phone, check func()) {
		t.Logf("%s calls %s", from.Name(), to.Name())
		must(t, from.Call(ctx, to.Name(), at.SIP()))
		check()
		must(t, from.Hangup(ctx))
		for _, p := range []*baresip.Phone{from, to} {
			_, err := p.Closed(ctx)
			must(t, err)
		}
	}
	allCodecs := []baresip.VideoCodec{baresip.VP8, baresip.H264, baresip.VP9}
	ann := register("ann", a, 0, baresip.Options{Camera: baresip.Red, VideoCodecs: allCodecs})
	audio := register("audio", b, 1, baresip.Options{})
	hears := func() { must(t, ann.Hears(ctx, tone.Caller(1), 300*time.Millisecond)) }
	talk(audio, b, ann, hears)
	if strings.Contains(ann.Log(), "m=video") {
		t.Error("an audio call has offered video")
	}
	talk(ann, a, audio, func() { must(t, ann.Hears(ctx, tone.Caller(1), 3*time.Second)) })
	c.balanced()
	if strings.Contains(command(t, ctx, a, "xdrs", "list"), "video") {
		t.Error("video is charged although the callee has none")
	}
	for user, o := range map[string]baresip.Options{
		"vp8": {Encryption: baresip.SDES}, "h264": {VideoCodecs: onlyH264}, "vp9": {VideoCodecs: []baresip.VideoCodec{baresip.VP9}},
		"both": {VideoCodecs: []baresip.VideoCodec{baresip.H264, baresip.VP8}},
	} {
		o.Camera = baresip.Blue
		other := register(user, b, 1, o)
		see := func() { seeEachOther(t, ctx, ann, other) }
		talk(ann, a, other, see)
		talk(other, b, ann, see)
	}
	hasVideoEndpoints(t, ctx, a, 0)
	hasVideoEndpoints(t, ctx, b, 0)
}

// One phone's node is killed. The other phone is at an edge, which would relay an audio call.
func TestVideoPhonesFailOver(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	for name, o := range map[string]baresip.Options{
		"VP8": {}, "H264-SDES": {VideoCodecs: onlyH264, Encryption: baresip.SDES}, "VP8-DTLS": {Encryption: baresip.DTLS},
	} {
		t.Run(name, func(t *testing.T) {
			ctx := within(t, 4*time.Minute)
			c := startClusterOf(t, ctx, videoPorts, []string{"inside1", "inside2", "edge"})
			command(t, ctx, c.nodes["edge"], "rooms", "edit", "Weekly", "--video")
			o.Camera = baresip.Red
			red, blue := phone(t, 0, o), phone(t, 1, baresip.Options{Camera: baresip.Blue, VideoCodecs: bothCodecs})
			for at, p := range map[string]*baresip.Phone{"inside1": red, "edge": blue} {
				must(t, p.Call(ctx, operatorNumber, c.nodes[at].SIP()))
				must(t, p.SendDigits(ctx, operatorCode+"#"))
			}
			seeEachOther(t, ctx, red, blue)
			c.nodes["inside1"].Kill9()
			killed := time.Now()
			seeEachOther(t, ctx, red, blue)
			t.Logf("video is back in both directions after %v", time.Since(killed))
			must(t, red.Hears(ctx, tone.Caller(1), 300*time.Millisecond))
		})
	}
}

// A caller whom an edge relays adds video, removes it, and adds it again.
func TestVideoByReinvite(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	ctx := within(t, 3*time.Minute)
	c := startClusterOf(t, ctx, videoPorts, []string{"inside1", "inside2", "edge"})
	edge, red := c.nodes["edge"], phone(t, 0, baresip.Options{Camera: baresip.Red})
	must(t, red.Call(ctx, operatorNumber, c.nodes["inside1"].SIP()))
	must(t, red.SendDigits(ctx, operatorCode+"#"))
	call, err := crowd(t).Call(ctx, caller.Dial{To: netip.MustParseAddrPort(edge.SIP()), Number: operatorNumber, Keys: operatorCode + "#"})
	must(t, err)
	entered(t, ctx, edge, 1)
	for range 2 {
		display, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
		must(t, err)
		defer display.Close()
		must(t, call.SetVideoPort(ctx, display.LocalAddr().(*net.UDPAddr).Port))
		must(t, display.SetReadDeadline(time.Now().Add(time.Minute)))
		for packet := make([]byte, 1500); packet[1]&0x7f != caller.VideoType; {
			_, err = display.Read(packet)
			must(t, err)
		}
		must(t, call.SetVideoPort(ctx, 0))
		hasVideoEndpoints(t, ctx, edge, 0)
	}
}

func TestVideoPhonesAndABrowser(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 5*time.Minute)
	n := startNode(t, ctx)
	ann := joinWithCamera(t, ctx, n, 0, "Ann", browser.Green, "--role", "host")
	phones := []*baresip.Phone{
		phone(t, 1, baresip.Options{Camera: baresip.Red}), phone(t, 2, baresip.Options{Camera: baresip.Blue, VideoCodecs: onlyH264}),
	}
	for _, p := range phones {
		dialIn(t, ctx, n, p, "123456#")
		must(t, p.Sees(ctx, baresip.Green))
	}
	ann.Sees(browser.Red, browser.Blue)
	for _, shown := range []baresip.Colour{baresip.Magenta, baresip.Green} {
		ann.Toggle("screen")
		for _, p := range phones {
			must(t, p.Sees(ctx, shown))
		}
	}
}
