package raftgroup

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	retryFirst = 10 * time.Millisecond
	retryMost  = 200 * time.Millisecond
)

// withTimeout derives the context of one request. It also ends after Timing.RequestTimeout or when the group is closed, with a matching
// cause.
func (g *Group) withTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, end := g.untilClosed(ctx)
	ctx, stop := context.WithTimeoutCause(ctx, g.cfg.Timing.RequestTimeout, ErrNoQuorum)
	return ctx, func() { stop(); end() }
}

// untilClosed derives a context that also ends when the group is closed.
func (g *Group) untilClosed(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	forget := context.AfterFunc(g.ctx, func() { cancel(ErrClosed) })
	return ctx, func() { forget(); cancel(nil) }
}

// ask sends a request to the leader, local or remote. It retries the same request until there is a response or ctx is done.
func (g *Group) ask(ctx context.Context, req request) ([]byte, error) {
	select {
	case g.asking <- struct{}{}:
		defer func() { <-g.asking }()
	case <-ctx.Done():
		return nil, giveUp(ctx, nil)
	}
	var sent error // why the outcome of an earlier attempt is not known
	for n := 1; ; n++ {
		leader, tenure, lost := g.leadership.now()
		if leader == "" {
			if !g.awaitLeader(ctx, tenure, lost) {
				return nil, giveUp(ctx, sent)
			}
			continue
		}
		a := g.attempt(ctx, tenure, nodeOf(leader), leader == g.self, req)
		switch a.is {
		case statusDone:
			return a.body, nil
		case statusFailed:
			return nil, errors.New(string(a.body))
		case statusUnknown:
			if req.is == kindPropose {
				sent = errors.New(string(a.body))
			}
		}
		if !pacing.Sleep(ctx, pacing.Real, pacing.Backoff(retryFirst, retryMost, n)) {
			return nil, giveUp(ctx, sent)
		}
	}
}

// awaitLeader waits for the end of the leaderless period that began at lost. It returns false if it gives up.
func (g *Group) awaitLeader(ctx, tenure context.Context, lost time.Time) bool {
	timer := time.NewTimer(time.Until(lost.Add(g.cfg.Timing.RequestTimeout)))
	defer timer.Stop()
	select {
	case <-tenure.Done():
		return ctx.Err() == nil
	case <-timer.C:
		return false
	case <-ctx.Done():
		return false
	}
}

// giveUp returns the error for an unanswered request, which shows whether it may still take effect.
func giveUp(ctx context.Context, sent error) error {
	err := ErrNoQuorum // unless the caller or Close ended it
	if ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	if sent != nil {
		return fmt.Errorf("RPC to the Raft leader: %w; %w (%w)", err, ErrUnknownOutcome, sent)
	}
	return fmt.Errorf("RPC to the Raft leader: %w", err)
}

// attempt sends the request once. It ends early when the leader changes.
func (g *Group) attempt(ctx, tenure context.Context, node string, here bool, req request) answer {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(tenure, cancel)()
	if here {
		return g.lead(ctx, req)
	}
	return g.forward(ctx, node, req)
}

func (g *Group) forward(ctx context.Context, node string, req request) answer {
	data, err := g.cfg.Forwarder.Forward(ctx, node, req.encode())
	if err != nil {
		return because(statusUnknown, fmt.Errorf("sending to %s: %w", node, err))
	}
	a, err := decodeMessage[status](data)
	if err != nil {
		return because(statusUnknown, fmt.Errorf("reading the response of %s: %w", node, err))
	}
	return a
}
