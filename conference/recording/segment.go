package recording

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/recording/videofiles"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/media/engine"
	"github.com/conclave-voice/conclave/store"
)

// wakeEvery is the number of frames between wake-ups of the writer: 200 ms, to batch writes.
const wakeEvery = 10

// Segment is one continuous part of a recording. It is a mixer.Tap. Its other methods are safe for concurrent use.
type Segment struct {
	recorder *Recorder
	spec     Spec
	ring     *ring
	wake     chan struct{} // of size 1: there is something in the ring
	stopped  chan struct{} // closed when it is to end
	once     sync.Once     // guards the call of Spec.Ended
	row      store.RecordingSegment
	video    *videofiles.Recorder

	ticks atomic.Uint64 // so far
	lost  atomic.Uint64 // the latest ticks that did not fit into the ring
	full  bool          // owned by the tick: a voice of this tick did not fit

	mu     sync.Mutex
	reason store.RecordingEnd // why it was stopped
	ports  map[*mixer.Port]store.ParticipantID

	// The writer's counters, for row.
	octets, gaps, gapTicks atomic.Int64
}

var _ mixer.Tap = (*Segment)(nil)

func newSegment(r *Recorder, spec Spec) *Segment {
	c := r.config
	s := &Segment{
		recorder: r, spec: spec, ring: newRing(spec.Recording.Tracks), wake: make(chan struct{}, 1), stopped: make(chan struct{}),
		ports: map[*mixer.Port]store.ParticipantID{},
		row: store.RecordingSegment{ID: store.NewSegmentID(), RecordingID: spec.Recording.ID, Number: spec.Number, ConferenceID: spec.Conference,
			Place: c.Place, Incarnation: c.Incarnation, StartedAt: c.Clock.Now().UTC(),
			Path: path.Join(string(spec.Conference), fmt.Sprintf("%s-%03d", spec.Recording.ID, spec.Number))},
	}
	s.video = newVideoRecorder(s)
	return s
}

// Row returns the segment's record as of its start.
func (s *Segment) Row() store.RecordingSegment { return s.row }

// Frame receives the mix of one tick.
func (s *Segment) Frame(rate int, mix []int16) {
	tick := s.ticks.Load()
	// A tick fits whole or not at all, so that there are gaps in all files or in none.
	if s.full || !s.ring.put(head{tick: tick, rate: rate}, mix) {
		s.lost.Add(1)
	} else {
		s.lost.Store(0)
	}
	s.full = false
	s.ticks.Store(tick + 1)
	if tick%wakeEvery == 0 {
		s.video.Wake()
		pacing.Wake(s.wake)
	}
}

// Voice receives one port's audio for the tick that the next Frame completes.
func (s *Segment) Voice(p *mixer.Port, rate int, pcm []int16) {
	if !s.spec.Recording.Tracks || s.full {
		return
	}
	s.full = !s.ring.put(head{port: p, tick: s.ticks.Load(), rate: rate}, pcm)
}

// Lost ends the recording after a panic in Voice or Frame.
func (s *Segment) Lost() { s.Stop(store.RecordingFailed) }

// Track assigns a port to a participant, and must be called before the port speaks. All ports of a participant share one track.
func (s *Segment) Track(p *mixer.Port, id store.ParticipantID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ports[p] = id
}

func (s *Segment) participant(p *mixer.Port) (store.ParticipantID, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	id, ok := s.ports[p]
	return id, ok
}

// Stop ends the segment after the audio received so far. Remove it from the mixer first. Stop does not block; Spec.Ended reports
// when the files are complete. Only the first reason is kept.
func (s *Segment) Stop(why store.RecordingEnd) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.reason == "" {
		s.reason = why
		close(s.stopped)
	}
}

// Long reports whether the segment has reached MaxLength, so that the recording must continue in a new one.
func (s *Segment) Long() bool { return s.length() >= MaxLength }

func (s *Segment) length() time.Duration { return time.Duration(s.ticks.Load()) * engine.FrameTime }

// watch ends the segment if no write has completed for too long. It reports the end itself, because the writer may block forever.
func (s *Segment) watch() {
	if time.Duration(s.lost.Load())*engine.FrameTime < GiveUp {
		return
	}
	s.Stop(store.RecordingTooSlow)
	s.mu.Lock()
	why := s.reason
	s.mu.Unlock()
	s.end(why, nil, fmt.Errorf("write timeout: the disk has accepted no data for %v", GiveUp))
}

// run is the writer's goroutine.
func (s *Segment) run() {
	defer s.recorder.gone(s)
	w := newWriter(s)
	log := s.recorder.config.Logger
	err := contain.Do("recording", log, w.run)
	s.mu.Lock()
	why := s.reason
	s.mu.Unlock()
	if err != nil && why != store.RecordingTooSlow {
		why = endOf(err)
	}
	s.video.Close()
	_ = contain.Do("recording", log, func() error { w.finish(why, err); return nil })
	s.end(why, slices.Sorted(maps.Keys(w.tracks)), err)
	if finished := s.recorder.config.Finished; finished != nil && w.note != nil {
		finished(s.row.Path)
	}
}

// end reports the end, once.
func (s *Segment) end(why store.RecordingEnd, tracks []store.ParticipantID, err error) {
	s.once.Do(func() {
		row := s.now(why, err)
		row.Tracks = tracks
		switch why {
		case store.RecordingDiskFull, store.RecordingTooSlow, store.RecordingFailed:
			s.recorder.failures.Add(1)
			s.recorder.config.Logger.Error("recording failed; the conference continues", "recording", row.RecordingID, "segment", row.Number,
				"reason", why, "error", err)
		}
		if s.spec.Ended != nil {
			s.spec.Ended(row)
		}
	})
}

// now returns the segment's final row.
func (s *Segment) now(why store.RecordingEnd, err error) store.RecordingSegment {
	row := s.row
	row.EndedAt, row.Reason, row.Length = s.recorder.config.Clock.Now().UTC(), why, s.length()
	row.Octets, row.Gaps, row.GapTime = s.octets.Load(), int(s.gaps.Load()), time.Duration(s.gapTicks.Load())*engine.FrameTime
	if err != nil {
		row.Detail = err.Error()
	} else if err := s.video.Err(); err != nil {
		row.Detail = "the video is incomplete: " + err.Error()
	}
	return row
}
