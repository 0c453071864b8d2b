package officesync

import (
	"context"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/replication/feed"
	"github.com/conclave-voice/conclave/replication/officestate"
)

const (
	// pollTimeout leaves a distant node time to answer a poll that has waited in vain.
	pollTimeout = feed.Wait + 2*time.Second
	retryPause  = 500 * time.Millisecond
	// planInterval is how often a node decides whom to follow.
	planInterval = 250 * time.Millisecond
	// A pause follows each poll that has brought changes. It grows with the cluster, and so bounds a node's RPCs.
	minBatchPause, batchPausePerNode, maxBatchPause = 20 * time.Millisecond, time.Millisecond, 200 * time.Millisecond
)

// Config is what a Replicator depends on.
type Config struct {
	Board  *activity.Board
	State  *officestate.State
	View   *membership.View
	Client *rpc.Client
	Server *rpc.Server
	Clock  clockwork.Clock
}

// Replicator is a node's part in the replication.
type Replicator struct {
	dialogs *dialogs
	records *records
}

// New registers the RPC methods. Call Run.
func New(c Config) *Replicator { return &Replicator{newDialogs(c), newRecords(c)} }

// Run follows other nodes until ctx is done.
func (r *Replicator) Run(ctx context.Context) error {
	var both sync.WaitGroup
	both.Go(func() { runFollowers(ctx, r.dialogs.Clock, r.dialogs.plan, r.dialogs.follow) })
	both.Go(func() { runFollowers(ctx, r.records.Clock, r.records.plan, r.records.follow) })
	both.Wait()
	return nil
}

// poll retries at once if its connection breaks, as after a firewall has lost its state: lamps have no time for the retryPause.
func poll[Req, Resp any](ctx context.Context, c Config, node certs.Identity, method string, request Req) (Resp, error) {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	page, err := rpc.Ask[Req, Resp](ctx, c.Client, node, method, request)
	if deadline, _ := ctx.Deadline(); time.Now().After(deadline) {
		err = context.DeadlineExceeded // it has waited in the socket while this node stalled, and is out of date
	}
	return page, err
}

// pace waits before the next poll. after is the cursor of the last one, and page and err are its result.
func pace[T any](ctx context.Context, c Config, after feed.Cursor, page feed.Page[T], err error) {
	pause := retryPause
	if err == nil {
		if page.More || page.Next == after {
			return
		}
		pause = min(max(minBatchPause, time.Duration(len(c.View.Reported()))*batchPausePerNode), maxBatchPause)
	}
	pacing.Sleep(ctx, c.Clock, pause)
}
