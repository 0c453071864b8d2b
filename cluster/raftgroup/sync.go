package raftgroup

import (
	"context"
	"fmt"
	"sync"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/internal/pacing"
)

// Sync is a read barrier: it waits until View shows everything that was committed, at any node, before the call. It takes one
// exchange with a quorum, which concurrent callers share. It returns the errors of this package and of ctx, but never
// ErrUnknownOutcome.
func (g *Group) Sync(ctx context.Context) error {
	ctx, done := g.withTimeout(ctx)
	defer done()
	body, err := g.ask(ctx, request{is: kindSync})
	if err != nil {
		return err
	}
	index, err := decodeIndex(body)
	if err != nil {
		return err
	}
	return g.machine.reach(ctx, index)
}

// View reads this node's replica of the registry, which may be arbitrarily stale unless Sync was called first. Changes wait until
// read returns, so it must be quick. It may retain only values that package registry allows it to.
func (g *Group) View(read func(*registry.State)) error { return g.machine.view(read) }

// Changed returns a channel that is closed at the next change of the state that View shows.
func (g *Group) Changed() <-chan struct{} { return g.machine.next() }

// syncer batches the callers that wait for the same barrier.
type syncer struct {
	mu    sync.Mutex
	round *round
	kick  chan struct{} // of size 1: a round has a waiter
}

// round is one barrier and its waiters.
type round struct {
	done  chan struct{}
	index uint64
	err   error
}

func newSyncer() *syncer {
	return &syncer{round: &round{done: make(chan struct{})}, kick: make(chan struct{}, 1)}
}

// wait joins the next round: one that is under way may have begun too early.
func (s *syncer) wait(ctx context.Context) (uint64, error) {
	s.mu.Lock()
	r := s.round
	s.mu.Unlock()
	pacing.Wake(s.kick)
	select {
	case <-r.done:
		return r.index, r.err
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}

// next closes a round to newcomers.
func (s *syncer) next() *round {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.round
	s.round = &round{done: make(chan struct{})}
	return r
}

// runSyncs runs one round after the other.
//
// The barrier is an entry of the log. It is committed only by a majority of voters,
// in this leader's term, and done only when the registry has everything before it;
// neither a clock nor a lease is trusted.
func (g *Group) runSyncs(ctx context.Context) {
	for {
		select {
		case <-g.syncs.kick:
		case <-ctx.Done():
			return
		}
		r := g.syncs.next()
		r.err = g.raft.Barrier(g.cfg.Timing.RequestTimeout).Error()
		if r.err == nil {
			r.err = g.machine.view(func(s *registry.State) { r.index = s.Index() })
		}
		if r.err != nil {
			r.err = fmt.Errorf("confirming the quorum: %w", r.err)
		}
		close(r.done)
	}
}
