package recognizer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

const (
	// stopGrace is how long a node that stops waits for the text of the last utterances.
	stopGrace = 2 * time.Second
	// maxFinals bounds the lines that a recognizer can make of one utterance.
	maxFinals = 50
)

// These errors may be shown to customers, so they have no details of the recognizer.
var (
	ErrNone   = errors.New("this node has no speech recognizer; the operator must name one in the setting recognizer")
	ErrBusy   = errors.New("the limit of speech recognition sessions is reached")
	ErrFailed = errors.New("the speech recognizer has failed")
)

// Config configures a Service.
type Config struct {
	Primary, Fallback Backend
	// Timeout is how long a recognizer may take after the end of an utterance.
	Timeout time.Duration
	// WarmUp is how long a streaming recognizer may drop audio after a connection has opened.
	WarmUp time.Duration
	// Sessions bounds the utterances in progress. One customer gets half of them.
	Sessions int
	Clock    clockwork.Clock
	Logger   hclog.Logger
}

// Result is recognized text. An interim result is replaced by the next result of its utterance; a final one stays.
type Result struct {
	Text       string // one line, never empty
	Final      bool
	Confidence float64 // 0 to 1; 0 if the recognizer gives none
	Start, End time.Time
}

// Stats are the counters of a Service.
type Stats struct {
	Sessions int    // utterances in progress
	Done     uint64 // utterances that a recognizer has completed
	Failures uint64 // sessions that have failed, even if the fallback then succeeded
	Lost     uint64 // utterances without text, because of failures or the limit of sessions
}

// Service is the speech recognition of a node. Create it with New, also if there is no recognizer, and call Run.
type Service struct {
	config   Config
	engines  []*engine // the primary first
	sessions *quota.Pool[store.CustomerID]
	ctx      context.Context // of all listeners
	cancel   context.CancelFunc

	done, failures, lost atomic.Uint64
	missedAt             atomic.Pointer[time.Time] // when a recognizer was last needed, and there was none

	mu        sync.Mutex
	stopped   bool
	listeners sync.WaitGroup
}

// New returns a service.
func New(c Config) *Service {
	s := &Service{config: c, sessions: quota.NewPool[store.CustomerID](c.Sessions, c.Sessions/2)}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	if c.Primary.protocol != nil {
		s.engines = append(s.engines, newEngine("recognizer", c.Primary))
	}
	if c.Fallback.protocol != nil {
		s.engines = append(s.engines, newEngine("fallback recognizer", c.Fallback))
	}
	return s
}

// Run probes the recognizers until ctx is done. Then it waits for the listeners, which their owners have closed by then.
func (s *Service) Run(ctx context.Context) error {
	var probes sync.WaitGroup
	for _, e := range s.engines {
		probes.Go(func() { s.monitor(ctx, e) })
	}
	<-ctx.Done()
	probes.Wait()
	s.mu.Lock()
	s.stopped = true
	s.mu.Unlock()
	defer s.cancel()
	defer time.AfterFunc(stopGrace, s.cancel).Stop()
	s.listeners.Wait()
	return nil
}

// Configured reports whether the node has a recognizer. s may be nil.
func (s *Service) Configured() bool { return s != nil && len(s.engines) > 0 }

// Check returns ErrNone if this node has no recognizer. s may be nil.
func (s *Service) Check() error {
	if !s.Configured() {
		return ErrNone
	}
	return nil
}

// NoteMissed makes it a Problem for a while that the node has no recognizer.
func (s *Service) NoteMissed() { s.missedAt.Store(new(s.config.Clock.Now())) }

// Stats returns the counters.
func (s *Service) Stats() Stats {
	return Stats{Sessions: s.sessions.Used(), Done: s.done.Load(), Failures: s.failures.Load(), Lost: s.lost.Load()}
}

// takeSession returns ErrBusy if the customer has none left.
func (s *Service) takeSession(customer store.CustomerID) (release func(), err error) {
	if release, err = s.sessions.Take(customer, 1); err != nil {
		s.lost.Add(1)
		return nil, ErrBusy
	}
	return release, nil
}

// avoided has the recognizers that have failed for one speaker, and when. A failure may be due to that speaker's language, so it
// does not move everybody to the fallback: only a failed probe does.
type avoided struct {
	mu    sync.Mutex
	since map[*engine]time.Time
}

func (a *avoided) add(e *engine, now time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.since == nil {
		a.since = map[*engine]time.Time{}
	}
	a.since[e] = now
}

func (a *avoided) has(e *engine, now time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return now.Sub(a.since[e]) < retryInterval
}

// ranked returns the recognizers in the order in which to try them.
func (s *Service) ranked(avoid *avoided) []*engine {
	var good, bad []*engine
	for _, e := range s.engines {
		if e.isDown() || avoid.has(e, s.config.Clock.Now()) {
			bad = append(bad, e)
		} else {
			good = append(good, e)
		}
	}
	return slices.Concat(good, bad)
}

// recognize gives an utterance to one recognizer after the other. Each continues after the last final result.
func (s *Service) recognize(ctx context.Context, u *utterance, r Request, avoid *avoided, report func(Result)) error {
	p := progress{report: report}
	engines := s.ranked(avoid)
	for i, e := range engines {
		r.hasFallback = i+1 < len(engines) && !engines[i+1].isDown()
		p.audio, p.interim = &reader{u, p.recognized}, hypothesis{}
		err := s.attempt(ctx, e, p.audio, r, p.add)
		switch {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case err == nil:
			p.interim.final = true // no better text will come
			p.add(p.interim)
			e.succeeded(r.Language)
			s.done.Add(1)
			return nil
		}
		s.failures.Add(1)
		s.config.Logger.Debug("speech recognition failed", "by", e.name, "call", r.Call, "error", err)
		now := s.config.Clock.Now()
		avoid.add(e, now)
		e.failed(now, err)
	}
	s.lost.Add(1)
	return ErrFailed
}

// attempt runs one session. Its timeout starts at the end of the utterance.
func (s *Service) attempt(ctx context.Context, e *engine, audio *reader, r Request, report func(hypothesis)) error {
	var watch sync.WaitGroup
	defer watch.Wait()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	r.timeout, r.warmUp = s.config.Timeout, s.config.WarmUp
	limit := r.timeout
	if _, streams := e.protocol.(webSocket); streams {
		limit += r.warmUp + r.pace(audio.length())
	}
	watch.Go(func() {
		select {
		case <-audio.ended:
		case <-ctx.Done():
		}
		select {
		case <-time.After(limit): // real time: it is a real server
			cancel(fmt.Errorf("timeout: no result within %v", s.config.Timeout))
		case <-ctx.Done():
		}
	})
	err := contain.Do("recognizer", s.config.Logger, func() error { return e.protocol.recognize(ctx, audio, r, report) })
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// progress turns the hypotheses about an utterance into results.
type progress struct {
	audio      *reader
	report     func(Result)
	recognized int // samples that final results cover
	finals     int
	interim    hypothesis // since the last final result
}

func (p *progress) add(h hypothesis) {
	h.text = cleanText(h.text)
	if h.text == "" || p.finals == maxFinals {
		return
	}
	p.report(Result{h.text, h.final, h.confidence, p.audio.timeAt(p.recognized), p.audio.timeAt(p.audio.position)})
	p.interim = h
	if h.final {
		p.recognized, p.interim = p.audio.position, hypothesis{}
		p.finals++
	}
}
