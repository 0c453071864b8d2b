package recognizer

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/media/resample"
)

// Transcribe returns the text of recorded audio, with the given sample rate in Hz. It takes one session. The errors are those of
// Check, ErrBusy and ErrFailed.
func (s *Service) Transcribe(ctx context.Context, r Request, pcm []int16, sampleRate int) (string, error) {
	if err := s.Check(); err != nil {
		return "", err
	}
	release, err := s.takeSession(r.Customer)
	if err != nil {
		return "", err
	}
	defer release()
	utterances, err := split(pcm, sampleRate)
	if err != nil {
		return "", err
	}
	r.Language, r.recorded = cleanLanguage(r.Language), true
	var lines []string
	avoid := new(avoided)
	for _, u := range utterances {
		err := s.recognize(ctx, u, r, avoid, func(result Result) {
			if result.Final {
				lines = append(lines, result.Text)
			}
		})
		if err != nil {
			return "", err
		}
	}
	return strings.Join(lines, " "), nil
}

func split(pcm []int16, sampleRate int) (utterances []*utterance, err error) {
	resampler, err := resample.New(sampleRate, rate)
	if err != nil {
		return nil, fmt.Errorf("recognize a recording: %w", err)
	}
	current := newUtterance(time.Time{})
	segmenter := newSegmenter(func(f frame) {
		if !f.end {
			current.append(f.pcm[:])
			return
		}
		current.end()
		utterances, current = append(utterances, current), newUtterance(time.Time{})
	})
	resampled := make([]int16, frameLength)
	for chunk := range slices.Chunk(pcm, sampleRate/50) {
		if len(chunk) == sampleRate/50 {
			resampler.Process(resampled, chunk)
			segmenter.push(resampled)
		}
	}
	segmenter.end()
	return utterances, nil
}
