package run

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/scenario"
)

const (
	ledgerEvery = 500 * time.Millisecond
	alarmsEvery = 3 * time.Second
)

// databaseWatch follows the ledger and the alarms while the database may go back in time. Its methods do nothing on nil.
type databaseWatch struct {
	*runner
	stop    context.CancelFunc
	polling sync.WaitGroup
	admin   *administrator // nil: the database loses no commits

	mu     sync.Mutex
	found  history.Database
	ledger ledgerWatch
}

func (r *runner) watchDatabase(ctx context.Context) *databaseWatch {
	w := &databaseWatch{runner: r, found: history.Database{Primary: r.Servers.PrimaryAt(), Replica: r.Servers.Replica}}
	if r.system.Store() == nil || !w.goesBack() && r.Servers == (scenario.Servers{}) {
		return nil
	}
	ctx, w.stop = context.WithCancel(ctx)
	if w.goesBack() {
		w.polling.Go(func() { every(ctx, ledgerEvery, func() { w.readLedger(ctx) }) })
		w.polling.Go(func() { every(ctx, alarmsEvery, func() { w.readAlarms(ctx) }) })
		w.admin = newAdministrator(r)
		for _, node := range r.nodes() {
			nth := 0
			w.polling.Go(func() { every(ctx, probeEvery, func() { nth++; w.admin.probe(ctx, node, nth) }) })
		}
	}
	return w
}

// administer returns when the scenario's time is over.
func (w *databaseWatch) administer(ctx context.Context) {
	if w != nil && w.admin != nil {
		w.admin.administer(ctx)
	}
}

// readChanges follows end.
func (w *databaseWatch) readChanges(ctx context.Context) error {
	if w == nil || w.admin == nil {
		return nil
	}
	return w.admin.report(ctx, &w.found)
}

func (w *databaseWatch) goesBack() bool {
	return slices.ContainsFunc(w.Faults, func(f scenario.Step) bool { return f.Kind.GoesBack() })
}

// end adds the observations to the history.
func (w *databaseWatch) end() {
	if w == nil {
		return
	}
	w.stop()
	w.polling.Wait()
	w.found.Watched, w.found.Losses = len(w.ledger.known), w.ledger.losses
	w.seen.Database = &w.found
}

// readLedger names a charge by its stay and a payment by its reason: an entry that is booked again may have a new id.
// Corrections are left out, because a stay that is booked again with its true end needs none.
func (w *databaseWatch) readLedger(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	b, present := books{ctx: ctx, db: w.system.Store(), name: w.name}, map[string]bool{}
	b.rows(`SELECT CASE kind WHEN 'usage' THEN xdr_id ELSE reason END FROM ledger_entry
		WHERE (kind = 'usage' OR xdr_id = '') AND account_id IN (SELECT id FROM account WHERE name = $1)`,
		func(scan func(...any) error) error {
			var entry string
			err := scan(&entry)
			present[entry] = true
			return err
		})
	if b.err != nil {
		return // the database is being promoted or restored
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ledger.note(time.Now(), present)
}

// waive lets an entry vanish. A payment that was not acknowledged may be committed, and then be lost for good.
func (w *databaseWatch) waive(entry string) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ledger.waived = append(w.ledger.waived, entry)
}

// readAlarms asks the first node that answers.
func (w *databaseWatch) readAlarms(ctx context.Context) {
	for _, node := range w.nodes() {
		if w.breaker.Out(node) {
			continue
		}
		asking, cancel := context.WithTimeout(ctx, inspectTimeout)
		var cluster struct{ Alarms []history.Alarm }
		err := w.system.API(node).Decode(asking, admin.Get("/cluster"), &cluster)
		cancel()
		if err == nil {
			w.noteAlarms(cluster.Alarms)
			return
		}
	}
}

func (w *databaseWatch) noteAlarms(alarms []history.Alarm) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, a := range alarms {
		if !slices.ContainsFunc(w.found.Alarms, func(known history.Alarm) bool { return known.What == a.What }) {
			w.found.Alarms = append(w.found.Alarms, history.Alarm{Seen: time.Now(), What: a.What})
		}
	}
}

// awaitReplay waits until the ledger has all that it once had, at most for the budget.
func (w *databaseWatch) awaitReplay(ctx context.Context) {
	if w == nil || !w.goesBack() {
		return
	}
	deadline := time.Now().Add(Budgets(w.Scenario).Replay)
	for {
		sleep(ctx, 2*ledgerEvery)
		w.mu.Lock()
		missing := len(w.ledger.missing)
		w.mu.Unlock()
		if missing == 0 || time.Now().After(deadline) || ctx.Err() != nil {
			w.Say("ledger entries that have not come back: %d", missing)
			w.readAlarms(ctx)
			return
		}
	}
}

// readStrayWrites inspects the old primary, if there is one.
func (w *databaseWatch) readStrayWrites(ctx context.Context) {
	if w == nil {
		return
	}
	tables, err := w.system.StrayWrites(context.WithoutCancel(ctx))
	inspection := history.Inspection{At: time.Now(), Changed: tables}
	if err != nil {
		inspection.Failure = err.Error()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.found.Inspections = append(w.found.Inspections, inspection)
}

// ledgerWatch finds out from successive readings when entries vanish, and when they are back.
type ledgerWatch struct {
	known   map[string]bool
	missing map[string]int // to the index of its loss
	waived  []string       // they count as present
	losses  []history.Loss
}

func (l *ledgerWatch) note(now time.Time, present map[string]bool) {
	if l.known == nil {
		l.known, l.missing = map[string]bool{}, map[string]int{}
	}
	for _, entry := range l.waived {
		present[entry] = true
	}
	vanished := 0
	for entry := range l.known {
		switch i, wasMissing := l.missing[entry]; {
		case wasMissing && present[entry]:
			delete(l.missing, entry)
			l.losses[i].Missing--
			if l.losses[i].Missing == 0 {
				l.losses[i].To = now
			}
		case !wasMissing && !present[entry]:
			l.missing[entry] = len(l.losses)
			vanished++
		}
	}
	if vanished > 0 {
		l.losses = append(l.losses, history.Loss{From: now, Entries: vanished, Missing: vanished})
	}
	maps.Copy(l.known, present)
}
