package sqlstore

import (
	"cmp"
	"context"
	"fmt"

	"github.com/conclave-voice/conclave/store"
)

// numberDraft is the part of a draft for access numbers.
type numberDraft struct {
	d        *draft
	numbers  *table[store.AccessNumber]
	byNumber *index[store.AccessNumber]
	// The numbers that ask for codes. They are read by code space, and found by code space and customer.
	bySpace, bySpaceAndOwner *index[store.AccessNumber]
}

func newNumberDraft(d *draft) *numberDraft {
	t := newTable(d, accessNumbers, numberColumns, scanNumber, "id", func(n store.AccessNumber) key { return keyOf(n.ID) })
	t.values, t.unique = numberRow, func(n store.AccessNumber) string { return n.Number }
	return &numberDraft{d: d, numbers: t,
		byNumber: t.index("number", "", func(n store.AccessNumber) key { return key{n.Number} }),
		bySpace:  t.index("code_space", "room_id IS NULL AND application = 'conference'", func(store.AccessNumber) key { return key{} }),
		bySpaceAndOwner: t.index("code_space, customer_id", "", func(n store.AccessNumber) key {
			if !asksForCodes(n) {
				return key{}
			}
			return key{n.CodeSpace, string(n.CustomerID)}
		})}
}

func asksForCodes(n store.AccessNumber) bool {
	return n.RoomID == "" && n.Application == store.ApplicationConference
}

func (p *numberDraft) AccessNumber(_ context.Context, sc store.Scope, id store.AccessNumberID) (store.AccessNumber, error) {
	n, found := p.numbers.get(keyOf(id))
	owner := cmp.Or(n.CustomerID, sc.CustomerID)
	if sc.CustomerID != "" && n.RoomID != "" {
		r, _ := p.d.rooms.get(keyOf(n.RoomID))
		owner = r.CustomerID
	}
	if !found || !visible(sc, owner) {
		return store.AccessNumber{}, failed(store.ErrNotFound, "access number %s", id)
	}
	return n, nil
}

func (p *numberDraft) AccessNumberByNumber(_ context.Context, number string) (store.AccessNumber, error) {
	n, found := firstOf(p.byNumber.rows(key{number}))
	if !found {
		return n, failed(store.ErrNotFound, "access number %q", number)
	}
	return n, nil
}

func (p *numberDraft) CreateAccessNumber(ctx context.Context, n store.AccessNumber) error {
	if err := n.Validate(); err != nil {
		return failed(err, "create access number")
	}
	if repeated(p.d, p.numbers, n.ID) {
		return nil
	}
	if err := cmp.Or(p.d.needCustomer(n.CustomerID), p.free(n), p.needTargets(n)); err != nil {
		return failed(err, "create access number %s", n.Number)
	}
	p.numbers.put(n)
	p.d.record(ctx, nil, n, accessNumbers, string(n.ID))
	return nil
}

func (p *numberDraft) UpdateAccessNumber(ctx context.Context, n store.AccessNumber) error {
	if err := n.Validate(); err != nil {
		return failed(err, "change access number")
	}
	old, found := p.numbers.get(keyOf(n.ID))
	if !found {
		return failed(store.ErrNotFound, "change access number %s", n.Number)
	}
	var needed error
	if old.CodeSpace != n.CodeSpace || old.RoomID != n.RoomID || old.Application != n.Application {
		needed = p.dispensable(old)
	}
	if err := cmp.Or(p.d.needCustomer(n.CustomerID), needed, p.free(n), p.needTargets(n)); err != nil {
		return failed(err, "change access number %s", n.Number)
	}
	if old.Number != n.Number {
		p.d.references.releaseNumber(ctx, old.Number)
	}
	p.numbers.put(n)
	p.d.record(ctx, old, n, accessNumbers, string(n.ID))
	return nil
}

func (p *numberDraft) DeleteAccessNumber(ctx context.Context, id store.AccessNumberID) error {
	old, found := p.numbers.get(keyOf(id))
	err := store.ErrNotFound
	if found {
		err = p.dispensable(old)
	}
	if err != nil {
		return failed(err, "remove access number")
	}
	p.d.references.releaseNumber(ctx, old.Number)
	p.numbers.set(keyOf(id), nil)
	p.d.record(ctx, old, nil, accessNumbers, string(id))
	return nil
}

func (p *numberDraft) free(n store.AccessNumber) error {
	if other, taken := firstOf(p.byNumber.rows(key{n.Number})); taken && other.ID != n.ID {
		return errTaken("the number")
	}
	return nil
}

// needTargets returns ErrNotFound unless the room, account and application of a number exist.
func (p *numberDraft) needTargets(n store.AccessNumber) error {
	room, account, program := exists(p.d.rooms, n.RoomID), exists(p.d.accounts, n.Forwarding.AccountID), exists(p.d.programs, n.ApplicationID)
	if !room || !account || !program {
		return fmt.Errorf("%w: %s", store.ErrNotFound, danglingReference)
	}
	return nil
}

// exists is true also for no id.
func exists[T any, ID ~string](t *table[T], id ID) bool {
	if id == "" {
		return true
	}
	_, found := t.get(keyOf(id))
	return found
}

// dispensable returns ErrInUse if n is the only number by which some rooms are reached.
func (p *numberDraft) dispensable(n store.AccessNumber) error {
	if !asksForCodes(n) {
		return nil
	}
	p.bySpace.want(key{n.CodeSpace})
	if p.another(n, "") || n.CustomerID != "" && p.another(n, n.CustomerID) {
		return nil
	}
	if len(p.bySpace.missing) > 0 {
		return nil // this pass does not count, and the next may not need the rooms
	}
	var w where
	w.and("code_space = ?", n.CodeSpace).scope(store.Scope{CustomerID: n.CustomerID}, "customer_id")
	var stranded []string
	for _, r := range recall(p.d.memo, scanPair, "SELECT name, customer_id FROM room"+w.text()+" ORDER BY name", w.args...) {
		if !p.another(n, store.CustomerID(r[1])) {
			stranded = append(stranded, r[0])
		}
	}
	if len(stranded) == 0 {
		return nil
	}
	by := use{one: "room", many: "rooms"}.describe(len(stranded), stranded[:min(len(stranded), namedUses)])
	return errUsed(n.Number, "no other number leads to its rooms: add one with the same code space first", by)
}

// another reports whether owner (empty: every customer) has a second number for the code space of n. The draft then depends on that
// number, so that two writers cannot each rely on the one that the other removes.
func (p *numberDraft) another(n store.AccessNumber, owner store.CustomerID) bool {
	for other := range p.bySpaceAndOwner.inMemory(key{n.CodeSpace, string(owner)}) {
		if other.ID != n.ID {
			p.numbers.set(keyOf(other.ID), p.numbers.current(keyOf(other.ID)))
			return true
		}
	}
	return false
}
