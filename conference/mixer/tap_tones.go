package mixer

import "github.com/conclave-voice/conclave/media/dtmf"

// DTMF tones may be a PIN, so taps and wires get none, whatever their senders have negotiated. The filters work on copies: listeners
// are not delayed, and a mixer without a tap or a wire runs none.

// tonelessStream removes the tones from a stream of frames, which it delays by one.
type tonelessStream struct {
	filter  *dtmf.Filter // nil for a rate that it does not know
	frame   []int16      // the last output
	last    uint64       // see resume
	hadTone bool         // see nextMix
}

// next takes a frame, and returns the previous one.
func (s *tonelessStream) next(pcm []int16, concealed bool) []int16 {
	if len(s.frame) != len(pcm) {
		s.filter, _ = dtmf.NewFilter(50 * len(pcm))
		s.frame = make([]int16, len(pcm))
	}
	if s.filter == nil {
		return s.frame
	}
	copy(s.frame, pcm)
	if concealed {
		s.filter.ProcessConcealed(s.frame)
	} else {
		s.filter.Process(s.frame)
	}
	return s.frame
}

// nextMix is next for several voices, in which one's speech would hide another's tone from the filter. So it is silent while one of
// them has a tone, and for one more frame, in which that voice may have faded out.
func (s *tonelessStream) nextMix(pcm []int16, hasTone bool) []int16 {
	out := s.next(pcm, false)
	if hasTone || s.hadTone {
		clear(out)
	}
	s.hadTone = hasTone
	return out
}

// resume precedes next in a stream with pauses. It discards a frame that is held from before one.
func (s *tonelessStream) resume(tick uint64) {
	if s.last+1 != tick {
		clear(s.frame)
		s.next(s.frame, false)
	}
	s.last = tick
}

// tonelessVoice is a port's share of a mix. The tap and all wires use the same one.
type tonelessVoice struct {
	tonelessStream
	into Bus
}

// tonelessVoiceOf filters a port that is mixed in this tick, unless that has been done.
func tonelessVoiceOf(m *Mixer, p *Port) *tonelessVoice {
	if into := p.input.whisper.bus; p.input.toneless == nil || p.input.toneless.into != into { // the held frame was for other listeners
		p.input.toneless = &tonelessVoice{into: into}
	}
	v := p.input.toneless
	if v.last != m.tick {
		v.resume(m.tick)
		v.next(saturated(m.scratch.Narrow(len(p.input.own)), p.input.own), p.input.concealed)
	}
	return v
}

// hasTone reports whether a voice in the previous frame of a mix has a tone. except, which may be nil, does not count.
func hasTone(m *Mixer, of Bus, except *Port) (found bool) {
	check := func(p *Port) {
		if p != except && tonelessVoiceOf(m, p).filter.Blanked() { // it knows every rate of a mix
			found = true
		}
	}
	for _, p := range m.use(of).heard {
		check(p)
	}
	for _, p := range m.heard {
		if of.isChannel() || p.input.whisper.bus == Everywhere {
			check(p)
		}
	}
	return found
}

// saturated writes pcm to the start of out, and returns that part.
func saturated(out []int16, pcm []int32) []int16 {
	for i, v := range pcm {
		out[i] = saturate(v)
	}
	return out[:len(pcm)]
}
