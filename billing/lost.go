package billing

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
)

// ErrAlive means that a node has sent a heartbeat recently, and so settles its own stays.
var ErrAlive = errors.New("the node sent a heartbeat recently")

// silentFor is how long nothing must have been heard of a node before others settle for it.
const silentFor = 2 * time.Minute

// Losses settles the stays of nodes that will not come back. A node that restarts uses Recover instead. It is safe for concurrent
// use.
type Losses struct {
	store  LossStore
	clock  clockwork.Clock
	logger hclog.Logger
}

// LossStore is the part of the database that Losses needs.
type LossStore interface {
	RunStore
	LastRun(ctx context.Context, node string) (store.NodeRun, error)
	LoseRun(ctx context.Context, node string, incarnation int64, at time.Time) error
	DropCreditPart(ctx context.Context, node string) error
}

// NewLosses returns a Losses that works on s.
func NewLosses(s LossStore, clock clockwork.Clock, logger hclog.Logger) *Losses {
	return &Losses{store: s, clock: clock, logger: logger}
}

// Silent returns the last run of a node that has stopped, or has sent no heartbeat for two minutes. It returns store.ErrNotFound
// for an unknown node, and the run with ErrAlive for a live one.
func (l *Losses) Silent(ctx context.Context, node string) (store.NodeRun, error) {
	run, err := l.store.LastRun(ctx, node)
	if err != nil {
		return run, err
	}
	if silent := l.clock.Now().Sub(run.HeartbeatAt); run.StoppedAt.IsZero() && silent < silentFor {
		return run, fmt.Errorf("%w, %v ago; wait until it has been silent for %v", ErrAlive, silent.Round(time.Second), silentFor)
	}
	return run, nil
}

// Settle ends the open stays of a lost node at its last heartbeat, charges at most their reservations, and releases the rest. It
// returns the number of stays. The node's conferences, calls and leases end too, and its part of the site's offline credit goes to
// the other nodes. Its mirror then settles the stays that the database has lost.
//
// The xDRs are provisional: if the node or its disk comes back, its journal corrects them. Settle also returns the errors of
// Silent. The caller must know that the node has not merely lost the database, because its calls would still be active.
func (l *Losses) Settle(ctx context.Context, node string) (settled int, err error) {
	run, err := l.Silent(ctx, node)
	if err != nil {
		return 0, fmt.Errorf("settle for node %s: %w", node, err)
	}
	now := l.clock.Now().UTC()
	stays, err := l.store.OpenStaysOfDeadRuns(ctx, node, 0) // of all its runs
	if err != nil {
		return 0, fmt.Errorf("settle for node %s: find open stays: %w", node, err)
	}
	names := map[store.ConferenceID]string{}
	var failed []error
	for _, d := range stays {
		ok, err := settleDead(ctx, l.store, d, names, now, l.logger)
		if err != nil {
			failed = append(failed, fmt.Errorf("settle the stay of participant %s: %w", d.Participant.ID, err))
		}
		if ok {
			settled++
		}
	}
	_, closing := l.store.CloseConferencesOfDeadRuns(ctx, node, 0)
	_, calls := l.store.CloseCallsOfDeadRuns(ctx, node, now.UnixMicro()) // those that began before now
	closing = errors.Join(closing, calls, l.store.LoseRun(ctx, node, run.Incarnation, now))
	if len(failed) == 0 {
		closing = errors.Join(closing, l.store.DropCreditPart(ctx, node), l.store.DropLeasesOfDeadRuns(ctx, node, 0))
	}
	l.logger.Warn("settled the stays of a lost node", "lost", node, "last_heartbeat", run.HeartbeatAt, "stays", settled, "failed", len(failed))
	return settled, errors.Join(append(failed, closing)...)
}
