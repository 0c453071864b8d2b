package dtmf

import (
	"fmt"

	"github.com/conclave-voice/conclave/media/resample"
	"github.com/conclave-voice/conclave/media/vector"
)

// blocksPerFrame is how many blocks of the detector a frame has.
const blocksPerFrame = 2

// Filter removes DTMF tones from audio. It delays each frame by one, so that a tone, which is detected within 40 ms, can be blanked
// entirely. That costs 20 ms of delay, and up to 10 ms of speech on either side of the tone.
//
// Audio that merely resembles a digit for 20 ms is blanked too, and so is what a jitter buffer makes of a tone with gaps. After
// a digit with a gap, that costs up to 200 ms of speech.
type Filter struct {
	detector *Detector
	remnants remnants
	onset    onset
	down     *resample.Resampler
	narrow   [2 * blockSize]int16

	frame     int // samples of 20 ms
	held      []int16
	blankHeld [blocksPerFrame]bool
	silent    bool // the last output block was blanked
	blanked   bool // some block of the last output frame was blanked
}

// NewFilter makes a filter for frames of 20 ms at a rate from 8000 to 48000 Hz
// that package resample knows.
func NewFilter(rate int) (*Filter, error) {
	down, err := resample.New(rate, sampleRate)
	if err != nil || rate < sampleRate {
		return nil, fmt.Errorf("dtmf: no filter for %d Hz, only for the rates from 8000 to 48000 that resample supports", rate)
	}
	return &Filter{detector: NewDetector(), down: down, frame: rate / 50, held: make([]int16, rate/50)}, nil
}

// Process replaces a frame with the previous one, whose tones are blanked; the first output is silence. ok reports whether a digit was
// recognized. A frame that is not 20 ms long is left alone.
func (f *Filter) Process(pcm []int16) (digit Digit, ok bool) { return f.process(pcm, false) }

// ProcessConcealed is Process for a frame that a jitter buffer has made up, in whole or in part.
func (f *Filter) ProcessConcealed(pcm []int16) (digit Digit, ok bool) { return f.process(pcm, true) }

func (f *Filter) process(pcm []int16, concealed bool) (digit Digit, ok bool) {
	if len(pcm) != f.frame {
		return 0, false
	}
	f.down.Process(f.narrow[:], pcm)
	var blank [blocksPerFrame]bool
	for i := range blocksPerFrame {
		var b block
		vector.Widen(b[:], f.narrow[i*blockSize:(i+1)*blockSize])
		// One block of a tone is common in speech. It counts only before concealment, which would repeat it.
		if d := f.detector; d.run >= suspectBlocks || d.run > 0 && concealed {
			f.remnants.expect(d.last)
		}
		if d := f.detector.step(&b); d != 0 {
			digit, ok, f.remnants.digit = d, true, true
		}
		repeated := f.onset.isRepeatedIn(&b, concealed)
		if blank[i] = f.remnants.has(&b, concealed) || repeated || f.detector.Suspect(); blank[i] {
			f.blankBefore(&blank, i)
		}
	}
	for i := range pcm {
		pcm[i], f.held[i] = f.held[i], pcm[i]
	}
	f.applyBlanks(pcm, f.blankHeld, blank[0])
	f.blankHeld = blank
	return digit, ok
}

// Blanked reports whether any part of the last frame from Process was blanked.
func (f *Filter) Blanked() bool { return f.blanked }

// blankBefore blanks the start of a tone suspected at block i: its first block, and the previous one, in which it may have begun.
func (f *Filter) blankBefore(blank *[blocksPerFrame]bool, i int) {
	for back := 1; back <= suspectBlocks; back++ {
		if i-back >= 0 {
			blank[i-back] = true
		} else {
			f.blankHeld[i-back+blocksPerFrame] = true
		}
	}
}

// applyBlanks blanks the marked blocks of the output frame. The fades are in the first 2 ms of the first blank block and the last 2 ms of
// the last. These hold no tone, or it would fill the block enough to be detected.
func (f *Filter) applyBlanks(pcm []int16, blank [blocksPerFrame]bool, next bool) {
	size := len(pcm) / blocksPerFrame
	fade := size / 5
	f.blanked = false
	for i, b := range blank {
		block := pcm[i*size : (i+1)*size]
		follows := next
		if i+1 < blocksPerFrame {
			follows = blank[i+1]
		}
		if b {
			hush(block, fade, !f.silent, !follows)
			f.blanked = true
		}
		f.silent = b
	}
}

// hush silences a block but for the fades at its ends.
func hush(block []int16, fade int, out, in bool) {
	from, to := 0, len(block)
	if out {
		for i := range fade {
			block[i] = int16(int(block[i]) * (fade - i) / (fade + 1))
		}
		from = fade
	}
	if in {
		for i := range fade {
			at := len(block) - fade + i
			block[at] = int16(int(block[at]) * (i + 1) / (fade + 1))
		}
		to -= fade
	}
	clear(block[from:to])
}
