package explore

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/store"
)

// write is an entry of a node's journal: the takeover of the stay, or its record.
type write struct {
	ending.Verdict
	takes bool
	by    *leg
	term  int
	at    time.Duration
}

func (l *leg) write(w write) {
	w.by, w.term, w.at = l, l.term, l.now
	l.writes = append(l.writes, w)
}

func (l *leg) record(e ending.Evidence) {
	e.Cause, e.AnsweredAt, e.Stay.Began = store.CauseHangup, epoch.Add(answered), epoch.Add(answered)
	v := ending.Decide(e)
	if l.log != nil {
		l.say(l.name, fmt.Sprintf("records the stay until %v: rule %s, term %d, provisional %v", v.End.Sub(epoch), v.Rule, l.term, v.Provisional))
	}
	l.write(write{Verdict: v})
}

// arrival returns when a write reaches a database at the site of a node.
func (w write) arrival(database *node) time.Duration {
	cut := w.by.losesSite
	if w.by.group != database.group {
		cut = cmp.Or(w.by.losesLink, a2LosesLink)
	}
	at := w.at
	for w.by.conditionAt(at)&cut != 0 {
		at += step
	}
	return at
}

// stayRow follows stayBook in package sqlstore.
type stayRow struct {
	owner  *leg
	term   int
	record *ending.Verdict
}

func (r *stayRow) apply(w write) {
	switch {
	case w.term < r.term:
	case w.takes:
		if r.owner = w.by; r.record == nil {
			r.term = w.term
		}
	case r.record == nil,
		r.record.Provisional && !w.Provisional,
		r.record.Cause == store.CauseMoved && w.Cause == store.CauseNodeFailure:
		r.record = &w.Verdict
	}
}

// billedUntil returns the end of the stay in a database at the site of a node. A stay that a dead node has left open ends with that node.
// The copy of its journal also corrects the free record of an earlier owner.
func (w *world) billedUntil(database *node) (end time.Duration, settled bool) {
	writes := slices.Clone(w.writes)
	slices.SortStableFunc(writes, func(a, b write) int { return cmp.Compare(a.arrival(database), b.arrival(database)) })
	row := stayRow{owner: w.observer.first}
	for _, x := range writes {
		row.apply(x)
	}
	died := row.owner.began != row.owner.run
	if row.record != nil && !(died && row.record.Cause == store.CauseMoved) {
		return row.record.End.Sub(epoch), true
	}
	return row.owner.aliveAt, died
}
