package call

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// Blocks ends the calls of blocked accounts. Each node reads the blocks itself, so one also reaches a site that was cut off, and a
// call that was failing over.
type Blocks struct {
	Catalogue interface {
		AccountsEndingCalls(context.Context) ([]store.AccountID, error)
	}
	reading atomic.Bool
}

// Poll does not wait. Call it about once a second.
func (b *Blocks) Poll(n *Node) {
	if n.Calls.Len() == 0 || fault.Planted(fault.BlockKeepsCalls) || b.reading.Swap(true) {
		return
	}
	n.Tasks.Notify(func(ctx context.Context) {
		defer b.reading.Store(false)
		asked := n.Clock.Now()
		ctx, age := store.WithAge(ctx)
		accounts, err := b.Catalogue.AccountsEndingCalls(ctx)
		if err != nil {
			n.Logger.Debug("reading the blocked accounts failed", "error", err)
		} else if len(accounts) > 0 {
			n.endCalls(accounts, asked.Add(-age()))
		}
	})
}

// endCalls spares the calls that have begun since the accounts were read, because a block may have been lifted meanwhile. A call
// that fails over to a node with an old replica was admitted by one that knew better.
func (n *Node) endCalls(accounts []store.AccountID, asked time.Time) {
	blocked := map[store.AccountID]bool{}
	for _, id := range accounts {
		blocked[id] = true
	}
	var ending []*Call
	for _, c := range n.Calls.all() { // all are marked first, because the end of one may end another
		if v := c.Live(); v != nil && !v.StartedAt.After(asked) && callinfo.Involves(v, blocked) && !callinfo.OutlastsBlocks(v) {
			c.Cancelled.byBlock.Store(true)
			ending = append(ending, c)
		}
	}
	for _, c := range ending {
		if v := c.Live(); v.Direction == Outbound && v.Status == callinfo.Ringing {
			c.Cancelled.Set()
		} else {
			c.Do(func() { c.Release(store.CauseBlocked) })
		}
	}
}

// Cancellation stops the ringing of an outbound call. Any goroutine may use it.
type Cancellation struct {
	Latch
	byBlock atomic.Bool
}

// Cause returns that of a call which it has stopped.
func (c *Cancellation) Cause() store.ReleaseCause {
	if c.byBlock.Load() {
		return store.CauseBlocked
	}
	return store.CauseProgram
}

// orBlocked returns the cause to record. A blocked call whose other leg is ended first sees that as a hangup.
func (c *Cancellation) orBlocked(cause store.ReleaseCause) store.ReleaseCause {
	if cause == store.CauseHangup && c.byBlock.Load() {
		return store.CauseBlocked
	}
	return cause
}
