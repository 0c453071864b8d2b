package sqlstore

import (
	"errors"
	"fmt"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// backlog has so many whole calls, each in a conference of its own.
func (w *world) backlog(calls int) (b store.Batch) {
	for range calls {
		c, p := w.conference, w.newStay()
		c.ID, c.RoomID = store.NewConferenceID(), store.NewRoomID()
		p.RoomID, p.CallID = c.RoomID, store.NewCallID()
		c.Seat(&p)
		b.Opened = append(b.Opened, c)
		b.Calls = append(b.Calls, store.Call{ID: p.CallID, StartedAt: t0})
		b.Steps = append(b.Steps, store.CallStep{CallID: p.CallID, Seq: 1, At: t0, Step: "join"})
		b.Stays = append(b.Stays, store.PromisedStay{Participant: p, Total: money.Unit})
		b.Roles = append(b.Roles, store.RoleChange{ID: p.ID, Role: store.RoleModerator})
		b.Events = append(b.Events, store.ConferenceEvent{ConferenceID: c.ID, Seq: 1, At: t0, Kind: "joined"})
		b.Ends = append(b.Ends, settlement(p))
		b.Closed = append(b.Closed, store.ConferenceEnd{ID: c.ID, At: t0, Reason: "empty"})
	}
	return b
}

func TestRoundTripsOfWhatCallsDependOn(t *testing.T) {
	cutter, dsn := newCutter(t, onPostgreSQL.Copy(t))
	w := newWorld(t, openMigrated(t, dsn))
	ctx, p := t.Context(), w.newStay()
	next := w.conference
	next.ID, next.Epoch = store.NewConferenceID(), 2
	next.Seat(&p)
	p.Places = 5
	refused := func(err error) error { return yes(store.Answered(err) && err != nil, nil) }
	lease := []store.LeaseRequest{{Account: w.account.ID, Revision: 1, More: store.Allowance{Money: money.Unit}}}
	topUp := store.LedgerEntry{ID: store.NewEntryID(), AccountID: w.account.ID, At: t0, Kind: store.EntryTopUp, Amount: 1}
	for _, c := range []struct {
		name  string
		trips int32
		do    func() error
	}{
		{"a stay in a new conference", 1, func() error { return w.s.BeginStay(ctx, p, money.Unit) }},
		{"the conference", 1, func() error { return w.s.OpenConference(ctx, next) }},
		{"an extension", 1, func() error { return w.s.ExtendReservation(ctx, p.ID, 2*money.Unit) }},
		{"a refusal", 1, func() error { return refused(w.s.ExtendReservation(ctx, p.ID, 2*w.account.Balance)) }},
		{"a lease", 1, func() error { _, err := w.s.RenewLeases(ctx, lease); return err }},
		{"a top-up", 2, func() error { _, err := w.s.PostEntry(ctx, topUp); return err }},
		{"a batch of one call", 2, func() error { return w.s.Deliver(ctx, w.backlog(1)) }},
		{"a batch of 1,000", 2, func() error { return w.s.Deliver(ctx, w.backlog(1000)) }},
	} {
		before := cutter.trips.Load()
		if err := c.do(); err != nil || cutter.trips.Load()-before != c.trips {
			t.Errorf("%s: %d round trips, want %d; %v", c.name, cutter.trips.Load()-before, c.trips, err)
		}
	}
	if audit, err := w.s.Audit(ctx); err != nil || len(audit.Wrong) > 0 || audit.Records != 1001 {
		t.Errorf("%+v, %v", audit, err)
	}
}

// Batches of several nodes, leases, callers and top-ups all write to one account. None has to begin again.
func TestWritersOfOneAccountDoNotCompete(t *testing.T) {
	cutter, dsn := newCutter(t, onPostgreSQL.Copy(t))
	w := newWorld(t, openMigrated(t, dsn))
	ctx := t.Context()
	const nodes, rounds = 4, 10
	before := cutter.commits.Load()
	var all errgroup.Group
	for node := range nodes {
		all.Go(func() error {
			holder := store.LeaseHolder{Place: store.Place{Node: fmt.Sprint(node)}}
			for round := range int64(rounds) {
				more := store.LeaseRequest{Account: w.account.ID, Holder: holder, Revision: round, More: store.Allowance{Money: 9}}
				_, renewal := w.s.RenewLeases(ctx, []store.LeaseRequest{more})
				_, topUp := w.s.PostEntry(ctx, store.LedgerEntry{ID: store.NewEntryID(), AccountID: w.account.ID, At: t0, Kind: store.EntryTopUp, Amount: 1})
				if err := errors.Join(renewal, topUp, w.s.BeginStay(ctx, w.newStay(), 1), w.s.Deliver(ctx, w.backlog(10))); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := all.Wait(); err != nil || cutter.commits.Load()-before > nodes*rounds*4 { // admissions may share one
		t.Errorf("%d attempts for %d writes, %v", cutter.commits.Load()-before, nodes*rounds*4, err)
	}
	w.consistent(t)
}

func TestAFreeCallDoesNotWriteItsAccount(t *testing.T) {
	w := newWorld(t, openMigrated(t, onPostgreSQL.Copy(t)))
	state := func() string {
		row, err := find(t.Context(), w.s, "account", scanValue[string], "SELECT CAST(ctid AS TEXT) FROM account WHERE id = $1", w.account.ID)
		if err != nil {
			t.Fatal(err)
		}
		return row
	}
	for _, amount := range []money.Amount{0, money.Unit} {
		b, before := w.backlog(1), state()
		b.Stays[0].Total, b.Ends[0].Amount = amount, amount
		if err := w.s.Deliver(t.Context(), b); err != nil {
			t.Fatal(err)
		}
		balance, err := find(t.Context(), w.s, "entry", scanValue[money.Amount], "SELECT balance FROM ledger_entry WHERE xdr_id = $1", b.Ends[0].ID)
		if written := state() != before; err != nil || written != (amount != 0) || balance != w.account.Balance-amount {
			t.Errorf("a call for %v has written its account: %v; its entry has the balance %v, %v", amount, written, balance, err)
		}
	}
}
