package e2e

import (
	"bytes"
	"context"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pion/rtp"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
)

// videoParty is a user's call with a camera, whose payloads name the user and the encoding.
type videoParty struct {
	*caller.Call
	office   reception
	user     string
	formats  []caller.VideoFormat
	socket   *net.UDPConn
	sequence uint16
}

func newVideoParty(r reception, user string, formats ...caller.VideoFormat) *videoParty {
	socket, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	must(r.T, err)
	r.Cleanup(func() { socket.Close() })
	return &videoParty{office: r, user: user, formats: formats, socket: socket}
}

func (p *videoParty) port() int { return p.socket.LocalAddr().(*net.UDPAddr).Port }

// answers takes the call that dial causes.
func (p *videoParty) answers(line *caller.Line, dial func() error) {
	r := p.office
	dialling, ctx := errgroup.WithContext(r.ctx)
	dialling.Go(dial)
	dialling.Go(func() (err error) {
		p.Call, err = line.Ringing(ctx)
		if err != nil {
			return err
		}
		p.AcceptVideo(p.port(), p.formats...)
		return p.Answer(ctx)
	})
	must(r.T, dialling.Wait())
}

// calls offers video unless port is 0.
func (p *videoParty) calls(at *node.Node, user string, port int) (err error) {
	p.Call, err = p.office.phone().Call(p.office.ctx, caller.Dial{To: netip.MustParseAddrPort(at.SIP()), Number: user, From: p.user,
		User: p.user, Password: userPassword, Tone: parkTones[p.user], VideoPort: port, VideoFormats: p.formats})
	return err
}

func (p *videoParty) film() (payload []byte) {
	f := p.RemoteVideoFormat()
	p.sequence++
	payload = []byte(p.user + f.Name)
	if to := p.RemoteVideo(); to.IsValid() {
		packet := rtp.Packet{Header: rtp.Header{Version: 2, PayloadType: f.Type, SequenceNumber: p.sequence, SSRC: 7}, Payload: payload}
		b, err := packet.Marshal()
		must(p.office.T, err)
		_, err = p.socket.WriteToUDPAddrPort(b, to)
		must(p.office.T, err)
	}
	return payload
}

// gets reports whether a payload is among the packets of a frame's time.
func (p *videoParty) gets(payload []byte) (found bool) {
	must(p.office.T, p.socket.SetReadDeadline(time.Now().Add(20*time.Millisecond)))
	for b := make([]byte, 1500); ; {
		n, err := p.socket.Read(b)
		if err != nil {
			return found
		}
		found = found || n > 12 && b[1] == p.RemoteVideoFormat().Type && bytes.Equal(b[12:n], payload)
	}
}

// sees waits until both parties get each other's pictures and voices, and have each other's parameters.
func (p *videoParty) sees(other *videoParty, own, others caller.VideoFormat) {
	r, frames := p.office, 0
	r.Helper()
	ctx, cancel := context.WithTimeout(r.ctx, time.Minute)
	defer cancel()
	for frames < 50 { // long enough to be metered
		there, here := other.gets(p.film()), p.gets(other.film())
		a, b := p.RemoteVideoFormat(), other.RemoteVideoFormat()
		if here && there && a.Name == own.Name && b.Name == own.Name && a.Fmtp == others.Fmtp && b.Fmtp == own.Fmtp {
			frames++
		} else if ctx.Err() != nil {
			r.Fatalf("%s has %v and a picture: %t; %s has %v and a picture: %t", p.user, a, here, other.user, b, there)
		}
	}
	r.hears(p.Call, other.user)
	r.hears(other.Call, p.user)
}

func (p *videoParty) losesVideo() {
	p.office.Helper()
	await(p.office.T, p.office.ctx, p.user+" has no video", func() (netip.AddrPort, bool) {
		p.film()
		return p.RemoteVideo(), !p.RemoteVideo().IsValid()
	})
}

func TestVideoBetweenTwoParties(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	c := startClusterOf(t, ctx, videoPorts, []string{"a1", "a2", "edge"})
	a1, a2, edge := c.nodes["a1"], c.nodes["a2"], c.nodes["edge"]
	r := newReception(t, ctx, a2, "acme-1")
	addUser(t, ctx, a2, "ann", "acme-1")
	r.register("ann", a1)
	mode0 := func(sets string) caller.VideoFormat {
		return caller.VideoFormat{Name: "H264", Fmtp: "profile-level-id=42801f;sprop-parameter-sets=" + sets, Type: 99}
	}
	anns, bobs, av1 := mode0("Z0IA,aM4="), mode0("Z0IB,aM8="), caller.VideoFormat{Name: "AV1", Type: 98}
	ann := newVideoParty(r, "ann", caller.VideoFormat{Name: "VP8", Type: 96}, av1, anns)
	bob, cat := newVideoParty(r, "bob", bobs), newVideoParty(r, "cat", av1)
	bobsLine, catsLine := r.register("bob", edge), r.register("cat", a2)
	hasPhones(t, ctx, a1, "bob", 1)
	charged := func() bool {
		c.balanced()
		records := command(t, ctx, a2, "xdrs", "list")
		for line := range strings.Lines(records) {
			if _, user, found := strings.Cut(line, " video"); found && !slices.Contains([]string{"ann", "bob", "cat"}, strings.TrimSpace(user)) {
				t.Errorf("a video record lacks its user: %s", line)
			}
		}
		return strings.Contains(records, "video")
	}

	t.Log("a camera is refused")
	bob.answers(bobsLine, func() error { return ann.calls(a1, "bob", 0) })
	bob.AcceptVideo(0, bobs)
	must(t, ann.SetVideoPort(ctx, ann.port()))
	ann.losesVideo()
	r.hears(ann.Call, "bob")
	must(t, ann.HangUp(ctx))
	<-bob.Done()
	if charged() || strings.Contains(bob.Invite(), "m=video") {
		t.Error("a voice call is charged for video, or has begun with it")
	}

	t.Log("the caller is brought to the callee's format, and a conference ends the video")
	bob.answers(bobsLine, func() error { return ann.calls(a1, "bob", ann.port()) })
	ann.sees(bob, anns, bobs)
	calls := live(t, ctx, a2, "both calls", func(calls []v1.LiveCall) bool { return len(calls) == 2 })
	command(t, ctx, a2, "calls", "conference", calls[0].ID)
	ann.losesVideo()
	bob.losesVideo()
	r.hears(ann.Call, "bob")
	must(t, ann.HangUp(ctx))
	must(t, bob.HangUp(ctx))

	t.Log("each party turns a camera on, and the other turns it off")
	bob.answers(bobsLine, func() error { return ann.calls(a1, "bob", 0) })
	ann.AcceptVideo(ann.port(), ann.formats...)
	must(t, bob.SetVideoPort(ctx, bob.port()))
	ann.sees(bob, anns, bobs)
	must(t, ann.SetVideoPort(ctx, 0))
	bob.losesVideo()
	must(t, ann.SetVideoPort(ctx, ann.port()))
	ann.sees(bob, anns, bobs)

	t.Log("hold, failover and transfer")
	must(t, bob.Hold(ctx))
	r.hears(ann.Call, "music")
	must(t, bob.Resume(ctx))
	ann.sees(bob, anns, bobs)
	a1.Kill9()
	ann.sees(bob, anns, bobs)
	cat.answers(catsLine, func() error { return bob.Transfer(ctx, "cat") })
	ann.sees(cat, av1, av1)
	must(t, ann.HangUp(ctx))
	hasVideoEndpoints(t, ctx, a2, 0)
	hasVideoEndpoints(t, ctx, edge, 0)
	if !charged() {
		t.Error("video has no usage record")
	}
}
