package mixer

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"net"
	"net/netip"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/codec/g711"
	"github.com/conclave-voice/conclave/media/dtmf"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/session"
)

// bridgeLab is a two-party call at one node, or at two with a media link.
type bridgeLab struct {
	*testing.T
	nodes    []*lab
	hubs     []*link.Hub
	now      atomic.Int64
	a, b     *caller
	links    map[*caller]link.Passthrough
	read     map[*caller]uint64
	got      []rtp.Packet // by b
	recorded bool
}

// atOneAndTwoNodes runs a test on a bridge that has had time to begin forwarding.
func atOneAndTwoNodes(t *testing.T, first, second string, test func(*bridgeLab)) {
	for _, nodes := range []int{1, 2} {
		t.Run(fmt.Sprint(first, " to ", second, " at ", nodes), func(t *testing.T) {
			l := &bridgeLab{T: t, links: map[*caller]link.Passthrough{}, read: map[*caller]uint64{}}
			for range nodes {
				n := newLabOf(t, Config{})
				if opus := codec.Opus(16000); first == "opus" && opus.Missing != nil {
					t.Skip(opus.Missing)
				} else if first == "opus" {
					n.registry = codec.NewRegistry(opus)
				}
				n.mixer.AllowForwarding(true)
				l.nodes = append(l.nodes, n)
			}
			l.a, l.b = l.nodes[0].join(first, 330, twoWay), l.nodes[nodes-1].join(second, 470, twoWay)
			if nodes == 2 {
				l.connect()
			}
			l.route(true)
			l.run(60)
			l.got = nil
			test(l)
		})
	}
}

// lockstep is a link.Conn whose writes return when the other hub has handled them.
type lockstep struct {
	in, out chan []byte
	done    <-chan struct{}
}

var lockstepAddress = netip.MustParseAddrPort("192.0.2.1:1")

func (lockstep) Close() error { return nil }

func (c lockstep) ReadFromUDPAddrPort(b []byte) (n int, _ netip.AddrPort, _ error) {
	for n == 0 {
		select {
		case datagram := <-c.in:
			n = copy(b, datagram)
		case <-c.done:
			return 0, lockstepAddress, net.ErrClosed
		}
	}
	return n, lockstepAddress, nil
}

func (c lockstep) WriteToUDPAddrPort(b []byte, _ netip.AddrPort) (int, error) {
	c.out <- b
	c.out <- nil // the next read takes it
	return len(b), nil
}

func (l *bridgeLab) connect() {
	var running sync.WaitGroup
	l.Cleanup(running.Wait)
	ways := [2]chan []byte{make(chan []byte), make(chan []byte)}
	for i := range 2 {
		hub := link.NewHub(link.Config{Conn: lockstep{ways[i], ways[1-i], l.Context().Done()}, Address: lockstepAddress, Logger: hclog.NewNullLogger(),
			Now: func() time.Duration { return time.Duration(l.now.Load()) },
			Greet: func(_ context.Context, _ string, ours link.Terms) (link.Terms, error) {
				return l.hubs[1-i].AnswerGreeting("other", ours)
			}})
		l.hubs = append(l.hubs, hub)
		running.Go(func() { _ = hub.Run(l.Context()) })
	}
	l.now.Store(int64(time.Minute)) // so the links send no keep-alives
	for i, c := range []*caller{l.a, l.b} {
		hub, mixer := l.hubs[i], l.nodes[i].mixer
		to, err := hub.Link("other")
		if err != nil {
			l.Fatal(err)
		}
		l.until(func() bool { return to.Lost() == 0 })
		speaker := hub.Speaker(fmt.Sprint(i))
		speaker.To([]*link.Link{to})
		c.port.SetSpeaker(speaker)
		l.links[c], l.nodes[i].ticks = link.Passthrough{Speaker: speaker, To: to}, int(time.Minute/session.FrameTime)
		remote := mixer.Expect(hub, fmt.Sprint(1-i), to, Mode{Speaks: true})
		l.Cleanup(func() { mixer.Forget(remote) })
	}
}

func (l *bridgeLab) until(done func() bool) {
	for deadline := time.Now().Add(30 * time.Second); !done(); runtime.Gosched() {
		if time.Now().After(deadline) {
			l.Fatal("the media link is stuck")
		}
	}
}

// route does what a branch does with the parties' descriptions. Without audio, only keys pass.
func (l *bridgeLab) route(audio bool) {
	for c, other := range map[*caller]*caller{l.a: l.b, l.b: l.a} {
		route := session.Route{Events: !other.port.Media().InBand(), Tones: other.port.Media().InBand(), Monitored: l.recorded}
		if audio {
			route.Format = session.RelayFormat(other.port.Media().Agreed())
		}
		if to, remote := l.links[c]; remote {
			route.Link = to
		}
		c.port.SetRoute(&route)
	}
}

func (l *bridgeLab) renegotiate(c *caller, change func(*offeranswer.Media)) {
	l.nodes[0].renegotiate(c, change)
	l.route(true)
	l.run(250)
	l.got = nil
}

// tick lets 20 ms pass, in which only b speaks by itself.
func (l *bridgeLab) tick() {
	l.b.speak(l)
	now := l.nodes[0].now()
	l.now.Store(int64(now - session.FrameTime/2)) // datagrams come half a frame before the tick that reads them
	for _, n := range l.nodes {
		n.tick()
		l.now.Store(int64(now + session.FrameTime/2))
	}
	for _, c := range []*caller{l.a, l.b} {
		for sent := c.port.Media().Stats().Sent; l.read[c] < sent; l.read[c]++ {
			c.listen(l)
			if c == l.b {
				l.got = append(l.got, c.last)
			}
		}
	}
}

func (l *bridgeLab) run(ticks int) {
	for range ticks {
		l.a.speak(l)
		l.tick()
	}
}

func (l *bridgeLab) send(change func(*rtp.Packet)) {
	l.a.inject(l.T, 0, change)
	l.a.seq++
	l.tick()
}

func (l *bridgeLab) wantForwarded() {
	l.Helper()
	for _, n := range l.nodes {
		if n.by.Forwarded() != 2/len(l.nodes) {
			l.Fatal("the call is mixed")
		}
	}
}

func (l *bridgeLab) payloads() (all []byte) {
	for _, p := range l.got {
		all = append(all, p.Payload...)
	}
	return all
}

// digits returns those that a's call is told of, and those of them that it need not pass on.
func (l *bridgeLab) digits() (pressed, passed string) {
	for e, more := l.a.port.Next(); more; e, more = l.a.port.Next() {
		pressed += e.Digit.String()
		if l.a.port.Passed(e.Digit) {
			passed += e.Digit.String()
		}
	}
	return pressed, passed
}

func withoutEvents(m *offeranswer.Media) { m.DTMF = 0 }

func TestBridgeKeepsTheSamplesOfAModem(t *testing.T) {
	for _, ptime := range []time.Duration{10, 20, 40} {
		for _, second := range []string{"PCMU", "PCMA"} {
			atOneAndTwoNodes(t, "PCMU", second, func(l *bridgeLab) {
				l.a.noise = 2000
				l.renegotiate(l.a, withoutEvents)
				l.renegotiate(l.b, func(m *offeranswer.Media) { m.PacketTime = ptime * time.Millisecond })
				var said []byte
				for round := range 30 {
					late := 1 + round%5
					for range late - 1 {
						l.tick()
					}
					for range late {
						l.a.speak(l)
						said = append(said, l.a.said...)
					}
					l.tick()
					l.nodes[0].renegotiate(l.a, withoutEvents) // a session refresh
				}
				l.run(2)
				if pcm := make([]int16, len(said)); second == "PCMA" {
					_, _ = g711.MuLaw().Decode(pcm, said)
					_, _ = g711.ALaw().Encode(said, pcm)
				}
				l.wantForwarded()
				if !bytes.Contains(l.payloads(), said) || len(l.b.last.Payload) != 8*int(ptime) {
					l.Errorf("at %d ms the samples have changed, or a packet has %d", ptime, len(l.b.last.Payload))
				}
			})
		}
	}
}

func (l *bridgeLab) press(code byte, ticks int, halfway ...func()) {
	for i := range ticks {
		if i == ticks/2 {
			for _, do := range halfway {
				do()
			}
		}
		l.send(func(p *rtp.Packet) {
			p.PayloadType, p.Marker, p.Timestamp = 101, i == 0, p.Timestamp-uint32(160*i)
			p.Payload = binary.BigEndian.AppendUint16([]byte{code, 10 + 0x80*byte((i+1)/ticks)}, uint16(160*(i+1)))
		})
	}
	l.run(3)
}

// keys describes the events that b has got, with their beginnings and lengths in ms.
func (l *bridgeLab) keys() (keys []string) {
	ends := slices.DeleteFunc(l.got, func(p rtp.Packet) bool { return p.PayloadType != 101 || p.Payload[1] < 0x80 })
	for _, p := range ends {
		keys = append(keys, fmt.Sprint(p.Payload[0], " at ", (p.Timestamp-ends[0].Timestamp)/8, " for ", binary.BigEndian.Uint16(p.Payload[2:])/8))
	}
	return slices.Compact(keys)
}

func TestBridgeKeepsTheLengthAndPaceOfKeys(t *testing.T) {
	for _, second := range []string{"PCMU", "G722"} {
		atOneAndTwoNodes(t, "PCMU", second, func(l *bridgeLab) {
			l.press(1, 3)
			l.press(1, 3)
			l.press(2, 100)
			if got := l.keys(); !slices.Equal(got, []string{"1 at 0 for 60", "1 at 120 for 60", "2 at 240 for 2000"}) {
				l.Errorf("the keys arrive as %q", got)
			}
			if pressed, passed := l.digits(); pressed != "112" || passed != pressed {
				l.Errorf("%q were pressed, and %q have passed", pressed, passed)
			}
		})
	}
}

func TestBridgeKeepsAHeldKeyWhenMixingBegins(t *testing.T) {
	for name, change := range map[string]func(*bridgeLab){
		"recording": func(l *bridgeLab) { l.route(false) },
		"prompt":    func(l *bridgeLab) { l.b.port.Play(0, Pause(200*time.Millisecond)) },
	} {
		atOneAndTwoNodes(t, "PCMU", "PCMU", func(l *bridgeLab) {
			l.wantForwarded()
			l.press(5, 100, func() { change(l) })
			beginnings := map[uint32]bool{}
			for _, p := range l.got {
				if p.PayloadType == 101 {
					beginnings[p.Timestamp] = true
				}
			}
			if got := l.keys(); len(beginnings) != 1 || !slices.Equal(got, []string{"5 at 0 for 2000"}) {
				l.Errorf("%s: the key arrives as %q, with %d timestamps", name, got, len(beginnings))
			}
		})
	}
}

func TestBridgeLeavesSomeKeysToSignalling(t *testing.T) {
	for name, before := range map[string]func(*bridgeLab){
		"copy of an INFO":         func(l *bridgeLab) { l.a.port.Passed('1') },
		"listener without events": func(l *bridgeLab) { l.renegotiate(l.b, withoutEvents) },
		"muted":                   func(l *bridgeLab) { l.a.port.SetMode(Mode{Hears: true}) },
	} {
		atOneAndTwoNodes(t, "PCMU", "PCMU", func(l *bridgeLab) {
			before(l)
			l.press(1, 3)
			if pressed, passed := l.digits(); pressed != "1" || passed != "" || len(l.keys()) > 0 {
				l.Errorf("%s: %q were pressed, and %q have passed", name, pressed, passed)
			}
		})
	}
}

func TestBridgePassesTonesOnlyToAPartyWithoutEvents(t *testing.T) {
	const code = "1181131"
	var pcm []int16
	for _, d := range code {
		tone, _ := dtmf.Generate(dtmf.Digit(d), 8000, 50*time.Millisecond, -10)
		pcm = append(append(pcm, tone...), make([]int16, len(tone))...)
	}
	tones := make([]byte, len(pcm))
	_, _ = g711.MuLaw().Encode(tones, pcm)
	for _, want := range []string{code, ""} {
		atOneAndTwoNodes(t, "PCMU", "PCMU", func(l *bridgeLab) {
			l.renegotiate(l.a, withoutEvents)
			if want != "" {
				l.renegotiate(l.b, withoutEvents)
			}
			for payload := range slices.Chunk(tones, 160) {
				l.send(func(p *rtp.Packet) { p.Payload = payload })
			}
			heard, detector := "", dtmf.NewDetector()
			for frame := range slices.Chunk(l.b.heard, 160) {
				if d, found := detector.Process(frame); found {
					heard += d.String()
				}
			}
			pressed, passed := l.digits()
			if pressed != code || passed != want || heard != want || bytes.Equal(l.payloads(), tones) != (want != "") {
				l.Errorf("%q were pressed, %q have passed, and %q were heard; want %q", pressed, passed, heard, want)
			}
		})
	}
}

func TestBridgeFindsAToneOnceAcrossASwitch(t *testing.T) {
	pcm, _ := dtmf.Generate('5', 8000, 2*time.Second, -10)
	tone := make([]byte, len(pcm))
	_, _ = g711.MuLaw().Encode(tone, pcm)
	atOneAndTwoNodes(t, "PCMU", "PCMU", func(l *bridgeLab) {
		l.renegotiate(l.a, withoutEvents)
		for i := range len(tone) / 160 {
			l.route(i < 20 || i > 60)
			l.send(func(p *rtp.Packet) { p.Payload = tone[160*i:][:160] })
		}
		if pressed, _ := l.digits(); pressed != "5" {
			l.Errorf("%q were pressed", pressed)
		}
	})
}

func TestBridgeSwitchesWithoutAGap(t *testing.T) {
	for _, name := range []string{"PCMU", "G722", "opus"} {
		atOneAndTwoNodes(t, name, name, func(l *bridgeLab) {
			for i, change := range []func(){
				func() { l.b.port.Overlay(0, Pause(200*time.Millisecond), false, 0) },
				func() { l.a.port.Overlay(0, Pause(200*time.Millisecond), false, 0) },
				func() { l.route(false); l.run(150); l.route(true) }, // long enough for a link to prove steady
			} {
				l.b.heard = nil
				change()
				l.run(250)
				l.wantForwarded()
				rate := l.b.format.SampleRate
				if step := worstStep(l.b.heard, l.a.freq, rate); step > l.a.loud*1600/float64(rate) {
					l.Errorf("change %d has a click of %.0f", i, step)
				}
				for part := range slices.Chunk(l.b.heard, rate/100) {
					if float64(slices.Max(part)) < l.a.loud/8 {
						l.Errorf("change %d has a gap", i)
					}
				}
				if l.b.breaks > 0 || len(l.b.heard) < 249*rate/50 || !bytes.Equal(l.a.said, l.b.last.Payload) {
					l.Errorf("change %d has %d breaks and %d samples, or the payload differs", i, l.b.breaks, len(l.b.heard))
				}
			}
		})
	}
}

func TestBridgeFillsAPauseAndGoesOn(t *testing.T) {
	atOneAndTwoNodes(t, "PCMU", "PCMU", func(l *bridgeLab) {
		before := l.b.last.Header
		for range 100 {
			l.tick()
		}
		l.send(func(p *rtp.Packet) { p.SSRC, p.SequenceNumber, p.Timestamp = 7, 40000, 5 })
		l.wantForwarded()
		last := l.b.last
		if len(l.got) < 70 || int(last.SequenceNumber-before.SequenceNumber) != len(l.got) || last.Timestamp != before.Timestamp+101*160 ||
			!bytes.Equal(last.Payload, l.a.said) {
			l.Errorf("%+v is packet %d after %+v", last.Header, len(l.got), before)
		}
	})
}

func TestBridgeSilencesAPartyAtOnce(t *testing.T) {
	for name, silence := range map[string]func(*Port){
		"mute":    func(p *Port) { p.SetMode(Mode{Hears: true}) },
		"whisper": func(p *Port) { p.SetSpeaker(nil); p.SetMode(Mode{Speaks: true, Whisper: true}) },
		"hold":    func(p *Port) { p.Media().SetHeld(true) },
	} {
		atOneAndTwoNodes(t, "PCMU", "PCMU", func(l *bridgeLab) {
			silence(l.a.port)
			l.a.freq, l.b.heard = 1500, nil
			l.run(40)
			if level := l.b.level(1500); level > 20 {
				l.Errorf("%s: it is heard at %.0f", name, level)
			}
		})
	}
}

func TestBridgeLimitsAFlood(t *testing.T) {
	atOneAndTwoNodes(t, "PCMU", "PCMU", func(l *bridgeLab) {
		for range 50 {
			for range 20 {
				l.a.speak(l)
			}
			l.tick()
		}
		if len(l.got) > 300 {
			l.Errorf("%d packets in a second", len(l.got))
		}
	})
}

// A branch forgets the participants of a previous conference long after it has moved.
func TestBridgeGoesOnWhenAnIdlePortIsRemoved(t *testing.T) {
	atOneAndTwoNodes(t, "PCMU", "PCMU", func(l *bridgeLab) {
		for _, n := range l.nodes {
			n.mixer.Remove(NewPort(nil, nil))
		}
		l.wantForwarded()
	})
}
