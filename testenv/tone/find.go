package tone

import (
	"math"
	"time"
)

// Alike is the similarity from which [Find] has found the sound, and not another sentence of the same voice.
const Alike = 0.78

// Parameters of the spectrogram ("picture") by which sounds are compared.
const (
	pictureStep   = 20 * time.Millisecond
	pictureWindow = 40 * time.Millisecond
	pictureFloor  = -55.0 // dBFS: what is quieter counts as this
	// The bands, in Hz, cover the voice band, about two main lobes of the window apart.
	bands, bandFirst, bandStep = 25, 300.0, 125.0
)

// A jitter buffer conceals a stall by inserting audio, and cuts some out later. Either shifts the rest of a sentence.
const (
	maxSlips = 2
	// A slip has at most maxSlip steps of the picture, and is a small part of the sound. Larger ones could swap two notes.
	maxSlip, slipsInSound = 12, 6
	// slipCost is taken off the likeness for each slip, which would otherwise make any two short words more alike.
	slipCost = 0.05
)

// Find returns the position in heard that best matches said, such as a prompt, and the likeness, from 0 (unrelated) to 1 (identical). It
// compares band levels over time, so a codec, a steady background tone, a lost packet or a jitter buffer slip matters little. The likeness
// is 0 if said is longer than heard.
func Find(heard, said Sound) (at time.Duration, likeness float64) {
	whole, part := picture(heard), picture(said)
	if len(part) == 0 || len(part) > len(whole) {
		return 0, 0
	}
	pattern := centred(part)
	for slips, row := range align(whole, pattern) {
		for _, a := range row {
			if math.IsInf(a.score, -1) {
				continue
			}
			if l := product(centred(a.frames(whole, len(part))), pattern) - slipCost*float64(slips); l > likeness {
				at, likeness = time.Duration(a.first)*pictureStep, l
			}
		}
	}
	return at, likeness
}

// alignment maps the frames of a pattern to those of a picture.
type alignment struct {
	score float64 // the product of the two; -Inf if there is no such alignment
	first int
	slips [maxSlips]struct{ at, by int }
}

func (a alignment) frames(whole [][]float64, n int) [][]float64 {
	frames := make([][]float64, n)
	for j := range frames {
		i := a.first + j
		for _, slip := range a.slips {
			if j >= slip.at {
				i += slip.by
			}
		}
		frames[j] = whole[i]
	}
	return frames
}

// align returns the best alignment for each number of slips, and each frame of the picture at which the pattern may end.
func align(whole [][]float64, pattern []float64) (best [maxSlips + 1][]alignment) {
	none := alignment{score: math.Inf(-1)}
	var before [maxSlips + 1][]alignment
	for slips := range best {
		best[slips], before[slips] = make([]alignment, len(whole)), make([]alignment, len(whole))
	}
	steps := len(pattern) / bands
	reach := min(maxSlip, steps/slipsInSound)
	for j := range steps {
		best, before = before, best
		for i, frame := range whole {
			gain := product(frame, pattern[j*bands:])
			for slips := range best {
				a := none
				if j == 0 && slips == 0 {
					a = alignment{first: i}
				} else if j > 0 && i > 0 {
					a = before[slips][i-1]
				}
				for from := max(0, i-1-reach); j > 0 && slips > 0 && from < min(len(whole), i+reach); from++ {
					if b := &before[slips-1][from]; b.score > a.score {
						a = *b
						a.slips[slips-1].at, a.slips[slips-1].by = j, i-1-from
					}
				}
				a.score += gain
				best[slips][i] = a
			}
		}
	}
	return best
}

// picture is the level in each band, for each step.
func picture(s Sound) [][]float64 {
	size, step := samples(s.Rate, pictureWindow), samples(s.Rate, pictureStep)
	var frames [][]float64
	window := hann(size)
	for first := 0; step > 0 && first+size <= len(s.Samples); first += step { // an empty sound has no rate
		frame, shaped := make([]float64, 0, bands), window.shape(s.Samples[first:first+size])
		for b := range bands {
			frame = append(frame, max(pictureFloor, goertzel(shaped, s.Rate, bandFirst+bandStep*float64(b))))
		}
		frames = append(frames, frame)
	}
	return frames
}

// centred subtracts each band's mean, and normalizes the result to length 1.
func centred(frames [][]float64) []float64 {
	all := make([]float64, 0, len(frames)*bands)
	for _, frame := range frames {
		all = append(all, frame...)
	}
	for b := range bands {
		mean := 0.0
		for i := b; i < len(all); i += bands {
			mean += all[i] / float64(len(frames))
		}
		for i := b; i < len(all); i += bands {
			all[i] -= mean
		}
	}
	length := 0.0
	for _, v := range all {
		length += v * v
	}
	if length == 0 {
		return all
	}
	for i := range all {
		all[i] /= math.Sqrt(length)
	}
	return all
}

func product(a, b []float64) float64 {
	sum := 0.0
	for i := range a {
		sum += a[i] * b[i]
	}
	return sum
}
