package videofiles

import (
	"bytes"
	"cmp"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/media/video"
)

const (
	// maxQueue is the most packets that wait for the disk: about 4 s of 25 cameras.
	maxQueue = 8192
	// keyFrameInterval limits how much a player decodes after a seek.
	keyFrameInterval = 10 * time.Second
)

// Config configures a Recorder.
type Config struct {
	Root   *os.Root
	Folder string // the segment's directory in Root
	// Position returns the length of the segment's audio so far. It must not block.
	Position func() time.Duration
	// Name returns a participant's name. No lock is held during the call.
	Name func(participant string) string
	// CheckSpace returns an error if the disk has no room for video.
	CheckSpace func() error
	// Failed is called at most once, when an error ends the video.
	Failed func(error)
	Logger hclog.Logger
}

// Recorder writes the video of one segment. Its methods are safe for concurrent use, and only Close blocks.
type Recorder struct {
	config  Config
	wake    chan struct{}
	running sync.WaitGroup
	size    atomic.Int64

	mu              sync.Mutex
	queue           []event
	started, closed bool
	err             error
}

// event is a packet of a track, or its end.
type event struct {
	track  *Track
	at     time.Duration
	packet video.Packet
	end    bool
}

// New returns a Recorder. Call Wake a few times a second, and Close at the end.
func New(c Config) *Recorder { return &Recorder{config: c, wake: make(chan struct{}, 1)} }

// Wake has the queued packets written.
func (r *Recorder) Wake() {
	pacing.Wake(r.wake)
}

// Size returns the bytes of all video files.
func (r *Recorder) Size() int64 { return r.size.Load() }

// Err returns the reason why video is missing, or nil.
func (r *Recorder) Err() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.err
}

// Close writes what is queued, and returns when the files are final.
func (r *Recorder) Close() {
	r.mu.Lock()
	r.closed = true
	r.mu.Unlock()
	r.Wake()
	r.running.Wait()
}

func (r *Recorder) run() {
	w := newWriter(r.config)
	err := contain.Do("recording", r.config.Logger, func() error { return r.drain(w) })
	err = cmp.Or(err, contain.Do("recording", r.config.Logger, w.close))
	r.size.Store(w.size())
	r.mu.Lock()
	r.closed, r.queue, r.err = true, nil, cmp.Or(err, w.omitted, r.err)
	r.mu.Unlock()
	if err != nil {
		r.config.Failed(err)
	}
}

// drain writes the queue at each Wake, until Close.
func (r *Recorder) drain(w *writer) error {
	var events []event
	for closed := false; !closed; clear(events) {
		<-r.wake
		r.mu.Lock()
		events, r.queue, closed = r.queue, events[:0], r.closed
		now := r.config.Position()
		r.mu.Unlock()
		if err := w.write(events, now); err != nil {
			return err
		}
		r.size.Store(w.size())
	}
	return w.endStreams()
}

// Track takes the packets of a source while it is on.
type Track struct {
	recorder *Recorder
	source   video.Source
	broken   atomic.Bool // the writer waits for a key frame

	// The recorder's lock guards these.
	queued     bool
	keyFrameAt time.Duration // when one was last seen or requested
}

// StartTrack is called when a source is turned on. Its previous track must have ended.
func (r *Recorder) StartTrack(s video.Source) *Track { return &Track{recorder: r, source: s} }

// Write queues a copy of a packet, and reports whether to ask the sender for a key frame.
func (t *Track) Write(p video.Packet) (needsKeyFrame bool) {
	r := t.recorder
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.closed:
		return false
	case len(r.queue) >= maxQueue:
		r.err = errSlowDisk
		return false
	case !r.started:
		r.started = true
		r.running.Go(r.run)
	}
	now := r.config.Position()
	p.Payload = bytes.Clone(p.Payload)
	r.queue, t.queued = append(r.queue, event{track: t, at: now, packet: p}), true
	interval := keyFrameInterval
	if t.broken.Load() {
		interval = time.Second // the writer may not have come to the last one yet
	}
	needsKeyFrame = !p.KeyFrame && now-t.keyFrameAt >= interval
	if p.KeyFrame || needsKeyFrame {
		t.keyFrameAt = now
	}
	return needsKeyFrame
}

// End is called when the source is turned off.
func (t *Track) End() {
	r := t.recorder
	r.mu.Lock()
	defer r.mu.Unlock()
	if t.queued && !r.closed { // may exceed maxQueue, but only by the tracks that were on when it was reached
		r.queue = append(r.queue, event{track: t, at: r.config.Position(), end: true})
	}
}
