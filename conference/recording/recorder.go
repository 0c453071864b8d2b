package recording

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/store"
)

// ErrNoOpus means that an Ogg recording was requested, and this node cannot encode Opus.
var ErrNoOpus = errors.New("recordings in Ogg need the Opus codec, which this node lacks: " +
	"install libopus (Debian: apt-get install libopus0) and restart the node, or record as wav")

const (
	// GiveUp is the write timeout: a segment ends as too slow when the disk has accepted nothing for this long.
	GiveUp = 10 * time.Second
	// MaxLength is the maximum length of a segment. A WAV file holds at most 4 GiB, which is 12 hours at 48 kHz.
	MaxLength = 6 * time.Hour
	// watchEvery is how often it is looked for segments that are too slow.
	watchEvery = time.Second
	// stopTime is how long Run waits at its end for files to be finished.
	stopTime = 5 * time.Second
)

// Config configures a Recorder.
type Config struct {
	Dir         string // the recordings directory; created if it is missing
	Place       store.Place
	Incarnation int64           // identifies this run of the node
	Codecs      *codec.Registry // provides the Opus encoder
	MinFree     uint64          // bytes that recordings leave free on the disk
	// Finished is called with a segment's directory, relative to Dir, once its files are final. It may be nil.
	Finished func(folder string)
	Clock    clockwork.Clock
	Logger   hclog.Logger
}

// Recorder writes a node's recordings. Create one with New, and call Run. Its methods are safe for concurrent use.
type Recorder struct {
	config  Config
	root    *os.Root
	disk    disk
	writers sync.WaitGroup

	mu     sync.Mutex
	active map[*Segment]struct{}

	octets   atomic.Int64
	gaps     atomic.Uint64
	failures atomic.Uint64
}

// New opens the recordings directory.
func New(c Config) (*Recorder, error) {
	root, err := OpenRoot(c.Dir)
	if err != nil {
		return nil, err
	}
	return &Recorder{config: c, root: root, disk: realDisk{root}, active: map[*Segment]struct{}{}}, nil
}

// OpenRoot opens the recordings directory, which it creates if necessary.
func OpenRoot(dir string) (*os.Root, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("create the recordings directory: %w", err)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, fmt.Errorf("open the recordings directory: %w", err)
	}
	return root, nil
}

// Check returns ErrNoOpus if the format cannot be written.
func (r *Recorder) Check(f store.RecordingFormat) error {
	if f != store.FormatOgg {
		return nil
	}
	if c, ok := r.config.Codecs.Lookup("opus", opusRate); ok && c.NewEncoder != nil {
		return nil
	}
	return ErrNoOpus
}

// Spec describes a segment to write.
type Spec struct {
	Recording  store.Recording
	Number     int                // of the segment
	Conference store.ConferenceID // that is being recorded
	// Before is buffered audio that the segment starts with, to cover the time Missing in which no node was recording. If it is
	// nil, the segment starts with live audio.
	Before  *Recent
	Missing time.Duration
	// Name returns the name of a participant. Only a segment with video needs it.
	Name func(participant string) string
	// Ended is called once with the segment's final record, after Stop or a failure. It runs on a goroutine of the recorder,
	// which waits for it.
	Ended func(store.RecordingSegment)
}

// Start starts a segment without blocking. A failure to create its files is reported to Spec.Ended. Segment.Row returns the
// record to store.
func (r *Recorder) Start(spec Spec) *Segment {
	s := newSegment(r, spec)
	if spec.Before != nil {
		s.continueFrom(spec.Before, spec.Missing)
	}
	r.mu.Lock()
	r.active[s] = struct{}{}
	r.mu.Unlock()
	r.writers.Go(s.run)
	return s
}

// Stats are counters since the node started.
type Stats struct {
	Active   int    // segments that are being written
	Octets   int64  // bytes written
	Gaps     uint64 // how often audio was lost
	Failures uint64 // segments that ended because of a full disk, a slow disk or an error
}

// Stats returns the current counters.
func (r *Recorder) Stats() Stats {
	r.mu.Lock()
	defer r.mu.Unlock()
	return Stats{Active: len(r.active), Octets: r.octets.Load(), Gaps: r.gaps.Load(), Failures: r.failures.Load()}
}

// Run ends segments whose disk is too slow, until ctx is done. Then it ends all segments as RecordingEnded, and waits a limited
// time for their files. No segment may be started afterwards.
func (r *Recorder) Run(ctx context.Context) error {
	for range pacing.Ticks(ctx, pacing.Aligned(r.config.Clock), watchEvery) {
		for _, s := range r.segments() {
			s.watch()
		}
	}
	return r.close()
}

func (r *Recorder) segments() []*Segment {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Collect(maps.Keys(r.active))
}

// close waits for the writers. One that hangs in a write is left behind: nothing can end
// it, and what it leaves is finished by the next run's Archive.
func (r *Recorder) close() error {
	for _, s := range r.segments() {
		s.Stop(store.RecordingEnded)
	}
	done := make(chan struct{})
	go func() {
		r.writers.Wait()
		close(done)
	}()
	timer := r.config.Clock.NewTimer(stopTime)
	defer timer.Stop()
	select {
	case <-done:
		return r.root.Close()
	case <-timer.Chan():
		return fmt.Errorf("timeout closing recordings: %d segments are still being written after %v; the disk is unresponsive",
			len(r.segments()), stopTime)
	}
}

// gone takes a segment out whose writer has ended.
func (r *Recorder) gone(s *Segment) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.active, s)
}
