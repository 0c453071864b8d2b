package personal

import (
	"context"
	"crypto/rand"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

const (
	pollInterval = 5 * time.Second
	queryTimeout = 30 * time.Second
	// Holders are swept ever more rarely after each change, because other nodes may still send them old data.
	firstSweepPause, longestSweepPause = 10 * time.Second, time.Hour
)

// Store has the erasures, and the rows that they erase.
type Store interface {
	// Add stores an erasure, unless its id is there.
	Add(ctx context.Context, e Erasure) error
	// Due reopens the erasures that late records concern, and returns some whose next step this node should take.
	Due(ctx context.Context, now time.Time) ([]Erasure, error)
	// Step erases one page, and saves the progress with it. It does nothing if another node has been faster, or if p is outdated.
	Step(ctx context.Context, e Erasure, p Protection, now time.Time) error
	Protection(ctx context.Context, now time.Time) (Protection, error)
	// Review calls Erasure.Review for some of the erasures that need it.
	Review(ctx context.Context, p Protection, now time.Time) (reviewed int, err error)
	// Census and Tombstones leave out dry runs.
	Census(ctx context.Context) (Census, error)
	Tombstones(ctx context.Context) ([]Tombstone, error)
}

// Holder erases data that a node has outside the database, or in a dry run only counts it. Any goroutine may call it.
type Holder func(set Set, dryRun bool) (Counts, error)

// Config has an Eraser's dependencies.
type Config struct {
	Dir     string // of the tombstones
	Store   Store
	Holders []Holder
	// Restored is called when the database has lost erasures, so that holders compare their data with its copy.
	Restored func(context.Context) error
	// Available reports whether the database may be used.
	Available func() bool
	// Confirm returns an error if the database's answers so far may lack changes, such as a hold before its replay.
	Confirm func(context.Context) error
	Clock   clockwork.Clock
	Logger  hclog.Logger
}

// Eraser is a node's part in all erasures. Call Run. Any goroutine may call Salt and Start.
type Eraser struct {
	config Config
	salt   atomic.Pointer[Salt]
	wake   chan struct{}

	// The following fields belong to Run.

	folder     folder
	protection *Protection // of the last poll; nil: it has read none
	sweeps     int         // since the last change
	nextSweep  time.Time
}

// NewEraser reads the node's tombstones.
func NewEraser(c Config) *Eraser {
	f, err := openFolder(c.Dir)
	if err != nil {
		c.Logger.Error("cannot read tombstones of erasures; using those of the database", "error", err)
	}
	r := &Eraser{config: c, folder: f, wake: make(chan struct{}, 1)}
	r.salt.Store(new(Salt(rand.Text())))
	r.adoptSalt()
	return r
}

// Salt returns that for new subjects.
func (r *Eraser) Salt() Salt { return *r.salt.Load() }

// adoptSalt takes that of any tombstone, because each salt makes a Set slower.
func (r *Eraser) adoptSalt() {
	for _, t := range r.folder.known {
		if t.Subject.Salt != "" {
			r.salt.Store(&t.Subject.Salt)
			return
		}
	}
}

// Start begins an erasure.
func (r *Eraser) Start(ctx context.Context, s Subject, requester store.Scope, dryRun bool) (Erasure, error) {
	e := NewErasure(s, requester, dryRun, r.config.Clock.Now())
	for _, holder := range r.config.Holders {
		counts, err := holder(NewSet(e.Tombstone), true)
		if err != nil {
			return e, err
		}
		maps.Copy(e.Counts, counts)
	}
	defer pacing.Wake(r.wake)
	return e, r.config.Store.Add(ctx, e)
}

// Run works until ctx is done.
func (r *Eraser) Run(ctx context.Context) error {
	poll := r.config.Clock.NewTicker(pollInterval)
	defer poll.Stop()
	for failing := false; ctx.Err() == nil; {
		err := r.Work(ctx)
		if err != nil && !failing && ctx.Err() == nil {
			r.config.Logger.Warn("cannot work on erasures; retrying", "error", err)
		}
		failing = err != nil
		select {
		case <-poll.Chan():
		case <-r.wake:
		case <-ctx.Done():
		}
	}
	return nil
}

// Work does all that is due. It must not run beside Run.
func (r *Eraser) Work(ctx context.Context) error {
	for {
		due, again, err := r.poll(ctx)
		r.sweep()
		if err != nil || len(due) == 0 && !again {
			return err
		}
		for _, e := range due {
			err = errors.Join(err, r.step(ctx, e))
		}
		if err != nil {
			return err
		}
	}
}

// poll returns erasures only when their tombstones are on the disk, and the protection is known. With again, others may have become due.
func (r *Eraser) poll(ctx context.Context) (due []Erasure, again bool, err error) {
	r.protection = nil
	if !r.config.Available() {
		return nil, false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	due, err = r.config.Store.Due(ctx, r.config.Clock.Now())
	if err != nil {
		return nil, false, err
	}
	census, err := r.config.Store.Census(ctx)
	if err == nil && census != r.folder.census() {
		again, err = r.exchange(ctx)
	}
	if err != nil || len(due) == 0 && census.Count == 0 {
		return nil, again, err
	}
	p, err := r.config.Store.Protection(ctx, r.config.Clock.Now())
	if err != nil {
		return nil, false, err
	}
	if err := r.config.Confirm(ctx); err != nil {
		r.config.Logger.Debug("erasures postponed", "error", err)
		return nil, false, nil
	}
	r.protection = &p
	reviewed, err := r.config.Store.Review(ctx, p, r.config.Clock.Now())
	return due, again || reviewed > 0, err
}

// exchange gives the disk and the database the tombstones of the other.
func (r *Eraser) exchange(ctx context.Context) (restored bool, err error) {
	stored, err := r.config.Store.Tombstones(ctx)
	if err != nil {
		return false, err
	}
	r.sweeps, r.nextSweep = 0, time.Time{}
	lost := maps.Clone(r.folder.known)
	for _, t := range stored {
		delete(lost, t.ID)
		err = errors.Join(err, r.folder.save(t))
	}
	r.adoptSalt()
	if len(lost) == 0 {
		return false, err
	}
	r.config.Logger.Warn("the database has lost erasures; repeating them", "erasures", len(lost))
	for _, t := range lost {
		err = errors.Join(err, r.config.Store.Add(ctx, t.start(r.config.Clock.Now())))
	}
	return true, errors.Join(err, r.config.Restored(ctx))
}

// step then rests for as long as it has taken, which leaves the database to calls.
func (r *Eraser) step(ctx context.Context, e Erasure) error {
	began := pacing.Real.Now()
	within, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	err := r.config.Store.Step(within, e, *r.protection, r.config.Clock.Now())
	pacing.Sleep(ctx, pacing.Real, pacing.Real.Since(began))
	return err
}

func (r *Eraser) sweep() {
	now := r.config.Clock.Now()
	if len(r.folder.known) == 0 || now.Before(r.nextSweep) {
		return
	}
	r.sweeps++
	r.nextSweep = now.Add(pacing.Backoff(firstSweepPause, longestSweepPause, r.sweeps))
	set := NewSet(slices.Collect(maps.Values(r.folder.known))...).Under(r.protection)
	for _, holder := range r.config.Holders {
		if _, err := holder(set, false); err != nil {
			r.config.Logger.Error("erasing data on this node failed; retrying", "error", err)
		}
	}
}
