package sqlstore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// nameIndex finds customers or accounts by name. Removed ones have theirs in another column.
type nameIndex[T any] struct {
	present, removed *index[T]
	removedAt        func(T) time.Time
}

func newNameIndex[T any](t *table[T], name func(T) string, removedAt func(T) time.Time) nameIndex[T] {
	of := func(removed bool) func(T) key {
		return func(row T) key {
			if removedAt(row).IsZero() == removed {
				return key{}
			}
			return key{name(row)}
		}
	}
	t.unique = name
	return nameIndex[T]{t.index("name", "", of(false)), t.index("removed_name", "removed_at > 0", of(true)), removedAt}
}

// find returns the rows that have one of the spellings and pass keep, in the order of the spellings.
func (x *index[T]) find(spellings []string, keep func(T) bool) (found []T) {
	for _, name := range spellings {
		for row := range x.rows(key{name}) {
			if keep(row) {
				found = append(found, row)
			}
		}
	}
	return found
}

// formerly returns the removed rows that had one of the spellings, the latest first.
func (x nameIndex[T]) formerly(spellings []string, keep func(T) bool) []T {
	found := x.removed.find(spellings, keep)
	slices.SortStableFunc(found, func(a, b T) int { return x.removedAt(b).Compare(x.removedAt(a)) })
	return found
}

// free returns ErrConflict if a row other than id has the name, in any spelling.
func (x nameIndex[T]) free(id key, name string) error {
	if others := x.present.find(store.Spellings(name), func(row T) bool { return x.present.table.primary.of(row) != id }); len(others) > 0 {
		return errTaken("the name")
	}
	return nil
}

// customerDraft is the part of a draft for customers.
type customerDraft struct {
	d             *draft
	customers     *table[store.Customer]
	customerNames nameIndex[store.Customer]
}

func newCustomerDraft(d *draft) *customerDraft {
	t := newTable(d, customers, customerColumns, scanCustomer, "id", func(c store.Customer) key { return keyOf(c.ID) })
	t.values = customerRow
	names := newNameIndex(t, func(c store.Customer) string { return c.Name }, func(c store.Customer) time.Time { return c.RemovedAt })
	return &customerDraft{d, t, names}
}

func (p *customerDraft) Customer(_ context.Context, sc store.Scope, id store.CustomerID) (store.Customer, error) {
	c, found := p.customers.get(keyOf(id))
	if !found || !visible(sc, id) {
		return store.Customer{}, failed(store.ErrNotFound, "customer %s", id)
	}
	return c, nil
}

func (p *customerDraft) CustomersNamed(_ context.Context, sc store.Scope, name string) ([]store.Customer, error) {
	seen := func(c store.Customer) bool { return visible(sc, c.ID) }
	if found := p.customerNames.present.find([]string{name}, seen); len(found) > 0 {
		return found, nil
	}
	spellings := store.Spellings(name)
	if found := p.customerNames.present.find(spellings, seen); len(found) > 0 {
		slices.SortFunc(found, func(a, b store.Customer) int { return cmp.Compare(a.ID, b.ID) })
		return found, nil
	}
	return p.customerNames.formerly(spellings, seen), nil
}

func (p *customerDraft) CreateCustomer(ctx context.Context, c store.Customer) error {
	if err := cmp.Or(c.Validate(), p.d.checkDomainFree(c)); err != nil {
		return failed(err, "create customer")
	}
	if err := p.customerNames.free(keyOf(c.ID), c.Name); err != nil || repeated(p.d, p.customers, c.ID) {
		return failed(err, "create customer %q", c.Name)
	}
	c.RemovedAt = time.Time{}
	p.d.record(ctx, nil, c, customers, string(c.ID))
	c.CreatedAt = kept(c.CreatedAt)
	p.customers.put(c)
	return nil
}

func (p *customerDraft) RenameCustomer(ctx context.Context, id store.CustomerID, name string) (store.Customer, error) {
	if err := validateRename(customers, name); err != nil {
		return store.Customer{}, err
	}
	old, found := p.customers.get(keyOf(id))
	err := p.customerNames.free(keyOf(id), name)
	if !found || !old.RemovedAt.IsZero() {
		err = store.ErrNotFound
	}
	if err != nil {
		return store.Customer{}, failed(err, "rename customer")
	}
	c := old
	c.Name = name
	p.customers.put(c)
	p.d.record(ctx, old, c, customers, string(id))
	return c, nil
}

func (p *customerDraft) BlockCustomer(ctx context.Context, id store.CustomerID, by store.Blocker) (store.Customer, error) {
	p.d.blockWithCustomer(ctx, id, by != "")
	old, found := p.customers.get(keyOf(id))
	if !found || !old.RemovedAt.IsZero() {
		return store.Customer{}, failed(store.ErrNotFound, "block customer %s", id)
	}
	c := old
	c.BlockedBy = ""
	if by != "" {
		c.BlockedBy = old.BlockedBy.Stronger(by)
	}
	p.customers.put(c)
	p.d.record(ctx, old, c, customers, string(id))
	return c, nil
}

// needCustomer is [requireExisting] for a draft.
func (p *customerDraft) needCustomer(id store.CustomerID) error {
	if id == "" {
		return nil
	}
	if c, found := p.customers.get(keyOf(id)); !found || !c.RemovedAt.IsZero() {
		return errNotThere(customers, id)
	}
	refer(p.d, customers, id)
	return nil
}

// repeated reports whether an earlier call has created the row.
func repeated[T any, ID ~string](d *draft, t *table[T], id ID) bool {
	if !d.repeatable {
		return false
	}
	_, found := t.get(keyOf(id))
	return found
}

func errTaken(what string) error {
	return refusal.Mark(fmt.Errorf("%w: %s is taken; choose another", store.ErrConflict, what),
		store.FieldPath(strings.TrimPrefix(what, "the ")), "taken")
}
