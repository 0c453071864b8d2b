package recording

import (
	"errors"
	"fmt"
	"path"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/store"
)

const (
	mixName  = "mix"
	noteName = "segment.json"
	// maxTracks bounds the open files of a segment. Further speakers are only in the mix.
	maxTracks = 256
	// flushEvery bounds one write, in ticks: 1 s.
	flushEvery = 50
	// syncEvery is the interval for syncing the mix and checking free disk space, in ticks: 5 s.
	syncEvery = 250
	// maxGaps bounds the gaps whose position is recorded.
	maxGaps = 64
)

// writer drains a segment's ring into its files. The segment's goroutine owns it.
type writer struct {
	segment *Segment
	disk    disk
	note    *note
	mix     *track // nil before the first frame
	tracks  map[store.ParticipantID]*track
	byPort  map[*mixer.Port]*track // a cache of both maps; nil: it has none
	gapsAt  []gap
	flushed uint64 // tick
	synced  uint64 // tick
	pcm     [maxRate / 50]int16
}

func newWriter(s *Segment) *writer {
	return &writer{segment: s, disk: s.recorder.disk, tracks: map[store.ParticipantID]*track{}, byPort: map[*mixer.Port]*track{}}
}

// run writes until the segment is stopped, and then drains the ring.
func (w *writer) run() error {
	s := w.segment
	if err := w.checkSpace(); err != nil {
		return err
	}
	var err error
	if w.note, err = createNote(w.disk, path.Join(s.row.Path, noteName), s.spec.Recording, s.row); err != nil {
		return err
	}
	for stopping := false; !stopping; {
		select {
		case <-s.wake:
		case <-s.stopped:
			stopping = true // all frames from before Stop are in the ring by now
		}
		if err := w.drain(); err != nil {
			return err
		}
	}
	return nil
}

// drain writes all queued frames.
func (w *writer) drain() error {
	for {
		h, pcm, ok := w.segment.ring.take(w.pcm[:])
		if !ok {
			break
		}
		if err := w.write(h, pcm); err != nil {
			return err
		}
		if w.mix.at-w.flushed >= flushEvery { // a backlog: the writer was slow
			if err := w.flush(); err != nil {
				return err
			}
		}
	}
	if err := w.flush(); err != nil {
		return err
	}
	if w.mix == nil || w.mix.at-w.synced < syncEvery {
		return nil
	}
	w.synced = w.mix.at
	if err := w.mix.file.sync(); err != nil {
		return fmt.Errorf("sync recording to disk: %w", err)
	}
	return w.checkSpace()
}

// flush brings the files into a valid state.
func (w *writer) flush() error {
	for t := range w.all() {
		if err := t.file.flush(); err != nil {
			return fmt.Errorf("write recording: %w", err)
		}
	}
	w.count()
	if w.mix != nil {
		w.flushed = w.mix.at
	}
	return nil
}

// write writes one frame.
func (w *writer) write(h head, pcm []int16) error {
	if w.mix == nil {
		// The first frame, from any source, sets the files' sample rate.
		t, err := w.open(mixName, h.rate)
		if err != nil {
			return err
		}
		w.mix = t
	}
	if h.port == nil {
		w.gap(h.tick)
		return w.mix.put(h.tick, h.rate, pcm)
	}
	t, err := w.trackOf(h.port)
	if t == nil || err != nil {
		return err
	}
	return t.put(h.tick, h.rate, pcm)
}

// gap records missing audio in the mix before a tick.
func (w *writer) gap(before uint64) {
	missing := before - w.mix.at
	if missing == 0 {
		return
	}
	s := w.segment
	s.gaps.Add(1)
	s.gapTicks.Add(int64(missing))
	s.recorder.gaps.Add(1)
	if len(w.gapsAt) < maxGaps {
		w.gapsAt = append(w.gapsAt, gap{At: seconds(w.mix.at), Length: seconds(missing)})
	}
	s.recorder.config.Logger.Warn("gap in recording: the disk is too slow", "recording", s.row.RecordingID, "segment", s.row.Number,
		"at_seconds", seconds(w.mix.at), "seconds", seconds(missing))
}

func seconds(ticks uint64) float64 { return float64(ticks) / 50 }

// trackOf returns the track of a port's participant, or nil.
func (w *writer) trackOf(p *mixer.Port) (*track, error) {
	if t, known := w.byPort[p]; known {
		return t, nil
	}
	id, known := w.segment.participant(p)
	if !known {
		return nil, nil
	}
	t := w.tracks[id]
	if t == nil && len(w.tracks) < maxTracks {
		var err error
		if t, err = w.open(string(id), w.mix.rate); err != nil {
			return nil, err
		}
		w.tracks[id] = t
	}
	if t == nil {
		w.segment.recorder.config.Logger.Warn("recording track limit reached; the participant is in the mix but has no track",
			"recording", w.segment.row.RecordingID, "tracks", maxTracks, "participant", id)
	}
	w.byPort[p] = t
	return t, nil
}

// open begins a file whose first frame is that of the segment's first tick.
func (w *writer) open(name string, rate int) (*track, error) {
	s := w.segment
	format := s.spec.Recording.Format
	f, err := w.disk.create(path.Join(s.row.Path, name+"."+string(format)))
	if err != nil {
		return nil, fmt.Errorf("create recording file: %w", err)
	}
	var a audio
	switch format {
	case store.FormatWAV:
		a, err = createWAV(f, rate)
	case store.FormatOgg:
		a, err = createOpus(f, s.recorder.config.Codecs, s.spec.Recording, s.row.Number, rate)
	default:
		err = fmt.Errorf("unknown recording format %q", format)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("initialize recording file: %w", err), f.Close())
	}
	return &track{file: a, rate: rate}, nil
}

// all iterates over the mix and the tracks.
func (w *writer) all() func(yield func(*track) bool) {
	return func(yield func(*track) bool) {
		if w.mix != nil && !yield(w.mix) {
			return
		}
		for _, t := range w.tracks {
			if !yield(t) {
				return
			}
		}
	}
}

// count publishes how much has been written.
func (w *writer) count() {
	if w.mix == nil {
		return
	}
	octets := w.segment.video.Size()
	for t := range w.all() {
		octets += t.file.size()
	}
	w.segment.recorder.octets.Add(octets - w.segment.octets.Swap(octets))
}

func (w *writer) checkSpace() error {
	return checkSpace(w.disk, "recordings", w.segment.recorder.config.MinFree)
}

// finish completes the files, even after an error, and records how the segment ended.
func (w *writer) finish(why store.RecordingEnd, err error) {
	s := w.segment
	var errs []error
	if w.mix != nil {
		if end := s.ticks.Load(); err == nil {
			w.gap(end)
			for t := range w.all() {
				errs = append(errs, t.pad(end))
			}
		}
		for t := range w.all() {
			errs = append(errs, t.file.close())
		}
	}
	w.count()
	if w.note != nil {
		w.note.Video = s.video.Size() > 0
		errs = append(errs, w.note.end(s.now(why, err), w.gapsAt))
	}
	if e := errors.Join(errs...); e != nil && err == nil {
		s.recorder.config.Logger.Error("finalizing a recording failed", "recording", s.row.RecordingID, "segment", s.row.Number, "error", e)
	}
}
