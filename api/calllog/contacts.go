package calllog

import (
	"context"
	"maps"
	"slices"
	"strings"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// nameContacts gives outside parties their present names in the phone book. Call it after withheld numbers have been hidden.
func (r *reader) nameContacts(ctx context.Context, entries []entry) error {
	if r.phoneBook == nil {
		return nil
	}
	parties := map[string][]*v1.CallParty{}
	for i := range entries {
		for _, p := range []*v1.CallParty{&entries[i].From, &entries[i].To} {
			if p.Kind != kindNumber {
				continue
			}
			for _, listing := range r.country.Read(p.Number).Listings() {
				parties[listing] = append(parties[listing], p)
			}
		}
	}
	names, err := r.phoneBook.ContactNames(ctx, r.scope.CustomerID, slices.Collect(maps.Keys(parties)))
	for listing, name := range names {
		for _, p := range parties[listing] {
			p.Name = name
		}
	}
	return err
}

// hintContacts lets a search by name find the calls of contacts, whose records have only numbers.
func (r *reader) hintContacts(ctx context.Context) error {
	if r.filter.name.Text == "" {
		return nil
	}
	name, _, _ := strings.Cut(r.filter.name.Text, " (") // the log shows the company there
	found, err := r.phoneBook.ListContacts(ctx, r.scope, store.Page{Limit: maxHints + 1, Search: store.NewSearch(name)})
	for _, c := range found {
		for number := range strings.FieldsSeq(c.Number + " " + c.Mobile) {
			r.filter.contacts = append(r.filter.contacts, r.country.Sought(number)...)
		}
	}
	return err
}
