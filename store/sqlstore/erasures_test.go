package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/personal"
)

const evesNumber = "+4930123456"

// erasing is a node's eraser on a store with a customer.
type erasing struct {
	*testing.T
	*world
	dir       string
	clock     *clockwork.FakeClock
	replaying error // the result of Confirm
}

func onErasing(t *testing.T, run func(f erasing)) {
	t.Parallel()
	onEach(t, func(t *testing.T, dsn string) {
		f := erasing{t, newWorld(t, openMigrated(t, dsn)), t.TempDir(), clockwork.NewFakeClockAt(t0.Add(time.Hour)), nil}
		f.setPeriods(store.Periods{Protection: store.NoProtection})
		run(f)
	})
}

func (f erasing) must(errs ...error) {
	f.Helper()
	if err := errors.Join(errs...); err != nil {
		f.Fatal(err)
	}
}

func (f erasing) data() PersonalData { return PersonalData{f.s, "n1", 3} }

// work runs a node that has just started.
func (f erasing) work() {
	f.Helper()
	f.must(personal.NewEraser(personal.Config{Dir: f.dir, Store: f.data(), Restored: func(context.Context) error { return nil },
		Confirm:   func(context.Context) error { return f.replaying },
		Available: func() bool { return true }, Clock: f.clock, Logger: hclog.NewNullLogger()}).Work(f.Context()))
}

func (f erasing) eve() personal.Subject {
	s, err := personal.Salt("salt").Number(telephone.Country{}, evesNumber)
	f.must(err)
	s.ByOperator = true
	return s
}

func (f erasing) request(s personal.Subject, dryRun bool) personal.Erasure {
	e := personal.NewErasure(s, store.Scope{}, dryRun, f.clock.Now())
	f.must(f.data().Add(f.Context(), e))
	return e
}

func (f erasing) reread(e personal.Erasure) personal.Erasure {
	e, err := f.data().Erasure(f.Context(), store.Scope{}, e.ID)
	f.must(err)
	return e
}

func (f erasing) erase(s personal.Subject, dryRun bool) personal.Erasure {
	f.Helper()
	e := f.request(s, dryRun)
	f.work()
	return f.reread(e)
}

// call returns the records of a minute's call. mark stands for all that is known about the caller besides its number.
func (f erasing) call(from, mark string, at time.Time) store.Batch {
	b, end := f.backlog(1), at.Add(time.Minute)
	c, p := &b.Opened[0], &b.Stays[0].Participant
	c.RoomName, c.StartedAt, b.Closed[0].At = "Conference of "+from, at, end
	p.Caller, p.Called, p.JoinedAt, p.Opened = from, "18005550100", at, nil
	b.Calls[0] = store.Call{ID: p.CallID, SIPCallID: mark, CustomerID: p.CustomerID, Direction: "in", From: from, To: p.Called, Source: mark,
		StartedAt: at, EndedAt: end}
	b.Steps = []store.CallStep{{CallID: p.CallID, Seq: 1, At: at, Step: "caller", Detail: mark},
		{CallID: p.CallID, Seq: 2, At: at, Step: "caller", Detail: "asserted: " + from}}
	b.Events[0].At, b.Events[0].ParticipantID, b.Events[0].Detail = at, p.ID, fmt.Appendf(nil, `{"caller":%q}`, from)
	x := &b.Ends[0]
	x.CallID, x.Caller, x.Called, x.RoomName, x.Amount = p.CallID, from, p.Called, c.RoomName, money.Unit
	x.StartedAt, x.EndedAt, x.RecordedAt = at, end, end
	b.Spoken = []store.SpokenLine{{
		Transcript: store.Transcript{ID: store.NewTranscriptID(), CustomerID: p.CustomerID, RoomName: c.RoomName, StartedAt: at},
		Line:       store.TranscriptLine{ID: "1", ParticipantID: p.ID, Speaker: mark, Text: mark, StartedAt: at, EndedAt: end}}}
	return b
}

func (f erasing) deliver(b store.Batch) store.Batch {
	f.Helper()
	f.must(f.s.Deliver(f.Context(), b))
	return b
}

func (f erasing) record(b store.Batch, from, until time.Time) store.Recording {
	c := b.Opened[0]
	r := store.Recording{ID: store.NewRecordingID(), CustomerID: c.CustomerID, RoomID: c.RoomID, ConferenceID: c.ID, Format: store.FormatWAV,
		StartedAt: from, StoppedAt: until}
	f.must(f.s.PutRecording(f.Context(), r), f.s.PutSegment(f.Context(), store.RecordingSegment{ID: store.NewSegmentID(),
		RecordingID: r.ID, Number: 1, ConferenceID: c.ID, Place: store.Place{Node: "n1"}, Path: "p", StartedAt: from, EndedAt: until}))
	return r
}

func (f erasing) removed(r store.Recording) bool {
	ids, err := f.s.RemovedRecordings(f.Context(), []store.RecordingID{r.ID})
	f.must(err)
	return len(ids) == 1
}

// rowsWith returns the records and erasures that have one of some texts.
func (f erasing) rowsWith(texts ...string) (found []string) {
	for _, table := range append([]personalTable{{name: "erasure"}}, recordTables...) {
		if table.packed { // its rows are the calls
			continue
		}
		result, err := f.s.read.QueryContext(f.Context(), "SELECT * FROM "+table.name)
		f.must(err)
		for result.Next() {
			columns, err := result.Columns()
			row := make([]any, len(columns))
			f.must(err, result.Scan(pointersTo(row)...))
			line := fmt.Sprint(table.name, row)
			if slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(line, text) }) {
				found = append(found, line)
			}
		}
		f.must(result.Err())
	}
	slices.Sort(found)
	return found
}

func (f erasing) lacks(texts ...string) {
	f.Helper()
	for _, row := range f.rowsWith(texts...) {
		f.Errorf("not erased: %s", row)
	}
}

// keeps returns a check that the rows with some texts have not changed.
func (f erasing) keeps(texts ...string) func() {
	before := f.rowsWith(texts...)
	return func() {
		f.Helper()
		if after := f.rowsWith(texts...); len(before) == 0 || !slices.Equal(before, after) {
			f.Errorf("the rows with %q were\n%s\nand are\n%s", texts, strings.Join(before, "\n"), strings.Join(after, "\n"))
		}
	}
}

func TestErasureOfANumber(t *testing.T) {
	onErasing(t, func(f erasing) {
		ctx, customer := f.Context(), f.account.CustomerID
		record(f.s)
		first := f.deliver(f.call(evesNumber, "Eve", t0))
		f.deliver(f.call("004930123456", "Eve", t0))
		f.deliver(f.call("+4930999999", "Bob", t0))
		during, afterwards := f.record(first, t0, t0.Add(time.Minute)), f.record(first, t0.Add(2*time.Minute), t0.Add(3*time.Minute))
		hook := store.Webhook{ID: store.NewWebhookID(), CustomerID: customer, URL: "https://example.com/", Secret: "s", CreatedAt: t0}
		_, err := f.s.PostEntry(ctx, store.LedgerEntry{ID: store.NewEntryID(), AccountID: f.account.ID, At: t0, Kind: store.EntryAdjustment,
			Amount: 5, Reason: "Eve, +49 30 123456", Author: "test"})
		f.must(err, f.s.CreateWebhook(ctx, hook),
			f.s.PutEvents(ctx, hook.ID, []store.Event{{ID: store.NewEventID(), Type: store.EventCaptionAdded, At: t0,
				Data: []byte(`{"caller":"+4930123456","text":"Eve"}`)}}),
			f.s.PutCallbackPhone(ctx, store.CallbackPhone{Number: evesNumber[1:], CustomerID: customer, AccountID: f.account.ID}),
			f.s.PutTrailEntry(ctx, store.TrailEntry{ID: store.NewTrailID(), At: t0, CustomerID: customer, Operation: "make-call",
				Fields: []store.FieldChange{{Name: "to", New: evesNumber}}}))
		f.clock.Advance(f.clock.Until(time.Now().Add(time.Minute))) // revisions have the system's time
		before, err := f.s.Account(ctx, store.Scope{}, f.account.ID)
		f.must(err)
		defer f.keeps("Bob", "4930999999")()

		unchanged := f.keeps("Eve", evesNumber[1:])
		dry := f.erase(f.eve(), true)
		unchanged()
		exported := personal.Counts{"participants": 2, "webhook-deliveries": 1}
		f.must(f.data().Export(ctx, f.eve(), f.clock.Now(), func(kind string, _ any) error { exported[kind]++; return nil }))
		e := f.erase(f.eve(), false)
		if e.State != personal.Done || e.Counts["calls"] != 2 || !maps.Equal(e.Counts, dry.Counts) || !maps.Equal(e.Counts, exported) {
			f.Errorf("%+v\ndry run %v\nexport %v", e, dry.Counts, exported)
		}
		f.lacks("Eve", evesNumber[1:])
		if !f.removed(during) || f.removed(afterwards) {
			f.Error("the wrong recordings are removed")
		}
		after, err := f.s.Account(ctx, store.Scope{}, f.account.ID)
		audit, failed := f.s.Audit(ctx)
		if errors.Join(err, failed) != nil || after.Balance != before.Balance || len(audit.Wrong) > 0 {
			f.Errorf("balance %s, was %s; %+v, %v, %v", after.Balance, before.Balance, audit, err, failed)
		}
		uses, err := f.data().Uses(ctx, f.eve(), 10)
		if !slices.Equal(uses, []personal.Use{{Kind: "callback", Name: evesNumber[1:], Customer: customer}}) {
			f.Errorf("in use: %v, %v", uses, err)
		}
	})
}

func TestErasureOutlastsJournalsAndRestores(t *testing.T) {
	onErasing(t, func(f erasing) {
		old := f.deliver(f.call(evesNumber, "Eve", t0))
		e := f.erase(f.eve(), false)
		f.clock.Advance(90 * 24 * time.Hour)
		f.deliver(f.call("004930123456", "Later", f.clock.Now().Add(-time.Hour)))
		defer f.keeps("Later", "004930123456")()
		f.work()
		if e = f.reread(e); !e.Due.IsZero() {
			f.Fatalf("it has not ended: %+v", e)
		}
		f.deliver(store.Batch{Steps: []store.CallStep{{CallID: old.Calls[0].ID, Seq: 3, At: t0, Step: "sip", Detail: "Eve"}}})
		f.work()
		f.lacks("Eve")
		f.deliver(old)
		late := f.record(f.deliver(f.call(evesNumber, "Eve", t0.Add(-48*time.Hour))), t0.Add(-48*time.Hour), t0)
		f.work()
		f.lacks("Eve", evesNumber)

		f.must(execute(f.Context(), f.s, "restore", "DELETE FROM erasure"))
		f.deliver(f.call(evesNumber, "Eve", t0))
		f.work()
		f.lacks("Eve", evesNumber)
		if f.reread(e).State != personal.Done || !f.removed(late) {
			f.Errorf("%+v", f.reread(e))
		}
	})
}

func TestErasureWaitsForCallsAndRecordings(t *testing.T) {
	onErasing(t, func(f erasing) {
		began := f.clock.Now().Add(-time.Second)
		f.deliver(f.call(evesNumber, "Earlier", t0))
		whole := f.call(evesNumber, "Eve", began)
		start := store.Batch{Opened: whole.Opened, Calls: slices.Clone(whole.Calls), Steps: whole.Steps, Stays: whole.Stays}
		start.Calls[0].EndedAt = time.Time{}
		f.deliver(start)
		e := f.erase(f.eve(), false)
		f.lacks("Earlier")
		proceed := func(want personal.State) {
			f.Helper()
			f.must(execute(f.Context(), f.s, "the records were punctual", "DELETE FROM late_delivery"))
			f.clock.Advance(2 * time.Minute)
			f.work()
			if e = f.reread(e); e.State != want {
				f.Errorf("%+v, want %s", e, want)
			}
		}
		proceed(personal.Waiting)
		r := f.record(f.deliver(whole), began.Add(30*time.Second), time.Time{})
		proceed(personal.Waiting)
		r.StoppedAt = f.clock.Now()
		f.must(f.s.PutRecording(f.Context(), r))
		proceed(personal.Done)
		f.lacks("Eve", evesNumber)
		if !f.removed(r) {
			f.Error("the recording that began after the request is kept")
		}
	})
}

func TestErasureIsTakenOverInMidPass(t *testing.T) {
	onErasing(t, func(f erasing) {
		for range 3 {
			f.deliver(f.call(evesNumber, "Eve", t0))
		}
		e, other := f.request(f.eve(), false), PersonalData{f.s, "n2", 3}
		stale := f.reread(e)
		f.must(other.Step(f.Context(), e, f.protection(), f.clock.Now()), f.data().Step(f.Context(), stale, f.protection(), f.clock.Now()))
		f.work()
		if e = f.reread(e); e.Version != 1 || e.Counts["trace-steps"] != 3 {
			f.Errorf("two nodes have worked: %+v", e)
		}
		f.clock.Advance(erasureTakeover)
		f.deliver(f.call(evesNumber, "Eve", t0.Add(-time.Hour))) // its steps are behind the pass, and its other rows ahead
		f.work()
		f.lacks("Eve", evesNumber)
	})
}

func TestErasureKeepsToItsReach(t *testing.T) {
	onErasing(t, func(f erasing) {
		other, customer := f, f.account.CustomerID
		other.world = newWorld(f.T, f.s)
		f.deliver(other.call(evesNumber, "Other", t0))
		f.deliver(other.call("alice", "Other", t0))
		defer f.keeps("Other", string(other.account.CustomerID))()
		withheld := f.call(store.Anonymous, "Withheld", t0)
		c, p, x := &withheld.Calls[0], &withheld.Stays[0].Participant, &withheld.Ends[0]
		c.From, p.Caller, x.Caller, withheld.Steps[1].Detail = evesNumber, evesNumber, evesNumber, evesNumber
		c.Concealed, p.Concealed, x.Concealed = true, true, true
		r := f.record(f.deliver(withheld), t0, t0.Add(time.Minute))
		guess := f.eve()
		guess.Customer, guess.ByOperator = customer, false
		if e := f.erase(guess, false); len(e.Counts) > 0 {
			f.Errorf("a customer has unmasked a caller: %v", e.Counts)
		}

		renamed := f.call("ally", "Alice", t0)
		renamed.Calls[0].User = "key"
		f.deliver(renamed)
		f.deliver(f.call("alice", "Alice", t0))
		unchanged := f.keeps("Withheld")
		f.erase(personal.Salt("salt").User(customer, "key", "alice"), false)
		f.lacks("Alice", "in ally")
		unchanged()

		if e := f.erase(personal.Subject{Kind: personal.Customer, Customer: customer}, false); e.State != personal.Waiting {
			f.Errorf("it does not wait for the running conference: %+v", e)
		}
		f.must(f.s.CloseConference(f.Context(), f.conference.ID, f.clock.Now(), "empty"))
		f.clock.Advance(time.Minute)
		f.work()
		f.lacks("Withheld", "ally")
		if !f.removed(r) {
			f.Error("the customer's recording is kept")
		}
	})
}

func TestErasureOfAUserSparesNamesakes(t *testing.T) {
	onErasing(t, func(f erasing) {
		const name = "conferencing"
		taken := f.call(evesNumber, "Eve", t0)
		p, x, user := &taken.Stays[0].Participant, &taken.Ends[0], store.RecordUser{Key: "callee-key", Name: "callee"}
		p.Concealed, x.Concealed, p.User, x.User = true, true, user, user
		r := f.record(f.deliver(taken), t0, t0.Add(time.Minute))
		f.must(execute(f.Context(), f.s, "remove the room", "UPDATE recording SET room_id = 'removed', room_name = $1", name),
			execute(f.Context(), f.s, "another customer's change",
				"INSERT INTO revision ("+revisionColumns+") VALUES ('foreign', 1, 1, '', '', '', $1)", name))
		defer f.keeps("ledger_entry", "foreign")()
		s := personal.Salt("salt").User(p.CustomerID, user.Key, name)
		s.Customer = p.CustomerID
		f.erase(s, false)
		f.lacks("callee")
		if f.removed(r) {
			f.Error("the recording of a room with the user's name is removed")
		}
	})
}

func TestErasureSparesTheOperatorsBooks(t *testing.T) {
	onErasing(t, func(f erasing) {
		taken := f.call("4940999999", "Bob", t0)
		f.deliver(taken)
		customer := taken.Stays[0].Participant.CustomerID
		f.must(execute(f.Context(), f.s, "make a manual entry",
			"UPDATE ledger_entry SET xdr_id = '', reason = $1 WHERE xdr_id <> ''", "Penalty for fraud by +4930777777"))
		number, err := personal.Salt("salt").Number(telephone.Country{}, "+4930777777")
		f.must(err)
		user := personal.Salt("salt").User(customer, "", "fraud")
		number.Customer, user.ByOperator = customer, true

		unchanged := f.keeps("ledger_entry")
		f.erase(user, false)
		f.erase(number, false)
		unchanged()
		number.ByOperator = true
		f.erase(number, false)
		f.lacks("4930777777")
	})
}

func TestPunctualRecordsCostErasuresNoStatement(t *testing.T) {
	now := time.Now()
	for age, want := range map[time.Duration]int{0: 0, 2 * personal.LateAfter: 1} {
		var p pipeline
		noteBatchIfLate(&p, store.Batch{Calls: []store.Call{{StartedAt: now.Add(-time.Hour), EndedAt: now.Add(-age)}}}, &stayBook{})
		if len(p.statements) != want {
			t.Errorf("%d statements after %v", len(p.statements), age)
		}
	}
}

func TestErasureOfAUserKeepsItsNamesakeRoom(t *testing.T) {
	onErasing(t, func(f erasing) {
		b := f.call(evesNumber, "Eve", t0)
		b.Opened[0].RoomName, b.Ends[0].RoomName = "weekly", "weekly"
		r := f.record(f.deliver(b), t0, t0.Add(time.Minute))
		f.must(execute(f.Context(), f.s, "name the room", "UPDATE room SET name = 'weekly' WHERE id = $1", f.room.ID),
			execute(f.Context(), f.s, "name the recorder", "UPDATE recording SET started_by = 'weekly'"))
		e := f.erase(personal.Salt("salt").User(f.account.CustomerID, "", "weekly"), false)
		if len(e.Counts) != 1 || e.Counts["names-in-recordings"] != 1 || f.removed(r) {
			f.Errorf("%v", e.Counts)
		}
	})
}

func TestErasureKeepsTheOpeningBalanceThatAnExportHas(t *testing.T) {
	onErasing(t, func(f erasing) {
		f.deliver(f.call(evesNumber, "Eve", t0))
		f.must(execute(f.Context(), f.s, "open the account", "UPDATE ledger_entry SET reason = $1", openingBalance))
		defer f.keeps(openingBalance)()
		s, exported := personal.Subject{Kind: personal.Customer, Customer: f.account.CustomerID, ByOperator: true}, personal.Counts{}
		f.must(f.s.CloseConference(f.Context(), f.conference.ID, t0, "empty"),
			f.data().Export(f.Context(), s, f.clock.Now(), func(kind string, _ any) error { exported[kind]++; return nil }))
		if e := f.erase(s, false); e.State != personal.Done || exported["ledger-entries"] == 0 {
			f.Errorf("%+v, exported %v", e, exported)
		}
	})
}
