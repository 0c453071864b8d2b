package recognizer

import (
	"context"
	"math"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// utterance is the audio between two pauses. One goroutine appends to it while another reads it.
type utterance struct {
	start time.Time
	grown chan struct{} // of size 1
	ended chan struct{}

	mu  sync.Mutex
	pcm []int16
}

func newUtterance(start time.Time) *utterance {
	return &utterance{start: start, grown: make(chan struct{}, 1), ended: make(chan struct{})}
}

// append adds audio, and reports whether there is room for more.
func (u *utterance) append(pcm []int16) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.pcm = append(u.pcm, pcm...)
	pacing.Wake(u.grown)
	return len(u.pcm) < maxFrames*frameLength
}

// length returns the number of samples so far.
func (u *utterance) length() int {
	u.mu.Lock()
	defer u.mu.Unlock()
	return len(u.pcm)
}

func (u *utterance) end() { close(u.ended) }

// timeAt returns when a sample was spoken.
func (u *utterance) timeAt(sample int) time.Time {
	return u.start.Add(time.Duration(sample) * time.Second / rate)
}

// reader is a position in an utterance.
type reader struct {
	*utterance
	position int
}

// next returns the audio that has arrived since the last call. It does not wait.
func (r *reader) next() []int16 { return r.atMost(math.MaxInt) }

func (r *reader) atMost(samples int) []int16 {
	r.mu.Lock()
	defer r.mu.Unlock()
	pcm := r.pcm[r.position:]
	pcm = pcm[:min(len(pcm), samples)]
	r.position += len(pcm)
	return pcm
}

// rest waits for the end of the utterance, and returns the remaining audio.
func (r *reader) rest(ctx context.Context) ([]int16, error) {
	select {
	case <-r.ended:
		return r.next(), nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}
