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

// doubts are the payments to which the store's answer was lost. An operator who finds one in the ledger does not repeat it, so it
// must be replayed like an acknowledged one.
type doubts struct {
	mu   sync.Mutex
	list []*doubt
}

type doubt struct {
	entry   store.EntryID
	records []record
	until   time.Time
}

// doubtEntry has a payment's records retained if the store turns out to have it.
func (r *retention) doubtEntry(id store.EntryID, records []record) {
	if r == nil || r.config.Revisions == nil {
		return
	}
	d := &r.doubts
	d.mu.Lock()
	defer d.mu.Unlock()
	d.list = append(d.list[max(0, len(d.list)+1-maxDoubts):], &doubt{id, records, r.journal.clock.Now().Add(doubtTime)})
}

// resolveDoubts retains and shares the payments that the store has, and forgets those that it cannot get any more.
func (r *retention) resolveDoubts(ctx context.Context) error {
	d, now, retain := &r.doubts, r.journal.clock.Now(), r.begin()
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
	resolved := map[*doubt]bool{}
	for _, p := range asked {
		posted := !slices.Contains(missing, p.entry)
		if resolved[p] = posted || now.After(p.until); posted {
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
	d.list = slices.DeleteFunc(d.list, func(p *doubt) bool { return resolved[p] })
	return nil
}
