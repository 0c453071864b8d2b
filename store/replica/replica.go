package replica

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

var (
	// ErrNoCopy means that this node has never had a replica.
	ErrNoCopy = errors.New("there is no local replica yet")
	// ErrTooOld means that the replica exceeds its maximum age.
	ErrTooOld = errors.New("the local replica is too old")
)

// Config configures a replica.
type Config struct {
	Path string // of the file; its folder is made if need be
	// Changes, Balances and All are the refresh intervals for changed rows, changed balances and everything.
	Changes, Balances, All time.Duration
	// Overlap is the tolerated commit delay and clock skew. A change beyond it may wait for the next full refresh.
	Overlap time.Duration
	// Keep is the retention of the store's change log. A replica not refreshed for half of it is rebuilt.
	Keep time.Duration
	// MaxAge is the age up to which the replica is used; 0: no limit.
	MaxAge time.Duration
	// Timeout bounds a read of everything or of the balances, QuickTimeout a poll for changes, and Silence the wait for each row.
	Timeout, QuickTimeout, Silence time.Duration
	// Confirm returns an error if the store may lack changes that the replica has, and so must not overwrite them. It may be nil.
	Confirm func(context.Context) error
}

// DefaultConfig configures a replica at path that lags by a second and is valid for a day.
func DefaultConfig(path string) Config {
	return Config{Path: path, Changes: time.Second, Balances: 30 * time.Second, All: time.Hour, Overlap: 2 * time.Minute,
		Keep: 24 * time.Hour, MaxAge: 24 * time.Hour, Timeout: 10 * time.Minute, QuickTimeout: 5 * time.Second, Silence: 10 * time.Second}
}

// Validate returns an error if the configuration is invalid.
func (c Config) Validate() error {
	switch {
	case c.Path == "":
		return errors.New("local replica: it needs a path")
	case c.Changes <= 0 || c.Balances < c.Changes || c.All < c.Balances:
		return fmt.Errorf("local replica: changes every %v, balances every %v, full refresh every %v; each must be above 0, and not "+
			"below the previous one", c.Changes, c.Balances, c.All)
	case c.Overlap <= 0 || c.Keep < 4*c.Overlap:
		return fmt.Errorf("local replica: overlap %v and retention %v; the first must be above 0, the second at least four times the first",
			c.Overlap, c.Keep)
	case c.MaxAge < 0 || c.Timeout <= 0 || c.QuickTimeout <= 0 || c.Silence <= 0:
		return fmt.Errorf("local replica: maximum age %v, timeouts %v and %v, idle timeout %v; the first must be 0 or more, the others above 0",
			c.MaxAge, c.Timeout, c.QuickTimeout, c.Silence)
	}
	return nil
}

// Replica is this node's local replica of a store. Create one with Open, and call Run.
type Replica struct {
	config      Config
	source      *sqlstore.Store
	copy        *sqlstore.Store
	cache       atomic.Pointer[cache] // of copy
	copier      *sqlstore.Copier      // owned by Run, once it runs
	whole       bool                  // likewise: fully refreshed since Open; an earlier run's work and store are unknown
	ahead       bool                  // likewise: the replica may have changes that the store has lost
	logins      *Logins
	revocations *revocations
	newer       newerAnswers
	clock       clockwork.Clock
	logger      hclog.Logger

	held, restarted atomic.Bool

	mu    sync.Mutex
	stats Stats
	edits uint64 // the store's edits that the replica has
}

// Stats describes the replica's state.
type Stats struct {
	sqlstore.CopyTimes
	Refreshed uint64 // successful refreshes
	Failed    uint64 // failed refreshes
	Followed  uint64 // changes
	Failing   bool   // the last refresh failed
}

// Open opens or creates the replica's file. It renames a corrupt file, because the replica can be rebuilt and the node must start.
func Open(ctx context.Context, c Config, source *sqlstore.Store, clock clockwork.Clock, logger hclog.Logger) (*Replica, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	r := &Replica{config: c, source: source, clock: clock, logger: logger, newer: newerAnswers{answers: map[query]newerAnswer{}}}
	r.logins, r.revocations = newLogins(r), openRevocations(c.Path+".revocations", logger)
	if err := r.open(ctx); err != nil {
		aside := fmt.Sprintf("%s.unusable-%d", c.Path, clock.Now().Unix())
		logger.Error("failed to open the local replica; creating a new one", "error", err, "kept", aside)
		if err := errors.Join(moveAside(c.Path, aside), r.open(ctx)); err != nil {
			return nil, fmt.Errorf("open the local replica: %w", err)
		}
	}
	return r, nil
}

func (r *Replica) open(ctx context.Context) error {
	path, err := filepath.Abs(r.config.Path)
	if err != nil {
		return err
	}
	if r.copy, err = sqlstore.Open(ctx, path, sqlstore.WithLogger(r.logger)); err != nil {
		return err
	}
	r.dropCache()
	if err = r.copy.Migrate(ctx); err == nil {
		r.copier = sqlstore.NewCopier(r.source, r.copy, r.config.Overlap, r.config.Silence)
		r.copier.Confirm = r.confirm
		r.stats.CopyTimes, err = r.copier.Times(ctx)
	}
	if err == nil {
		err = r.logins.loadAll(context.WithoutCancel(ctx)) // an interrupted start must not discard the file
	}
	if err != nil {
		return errors.Join(err, r.copy.Close())
	}
	return nil
}

// dropCache is called after the file may have changed, and before current says so.
func (r *Replica) dropCache() { r.cache.Store(newCache(r.copy)) }

// moveAside moves a SQLite file with its logs.
func moveAside(path, aside string) error {
	for _, suffix := range []string{"-wal", "-shm", ""} {
		if err := os.Rename(path+suffix, aside+suffix); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	return nil
}

// Close closes the file. Run must have ended.
func (r *Replica) Close() error { return r.copy.Close() }

// Scrub overwrites the remains of deleted rows in the file. It also prunes the store's change log, which names removed rows.
func (r *Replica) Scrub(ctx context.Context) error {
	return errors.Join(r.forget(ctx, r.clock.Now().Add(-r.config.Keep)), sqlstore.Scrub(ctx, r.copy))
}

// Stats returns the replica's status.
func (r *Replica) Stats() Stats {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.stats
}

// Age returns the replica's age, or false if there is no replica.
func (r *Replica) Age() (time.Duration, bool) {
	t := r.Stats().Changes
	if t.IsZero() {
		return 0, false
	}
	return max(r.clock.Now().Sub(t), 0), true
}

// CopiedAt returns when the replica's balances were read, or slightly earlier.
func (r *Replica) CopiedAt() time.Time { return r.Stats().Balances }

// Usable returns ErrNoCopy or ErrTooOld unless the replica may serve calls.
func (r *Replica) Usable() error {
	age, ok := r.Age()
	switch {
	case !ok:
		return ErrNoCopy
	case r.config.MaxAge > 0 && age > r.config.MaxAge:
		return fmt.Errorf("%w: %v; at most %v is allowed", ErrTooOld, age.Round(time.Second), r.config.MaxAge)
	}
	return nil
}

// currentAge is the age up to which the replica is used although the store is available. It is far above the usual age, so that a full
// refresh does not send calls to a distant store.
const currentAge = time.Minute

// current reports whether the replica follows the store, and how many of the store's edits it has.
func (r *Replica) current() (edits uint64, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.edits, r.stats.Refreshed > 0 && r.clock.Since(r.stats.Changes) < currentAge
}

// Run refreshes the replica until ctx is done.
func (r *Replica) Run(ctx context.Context) error {
	var catchingUp sync.WaitGroup
	defer catchingUp.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	catchingUp.Go(func() { r.logins.run(ctx) })
	for {
		if !r.held.Load() {
			err := r.refresh(ctx)
			if ctx.Err() != nil {
				return nil
			}
			r.count(err)
		}
		if !pacing.Sleep(ctx, pacing.Aligned(r.clock), r.config.Changes) {
			return nil
		}
	}
}

// Hold suspends refreshes until Restart, because the store has lost changes.
func (r *Replica) Hold() {
	r.held.Store(true)
	r.KeepRevocations()
}

// KeepRevocations goes on enforcing the revocations that the node has only read from the store, which may have lost them.
func (r *Replica) KeepRevocations() { r.revocations.rewound() }

// Restart forces a full refresh from a store that has lost changes.
func (r *Replica) Restart() {
	r.restarted.Store(true)
	r.held.Store(false)
}

// Refresh updates the replica now. Call it before Run, not concurrently.
func (r *Replica) Refresh(ctx context.Context) error {
	err := r.refresh(ctx)
	r.count(err)
	return err
}

// refresh runs the updates that are due, and drops the answers and revocations that the replica then has.
func (r *Replica) refresh(ctx context.Context) error {
	err := r.follow(ctx)
	if err == nil {
		copied := r.Stats().Changes.Add(-2 * r.source.ReportLag()) // on CockroachDB it may have looked at the past
		// An answer must not outlast its revocation.
		r.newer.forget(copied)
		r.revocations.forget(copied)
	}
	return err
}

func (r *Replica) follow(ctx context.Context) error {
	r.logins.refreshes.Add(1)
	have, now := r.Stats().CopyTimes, r.clock.Now()
	if r.restarted.Swap(false) {
		r.whole, r.ahead = false, true
	}
	if !r.whole || due(have.All, now, r.config.All) || due(have.Changes, now, r.config.Keep/2) {
		return r.all(ctx, now)
	}
	n, err := r.changes(ctx, have.Changes, now, r.config.QuickTimeout)
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		// A price list may have changed a million rates. A silent store still times out soon.
		n, err = r.changes(ctx, have.Changes, now, r.config.Timeout)
	}
	if errors.Is(err, sqlstore.ErrTooMany) {
		return r.all(ctx, now)
	}
	if err != nil {
		return err
	}
	if err := r.logins.loadChanges(ctx); err != nil {
		r.whole = false // the copier will not report these changes again
		return err
	}
	balances := have.Balances
	if due(have.Balances, now, r.config.Balances) {
		slow, cancel := context.WithTimeout(ctx, r.config.Timeout)
		defer cancel()
		if err := r.copier.Balances(slow, have.Balances, now); err != nil {
			return err
		}
		r.dropCache()
		balances = now
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stats.Changes, r.stats.Balances = now, balances
	r.stats.Followed += uint64(n)
	r.edits = r.copier.Edits()
	return nil
}

// changes runs an incremental refresh within timeout.
func (r *Replica) changes(ctx context.Context, since, now time.Time, timeout time.Duration) (int, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	n, err := r.copier.Changes(ctx, since, now)
	if n > 0 {
		r.revocations.copied(r.copier.Grants(), now)
		r.dropCache()
	}
	return n, err
}

// due reports whether the interval has passed, or the clock was set back.
func due(last, now time.Time, every time.Duration) bool {
	return last.IsZero() || now.Sub(last) >= every || now.Before(last)
}

// all runs a full refresh, and prunes the store's change log.
func (r *Replica) all(ctx context.Context, now time.Time) error {
	slow, cancel := context.WithTimeout(ctx, r.config.Timeout)
	defer cancel()
	if err := r.copier.All(slow, now); err != nil {
		return err
	}
	if !r.ahead {
		r.revocations.copied(r.copier.Grants(), now)
	}
	r.ahead = false
	r.dropCache()
	if err := r.logins.loadAll(slow); err != nil {
		r.whole = false
		return err
	}
	r.whole = true
	r.mu.Lock()
	r.stats.CopyTimes = sqlstore.CopyTimes{Changes: now, All: now, Balances: now}
	r.edits = r.copier.Edits()
	r.mu.Unlock()
	if err := r.forget(ctx, now.Add(-r.config.Keep)); err != nil && ctx.Err() == nil {
		r.logger.Warn("failed to prune the database's change log; the next full refresh tries again", "error", err)
	}
	return nil
}

func (r *Replica) confirm(ctx context.Context) error {
	if r.config.Confirm == nil || r.Usable() != nil {
		return nil
	}
	return r.config.Confirm(ctx)
}

// forget deletes change log entries before t, in small batches.
func (r *Replica) forget(ctx context.Context, t time.Time) error {
	for {
		quick, cancel := context.WithTimeout(ctx, r.config.QuickTimeout)
		n, err := r.source.ForgetChanges(quick, t)
		cancel()
		if n == 0 || err != nil {
			return err
		}
	}
}

// count records a refresh's result, and logs when that changes.
func (r *Replica) count(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	failing := err != nil
	switch {
	case failing && !r.stats.Failing:
		r.logger.Warn("local replica refresh failed", "of", r.stats.Changes, "error", err)
	case !failing && r.stats.Failing:
		r.logger.Info("local replica refresh works again")
	}
	r.stats.Failing = failing
	if failing {
		r.stats.Failed++
	} else {
		r.stats.Refreshed++
	}
}
