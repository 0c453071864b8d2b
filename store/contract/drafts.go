package contract

import (
	"context"
	"errors"
	"slices"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Changes take effect in their order: a name or code that one frees, the next may take.
func testDraftSeesItsChanges(f *fixture) {
	first := f.createRoom(f.room("first", "1111", "2222"))
	second, third := f.room("second", "", ""), f.room("third", "1111", "")
	successor := f.account
	successor.ID, successor.Balance = store.NewAccountID(), money.Unit
	f.must(f.s.Draft(f.Context(), func(ctx context.Context, d store.Draft) error {
		moved := first
		moved.HostCode, moved.GuestCode = "2222", "3333"
		_, update := d.UpdateRoom(ctx, everything, moved)
		_, random := d.CreateRoom(ctx, second, 4)
		_, named := d.CreateRoom(ctx, third, 4)
		_, rename := d.EditAccount(ctx, everything, f.account.ID, store.AccountEdit{Name: new("former")})
		create := d.CreateAccount(ctx, successor, "ann")
		_, block := d.EditAccount(ctx, everything, successor.ID, store.AccountEdit{Blocked: new(true)})
		return errors.Join(update, random, named, rename, create, block)
	}))
	for code, want := range map[string]store.RoomID{"1111": third.ID, "2222": first.ID, "3333": first.ID} {
		m, err := f.s.RoomByCode(f.Context(), first.CodeSpace, code)
		f.equal(m.Room.ID, err, want)
		f.equal(m.Role == store.RoleModerator, nil, code != "3333")
	}
	a, err := f.s.AccountByName(f.Context(), everything, f.account.Name)
	f.equal([]any{a.ID, a.Blocked, a.Balance}, err, []any{successor.ID, true, money.Unit})
	f.consistent(successor.ID)
}

// Each takes the name of the one before, against the order of their ids.
func testDraftPassesNamesOn(f *fixture) {
	var ids []store.CustomerID
	for i := range 5 {
		ids = append(ids, store.NewCustomerID())
		f.must(f.s.CreateCustomer(f.Context(), store.Customer{ID: ids[i], Name: name("c", i), CreatedAt: t0}))
	}
	f.must(f.s.Draft(f.Context(), func(ctx context.Context, d store.Draft) (err error) {
		for i, id := range slices.Backward(ids) {
			_, failed := d.RenameCustomer(ctx, id, name("c", i+1))
			err = errors.Join(err, failed)
		}
		return err
	}))
	c, err := f.s.Customer(f.Context(), everything, ids[0])
	f.equal(c.Name, err, name("c", 1))
}

func testDraftIsAllOrNothing(f *fixture) {
	good, bad := f.room("good", "1111", ""), f.room("bad", "", "1111")
	f.is(f.s.Draft(f.Context(), func(ctx context.Context, d store.Draft) error {
		_, first := d.CreateRoom(ctx, good, 6)
		_, second := d.CreateRoom(ctx, bad, 6)
		return errors.Join(first, second)
	}), store.ErrConflict)
	_, err := f.s.Room(f.Context(), everything, good.ID)
	f.is(err, store.ErrNotFound)
}

// overtaken runs a draft, and has another writer commit after the draft has read its rows and before it is saved.
func (f *fixture) overtaken(do func(context.Context, store.Draft) error, other func() error) error {
	done := false
	// The auditor is called only for the changes that are being saved.
	ctx := store.WithAuditor(f.Context(), func(any, any) (store.TrailEntry, bool) {
		if !done {
			done = true
			f.must(other())
		}
		return store.TrailEntry{}, false
	})
	return f.s.Draft(ctx, do)
}

// A draft is not saved over what others have changed since it has read.
func testDraftStartsAgain(f *fixture) {
	ctx := f.Context()
	r := f.createRoom(f.room("room", "", ""))
	f.must(f.overtaken(func(ctx context.Context, d store.Draft) error {
		read, err := d.Room(ctx, everything, r.ID)
		read.Name = "renamed"
		if err == nil {
			_, err = d.UpdateRoom(ctx, everything, read)
		}
		return err
	}, func() error {
		r.MaxParticipants = 7
		_, err := f.s.UpdateRoom(ctx, everything, r)
		return err
	}))
	got, err := f.s.Room(ctx, everything, r.ID)
	f.equal([]any{got.Name, got.MaxParticipants, got.Version}, err, []any{"renamed", 7, int64(3)})

	late := f.room("late", "4444", "")
	f.is(f.overtaken(func(ctx context.Context, d store.Draft) error {
		_, err := d.CreateRoom(ctx, late, 6)
		return err
	}, func() error {
		_, err := f.s.CreateRoom(ctx, f.room("early", "", "4444"), 6)
		return err
	}), store.ErrConflict)

	spare := f.account
	spare.ID, spare.Name, spare.Balance = store.NewAccountID(), "spare", 0
	f.must(f.s.CreateAccount(ctx, spare, "ann"))
	orphan := f.room("orphan", "", "")
	orphan.AccountID = spare.ID
	f.is(f.overtaken(func(ctx context.Context, d store.Draft) error {
		_, err := d.CreateRoom(ctx, orphan, 6)
		return err
	}, func() error { return f.s.DeleteAccount(ctx, spare.ID, t0) }), store.ErrNotFound)
}

// Two writers cannot each remove one of the last two numbers that lead to a room.
func testDraftKeepsOneNumber(f *fixture) {
	r := f.createRoom(f.room("room", "", ""))
	var numbers []store.AccessNumber
	for _, digits := range []string{"7001", "7002"} {
		n := store.AccessNumber{ID: store.NewAccessNumberID(), Number: digits, Application: store.ApplicationConference, CodeSpace: r.CodeSpace}
		f.must(f.s.CreateAccessNumber(f.Context(), n))
		numbers = append(numbers, n)
	}
	moved := numbers[0]
	moved.CodeSpace = "elsewhere"
	f.is(f.overtaken(func(ctx context.Context, d store.Draft) error { return d.UpdateAccessNumber(ctx, moved) },
		func() error { return f.s.DeleteAccessNumber(f.Context(), numbers[1].ID) }), store.ErrInUse)
}
