package journal

import (
	"testing"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Whole calls, with their conferences, take a batch for each few thousand records. One that the store refuses costs some
// more, and not one for each record.
func TestWholeCallsGoInBatches(t *testing.T) {
	w := newWorld(t)
	w.journal.config.Deferred = func(store.Conference) bool { return true }
	ctx := t.Context()
	const calls = 200
	for i := range calls {
		c := w.conference(uint64(i + 1))
		p, x := w.stay(c)
		c.Seat(&p)
		w.must(w.journal.OpenConference(ctx, c))
		w.must(w.journal.RecordStay(ctx, p, money.Unit, money.Unit))
		w.must(w.journal.SetParticipantRole(ctx, p.ID, store.RoleModerator, true))
		if i == calls/3 {
			_, unknown := w.stay(c)
			unknown.AccountID = store.NewAccountID()
			_, err := w.journal.SettleStay(ctx, unknown)
			w.must(err)
		}
		_, err := w.journal.SettleStay(ctx, x)
		w.must(err)
		w.must(w.journal.CloseConference(ctx, c.ID, t0, "empty"))
	}
	if known, err := w.Store.ListConferences(ctx, store.Scope{}, "", true, store.Page{}); len(known) != 0 || err != nil {
		t.Errorf("the store was asked about %d conferences, %v", len(known), err)
	}
	w.run()
	w.until(w.empty)
	if s := w.journal.Stats(); w.xdrs() != calls || s.Died != 1 || w.batches.Load() > 50 {
		t.Errorf("%d batches, %+v", w.batches.Load(), s)
	}
}

// The focus may report a role before the ingress has reported the stay.
func TestRoleBeforeItsStay(t *testing.T) {
	w := newWorld(t)
	ctx, c := t.Context(), w.conference(1)
	p, _ := w.stay(c)
	c.Seat(&p)
	w.must(w.journal.SetParticipantRole(ctx, p.ID, store.RoleListenOnly, false))
	w.must(w.journal.SetParticipantRole(ctx, p.ID, store.RoleModerator, true))
	w.must(w.journal.PutCall(ctx, store.Call{ID: store.NewCallID(), StartedAt: t0}))
	w.run()
	w.until(func() bool { return w.journal.Stats().Delivered == 1 })
	w.must(w.Store.RecordStay(ctx, p, 0))
	w.until(w.empty)
	if got, err := w.Store.Participant(ctx, store.Scope{}, p.ID); err != nil || got.Role != store.RoleModerator || w.journal.Stats().Died != 0 {
		t.Errorf("%+v, %v, %+v", got, err, w.journal.Stats())
	}
}

// A steady stream of records for a key does not starve waiters for the earlier ones.
func TestBarrierIgnoresLaterRecords(t *testing.T) {
	waits := tally{}
	waits.add("room")
	passed := waits.barrier("room")
	waits.add("room")
	waits.drop("room")
	select {
	case <-passed:
	default:
		t.Error("the barrier waits for a later record")
	}
}
