package references

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/store"
)

// finder collects the warnings of one request. After a failed query it adds none, because that proves nothing.
type finder struct {
	ctx     context.Context
	db      backend.Store
	cluster Cluster

	found []warning
	err   error
	hints map[member]string

	// A search of many objects loads these first. While they are nil, each name takes its own queries.
	dialable map[member]bool
	offices  map[store.CustomerID]store.Office
	numbers  map[string]store.AccessNumber

	// These are read when they are first needed.
	carriers  []store.Carrier
	sites     []string
	short     map[string]bool // the short numbers that have a route
	languages map[store.CustomerID][]string
}

func newFinder(ctx context.Context, db backend.Store, cluster Cluster) *finder {
	return &finder{ctx: ctx, db: db, cluster: cluster, hints: map[member]string{}, languages: map[store.CustomerID][]string{}}
}

// object has a setting that is checked.
type object struct {
	kind, name string
	customer   store.CustomerID
}

type warning struct {
	object
	problem string
	others  int // further objects of the kind and the customer that have the same problem
}

// member is a name or an extension within a customer. The names of groups are in lower case.
type member struct {
	customer store.CustomerID
	name     string
	group    bool
}

// warn counts the repetitions of a problem, so that those of a block of numbers do not hide all others.
func (f *finder) warn(o object, format string, args ...any) {
	problem := fmt.Sprintf(format, args...)
	same := func(w warning) bool { return w.customer == o.customer && w.kind == o.kind && w.problem == problem }
	switch i := slices.IndexFunc(f.found, same); {
	case f.err != nil:
	case i >= 0:
		f.found[i].others++
	case len(f.found) < MaxWarnings:
		f.found = append(f.found, warning{object: o, problem: problem})
	}
}

// exists takes the results of a query, and notes its failure.
func (f *finder) exists(_ any, err error) bool {
	if !errors.Is(err, store.ErrNotFound) {
		f.err = cmp.Or(f.err, err)
	}
	return err == nil
}

// listed reads a list to its end.
func listed[T any](
	f *finder, scope store.Scope, list func(context.Context, store.Scope, store.Page) ([]T, error), cursor func(T) string,
) (all []T) {
	for page := (store.Page{Limit: rest.MaxPage}); ; page.After = cursor(all[len(all)-1]) {
		rows, err := list(f.ctx, scope, page)
		all, f.err = append(all, rows...), cmp.Or(f.err, err)
		if len(rows) < page.Limit {
			return all
		}
	}
}

// loadOffices reads the scope's users, groups and office settings.
func (f *finder) loadOffices(scope store.Scope) (users []store.OwnedUser, groups []store.Group) {
	f.dialable, f.offices = map[member]bool{}, map[store.CustomerID]store.Office{}
	owners := map[store.AccountID]store.CustomerID{}
	for _, a := range listed(f, scope, f.db.ListAccounts, func(a store.Account) string { return string(a.ID) }) {
		owners[a.ID] = a.CustomerID
	}
	for _, u := range listed(f, scope, f.db.SIPUsersOf, store.SIPUser.Address) {
		if customer := owners[u.AccountID]; u.Realm == f.cluster.realm {
			users = append(users, store.OwnedUser{SIPUser: u, CustomerID: customer})
			f.dialable[member{customer, u.LocalName(), false}] = true
			f.dialable[member{customer, u.Username, false}], f.dialable[member{customer, u.Extension, false}] = true, true
		}
	}
	groups = listed(f, scope, f.db.ListGroups, func(g store.Group) string { return string(g.ID) })
	for _, g := range groups {
		for _, name := range []string{strings.ToLower(g.Name), g.Extension, string(g.ID)} {
			f.dialable[member{g.CustomerID, name, true}] = true
		}
	}
	for _, o := range listed(f, scope, f.db.ListOffices, func(o store.Office) string { return string(o.CustomerID) }) {
		f.offices[o.CustomerID] = o
	}
	return users, groups
}

// hasMember reports whether a customer has a user or a group with a name or an extension.
func (f *finder) hasMember(c store.CustomerID, name string) bool {
	if name == "" {
		return false
	}
	if f.dialable != nil {
		return f.dialable[member{c, name, false}] || f.dialable[member{c, strings.ToLower(name), true}]
	}
	_, found := directory.Directory{Catalogue: f.db, Realm: f.cluster.realm}.Colleague(f.ctx, c, name)
	return found || f.exists(f.db.Group(f.ctx, c, name))
}

// maxHints bounds the searches for a user's nearest name, each of which reads all names of a customer.
const maxHints = 20

func (f *finder) memberHint(c store.CustomerID, name string) string {
	m := member{customer: c, name: name}
	if _, known := f.hints[m]; !known && len(f.hints) < maxHints {
		f.hints[m] = lookup.MemberHint(f.ctx, f.db, c, name)
	}
	return f.hints[m]
}

func (f *finder) settings(c store.CustomerID) store.Office {
	if f.offices != nil {
		return f.offices[c]
	}
	o, err := f.db.Office(f.ctx, c)
	f.exists(o, err)
	return o
}

func (f *finder) allCarriers() []store.Carrier {
	if f.carriers == nil {
		list := func(ctx context.Context, _ store.Scope, p store.Page) ([]store.Carrier, error) {
			return f.db.ListCarriers(ctx, p)
		}
		f.carriers = listed(f, store.Scope{}, list, func(c store.Carrier) string { return string(c.ID) })
	}
	return f.carriers
}

// languagesOf returns the languages of a customer's own prompts or, without a customer, those of the node's.
func (f *finder) languagesOf(c store.CustomerID) []string {
	tags, known := f.languages[c]
	switch {
	case known:
		return tags
	case c != "":
		prompts, err := f.db.PromptsOf(f.ctx, c)
		f.err = cmp.Or(f.err, err)
		for _, p := range prompts {
			tags = append(tags, p.Language)
		}
	case f.cluster.languages != nil:
		tags = f.cluster.languages()
	}
	f.languages[c] = tags
	return tags
}
