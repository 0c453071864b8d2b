package history

import (
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// maxFound bounds a result, however many nodes there are.
const maxFound = 1000

// Answer is another node's part of a history.
type Answer struct {
	Node    store.Place
	Entries []Entry
	// Problem says why the entries are missing, or is empty. Customers see it.
	Problem string
}

// Finder reads the history of the whole cluster.
type Finder struct {
	Log *Log
	// Others queries all other nodes. It is nil outside a cluster.
	Others func(context.Context, Owner) []Answer
}

// Find returns an owner's entries, the latest first, and the nodes whose entries are missing.
func (f Finder) Find(ctx context.Context, owner Owner) (entries []Entry, silent []Answer) {
	now := f.Log.clock.Now() // before the queries, so that a refresh during them is not taken for an expiry
	entries = f.Log.Of(owner)
	if f.Others != nil {
		for _, a := range f.Others(ctx, owner) {
			entries = append(entries, a.Entries...)
			if a.Problem != "" {
				silent = append(silent, a)
			}
		}
	}
	entries = append(entries, expiries(entries, now)...)
	slices.SortStableFunc(entries, func(a, b Entry) int { return b.Last.Compare(a.Last) })
	return entries[:min(len(entries), maxFound)], silent
}

// expiries returns an entry for each registration that was neither refreshed nor removed in time.
func expiries(entries []Entry, now time.Time) (expired []Entry) {
	for _, e := range entries {
		follows := func(next Entry) bool {
			return next.Binding == e.Binding && next.Last.After(e.Last) && !next.First.After(e.Until)
		}
		if e.Event == Registered && now.After(e.Until) && !slices.ContainsFunc(entries, follows) {
			e.Event, e.First, e.Last, e.Count = Expired, e.Until, e.Until, 1
			expired = append(expired, e)
		}
	}
	return expired
}
