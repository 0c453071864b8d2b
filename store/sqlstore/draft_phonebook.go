package sqlstore

import (
	"context"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// phoneBookDraft is the part of a draft that implements store.PhoneBookEditor.
type phoneBookDraft struct {
	d               *draft
	contacts        *table[store.Contact]
	contactsByName  *index[store.Contact]
	blocked         *table[store.BlockedCaller]
	blockedByNumber *index[store.BlockedCaller]
}

func newPhoneBookDraft(d *draft) *phoneBookDraft {
	c := newTable(d, contacts, contactColumns, scanContact, "id", func(c store.Contact) key { return keyOf(c.ID) })
	c.values = func(c store.Contact) []any { return []any{c.ID, c.CustomerID, c.Name, c.Company, c.Number, c.Mobile} }
	c.unique = func(c store.Contact) string { return string(c.CustomerID) + c.Name + "\n" + c.Company }
	b := newTable(d, blockedCallers, blockedCallerColumns, scanBlockedCaller, "id", func(b store.BlockedCaller) key { return keyOf(b.ID) })
	b.values = func(b store.BlockedCaller) []any { return []any{b.ID, b.CustomerID, b.Number, b.Note} }
	return &phoneBookDraft{
		d: d, contacts: c, blocked: b,
		contactsByName:  c.index("customer_id, name", "", func(c store.Contact) key { return key{string(c.CustomerID), c.Name} }),
		blockedByNumber: b.index("customer_id, number", "", func(b store.BlockedCaller) key { return key{string(b.CustomerID), b.Number} }),
	}
}

func (p *phoneBookDraft) Contact(_ context.Context, sc store.Scope, id store.ContactID) (store.Contact, error) {
	if c, found := p.contacts.get(keyOf(id)); found && visible(sc, c.CustomerID) {
		return c, nil
	}
	return store.Contact{}, failed(store.ErrNotFound, "contact %q", id)
}

func (p *phoneBookDraft) ContactsNamed(_ context.Context, c store.CustomerID, name string) []store.Contact {
	return slices.Collect(p.contactsByName.rows(key{string(c), name}))
}

func (p *phoneBookDraft) PutContact(ctx context.Context, old, c store.Contact) error {
	if err := c.Validate(); err != nil {
		return err
	}
	for other := range p.contactsByName.rows(p.contactsByName.of(c)) {
		if other.ID != c.ID && other.Company == c.Company {
			return refusal.Mark(conflictError(fmt.Sprintf("the phone book has %q already; edit that contact", c.Label())), "name", "contact-exists")
		}
	}
	return putEntry(ctx, p.d, p.contacts, old, c, c.CustomerID, store.MaxContacts)
}

func (p *phoneBookDraft) DeleteContact(ctx context.Context, c store.Contact) {
	p.contacts.set(keyOf(c.ID), nil)
	p.d.record(ctx, c, nil, contacts, string(c.CustomerID))
}

func (p *phoneBookDraft) BlockedCaller(_ context.Context, sc store.Scope, id store.BlockedCallerID) (store.BlockedCaller, error) {
	if b, found := p.blocked.get(keyOf(id)); found && visible(sc, b.CustomerID) {
		return b, nil
	}
	return store.BlockedCaller{}, failed(store.ErrNotFound, "blocked caller %q", id)
}

func (p *phoneBookDraft) PutBlockedCaller(ctx context.Context, old, b store.BlockedCaller) error {
	if err := b.Validate(); err != nil {
		return err
	}
	if other, found := firstOf(p.blockedByNumber.rows(p.blockedByNumber.of(b))); found && other.ID != b.ID {
		return refusal.Mark(conflictError(b.Number+" is blocked already"), "number", "blocked-already")
	}
	return putEntry(ctx, p.d, p.blocked, old, b, b.CustomerID, store.MaxBlockedCallers)
}

func (p *phoneBookDraft) DeleteBlockedCaller(ctx context.Context, b store.BlockedCaller) {
	p.blocked.set(keyOf(b.ID), nil)
	p.d.record(ctx, b, nil, blockedCallers, string(b.CustomerID))
}

// putEntry adds or replaces a row of one of a customer's lists. Concurrent drafts may together exceed the limit, once.
func putEntry[T comparable](ctx context.Context, d *draft, t *table[T], old, row T, c store.CustomerID, limit int) error {
	var before any = old
	if old == *new(T) {
		list := key{string(t.name), string(c)}
		stored, _ := firstOf(slices.Values(recall(d.memo, scanValue[int], "SELECT COUNT(*) FROM "+string(t.name)+" WHERE customer_id = $1", c)))
		if stored+d.added[list] >= limit {
			full := conflictError(fmt.Sprintf("the list has %d entries, which is the limit; remove one first", limit))
			return refusal.Mark(full, "", "limit", "max", limit)
		}
		d.added[list]++
		before = nil
	}
	if changed := (note{entity: t.name, name: string(c)}); !slices.Contains(d.notes, changed) {
		if err := d.needCustomer(c); err != nil {
			return err
		}
		d.notes = append(d.notes, changed)
	}
	t.put(row)
	d.record(ctx, before, row, t.name)
	return nil
}

func (p *phoneBookDraft) writePhoneBooks(to *pipeline) {
	p.contacts.write(to)
	p.contacts.remove(to)
	p.blocked.write(to)
	p.blocked.remove(to)
}
