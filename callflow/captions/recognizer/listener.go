package recognizer

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/internal/contain"
)

const (
	// maxBuffered frames wait between the tick and a listener's goroutine.
	maxBuffered = 64
	// maxQueued utterances of one speaker wait for those that are being recognized.
	maxQueued = 4
	// An utterance holds up the next one for orderTime after its end. So results are in order, unless a recognizer is slow, or says
	// nothing about a noise. Up to maxOverlap are then recognized at once.
	orderTime  = 1500 * time.Millisecond
	maxOverlap = 4
	// idleTimeout ends an utterance whose port is no longer ticked.
	idleTimeout = time.Second
)

// Sink receives what becomes of one utterance. Its methods should block only briefly. Continues may run concurrently with the others.
type Sink interface {
	// Continues is called for each frame, before a recognizer gets it.
	Continues()
	Recognized(Result)
	// Done is the last of the results. err is nil, ErrBusy, ErrFailed, or that of a listener that was aborted.
	Done(err error)
}

// Listener recognizes one caller's speech. It is a mixer.SpeechTap. Its owner must call Close or Abort.
type Listener struct {
	service   *Service
	request   Request
	begin     func() Sink
	segmenter *segmenter // the tick owns it
	frames    chan frame
	queue     chan job
	closed    chan struct{}
	closing   sync.Once
	abort     context.CancelFunc
}

// job is an utterance that holds a session.
type job struct {
	*utterance
	sink    Sink
	release func()
}

// Listen returns a listener, or an error of Check. begin is called at the start of each utterance; nil skips that one.
func (s *Service) Listen(r Request, begin func() Sink) (*Listener, error) {
	if !s.Configured() {
		s.NoteMissed()
		return nil, ErrNone
	}
	if err := s.Check(); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopped {
		return nil, ErrFailed
	}
	r.Language = cleanLanguage(r.Language)
	ctx, abort := context.WithCancel(s.ctx)
	l := &Listener{service: s, request: r, begin: begin, abort: abort,
		frames: make(chan frame, maxBuffered), queue: make(chan job, maxQueued), closed: make(chan struct{})}
	l.segmenter = newSegmenter(func(f frame) {
		select {
		case l.frames <- f:
		default:
		}
	})
	s.listeners.Go(func() {
		defer close(l.queue)
		_ = contain.Do("recognizer", s.config.Logger, func() error { l.collect(ctx); return nil })
	})
	s.listeners.Go(func() {
		defer abort()
		l.work(ctx)
	})
	return l, nil
}

// Speech implements mixer.SpeechTap.
func (l *Listener) Speech(frame []int16) { l.segmenter.push(frame) }

// Close ends the audio. What has been said is still recognized. It does not wait.
func (l *Listener) Close() { l.closing.Do(func() { close(l.closed) }) }

// Abort discards what has not been recognized yet. It does not wait.
func (l *Listener) Abort() { l.abort() }

// collect assembles utterances from frames.
func (l *Listener) collect(ctx context.Context) {
	for {
		f, more := l.nextFrame(ctx, nil)
		if !more {
			return
		}
		if !f.end {
			l.collectUtterance(ctx, f)
		}
	}
}

// collectUtterance reads the utterance that begins with f. If it cannot be recognized, its frames are discarded.
func (l *Listener) collectUtterance(ctx context.Context, f frame) {
	j, queued := l.enqueue()
	if queued {
		defer j.end()
	}
	idle := time.NewTimer(idleTimeout) // real time, like the tick
	defer idle.Stop()
	for more := true; more && !f.end; f, more = l.nextFrame(ctx, idle.C) {
		idle.Reset(idleTimeout)
		if !queued {
			continue
		}
		j.sink.Continues()
		if !j.append(f.pcm[:]) {
			return
		}
	}
}

// nextFrame returns false if no frame comes. After Close it returns those that are buffered.
func (l *Listener) nextFrame(ctx context.Context, idle <-chan time.Time) (f frame, ok bool) {
	select {
	case f = <-l.frames:
		return f, true
	case <-ctx.Done():
		return f, false
	case <-idle:
	case <-l.closed:
	}
	select {
	case f = <-l.frames:
		return f, true
	default:
		return f, false
	}
}

// enqueue begins an utterance. It holds a session even while it waits, which bounds the memory for audio.
func (l *Listener) enqueue() (j job, queued bool) {
	s := l.service
	j.sink = l.begin()
	if j.sink == nil {
		return j, false
	}
	var err error
	if len(l.queue) == maxQueued {
		s.lost.Add(1)
		err = ErrFailed
	} else {
		j.release, err = s.takeSession(l.request.Customer)
	}
	if err != nil {
		j.sink.Done(err)
		return j, false
	}
	j.utterance = newUtterance(s.config.Clock.Now().UTC().Add(-leadFrames * frameTime))
	l.queue <- j
	return j, true
}

// work recognizes the utterances, and returns when the last is done.
func (l *Listener) work(ctx context.Context) {
	var avoid avoided
	var running errgroup.Group
	running.SetLimit(maxOverlap)
	request := l.request
	request.spare = newSpare(ctx)
	defer request.spare.close()
	for j := range l.queue {
		done := make(chan struct{})
		running.Go(func() error {
			defer close(done)
			defer j.release()
			return contain.Do("recognizer", l.service.config.Logger, func() error {
				j.sink.Done(l.service.recognize(ctx, j.utterance, request, &avoid, j.sink.Recognized))
				return nil
			})
		})
		select {
		case <-done:
		case <-j.ended:
		}
		select {
		case <-done:
		case <-time.After(orderTime):
		}
	}
	_ = running.Wait() // a panic has been logged
}
