package recognizer

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	// retryInterval is how long a speaker avoids a recognizer that has failed, and the pause between the probes of one that is down.
	retryInterval = 30 * time.Second
	// probePause keeps a series of failures from causing as many probes.
	probePause = time.Second
	// A recognizer that passes its probes is a problem too, after failureStreak failed sessions in a row, for problemTime.
	failureStreak = 3
	problemTime   = 5 * time.Minute
)

// engine is one recognizer with its health.
type engine struct {
	name     string
	protocol protocol
	suspect  chan struct{} // of size 1; asks for a probe

	mu       sync.Mutex
	down     bool // its last probe has failed
	streak   int
	failedAt time.Time
	lastErr  error
	language string // of its last success, which a probe can rely on
}

func newEngine(name string, b Backend) *engine {
	return &engine{name: name, protocol: b.protocol, suspect: make(chan struct{}, 1), language: "en"}
}

func (e *engine) isDown() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.down
}

func (e *engine) succeeded(language string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.down, e.streak, e.language = false, 0, language
}

func (e *engine) failed(now time.Time, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.streak, e.failedAt, e.lastErr = e.streak+1, now, err
	pacing.Wake(e.suspect)
}

// problem returns nil if the recognizer works.
func (e *engine) problem(now time.Time) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.down || e.streak >= failureStreak && now.Sub(e.failedAt) < problemTime {
		return e.lastErr
	}
	return nil
}

// monitor probes a recognizer at the start, after a failure, and while it is down.
func (s *Service) monitor(ctx context.Context, e *engine) {
	for ctx.Err() == nil {
		var retry <-chan time.Time
		if !s.probe(ctx, e) {
			retry = s.config.Clock.After(retryInterval)
		}
		pacing.Sleep(ctx, s.config.Clock, probePause)
		select {
		case <-retry:
		case <-e.suspect:
		case <-ctx.Done():
		}
	}
}

// probe has half a second of silence recognized, and reports whether that has worked.
func (s *Service) probe(ctx context.Context, e *engine) bool {
	silence := newUtterance(s.config.Clock.Now())
	silence.append(make([]int16, rate/2))
	silence.end()
	e.mu.Lock()
	r := Request{Language: e.language}
	e.mu.Unlock()
	err := s.attempt(ctx, e, &reader{utterance: silence}, r, func(hypothesis) {})

	e.mu.Lock()
	defer e.mu.Unlock()
	switch {
	case ctx.Err() != nil:
	case err != nil && !e.down:
		s.config.Logger.Warn("the "+e.name+" is down", "error", err)
	case err == nil && e.down:
		s.config.Logger.Info("the " + e.name + " works again")
		e.streak = 0
	}
	e.down = err != nil
	if e.down {
		e.lastErr = err
	}
	return err == nil
}

// Probe tries all recognizers at once, and returns the Problem. It is for a service that does not run.
func (s *Service) Probe(ctx context.Context) string {
	var probes sync.WaitGroup
	for _, e := range s.engines {
		probes.Go(func() { s.probe(ctx, e) })
	}
	probes.Wait()
	return s.Problem()
}

// Working reports whether any recognizer is expected to give text.
func (s *Service) Working() bool {
	now := s.config.Clock.Now()
	return slices.ContainsFunc(s.engines, func(e *engine) bool { return e.problem(now) == nil })
}

// Problem describes why speech recognition fails, for the operator. It is empty while recognition works.
func (s *Service) Problem() string {
	now := s.config.Clock.Now()
	if at := s.missedAt.Load(); at != nil && now.Sub(*at) < problemTime {
		return "its callers are in a conference that should have captions, but it has no recognizer"
	}
	var problems []string
	for _, e := range s.engines {
		if err := e.problem(now); err != nil {
			problems = append(problems, fmt.Sprintf("%s: %v", e.name, err))
		}
	}
	return strings.Join(problems, "; ")
}
