package replica

import (
	"context"
	"maps"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

const (
	// catchUpBurst is how many catch-ups begin without delay after a quiet time.
	catchUpBurst = 20
	// maxWaiting is half of the requests that the SIP endpoint lets wait.
	maxWaiting = 500
	// maxWait allows for the pause between two catch-ups, and for a distant database.
	maxWait = 2 * time.Second
	// catchUpOverlap allows for late commits and for CockroachDB's follower reads. The replica finds what is later still.
	catchUpOverlap = 15 * time.Second
)

// CatchUp waits until the changes that were committed before the call are in memory. All callers share one read of the change log,
// so their number does not matter to the database. It gives up if the database is slow or unavailable, or too many are waiting.
func (l *Logins) CatchUp(ctx context.Context) {
	defer l.waiting.Add(-1)
	if l.waiting.Add(1) > maxWaiting || l.replica.Stats().Failing {
		return
	}
	l.mu.RLock()
	done := l.caughtUp
	l.mu.RUnlock()
	pacing.Wake(l.wake)
	ctx, cancel := context.WithTimeout(ctx, maxWait)
	defer cancel()
	select {
	case <-done:
	case <-ctx.Done():
	}
}

// run catches up on demand, and while the replica lags: a full refresh can take minutes, and a removed password must not work that
// long. It uses the system clock, as the timeouts of its callers do.
func (l *Logins) run(ctx context.Context) {
	r := l.replica
	tick := pacing.Aligned(pacing.Real).NewTicker(r.config.Changes)
	defer tick.Stop()
	for {
		select {
		case <-l.wake:
		case <-tick.Chan():
			if age, _ := r.Age(); age < 3*r.config.Changes {
				continue
			}
		case <-ctx.Done():
			return
		}
		if l.budget.Wait(ctx) != nil {
			return
		}
		l.mu.Lock()
		done := l.caughtUp
		l.caughtUp = make(chan struct{})
		l.mu.Unlock()
		if err := l.readRecent(ctx); err != nil {
			r.logger.Debug("reading the latest changes of SIP users failed", "error", err)
		}
		close(done)
	}
}

// readRecent reads the changes that the replica may lack.
func (l *Logins) readRecent(ctx context.Context) error {
	r := l.replica
	if r.held.Load() || !l.Usable() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, r.config.QuickTimeout)
	defer cancel()
	edits := r.source.Edits()
	changes, err := sqlstore.Logins{Store: r.source}.ChangedSince(ctx, r.Stats().Changes.Add(-catchUpOverlap))
	if err != nil {
		return err
	}
	l.mu.RLock()
	maps.DeleteFunc(changes.Users, func(name, change string) bool { return l.recentUsers[name].change == change })
	l.mu.RUnlock()
	users, rules, err := readChanged(ctx, r.source, changes)
	if err == nil && (len(changes.Users) > 0 || changes.Rules) {
		err = r.confirm(ctx)
	}
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	refresh := l.refreshes.Load()
	for name, change := range changes.Users {
		l.recentUsers[name] = recent[packedUsers]{users[name], change, refresh}
	}
	if changes.Rules {
		l.recentRules = &recent[[]store.CallRule]{value: rules, refresh: refresh}
	}
	l.edits = edits
	return nil
}
