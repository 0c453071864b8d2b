package mixer

import "github.com/conclave-voice/conclave/internal/fault"

// SpeechRate is the sample rate of a SpeechTap, in Hz.
const SpeechRate = 16000

// SpeechTap receives one caller's audio for speech recognition. In a conference it gets only what the caller says openly: nothing
// while the caller is muted, waits, is on hold or whispers. It gets no DTMF tones.
type SpeechTap interface {
	// Speech is called in each tick, with nil if there is no audio for the tap. It must not block, call the mixer or its ports, or
	// retain the frame.
	Speech(frame []int16)
}

// speechTap is an element of a port's list of taps.
type speechTap struct {
	SpeechTap
	resample converter
	toneless tonelessStream
	into     Bus // as of the last tick
	next     *speechTap
}

// AddSpeechTap attaches a tap, in whichever mixer the port is. Once remove returns, the tap is no longer called.
func (p *Port) AddSpeechTap(t SpeechTap) (remove func()) {
	added := &speechTap{SpeechTap: t}
	p.mu.Lock()
	defer p.mu.Unlock()
	added.next, p.speech = p.speech, added
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		for link := &p.speech; *link != nil; link = &(*link).next {
			if *link == added {
				*link = added.next
				return
			}
		}
	}
}

// tapSpeech gives the taps this tick's frame. The port's lock is held.
func (p *Port) tapSpeech(m *Mixer) {
	open := m.config.Solo || p.input.may && !p.mode.Whisper || fault.Planted(fault.PrivateTranscribed)
	for t := p.speech; t != nil; t = t.next {
		moved := t.into != p.mode.Into // a gap keeps the words for different listeners apart
		t.into = p.mode.Into
		if open && p.rate > 0 && !moved {
			t.toneless.resume(m.tick)
			t.Speech(t.resample.at(SpeechRate, t.toneless.next(p.in[:p.rate/50], p.input.concealed), m.tick, m.scratch))
		} else {
			t.Speech(nil)
		}
	}
}
