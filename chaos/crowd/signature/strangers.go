package signature

// Strangers tracks unexpected tones. One that persists with a constant phase is part of a signature, unlike speech, music and clicks. The
// zero value is ready.
type Strangers struct {
	watched []watched
}

type watched struct {
	tone   uint8
	phasor complex64
	times  int
}

// Lasting is the number of consecutive detections that confirm an unexpected tone.
const Lasting = 3

// Watch takes the current unexpected tones, and returns those that have persisted.
func (s *Strangers) Watch(c *Spectrum, strange Set) (certain Set) {
	if len(s.watched) == 0 && strange == (Set{}) {
		return certain
	}
	before := s.watched
	s.watched = nil
	for tone := range strange.All {
		now := watched{tone, c[tone], 1}
		for _, w := range before {
			if w.tone == tone && alike(w.phasor, now.phasor) {
				now.times = w.times + 1
			}
		}
		if now.times >= Lasting {
			certain.Add(tone)
		}
		s.watched = append(s.watched, now)
	}
	return certain
}

// alike reports whether two phasors are less than a quarter of the greater one apart.
func alike(a, b complex64) bool {
	square := func(v complex64) float32 { return real(v)*real(v) + imag(v)*imag(v) }
	return square(a-b) < max(square(a), square(b))/16
}
