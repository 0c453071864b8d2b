package signature

import "math/bits"

const (
	// Rate is in samples a second.
	Rate = 8000
	// Period is the number of samples after which every signature repeats itself.
	Period = 512
	step   = float64(Rate) / Period // Hz from one tone of the grid to the next

	lowest, highest = 20, 216 // grid indexes: the voice band, 312 to 3,375 Hz
	// The low DTMF frequencies, 697 to 941 Hz, and their neighbours are excluded. So are a conference's beep and the high note of its
	// chimes, 1,000 and 1,046.5 Hz: they lie on the grid, and would make an outsider's signature together with a member's tone.
	reservedFrom, reservedTo = 42, 67
)

// usable reports whether signatures use a tone of the grid.
func usable(tone int) bool {
	return tone >= lowest && tone <= highest && (tone < reservedFrom || tone > reservedTo)
}

// Set is a set of tones, by grid index.
type Set [4]uint64

// Add adds a tone.
func (s *Set) Add(tone uint8) { s[tone>>6] |= 1 << (tone & 63) }

// Has reports whether s contains a tone.
func (s Set) Has(tone uint8) bool { return s[tone>>6]>>(tone&63)&1 != 0 }

// AddPair adds both tones of a signature.
func (s *Set) AddPair(p Pair) { s.Add(p.Low); s.Add(p.High) }

// HasPair reports whether s contains both tones.
func (s Set) HasPair(p Pair) bool { return s.Has(p.Low) && s.Has(p.High) }

// Without returns s minus other.
func (s Set) Without(other Set) Set {
	for i, word := range other {
		s[i] &^= word
	}
	return s
}

// With returns the union of s and other.
func (s Set) With(other Set) Set {
	for i, word := range other {
		s[i] |= word
	}
	return s
}

// Len returns the number of tones.
func (s Set) Len() (n int) {
	for _, word := range s {
		n += bits.OnesCount64(word)
	}
	return n
}

// All yields the tones in order.
func (s Set) All(yield func(tone uint8) bool) {
	for i, word := range s {
		for ; word != 0; word &= word - 1 {
			if !yield(uint8(i<<6 + bits.TrailingZeros64(word))) {
				return
			}
		}
	}
}
