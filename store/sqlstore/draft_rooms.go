package sqlstore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/conclave-voice/conclave/store"
)

// roomDraft is the part of a draft for rooms.
type roomDraft struct {
	d                      *draft
	rooms                  *table[store.Room]
	byName, byOwnerAndName *index[store.Room]
}

func newRoomDraft(d *draft) *roomDraft {
	t := newTable(d, rooms, roomColumns, scanPlainRoom, "id", func(r store.Room) key { return keyOf(r.ID) })
	t.values = roomRow
	t.compared = []string{"version"}
	return &roomDraft{d, t, t.index("name", "", func(r store.Room) key { return key{r.Name} }),
		t.index("customer_id, name", "", func(r store.Room) key { return key{string(r.CustomerID), r.Name} })}
}

func (p *roomDraft) Room(_ context.Context, sc store.Scope, id store.RoomID) (store.Room, error) {
	r, found := p.rooms.get(keyOf(id))
	if !found || !p.d.seesRoom(sc, r) {
		return store.Room{}, failed(store.ErrNotFound, "room %s", id)
	}
	return r, nil
}

func (p *roomDraft) RoomsNamed(_ context.Context, sc store.Scope, name string, page store.Page) ([]store.Room, error) {
	limit, err := page.Size()
	if err == nil && (page.After != "" || page.Newest) {
		err = fmt.Errorf("%w page: a draft lists the first only", store.ErrInvalid)
	}
	if err != nil {
		return nil, failed(err, "rooms called %q", name)
	}
	// Each account may have a room of the same name, and each line of an import asks for it.
	asked := key{string(sc.CustomerID), name}
	found, known := p.d.namedRooms[asked]
	if !known {
		found = p.named(sc, name)
		p.d.namedRooms[asked] = found
	}
	return slices.Clone(found[:min(len(found), limit)]), nil
}

func (p *roomDraft) named(sc store.Scope, name string) (found []store.Room) {
	add := func(name string) {
		if sc.CustomerID == "" {
			found = slices.AppendSeq(found, p.byName.rows(key{name}))
			return
		}
		for _, customer := range append(sc.Customers.IDs(), sc.CustomerID) {
			found = slices.AppendSeq(found, p.byOwnerAndName.rows(key{string(customer), name}))
		}
		found = slices.DeleteFunc(found, func(r store.Room) bool { return !sc.Covers(r.CustomerID, r.AccountID) })
	}
	add(name)
	if len(found) == 0 {
		for _, spelling := range store.Spellings(name) {
			add(spelling)
		}
	}
	slices.SortFunc(found, func(a, b store.Room) int { return cmp.Compare(a.ID, b.ID) })
	return found
}

func (p *roomDraft) put(r store.Room) {
	p.rooms.put(r)
	clear(p.d.namedRooms)
}

func (p *roomDraft) CreateRoom(ctx context.Context, r store.Room, codeDigits int) (store.Room, error) {
	if err := cmp.Or(r.ValidateNew(codeDigits), store.ValidateNewKeys(r.Keys)); err != nil {
		return r, failed(err, "create room")
	}
	r.Version, r.CreatedAt, r.UpdatedAt = 1, kept(r.CreatedAt), kept(r.UpdatedAt)
	if repeated(p.d, p.rooms, r.ID) {
		made, _ := p.rooms.get(keyOf(r.ID))
		if made.AccountID != r.AccountID {
			return r, failed(fmt.Errorf("%w: the room's id is taken; make a new one", store.ErrConflict), "create room %q", r.Name)
		}
		return made, nil
	}
	var foreign error
	if a, found := p.d.accounts.get(keyOf(r.AccountID)); !found || a.CustomerID != r.CustomerID || !a.RemovedAt.IsZero() {
		foreign = fmt.Errorf("account %q of customer %q: %w", r.AccountID, r.CustomerID, store.ErrNotFound)
	}
	if err := cmp.Or(foreign, p.d.codes.fill(&r, codeDigits)); err != nil {
		return r, failed(err, "create room %q", r.Name)
	}
	refer(p.d, accounts, r.AccountID)
	p.d.codes.assign(store.Room{}, r)
	p.put(r)
	p.d.record(ctx, nil, r, rooms, string(r.ID))
	return r, nil
}

func (p *roomDraft) UpdateRoom(ctx context.Context, sc store.Scope, r store.Room) (store.Room, error) {
	changed, err := p.update(ctx, sc, r)
	return changed, failed(err, "change room %s", r.ID)
}

// randomDigits are in a random code that takes the place of a shorter one.
const randomDigits = 6

func (p *roomDraft) update(ctx context.Context, sc store.Scope, r store.Room) (store.Room, error) {
	old, found := p.rooms.get(keyOf(r.ID))
	if !found || !p.d.seesRoom(sc, old) {
		return store.Room{}, store.ErrNotFound
	}
	read := r.Version
	r.CustomerID, r.AccountID, r.CreatedAt = old.CustomerID, old.AccountID, old.CreatedAt
	if !old.Numberless() {
		r.CodeSpace = old.CodeSpace
	}
	r.UpdatedAt, r.Version = kept(r.UpdatedAt), read+1
	digits := max(randomDigits, len(old.HostCode), len(old.GuestCode))
	if err := r.ValidateNew(digits); err != nil {
		return r, err
	}
	if old.Version != read {
		return r, fmt.Errorf("%w: it has version %d, not %d; read it again", store.ErrVersion, old.Version, read)
	}
	if !maps.Equal(old.Keys, r.Keys) {
		if err := store.ValidateNewKeys(r.Keys); err != nil {
			return r, err
		}
	}
	if old.HostCode != r.HostCode || old.GuestCode != r.GuestCode || old.CodeSpace != r.CodeSpace {
		p.d.codes.held(old)
		if err := p.d.codes.fill(&r, digits); err != nil {
			return r, err
		}
		p.d.codes.assign(old, r)
	}
	p.put(r)
	p.d.record(ctx, old, r, rooms, string(r.ID))
	return r, nil
}
