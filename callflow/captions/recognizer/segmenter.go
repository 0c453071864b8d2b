package recognizer

import (
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/voice"
)

const (
	rate        = mixer.SpeechRate
	frameTime   = 20 * time.Millisecond
	frameLength = rate / 50

	// leadFrames precede an utterance, because the detector needs a moment and soft sounds escape it.
	leadFrames = 15
	// An utterance ends at a pause of half a second. A long one ends at the next gap between words, and at maxFrames anyway.
	longFrames = 10 * 50
	maxFrames  = 20 * 50
)

// frame is 20 ms of an utterance, or its end.
type frame struct {
	pcm [frameLength]int16
	end bool
}

// segmenter finds the utterances in one caller's audio. It does not allocate, so it can run in the mixer's tick.
type segmenter struct {
	detector *voice.Detector
	emit     func(frame)
	lead     [leadFrames]frame // a ring
	leads    int               // frames written to it since the last utterance
	length   int               // frames of the current utterance; 0 between utterances
}

func newSegmenter(emit func(frame)) *segmenter {
	detector, _ := voice.NewDetector(rate) // it knows this rate
	return &segmenter{detector: detector, emit: emit}
}

// push takes the next frame. nil ends the utterance at once, and keeps earlier audio out of the next.
func (s *segmenter) push(pcm []int16) {
	if len(pcm) != frameLength {
		s.detector.Silence()
		s.end()
		return
	}
	f, activity := frame{pcm: [frameLength]int16(pcm)}, s.detector.Process(pcm)
	if s.length == 0 {
		if !activity.Voice || !activity.Sound {
			s.lead[s.leads%leadFrames] = f
			s.leads++
			return
		}
		for i := max(s.leads-leadFrames, 0); i < s.leads; i++ {
			s.emit(s.lead[i%leadFrames])
			s.length++
		}
	}
	s.emit(f)
	s.length++
	if !activity.Voice || s.length >= longFrames && !activity.Sound || s.length >= maxFrames {
		s.end()
	}
}

func (s *segmenter) end() {
	if s.length > 0 {
		s.emit(frame{end: true})
	}
	s.length, s.leads = 0, 0
}
