package history

import (
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/sites/topology"
	"github.com/conclave-voice/conclave/store/personal"
)

// maxFound bounds a result, however many nodes there are.
const maxFound = 1000

const (
	// findTimeout leaves time to open a connection to a distant site.
	findTimeout   = 2 * time.Second
	exportTimeout = 20 * time.Second
)

// Answer is another node's part of a history.
type Answer = topology.Answer[Page]

// Finder reads the history of the whole cluster.
type Finder struct {
	Log *Log
	// Others reads all pages of all other nodes. It is nil outside a cluster.
	Others func(context.Context, Query) []Answer
}

// Result is a history from all nodes.
type Result struct {
	Entries []Entry  // the latest first
	Silent  []Answer // of the nodes whose entries are missing
	// CompleteSince is zero unless a node's log is younger than the time for which entries are kept.
	CompleteSince time.Time
}

// Find returns an owner's history.
func (f Finder) Find(ctx context.Context, owner Owner) Result {
	now := f.Log.clock.Now() // before the queries, so that a refresh during them is not taken for an expiry
	r := f.collect(ctx, Query{Owner: owner}, findTimeout)
	entries := slices.DeleteFunc(slices.Clone(r.Entries), func(e Entry) bool { return e.Event == Disconnected && hadMoved(e, r.Entries) })
	entries = append(entries, expiries(entries, now)...)
	slices.SortStableFunc(entries, latestFirst)
	r.Entries = entries[:min(len(entries), maxFound)]
	return r
}

// Export returns all that is logged about a subject. Set keyOnly if it has a user's key, because its names may have been a colleague's.
func (f Finder) Export(ctx context.Context, s personal.Subject, keyOnly bool) Result {
	return f.collect(ctx, Query{Subject: &s, KeyOnly: keyOnly}, exportTimeout)
}

func (f Finder) collect(ctx context.Context, q Query, timeout time.Duration) (r Result) {
	own, _ := ReadAll(q, func(q Query) (Page, error) { return f.Log.Read(q), nil })
	answers := []Answer{{Value: own}}
	if f.Others != nil {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		answers = append(answers, f.Others(ctx, q)...)
	}
	for _, a := range answers {
		r.Entries = append(r.Entries, a.Value.Entries...)
		if a.Problem != "" {
			r.Silent = append(r.Silent, a)
		}
		if since := a.Value.Since; since.After(r.CompleteSince) && f.Log.clock.Since(since) < keepTime {
			r.CompleteSince = since
		}
	}
	slices.SortStableFunc(r.Entries, latestFirst)
	return r
}

func latestFirst(a, b Entry) int { return b.Last.Compare(a.Last) }

// hadMoved reports whether another node had a later request of a phone when its connection closed. entries has the latest first.
func hadMoved(closed Entry, entries []Entry) bool {
	i := slices.IndexFunc(entries, func(e Entry) bool {
		return e.Binding == closed.Binding && e.Event != Disconnected && !e.First.After(closed.Last)
	})
	return i >= 0 && entries[i].Node != closed.Node
}

// expiries returns an entry for each registration that was neither refreshed nor removed in time.
func expiries(entries []Entry, now time.Time) (expired []Entry) {
	for _, e := range entries {
		follows := func(next Entry) bool {
			return next.Binding == e.Binding && next.Event != Disconnected && next.Last.After(e.Last) && !next.First.After(e.Until)
		}
		if e.Event == Registered && now.After(e.Until) && !slices.ContainsFunc(entries, follows) {
			e.Event, e.First, e.Last, e.Count = Expired, e.Until, e.Until, 1
			expired = append(expired, e)
		}
	}
	return expired
}
