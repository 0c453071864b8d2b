package mixer

import (
	"github.com/conclave-voice/conclave/media/playout"
	"github.com/conclave-voice/conclave/media/session"
)

// Wire is a bidirectional audio stream between a port and a customer application. Its methods run in the tick: they must not
// block, call the mixer or its ports, or change or retain the audio that they get. That has no DTMF tones, and is one frame late.
type Wire interface {
	// Form is called once. It returns the sample rates in Hz to and from the application, and whether to call Voice.
	Form() (out, back int, voices bool)
	// Pull fills a frame with the application's audio. It returns false for silence.
	Pull(frame []int16) bool
	// Voice receives the audio of one speaker that the port hears in this tick, with the name of the speaker's port.
	Voice(name string, frame []int16)
	// Push ends a tick. It receives the audio from and to the port's caller.
	Push(said, heard []int16)
}

// wiring is a wire at its port. The tick owns it.
type wiring struct {
	Wire
	out, back int
	voices    map[*Port]*converter // nil: they are not wanted
	said      []int16              // by the caller in this tick; nil: nothing
	speaks    bool                 // the application has sent audio
	up, down  converter
	in        converter
	toneless  struct{ said, heard tonelessStream }
}

func newWiring(w Wire) *wiring {
	if w == nil {
		return nil
	}
	out, back, voices := w.Form()
	made := &wiring{Wire: w, out: out, back: back}
	if voices {
		made.voices = map[*Port]*converter{}
	}
	return made
}

// SetWire attaches an audio stream, in whichever mixer the port is: the application hears the caller, and only the caller hears
// the application. nil detaches it.
func (p *Port) SetWire(w Wire) {
	made := newWiring(w) // an allocation may wait for the garbage collector, and the tick would wait for the lock
	p.mu.Lock()
	defer p.mu.Unlock()
	p.wire = made
}

// wireRate is the sample rate of a port without a phone.
const wireRate = 16000

// NewWirePort returns the port of a participant that is a customer application. Like any new port, it neither speaks nor hears.
func NewWirePort(w Wire) *Port {
	p := NewPort(nil, nil)
	p.wire = newWiring(w)
	return p
}

// SetName sets the name that Wire.Voice reports for the port. It must not change while the port is in a mixer.
func (p *Port) SetName(name string) { p.name = name }

// takeWire is take for an application's port. As with a phone, audio is discarded while it may not speak.
func (p *Port) takeWire(m *Mixer) {
	p.rate = wireRate
	status := playout.Voice
	p.in = p.wire.pull(m, wireRate)
	if p.in == nil {
		p.in, status = m.silence(wireRate), playout.Silence
	}
	p.input.may = p.mode.Speaks
	if p.input.may {
		p.input.listen(p.in, p.rate, status, m.config.AutoGain)
	}
}

func (m *Mixer) silence(rate int) []int16 {
	frame := m.scratch.Narrow(rate / 50)
	clear(frame)
	return frame
}

// pull returns the application's audio for this tick at a rate, or nil.
func (w *wiring) pull(m *Mixer, rate int) []int16 {
	frame := m.scratch.Narrow(w.back / 50)
	if !w.Pull(frame) {
		return nil
	}
	w.speaks = true
	return w.in.at(rate, frame, m.tick, m.scratch)
}

// push sends the application one tick, with the frame that the port has heard.
func (w *wiring) push(m *Mixer, p *Port, heard []int16) {
	if w.voices != nil && m.shared(p) == &m.full {
		w.pushVoices(m, p)
	}
	said := m.silence(w.out)
	if w.said != nil {
		said, w.said = w.up.at(w.out, w.toneless.said.next(w.said, p.input.concealed), m.tick, m.scratch), nil
	}
	from := m.shared(p)
	heard = w.toneless.heard.nextMix(heard, from != &m.quiet && from != &m.tune && hasTone(m, p.output.from, p))
	w.Push(said, w.down.at(w.out, heard, m.tick, m.scratch))
}

func (w *wiring) pushVoices(m *Mixer, p *Port) {
	for _, speaker := range m.heard {
		if speaker == p && p.media == nil || speaker.turn.quiet > trailing {
			continue
		}
		if w.voices[speaker] == nil {
			w.voices[speaker] = &converter{}
		}
		voice := tonelessVoiceOf(m, speaker).frame
		w.Voice(speaker.name, w.voices[speaker].at(w.out, voice, m.tick, m.scratch))
	}
	for speaker, c := range w.voices {
		if c.last+1 < m.tick {
			delete(w.voices, speaker)
		}
	}
}

// at returns a frame resampled to a rate.
func (c *converter) at(rate int, frame []int16, tick uint64, scratch *session.Scratch) []int16 {
	if len(frame) == rate/50 {
		return frame
	}
	out := scratch.Narrow(rate / 50)
	c.run(out, frame, 50*len(frame), rate, tick)
	return out
}
