package watch

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// Set holds the watchers of one piece of state. Its zero value is ready to use. It is safe for concurrent use.
type Set struct {
	signals atomic.Uint64

	mu      sync.Mutex
	readers map[chan struct{}]struct{}
}

// Watch adds a watcher until the context ends. Its channel holds at most one signal, and starts with one, so that the watcher's
// loop needs no initial read outside it. The channel is never closed.
func (s *Set) Watch(ctx context.Context) <-chan struct{} {
	reader := make(chan struct{}, 1)
	reader <- struct{}{}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.readers == nil {
		s.readers = map[chan struct{}]struct{}{}
	}
	s.readers[reader] = struct{}{}
	context.AfterFunc(ctx, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.readers, reader)
	})
	return reader
}

// Signal notifies every watcher. Call it after the change is visible. It never blocks.
func (s *Set) Signal() {
	s.signals.Add(1)
	s.mu.Lock()
	defer s.mu.Unlock()
	for reader := range s.readers {
		pacing.Wake(reader)
	}
}

// Count returns the number of signals so far.
func (s *Set) Count() uint64 { return s.signals.Load() }
