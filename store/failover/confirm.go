package failover

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// replayWait is how long a full refresh of the replica waits for the journal's first look at a server.
const replayWait = 2 * time.Second

// startWait ends before the API gives up the check of a token.
const startWait = 8 * time.Second

// Confirm returns an error unless the database's answers so far came from a server that has all that this node knows. The journal
// notices another server only with its next watermark, and until then a revoked password must not work. It takes a round trip
// only after the store has opened a connection, or behind a pooler.
func (c *Coordinator) Confirm(ctx context.Context) error {
	opened := c.config.Store.Opened()
	if opened == c.confirmed.Load() && !c.replaying.Load() && !c.config.Store.Fence().Pooled() {
		return nil
	}
	if err := c.config.Journal().Verify(ctx); err != nil {
		return fmt.Errorf("%w: %w", store.ErrUnreached, err)
	}
	// A new primary that has all of this node's journal may still lack the changes of other nodes.
	if is, was := c.config.Store.Fence().Generation(), c.generation.Load(); is != *was {
		if was.Number != 0 {
			c.config.Replica.KeepRevocations()
		}
		c.generation.Store(&is)
	}
	c.confirmed.Store(opened)
	return nil
}

// confirmAhead spares calls that round trip.
func (c *Coordinator) confirmAhead(ctx context.Context) {
	if !c.config.Breaker.Open() && !c.config.Store.Fence().Pooled() {
		ctx, cancel := context.WithTimeout(ctx, exchangeInterval)
		defer cancel()
		_ = c.Confirm(ctx) // the next reader tries again
	}
}

// AwaitConfirmation is Confirm for those who can wait a moment, as at the node's start.
func (c *Coordinator) AwaitConfirmation(ctx context.Context) error {
	return c.confirmWithin(ctx, replayWait)
}

// AwaitStart is AwaitConfirmation with enough time for the node to join its cluster.
func (c *Coordinator) AwaitStart(ctx context.Context) error { return c.confirmWithin(ctx, startWait) }

func (c *Coordinator) confirmWithin(ctx context.Context, timeout time.Duration) error {
	waiting, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	select {
	case <-c.config.Journal().Current():
	case <-waiting.Done():
	}
	return c.Confirm(ctx)
}

// Starting reports whether the node has yet to look at its first server. Until then the replica answers all reads.
func (c *Coordinator) Starting() bool { return c.confirmed.Load() == 0 && !c.replaying.Load() }

// ConfirmEdit returns an error while a replay may be due. An edit that finds its value in place makes no revision, so a replayed change
// would undo it. A node that has yet to look at its first server takes edits, because it may wait long for its cluster.
func (c *Coordinator) ConfirmEdit(ctx context.Context) error {
	if c.Starting() {
		return nil
	}
	if c.config.Breaker.Open() {
		_ = c.config.Journal().Verify(ctx) // it opens a connection, and has the journal look at that server at once
	}
	return c.AwaitConfirmation(ctx)
}

// Do is the breaker's for a read, whose answer counts only if it is confirmed.
func (c *Coordinator) Do(ctx context.Context, read func(context.Context) error) error {
	var doubt error
	err := c.config.Breaker.Do(ctx, func(ctx context.Context) error {
		err := read(ctx)
		if store.Answered(err) {
			doubt = c.Confirm(ctx)
		}
		return err
	})
	return cmp.Or(doubt, err)
}
