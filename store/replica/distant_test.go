package replica

import (
	"context"
	"errors"
	"reflect"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
)

// trips counts how often the store is asked.
type trips int

func (n *trips) Do(ctx context.Context, ask func(context.Context) error) error {
	*n++
	return ask(ctx)
}

func TestADistantStoreIsNotAsked(t *testing.T) {
	w := newWorld(t)
	ctx, r := t.Context(), w.open()
	var asked trips
	reader := NewReader(w.source, r, &asked).Preferring(func() bool { return true })
	expect := func(want trips, what string) {
		t.Helper()
		if asked != want {
			t.Errorf("%s: %d round trips, want %d", what, asked, want)
		}
		asked = 0
	}
	want := everything(t, w, reader)
	expect(8, "without a copy")
	w.must(r.Refresh(ctx))
	if got := everything(t, w, reader); !reflect.DeepEqual(got, want) {
		t.Errorf("%+v\nwant\n%+v", got, want)
	}
	if _, err := reader.AccessNumberByNumber(ctx, "ann"); !errors.Is(err, store.ErrNotFound) {
		t.Error(err)
	}
	expect(0, "with one")

	limits := store.AccountEdit{Blocked: new(true), Settings: func(a *store.Account) {
		a.CreditLimit = 0
		a.MaxParticipants = 0
	}}
	_, err := w.source.EditAccount(ctx, store.Scope{}, w.room.AccountID, limits)
	w.must(err)
	if a, err := reader.Account(ctx, store.Scope{}, w.room.AccountID); err != nil || !a.Blocked {
		t.Errorf("the node does not read its own write: %+v, %v", a, err)
	}
	everything(t, w, reader)
	expect(2, "after a write of this node")
	w.must(r.Refresh(ctx))
	everything(t, w, reader)
	expect(0, "after the next refresh")

	other := w.room
	other.ID, other.HostCode, other.GuestCode = store.NewRoomID(), "", ""
	_, err = w.source.CreateRoom(ctx, other, 6)
	w.must(err)
	everything(t, w, reader)
	expect(0, "after a write to another room")

	room := w.room
	room.ID, room.HostCode, room.GuestCode = store.NewRoomID(), "", ""
	room, err = sqltest.Open(t, w.dsn).CreateRoom(ctx, room, 6)
	w.must(err)
	if m, err := reader.RoomByCode(ctx, room.CodeSpace, room.GuestCode); err != nil || m.Room.ID != room.ID {
		t.Errorf("a room that another node has just made: %+v, %v", m, err)
	}
	expect(1, "for a code that the copy lacks")

	number := store.AccessNumber{ID: store.NewAccessNumberID(), Number: "1877", Application: store.ApplicationConference, CodeSpace: "space"}
	w.must(sqltest.Open(t, w.dsn).CreateAccessNumber(ctx, number))
	for _, dialled := range []string{"1866", "1877"} {
		store.Confirm(ctx, func(ctx context.Context) bool { _, err = reader.AccessNumberByNumber(ctx, dialled); return err != nil })
		w.must(err)
	}
	expect(1, "to confirm the one refusal")

	w.clock.Advance(currentAge)
	everything(t, w, reader)
	expect(8, "when the copy is not refreshed")
}

// Another node's change holds from its announcement on, although the old row is in memory.
func TestAnAnnouncedChangeHoldsAtOnce(t *testing.T) {
	w := newWorld(t)
	ctx, r, other := t.Context(), w.open(), sqltest.Open(t, w.dsn)
	reader := NewReader(w.source, r, new(trips)).Preferring(func() bool { return true })
	w.must(r.Refresh(ctx))
	blocked := func() bool {
		a, err := reader.Account(ctx, store.Scope{}, w.room.AccountID)
		w.must(err)
		return a.Blocked
	}
	for _, whole := range []bool{false, true} {
		was, before := blocked(), other.OwnEdits()
		limits := store.AccountEdit{Blocked: new(!was), Settings: func(a *store.Account) {
			a.CreditLimit = 0
			a.MaxParticipants = 0
		}}
		_, err := other.EditAccount(ctx, store.Scope{}, w.room.AccountID, limits)
		w.must(err)
		if blocked() != was {
			t.Fatal("the store was asked")
		}
		edits := other.OwnEditsSince(before)
		if whole {
			edits[0].ID = ""
		}
		own := w.source.OwnEdits()
		w.source.Learn(edits)
		if blocked() == was || w.source.OwnEditsSince(own) != nil {
			t.Errorf("after %+v: blocked is %v; to be announced again: %v", edits, blocked(), w.source.OwnEditsSince(own))
		}
		w.must(r.Refresh(ctx))
		if blocked() == was {
			t.Error("the old row is back after the refresh")
		}
	}
}

// A rate in memory holds to the microsecond.
func TestCachedRatesFollowTheirTimes(t *testing.T) {
	w := newWorld(t)
	ctx, r := t.Context(), w.open()
	account, err := w.source.Account(ctx, store.Scope{}, w.room.AccountID)
	w.must(err)
	change := time.Date(2040, 1, 1, 0, 0, 0, 500_000_000, time.UTC)
	old, err := w.source.RateFor(ctx, account, store.ServiceConferencing, "1866", change)
	w.must(err)
	dearer := old
	dearer.From, dearer.PerMinute = change, old.PerMinute+1
	w.must(w.source.PutRate(ctx, dearer))
	w.must(r.Refresh(ctx))
	for _, first := range []time.Duration{-time.Microsecond, 0} {
		r.dropCache()
		for _, after := range []time.Duration{first, -time.Hour, -time.Microsecond, 0, time.Hour} {
			got, err := r.cache.Load().RateFor(ctx, account, store.ServiceConferencing, "1866", change.Add(after))
			if err != nil || (got.PerMinute == dearer.PerMinute) != (after >= 0) {
				t.Errorf("%v after the change: %s, %v", after, got.PerMinute, err)
			}
		}
	}
}
