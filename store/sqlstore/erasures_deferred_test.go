package sqlstore

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

func (f erasing) setPeriods(p store.Periods) {
	_, err := f.s.Retention().EditPeriods(f.Context(), p.CustomerID, func(stored *store.Periods) { *stored = p })
	f.must(err)
}

func (f erasing) protection() personal.Protection {
	p, err := f.data().Protection(f.Context(), f.clock.Now())
	f.must(err)
	return p
}

func (f erasing) hold(customer store.CustomerID, notations ...string) (lift func()) {
	h := store.Hold{ID: store.NewHoldID(), CustomerID: customer, Notations: notations, Reason: "dispute"}
	f.must(f.s.Retention().AddHold(f.Context(), h))
	return func() { f.must(f.s.Retention().RemoveHold(f.Context(), h.ID)) }
}

func (f erasing) eveByCustomer() personal.Subject {
	s := f.eve()
	s.Customer, s.ByOperator = f.account.CustomerID, false
	return s
}

// leavesEveIn works on a day after t0, and checks the tables of the rows that still name Eve.
func (f erasing) leavesEveIn(day int, want string) {
	f.Helper()
	f.clock.Advance(max(0, f.clock.Until(t0.AddDate(0, 0, day))))
	f.work()
	var tables []string
	for _, row := range f.rowsWith("Eve", evesNumber) {
		tables = append(tables, row[:strings.Index(row, "[")])
	}
	tables = slices.DeleteFunc(tables, func(table string) bool { return table == "ledger_entry" }) // only some reasons have a number
	if got := strings.Join(tables, " "); got != want {
		f.Errorf("on day %d Eve is in %q, want %q", day, got, want)
	}
}

const evidenceOfACall = "call call_step call_step xdr"

func TestErasureDefersEvidence(t *testing.T) {
	onErasing(t, func(f erasing) {
		f.setPeriods(store.Periods{})
		f.deliver(f.call(evesNumber, "Eve", t0.AddDate(0, 0, -91)))
		e := f.erase(f.eveByCustomer(), false)
		f.leavesEveIn(1, "")
		late := f.deliver(f.call(evesNumber, "Eve", t0))
		defers := func(days ...int) {
			f.Helper()
			e = f.reread(e)
			ends := func(d personal.Deferral, n int) bool { return d.Until.Equal(late.Calls[0].EndedAt.AddDate(0, 0, n)) }
			if e.State != personal.Done || !slices.EqualFunc(e.Deferred, days, ends) {
				f.Errorf("%+v, want deferrals of %v days", e, days)
			}
		}
		f.leavesEveIn(1, evidenceOfACall)
		defers(90, 90)
		f.must(execute(f.Context(), f.s, "restore", "DELETE FROM erasure"))
		f.leavesEveIn(2, evidenceOfACall)
		defers(90, 90)
		f.setPeriods(store.Periods{Protection: 100})
		f.setPeriods(store.Periods{CustomerID: f.account.CustomerID, Traces: 10})
		f.leavesEveIn(10, evidenceOfACall)
		defers(10, 100)
		f.leavesEveIn(11, "xdr")
		f.leavesEveIn(100, "xdr")
		f.leavesEveIn(101, "")
		defers()
		f.lacks(evesNumber)
	})
}

func TestErasureWaitsForHolds(t *testing.T) {
	onErasing(t, func(f erasing) {
		f.setPeriods(store.Periods{}) // the period does not bind the operator
		f.deliver(f.call(evesNumber, "Eve", t0))
		e, before := f.request(f.eve(), false), f.protection()
		f.replaying = errors.New("the hold is still in a journal")
		f.work()
		f.replaying = nil
		liftCustomer, liftOtherParty := f.hold(f.account.CustomerID), f.hold("", "18005550100")
		f.hold("", "8005550100")
		f.must(f.data().Step(f.Context(), e, before, f.clock.Now()))
		f.leavesEveIn(1, evidenceOfACall)
		liftCustomer()
		f.leavesEveIn(2, evidenceOfACall)
		liftOtherParty()
		f.leavesEveIn(2, "")
	})
}

func TestAHoldOnANumberKeepsTheLegOfItsUser(t *testing.T) {
	onErasing(t, func(f erasing) {
		ctx := f.Context()
		f.deliver(f.call(evesNumber, "Eve", t0))
		f.must(execute(ctx, f.s, "only the record has the held number", "UPDATE xdr SET called = '4989555000', user_key = 'key'"),
			execute(ctx, f.s, "a phone has called", "UPDATE call SET user_key = 'key'"))
		lift := f.hold("", "4989555000")
		f.setPeriods(store.Periods{Traces: 1, Histories: 1})
		lease, err := f.s.Retention().Lease(ctx)
		expiry, failed := f.s.Retention().Expiry(ctx, lease, t0.AddDate(0, 0, 2))
		f.must(err, failed)
		for _, kind := range []store.Expirable{store.ExpireTraces, store.ExpireHistories} {
			if pruned, _, err := f.s.Retention().Sweep(kind)(ctx, expiry); pruned != 0 || err != nil {
				f.Errorf("%s: %d are pruned, %v; want none", kind, pruned, err)
			}
		}
		f.request(f.eve(), false)
		f.leavesEveIn(1, evidenceOfACall)
		lift()
		f.leavesEveIn(2, "")
	})
}

func TestACustomersErasureKeepsTheOperatorsName(t *testing.T) {
	onErasing(t, func(f erasing) {
		customer := f.account.CustomerID
		entry := store.TrailEntry{ID: store.NewTrailID(), At: t0, CustomerID: customer, Operation: "add-account"}
		f.must(f.s.PutTrailEntry(f.Context(), entry), execute(f.Context(), f.s, "name the author", "UPDATE trail_entry SET who = 'Olga'"))
		unchanged := f.keeps("Olga")
		f.erase(personal.Subject{Kind: personal.Customer, Customer: customer, ByOperator: true}, false)
		unchanged()
	})
}

func TestErasureLeavesNoTraceWhenAHoldEndsInMidPass(t *testing.T) {
	onErasing(t, func(f erasing) {
		f.deliver(f.call(evesNumber, "Eve", t0))
		f.must(execute(f.Context(), f.s, "mask the trace", "UPDATE call SET guest = 1"))
		lift := f.hold(f.account.CustomerID)
		f.must(f.data().Step(f.Context(), f.request(f.eveByCustomer(), false), f.protection(), f.clock.Now()))
		lift()
		f.leavesEveIn(0, "")
	})
}

func TestHoldsStopPruning(t *testing.T) {
	onErasing(t, func(f erasing) {
		ctx, r, other := f.Context(), f.s.Retention(), f
		other.world = newWorld(f.T, f.s)
		f.setPeriods(store.Periods{Traces: 1, Histories: 1, UsageRecords: 1})
		for range minPageRows + 1 {
			b := f.call(evesNumber, "Eve", t0)
			b.Opened[0].RoomName = "Eve's"
			f.deliver(b)
		}
		f.deliver(f.call(evesNumber+"7", "Bob", t0.Add(time.Second)))
		f.deliver(other.call("+4940999999", "Other", t0))
		f.must(execute(ctx, f.s, "transcripts expire otherwise", "DELETE FROM transcript_line"),
			execute(ctx, f.s, "transcripts expire otherwise", "DELETE FROM transcript"),
			execute(ctx, f.s, "the names of stored rooms stay", "UPDATE xdr SET room_name = ''"),
			f.s.PutTrailEntry(ctx, store.TrailEntry{ID: store.NewTrailID(), At: t0, CustomerID: other.account.CustomerID, Operation: "Other"}))
		prune := func() {
			lease, err := r.Lease(ctx)
			e, failed := r.Expiry(ctx, lease, t0.AddDate(0, 0, 2))
			f.must(err, failed)
			for kind := range sweptTables {
				for sweep, done := r.Sweep(kind), false; !done; f.must(err) {
					_, done, err = sweep(ctx, e)
				}
			}
			_, err = r.ForgetTrail(ctx, e.Now)
			f.must(err)
		}
		liftNumber, liftCustomer := f.hold("", evesNumber), f.hold(other.account.CustomerID)
		unchanged := f.keeps("Eve", evesNumber+" ", "Other", "+4940999999")
		prune()
		unchanged()
		f.lacks("Bob", evesNumber+"7")
		liftNumber()
		liftCustomer()
		prune()
		f.lacks("Eve", evesNumber, "Other", "+4940999999")
	})
}

func TestOnlyANewDatabaseHasAProtectionPeriod(t *testing.T) {
	t.Parallel()
	onEach(t, func(t *testing.T, dsn string) {
		s := openMigrated(t, dsn)
		f := erasing{T: t, world: newWorld(t, s)}
		protects := func(want store.Days) {
			t.Helper()
			p, err := s.Retention().Periods(t.Context(), "")
			have, failed := s.Inventory(t.Context())
			f.must(err, failed)
			if got := p.Effective(p).Protection; got != want || have.Unprotected != (want == store.NoProtection) {
				t.Errorf("%d days, want %d; the checklist asks: %v", got, want, have.Unprotected)
			}
		}
		protects(90)
		for _, statement := range undoMigrations(t, 72) {
			f.must(execute(t.Context(), s, "go back to the former schema", statement))
		}
		f.must(s.Migrate(t.Context()))
		protects(store.NoProtection)
	})
}

// undoMigrations returns the statements that drop the columns and indexes of the migrations from a number on.
func undoMigrations(t *testing.T, first int) []string {
	additions := regexp.MustCompile(`(?m)^(?:ALTER TABLE (\w+) ADD COLUMN|CREATE (?:UNIQUE )?INDEX)(?: CONCURRENTLY)?(?: IF NOT EXISTS)? (\w+)`)
	statements := []string{fmt.Sprint("DELETE FROM goose_db_version WHERE version_id >= ", first)}
	files, _ := filepath.Glob("migrations/*.sql") // the pattern is well-formed
	for _, file := range files {
		if filepath.Base(file) < fmt.Sprintf("%05d", first) {
			continue
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range additions.FindAllStringSubmatch(string(text), -1) {
			if table, name := m[1], m[2]; table == "" {
				statements = append(statements, "DROP INDEX "+name)
			} else {
				statements = append(statements, "ALTER TABLE "+table+" DROP COLUMN "+name)
			}
		}
	}
	slices.Reverse(statements)
	return statements
}
