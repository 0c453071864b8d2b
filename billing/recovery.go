package billing

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// RunStore is the part of the database that closes the records left open by dead runs. A run is one lifetime of a node's process.
type RunStore interface {
	OpenStaysOfDeadRuns(ctx context.Context, node string, incarnation int64) ([]store.DeadStay, error)
	CloseConferencesOfDeadRuns(ctx context.Context, node string, incarnation int64) (int, error)
	CloseCallsOfDeadRuns(ctx context.Context, node string, incarnation int64) (int, error)
	DropLeasesOfDeadRuns(ctx context.Context, node string, incarnation int64) error
	SettleStay(ctx context.Context, x store.XDR) (settled bool, err error)
	Conference(ctx context.Context, s store.Scope, id store.ConferenceID) (store.Conference, error)
}

// HeartbeatStore records a node's heartbeats and its shutdown.
type HeartbeatStore interface {
	Heartbeat(ctx context.Context, node string, incarnation int64, at time.Time) error
	StopRun(ctx context.Context, node string, incarnation int64, at time.Time) error
}

// Recovery closes the records that earlier runs of the node left open. It works in the background, because a node may start without
// the database, and begins once the journal of those runs has been delivered.
type Recovery struct {
	store   RunStore
	drained func(context.Context) error
	calls   LiveCalls
	run     store.NodeRun
	clock   clockwork.Clock
	logger  hclog.Logger
	done    chan struct{}
	finish  func() // closes done, once
	again   chan struct{}
}

// LiveCalls returns a test for calls that are still active because they have failed over to another node, or are about to. The node
// that owns a call settles its stay.
type LiveCalls func(ctx context.Context) (func(store.CallID) bool, error)

// NoLiveCalls is the LiveCalls of a node without failover.
func NoLiveCalls(context.Context) (func(store.CallID) bool, error) {
	return func(store.CallID) bool { return false }, nil
}

// NewRecovery returns the recovery of a run. drained must wait until the journal has delivered its current records, and may fail
// only when its context ends.
func NewRecovery(s RunStore, drained func(context.Context) error, calls LiveCalls, run store.NodeRun, clock clockwork.Clock, logger hclog.Logger) *Recovery {
	done := make(chan struct{})
	return &Recovery{store: s, drained: drained, calls: calls, run: run, clock: clock, logger: logger,
		done: done, finish: sync.OnceFunc(func() { close(done) }), again: make(chan struct{}, 1)}
}

// Again repeats the recovery, after the database has lost commits.
func (r *Recovery) Again() {
	pacing.Wake(r.again)
}

// Done is closed when there is nothing left to recover.
func (r *Recovery) Done() <-chan struct{} { return r.done }

// recoverFirst and recoverMost are the pauses between attempts.
const recoverFirst, recoverMost = time.Second, time.Minute

// Run recovers at once and after each Again, until ctx is done.
func (r *Recovery) Run(ctx context.Context) error {
	for r.drained(ctx) == nil {
		r.recoverAll(ctx)
		select {
		case <-r.again:
		case <-ctx.Done():
			return nil
		}
	}
	return nil
}

// recoverAll retries until it succeeds and the store has recorded the takeover of every live call of an earlier run.
func (r *Recovery) recoverAll(ctx context.Context) {
	for n := 1; ; n++ {
		wait := pacing.Backoff(recoverFirst, recoverMost, n)
		left, err := Recover(ctx, r.store, r.run.Node, r.run.Incarnation, r.clock.Now().UTC(), r.calls, r.logger)
		if err == nil {
			r.finish()
		}
		if err == nil && left == 0 || ctx.Err() != nil {
			return
		}
		r.logger.Log(severity(err), "recovery of earlier runs is incomplete", "calls_that_go_on", left, "error", err, "again_in", wait)
		// The database may have been restored meanwhile, and the journal's replay knows the true end of what is open there.
		if !pacing.Sleep(ctx, r.clock, wait) || r.drained(ctx) != nil {
			return
		}
	}
}

func severity(err error) hclog.Level {
	if err != nil {
		return hclog.Warn
	}
	return hclog.Debug
}

// Recover closes the records that earlier runs of the node left open, each at its run's last heartbeat. It charges a stay at most
// its reservation. Call it once the journal of those runs has been delivered.
//
// It is idempotent and may crash at any point: settled stays remain settled, and the rest are found again. A stay that fails to
// settle does not block the others; the error names all failures. It returns the number of stays that it skipped because their
// calls are still active.
func Recover(ctx context.Context, s RunStore, node string, incarnation int64, now time.Time, calls LiveCalls, logger hclog.Logger) (left int, err error) {
	goesOn, err := calls(ctx)
	if err != nil {
		return 0, fmt.Errorf("recover: find active calls: %w", err)
	}
	stays, err := s.OpenStaysOfDeadRuns(ctx, node, incarnation)
	if err != nil {
		return 0, fmt.Errorf("recover: find open stays: %w", err)
	}
	names := map[store.ConferenceID]string{}
	settled := 0
	var failed []error
	for _, d := range stays {
		if goesOn(d.Participant.CallID) {
			left++
			continue
		}
		ok, err := settleDead(ctx, s, d, names, now, logger)
		if err != nil {
			failed = append(failed, fmt.Errorf("recover: settle the stay of participant %s: %w", d.Participant.ID, err))
		}
		if ok {
			settled++
		}
		if ctx.Err() != nil {
			break
		}
	}
	conferences, err := s.CloseConferencesOfDeadRuns(ctx, node, incarnation)
	if err != nil {
		failed = append(failed, fmt.Errorf("recover: close conferences: %w", err))
	}
	if err := s.DropLeasesOfDeadRuns(ctx, node, incarnation); err != nil {
		failed = append(failed, fmt.Errorf("recover: %w", err))
	}
	closed := 0
	if left == 0 { // else the store does not know their new node yet
		if closed, err = s.CloseCallsOfDeadRuns(ctx, node, incarnation); err != nil {
			failed = append(failed, fmt.Errorf("recover: close calls: %w", err))
		}
	}
	if settled+conferences+closed > 0 {
		logger.Warn("recovery settled the records that an earlier run of this node left open",
			"stays", settled, "conferences", conferences, "calls", closed)
	}
	return left, errors.Join(failed...)
}

// settleDead settles one stay, and reports whether it was the first to. The record is provisional: a node that took the call over may not
// have reported its end yet, or a lost node's disk may turn up.
func settleDead(ctx context.Context, s RunStore, d store.DeadStay, names map[store.ConferenceID]string, now time.Time, logger hclog.Logger) (bool, error) {
	id := d.Participant.ConferenceID
	name, ok := names[id]
	if !ok {
		c, err := s.Conference(ctx, store.Scope{}, id)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return false, fmt.Errorf("its conference: %w", err)
		}
		// A stay must be charged even if its conference is missing.
		name, names[id] = c.RoomName, c.RoomName
	}
	return s.SettleStay(ctx, ProvisionalRecord(d, name, now, logger))
}

// ProvisionalRecord rates the stay of a dead run until its last sign of life.
func ProvisionalRecord(d store.DeadStay, roomName string, now time.Time, logger hclog.Logger) store.XDR {
	p := d.Participant
	signs := ending.Signs{Heartbeat: d.LastSeen, Recorded: p.JoinedAt}
	if p.Steady != 0 && d.Steady != 0 {
		signs.Heard = p.JoinedAt.Add(d.Steady - p.Steady)
	}
	e := ending.Evidence{At: signs.Last(), Owner: ending.Lost, Stay: lostStay(p, p.JoinedAt, d.Reserved)}
	e.Stay.AwaitsMedia = p.AwaitsMedia
	x := recordOf(p, roomName, ending.Decide(e), logger)
	x.RecordedAt = micros(now)
	return x
}

// lostStay returns the evidence of a stay whose meter has gone with its node.
func lostStay(p store.Participant, began time.Time, reserved money.Amount) ending.Stay {
	covered, funded, err := tabOf(p).covered(reserved)
	if err != nil { // rating reports it
		return ending.Stay{Began: began}
	}
	return ending.Stay{Began: began, PaidUntil: began.Add(covered), Unfunded: !funded}
}

// Heartbeater writes the node's heartbeat, from which a later run learns when this one was last alive.
type Heartbeater struct {
	store    HeartbeatStore
	run      store.NodeRun
	interval time.Duration
	clock    clockwork.Clock
	logger   hclog.Logger
}

// NewHeartbeater returns the heartbeat writer of a run that StartRun has recorded. interval is the maximum error in the end time of a
// stay after a crash.
func NewHeartbeater(s HeartbeatStore, run store.NodeRun, interval time.Duration, clock clockwork.Clock, logger hclog.Logger) *Heartbeater {
	return &Heartbeater{store: s, run: run, interval: interval, clock: clock, logger: logger}
}

// Run writes heartbeats until ctx is done, and then records a clean shutdown.
func (h *Heartbeater) Run(ctx context.Context) error {
	for range pacing.Ticks(ctx, h.clock, h.interval) {
		h.beat(ctx)
	}
	return h.stop()
}

// beat writes one heartbeat. One that fails is made up for by the next.
func (h *Heartbeater) beat(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, h.interval)
	defer cancel()
	if err := h.store.Heartbeat(ctx, h.run.Node, h.run.Incarnation, h.clock.Now()); err != nil && ctx.Err() == nil {
		h.logger.Warn("heartbeat write failed", "error", err)
	}
}

func (h *Heartbeater) stop() error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	if err := h.store.StopRun(ctx, h.run.Node, h.run.Incarnation, h.clock.Now().UTC()); err != nil {
		return fmt.Errorf("record the node's shutdown: %w", err)
	}
	return nil
}
