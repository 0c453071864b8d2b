package mixer

import (
	"slices"
	"testing"
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/codec/g711"
	"github.com/conclave-voice/conclave/media/dtmf"
)

// restTap notes the peak of one port's voice, and that of everything else in the tracks and the mix.
type restTap struct {
	deafTap
	port       *Port
	voice      [maxFrame]int16
	peak, rest int16
}

func (r *restTap) Voice(p *Port, _ int, pcm []int16) {
	if p != r.port {
		r.rest = max(r.rest, slices.Max(pcm))
		return
	}
	copy(r.voice[:], pcm)
	r.peak = max(r.peak, slices.Max(pcm))
}

func (r *restTap) Frame(_ int, mix []int16) {
	for i, sample := range mix {
		r.rest = max(r.rest, sample-r.voice[i])
	}
}

// pinTones returns four digits in PCMU, which begin at different places in their frames.
func pinTones() []byte {
	var pcm []int16
	for _, d := range "1550" {
		tone, _ := dtmf.Generate(dtmf.Digit(d), 8000, 100*time.Millisecond, -10)
		pcm = slices.Concat(pcm, tone, make([]int16, 1000))
	}
	tones := make([]byte, len(pcm))
	_, _ = g711.MuLaw().Encode(tones, pcm)
	return tones
}

// The sender has negotiated events, and the other party talks meanwhile.
func TestTonesReachTheListenerButNotTheTap(t *testing.T) {
	atOneAndTwoNodes(t, "PCMU", "PCMU", func(l *bridgeLab) {
		l.route(false)
		l.a.loud = 0
		l.run(20)
		tap := &restTap{port: l.b.port}
		l.nodes[len(l.nodes)-1].mixer.SetTap(tap)
		l.b.heard = nil
		for payload := range slices.Chunk(pinTones(), 160) {
			l.send(func(p *rtp.Packet) { p.Payload = payload })
		}
		if heard := slices.Max(l.b.heard); heard < 5000 || tap.rest > 100 || float64(tap.peak) < l.b.loud/2 {
			l.Errorf("the tones are heard at %d and tapped at %d, and the other party is tapped at %d", heard, tap.rest, tap.peak)
		}
	})
}

// outputs is a Wire and a SpeechTap that keeps its audio by name.
type outputs map[string][]int16

func (outputs) Form() (out, back int, voices bool) { return 8000, 8000, true }
func (outputs) Pull([]int16) bool                  { return false }
func (o outputs) Voice(name string, pcm []int16)   { o[name] = append(o[name], pcm...) }
func (o outputs) Push(said, heard []int16)         { o.Voice("said", said); o.Voice("heard", heard) }
func (o outputs) Speech(pcm []int16)               { o.Voice("speech", pcm) }

// In a room, a caller who has negotiated events sends tones instead or in addition, while another one talks.
func TestNoTonesLeaveARoom(t *testing.T) {
	for _, withEvents := range []bool{false, true} {
		atOneAndTwoNodes(t, "PCMU", "PCMU", func(l *bridgeLab) {
			l.a.port.SetRoute(nil)
			l.b.port.SetRoute(nil)
			l.a.loud = 0
			for _, n := range l.nodes {
				n.mixer.AllowForwarding(false)
			}
			l.run(60)
			m, own, room := l.nodes[len(l.nodes)-1].mixer, outputs{}, outputs{}
			tap, outlet, application := &listener{voices: map[*Port]*caller{}}, m.Outlet(Channel(0)), NewWirePort(room)
			m.Add(application)
			application.SetMode(Mode{Hears: true})
			l.run(2 * soon)
			l.a.port.SetName("a")
			if withEvents {
				l.press(1, 3)
			}
			clear(room)
			m.SetTap(tap)
			l.a.port.SetWire(own)
			l.a.port.AddSpeechTap(own)
			for payload := range slices.Chunk(pinTones(), 160) {
				l.send(func(p *rtp.Packet) { p.Payload = payload })
			}
			for name, pcm := range map[string][]int16{
				"the recording": tap.mix.heard, "the language track": tap.voices[outlet].heard,
				"the room's stream": room["heard"], "the other speaker's stream": room[""],
			} {
				if peak := float64(slices.Max(pcm)); peak < 0.9*l.b.loud || peak > 1.2*l.b.loud {
					l.Errorf("with events %t: %s peaks at %.0f, and the other caller at %.0f", withEvents, name, peak, l.b.loud)
				}
			}
			for name, pcm := range map[string][]int16{
				"the caller's stream": own["said"], "its speaker stream": append(room["a"], room["0"]...), "the recognizer": own["speech"],
			} {
				if peak := slices.Max(append(pcm, 0)); peak > 100 { // a speaker whose first tone is blanked never gets a stream
					l.Errorf("with events %t: %s has tones at %d", withEvents, name, peak)
				}
			}
		})
	}
}

func TestOnlyTapsAndWiresCostAFilter(t *testing.T) {
	l := newLab(t, nil)
	a, b := l.join("PCMU", 400, talk), l.join("PCMU", 700, talk)
	l.settle()
	if a.port.input.toneless != nil || b.port.input.toneless != nil {
		t.Error("a voice is filtered")
	}
}

// sendBrokenTones sends keys as tones, which begin some samples into a frame. The next packet is lost, and the rest is late.
func (l *bridgeLab) sendBrokenTones(offset int) {
	for _, key := range "159#" {
		tone, _ := dtmf.Generate(dtmf.Digit(key), 8000, 100*time.Millisecond, -10)
		pcm := slices.Concat(make([]int16, offset), tone, make([]int16, 7200-offset))
		for i := range len(pcm) / 160 {
			if i == 1 {
				l.a.seq++
				l.tick()
				l.tick()
				continue
			}
			l.send(func(p *rtp.Packet) {
				p.Payload = make([]byte, 160)
				_, _ = g711.MuLaw().Encode(p.Payload, pcm[160*i:][:160]) // the lengths are equal
			})
		}
	}
}

// The sender has used events, so only the filters of taps and wires see its tones.
func TestTheConcealmentOfATonesStartReachesNoTap(t *testing.T) {
	for _, offset := range []int{0, 60, 120} {
		atOneAndTwoNodes(t, "PCMU", "PCMU", func(l *bridgeLab) {
			l.a.port.SetRoute(nil)
			l.b.port.SetRoute(nil)
			l.a.loud, l.b.loud = 0, 0
			l.run(10)
			l.press(1, 3)
			l.run(60)
			tap, own := &restTap{port: l.b.port}, outputs{}
			l.nodes[len(l.nodes)-1].mixer.SetTap(tap)
			l.a.port.SetWire(own)
			l.a.port.AddSpeechTap(own)
			l.run(10)
			l.b.heard = nil
			l.sendBrokenTones(offset)
			if heard := slices.Max(l.b.heard); heard < 5000 {
				l.Fatalf("the tones are heard at %d, so they have not come to the filters", heard)
			}
			for name, peak := range map[string]int16{
				"the recording": tap.rest, "the caller's stream": slices.Max(own["said"]), "the recognizer": slices.Max(own["speech"]),
			} {
				if peak > 100 {
					l.Errorf("%s has tones at %d, which begin %d samples into a frame", name, peak, offset)
				}
			}
		})
	}
}
