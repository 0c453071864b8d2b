package journal

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/durable"
	"github.com/conclave-voice/conclave/store/revision"
)

// ErrNotHeld is the error of a release without a hold.
var ErrNotHeld = errors.New("the replay is not held")

// Hold is an operator's order not to replay until it is released.
type Hold struct {
	ID, By string
	At     time.Time
}

// replayOrdered is a hold or a release, and also the sum of all that a node has got. Their order does not matter.
type replayOrdered struct {
	Holds    []Hold   `json:",omitempty"`
	Released []string `json:",omitempty"` // ids of holds
	// LeftOut is remembered, so that another restore does not bring the changes back.
	LeftOut []revision.Header `json:",omitempty"`
}

func (*replayOrdered) deliver(context.Context, Store) error { return nil }

// keptReleases outlast the copies of their holds that may still be on their way.
const keptReleases = 100

// replayCommands has the holds on the disk: they must outlast the database.
type replayCommands struct {
	file string

	mu      sync.Mutex
	sum     replayOrdered
	waiting bool              // a replay is held
	lost    []revision.Header // by that replay
}

func (o *replayCommands) add(more replayOrdered, now time.Time) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	next := replayOrdered{Released: slices.Concat(o.sum.Released, more.Released)}
	next.Released = next.Released[max(len(next.Released)-keptReleases, 0):]
	for _, h := range slices.Concat(o.sum.Holds, more.Holds) {
		if !slices.Contains(next.Released, h.ID) && !slices.ContainsFunc(next.Holds, func(other Hold) bool { return other.ID == h.ID }) {
			next.Holds = append(next.Holds, h)
		}
	}
	for _, h := range slices.Concat(o.sum.LeftOut, more.LeftOut) {
		if now.Sub(h.At) < revision.Lifetime && !hasRevision(next.LeftOut, h.ID) {
			next.LeftOut = append(next.LeftOut, h)
		}
	}
	if err := durable.WriteJSON(o.file, next); err != nil {
		return fmt.Errorf("save the hold of the replay: %w", err)
	}
	o.sum = next
	return nil
}

func hasRevision(list []revision.Header, id revision.ID) bool {
	return slices.ContainsFunc(list, func(h revision.Header) bool { return h.ID == id })
}

func (o *replayCommands) leavesOut() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.sum.LeftOut) > 0
}

// holds reports whether the replay of some revisions must wait. If not, it returns all that are left out.
func (o *replayCommands) holds(lost []revision.Header) (held bool, leftOut []revision.Header) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.waiting, o.lost = len(o.sum.Holds) > 0, nil
	if o.waiting {
		o.lost = lost
	}
	return o.waiting, o.sum.LeftOut
}

// awaitRelease returns when the replay may begin. Meanwhile the node works as it does without the database.
func (r *replay) awaitRelease(ctx context.Context, lost []record) error {
	headers := make([]revision.Header, len(lost))
	for i, rec := range lost {
		headers[i] = rec.body.(*revised).Header
	}
	tick := r.journal.clock.NewTicker(r.config.Interval)
	defer tick.Stop()
	for warned := false; ; warned = true {
		switch held, leftOut := r.replayCommands.holds(headers); {
		case !held && len(leftOut) == 0:
			return nil
		case !held:
			return within(ctx, attemptTime, func(ctx context.Context) error { return r.config.Revisions.LeaveOut(ctx, leftOut) })
		case !warned:
			r.journal.logger.Warn("the replay is held; the database is not used until: conclave journal release", "changes", len(lost))
		}
		select {
		case <-tick.Chan():
		case <-ctx.Done():
			return ctx.Err()
		}
		if err := r.verifyAt(ctx, r.at.Position); err != nil { // another restore has other changes to list
			return err
		}
	}
}

// Replay is the operator's control of the replay. It needs Retention.
type Replay struct{ r *retention }

// Replay returns the journal's.
func (j *Journal) Replay() Replay { return Replay{j.retention} }

// ReplayStatus is the state of the holds at one node.
type ReplayStatus struct {
	Holds []Hold
	// Waiting: the database has gone back in time, and lacks the changes in Lost.
	Waiting bool
	Lost    []revision.Header
}

// Status returns this node's.
func (p Replay) Status() ReplayStatus {
	o := &p.r.replayCommands
	o.mu.Lock()
	defer o.mu.Unlock()
	return ReplayStatus{o.sum.Holds, o.waiting, o.lost}
}

// Hold has all nodes wait for Release if the database goes back in time. It returns those that were not reached.
func (p Replay) Hold(ctx context.Context, by string) (unreached []string, err error) {
	return p.order(ctx, replayOrdered{Holds: []Hold{{uuid.NewString(), by, p.r.journal.clock.Now().UTC()}}})
}

// Release ends all holds. Some of the lost changes may be left out.
func (p Replay) Release(ctx context.Context, leaveOut []revision.ID) (unreached []string, err error) {
	status, release := p.Status(), replayOrdered{}
	if len(status.Holds) == 0 {
		return nil, ErrNotHeld
	}
	for _, h := range status.Holds {
		release.Released = append(release.Released, h.ID)
	}
	for _, id := range leaveOut {
		i := slices.IndexFunc(status.Lost, func(h revision.Header) bool { return h.ID == id })
		if i < 0 {
			return nil, fmt.Errorf("%w change %q: it is not among those that wait; conclave journal changes lists them", store.ErrInvalid, id)
		}
		release.LeftOut = append(release.LeftOut, status.Lost[i])
	}
	return p.order(ctx, release)
}

func (p Replay) order(ctx context.Context, o replayOrdered) (unreached []string, err error) {
	if err := p.r.replayCommands.add(o, p.r.journal.clock.Now()); err != nil {
		return nil, err
	}
	return p.r.share(ctx, record{body: &o}), nil
}
