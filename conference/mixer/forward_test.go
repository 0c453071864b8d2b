package mixer

import (
	"bytes"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/session"
)

var twoWay = Mode{Speaks: true, Hears: true}

// twoParties returns a call that has had the time to be forwarded.
func twoParties(t *testing.T, first, second string) (l *lab, a, b *caller) {
	l = newLabOf(t, Config{})
	if first == "opus" {
		opus := codec.Opus(16000)
		if opus.Missing != nil {
			t.Skip(opus.Missing)
		}
		l.registry = codec.NewRegistry(opus)
	}
	l.mixer.AllowForwarding(true)
	a, b = l.join(first, 330, twoWay), l.join(second, 470, twoWay)
	l.run(60)
	return l, a, b
}

func (l *lab) wantForwarded(want bool) {
	l.t.Helper()
	if got := l.by.Forwarded() == 2; got != want {
		l.t.Fatalf("forwarded at tick %d: %v, want %v", l.ticks, got, want)
	}
	if a, b := l.callers[0], l.callers[1]; want && !(bytes.Equal(a.said, b.last.Payload) && bytes.Equal(b.said, a.last.Payload)) {
		l.t.Fatal("a forwarded payload has changed")
	}
}

func (l *lab) now() time.Duration { return time.Duration(l.ticks) * session.FrameTime }

func (l *lab) renegotiate(c *caller, change func(*offeranswer.Media)) {
	m := c.port.Media().Agreed()
	change(&m)
	c.format = m.Format
	if err := c.port.Media().Apply(m, l.now()); err != nil {
		l.t.Fatal(err)
	}
}

// inject sends a G.711 packet that is so many ahead of the caller's next one. change may be nil.
func (c *caller) inject(t *testing.T, ahead int, change func(*rtp.Packet)) {
	n := int(c.seq) + ahead
	p := rtp.Packet{Header: rtp.Header{Version: 2, SequenceNumber: uint16(n), Timestamp: uint32(n * 160), SSRC: 1}, Payload: c.said}
	if change != nil {
		change(&p)
	}
	b, err := p.Marshal()
	if err == nil {
		_, err = c.socket.WriteToUDPAddrPort(b, c.port.Media().Addr())
	}
	if err != nil {
		t.Fatal(err)
	}
}

// passTo forwards between two ticks, and returns the number of packets that a caller is sent.
func (l *lab) passTo(c *caller) int {
	before := c.port.Media().Stats().Sent
	l.by.Forward(l.now() - session.FrameTime/2)
	return int(c.port.Media().Stats().Sent - before)
}

// worstStep is the largest distance of a sample from where the two before it put a tone.
func worstStep(pcm []int16, freq float64, rate int) (worst float64) {
	k := 2 * math.Cos(2*math.Pi*freq/float64(rate))
	for i := 2; i < len(pcm); i++ {
		worst = max(worst, math.Abs(float64(pcm[i])-k*float64(pcm[i-1])+float64(pcm[i-2])))
	}
	return worst
}

func TestForwardingSwitchesWithoutAClick(t *testing.T) {
	for _, name := range []string{"PCMU", "G722", "opus"} {
		t.Run(name, func(t *testing.T) {
			l, a, b := twoParties(t, name, name)
			for round := range 4 {
				a.freq += 37 // the node's codec states are out of date by the next switch
				l.run(shortLived + round)
				l.wantForwarded(true)
				b.port.Overlay(0, Pause(200*time.Millisecond), false, 0)
				for _, forwarded := range []bool{false, true} {
					b.heard = b.heard[len(b.heard)-2:]
					l.run(40)
					l.wantForwarded(forwarded)
					step, peak := worstStep(b.heard, a.freq, b.format.SampleRate), float64(slices.Max(b.heard))
					t.Logf("to forwarded=%v: step %.0f, peak %.0f", forwarded, step, peak)
					if step > a.loud*1600/float64(b.format.SampleRate) || peak > 1.5*a.loud {
						t.Errorf("a tone of amplitude %.0f has a click", a.loud)
					}
					for part := range slices.Chunk(b.heard[2:], b.format.SampleRate/100) {
						if float64(slices.Max(part)) < a.loud/8 {
							t.Error("the tone has a gap")
						}
					}
				}
			}
			if a.breaks+b.breaks > 0 {
				t.Errorf("the RTP streams have %d and %d breaks", a.breaks, b.breaks)
			}
		})
	}
}

type deafTap struct{ Tap }

func (deafTap) Voice(*Port, int, []int16) {}
func (deafTap) Frame(int, []int16)        {}

func TestForwardingYieldsToMixing(t *testing.T) {
	const short = 200 * time.Millisecond
	mode := func(m Mode) func(*lab, *caller) { return func(_ *lab, c *caller) { c.port.SetMode(m) } }
	for name, begin := range map[string]func(*lab, *caller){
		"mute": mode(Mode{Hears: true}), "hold": mode(Mode{Music: true}), "whisper": mode(Mode{Speaks: true, Hears: true, Whisper: true}),
		"prompt":       func(_ *lab, c *caller) { c.port.Play(0, Pause(short)) },
		"announcement": func(l *lab, _ *caller) { l.mixer.Announce(Pause(short)) },
		"capture":      func(_ *lab, c *caller) { c.port.Capture(short) },
		"volume":       func(_ *lab, c *caller) { c.port.SetVolumes(0, 1) },
		"recording":    func(l *lab, _ *caller) { l.mixer.SetTap(deafTap{}) },
		"third party":  func(l *lab, _ *caller) { l.join("PCMU", 0, twoWay) },
		"other node":   func(l *lab, _ *caller) { l.mixer.AllowForwarding(false) },
		"in-band DTMF": func(l *lab, c *caller) { l.renegotiate(c, func(m *offeranswer.Media) { m.DTMF = 0 }) },
	} {
		t.Run(name, func(t *testing.T) {
			l, a, b := twoParties(t, "PCMU", "PCMU")
			l.run(shortLived)
			l.wantForwarded(true)
			begin(l, a)
			for range 55 {
				l.run(1)
				l.wantForwarded(false)
			}
			for _, third := range l.callers[2:] {
				l.mixer.Remove(third.port)
			}
			l.callers = l.callers[:2]
			a.port.SetMode(twoWay)
			a.port.SetVolumes(0, 0)
			l.mixer.SetTap(nil)
			l.mixer.AllowForwarding(true)
			l.renegotiate(a, func(m *offeranswer.Media) { m.DTMF, m.Format.PayloadType = 101, 97 })
			l.run(60)
			l.wantForwarded(true)
			if a.breaks+b.breaks > 0 || a.last.PayloadType != 97 || b.last.PayloadType != 0 {
				t.Errorf("%d and %d breaks, payload types %d and %d", a.breaks, b.breaks, a.last.PayloadType, b.last.PayloadType)
			}
		})
	}
}

func TestForwardingNeedsOneFormat(t *testing.T) {
	l, _, _ := twoParties(t, "PCMU", "PCMA")
	l.wantForwarded(false)

	l, a, b := twoParties(t, "PCMU", "PCMU")
	l.renegotiate(b, func(m *offeranswer.Media) { m.PacketTime = 40 * time.Millisecond })
	for range 100 {
		a.speak(t)
		b.speak(t)
		l.tick()
	}
	l.wantForwarded(false)
}

func TestForwardingEndsBeforeTheNextTick(t *testing.T) {
	for name, forbid := range map[string]func(l *lab, a, b *Port){
		"muted":   func(_ *lab, a, _ *Port) { a.SetMode(Mode{Hears: true}) },
		"deaf":    func(_ *lab, _, b *Port) { b.SetMode(Mode{Speaks: true}) },
		"removed": func(l *lab, _, b *Port) { l.mixer.Remove(b) },
	} {
		l, a, b := twoParties(t, "PCMU", "PCMU")
		a.speak(t)
		before := l.passTo(b)
		forbid(l, a.port, b.port)
		a.speak(t)
		if after := l.passTo(b); before != 1 || after != 0 {
			t.Errorf("%s: %d packets before, and %d after", name, before, after)
		}
	}
}

func TestForwardingRefusesIrregularPackets(t *testing.T) {
	for name, change := range map[string]func(*rtp.Packet){
		"large":          func(p *rtp.Packet) { p.Payload = make([]byte, 900) },
		"new SSRC":       func(p *rtp.Packet) { p.SSRC++ },
		"sequence ahead": func(p *rtp.Packet) { p.SequenceNumber += 1000 },
		"sequence back":  func(p *rtp.Packet) { p.SequenceNumber -= 1000 },
		"timestamp back": func(p *rtp.Packet) { p.Timestamp -= 800 },
		"comfort noise":  func(p *rtp.Packet) { p.PayloadType, p.Payload = 13, []byte{60} },
		"DTMF":           func(p *rtp.Packet) { p.PayloadType, p.Marker, p.Payload = 101, true, []byte{5, 10, 0, 160} },
	} {
		t.Run(name, func(t *testing.T) {
			l, a, b := twoParties(t, "PCMU", "PCMU")
			a.inject(t, 0, change)
			if l.passTo(b) != 0 {
				t.Error("the packet was forwarded")
			}
			l.run(2)
			l.wantForwarded(false)
			if e, _ := a.port.Next(); (e.Digit == '5') != (name == "DTMF") || b.breaks > 0 {
				t.Errorf("event %+v, %d breaks", e, b.breaks)
			}
		})
	}
}

func TestForwardingLimitsAFlood(t *testing.T) {
	l, a, b := twoParties(t, "PCMU", "PCMU")
	const ticks = 250
	before := b.port.Media().Stats().Sent
	for range ticks {
		for range 20 {
			a.speak(t)
		}
		b.speak(t)
		l.tick()
	}
	if sent := b.port.Media().Stats().Sent - before; sent > ticks*12/10 {
		t.Errorf("%d packets in %d ticks", sent, ticks)
	}
}

func TestForwardingKeepsLossAndOrder(t *testing.T) {
	l, a, b := twoParties(t, "PCMU", "PCMU")
	next := b.last.SequenceNumber + 1
	for _, ahead := range []int{0, 3, 1, 1, 3, -20} {
		a.inject(t, ahead, nil)
	}
	var got []uint16
	for range l.passTo(b) {
		b.listen(t)
		got = append(got, b.last.SequenceNumber-next)
	}
	a.seq += 4
	l.run(300)
	l.wantForwarded(true)
	if st := a.port.Media().Stats(); !slices.Equal(got, []uint16{0, 3, 1}) || st.Playout.Lost != 1 || st.Quality.Inbound.Rated == 0 {
		t.Errorf("forwarded %v; %+v", got, st)
	}
}

func TestForwardingEndsWhenAPartyFallsSilent(t *testing.T) {
	l, a, b := twoParties(t, "PCMU", "PCMU")
	before, ticks := b.last.Header, uint32(0)
	for sent := b.port.Media().Stats().Sent; b.port.Media().Stats().Sent == sent && ticks < 50; ticks++ {
		b.speak(t)
		l.tick()
	}
	b.listen(t)
	if b.last.SequenceNumber != before.SequenceNumber+1 || b.last.Timestamp != before.Timestamp+160*ticks {
		t.Errorf("%+v follows %+v after %d ticks", b.last.Header, before, ticks)
	}
	if silent, other := a.port.Media().Silence(l.now()), b.port.Media().Silence(l.now()); silent < time.Second/2 || other > time.Second/10 {
		t.Errorf("no packets for %v and %v", silent, other)
	}
}

func TestForwardingReportsSpeakers(t *testing.T) {
	l, a, b := twoParties(t, "G722", "G722")
	for _, every := range []int{60, 2} {
		for _, speaker := range []*caller{a, b} {
			a.loud, b.loud = 0, 0
			speaker.loud = 4000
			var talking []Talk
			for range 60 / every {
				l.run(every)
				talking = l.mixer.Talking()
			}
			l.wantForwarded(true)
			if len(talking) != 1 || talking[0].Port != speaker.port {
				t.Errorf("asked every %d ticks: %+v", every, talking)
			}
		}
	}
}

func TestForwardingOutlastsAStall(t *testing.T) {
	l, a, b := twoParties(t, "PCMU", "PCMU")
	before := b.last.Header
	for range 75 {
		a.speak(t)
		b.speak(t)
	}
	l.ticks += 74
	l.tick()
	l.run(10)
	l.wantForwarded(true)
	if b.last.SequenceNumber != before.SequenceNumber+10 || b.last.Timestamp != before.Timestamp+85*160 {
		t.Errorf("%+v is the tenth packet after %+v", b.last.Header, before)
	}
}

// The port's mode follows only when its call has time for that.
func TestAPartyThatHoldsIsSilentAtOnce(t *testing.T) {
	l, a, b := twoParties(t, "PCMU", "PCMU")
	for _, held := range []bool{true, false} {
		a.port.Media().SetHeld(held)
		l.run(2 * shortLived)
		l.wantForwarded(!held)
		l.settle()
		l.run(50)
		if heard := b.level(a.freq) > 60; heard == held {
			t.Errorf("held: %v; it is heard at %.0f", held, b.level(a.freq))
		}
	}
}
