package journal

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/store"
)

const (
	// doubtTime is how long a commit may still arrive whose node has given it up.
	doubtTime = 2 * time.Minute
	// maxDoubts bounds the payments that are looked for. The oldest give way.
	maxDoubts = 1000
)

// inDoubt are the payments to which the store's answer was lost. An operator who finds one in the ledger does not repeat it, so it
// must be replayed like an acknowledged one.
type inDoubt struct {
	mu   sync.Mutex
	list []*inDoubtEntry
}

type inDoubtEntry struct {
	entry   store.EntryID
	records []record
	until   time.Time
}

// markInDoubt has a payment's records retained if the store turns out to have it.
func (r *retention) markInDoubt(id store.EntryID, records []record) {
	if r == nil || r.config.Revisions == nil {
		return
	}
	d := &r.inDoubt
	d.mu.Lock()
	defer d.mu.Unlock()
	d.list = append(d.list[max(0, len(d.list)+1-maxDoubts):], &inDoubtEntry{id, records, r.journal.clock.Now().Add(doubtTime)})
}

// resolveInDoubt retains and shares the payments that the store has, and forgets those that it cannot get any more.
func (r *retention) resolveInDoubt(ctx context.Context) error {
	d, now, retain := &r.inDoubt, r.journal.clock.Now(), r.begin()
	d.mu.Lock()
	asked := slices.Clone(d.list)
	d.mu.Unlock()
	if len(asked) == 0 {
		return nil
	}
	var ids []store.EntryID
	for _, p := range asked {
		ids = append(ids, p.entry)
	}
	missing, err := r.config.Revisions.MissingEntries(ctx, ids)
	if err != nil {
		return err
	}
	var found []record
	resolved := map[*inDoubtEntry]bool{}
	for _, p := range asked {
		posted := !slices.Contains(missing, p.entry)
		resolved[p] = posted || now.After(p.until)
		if posted {
			found = append(found, p.records...)
		}
	}
	if len(found) > 0 {
		retain(found...)
		r.sync()
		r.share(ctx, found...)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.list = slices.DeleteFunc(d.list, func(p *inDoubtEntry) bool { return resolved[p] })
	return nil
}
