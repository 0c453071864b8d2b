package api

import (
	"context"
	"slices"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// Paging are the parameters of every list.
type Paging struct {
	After string `query:"after" maxLength:"64" doc:"Cursor: the next field of the previous page"`
	Limit int    `query:"limit" minimum:"1" maximum:"1000" default:"100" doc:"Maximum number of items"`
}

func (p Paging) page() store.Page { return store.Page{After: p.After, Limit: p.Limit} }

// Searchable is the parameter of the lists that can be searched.
type Searchable struct {
	Search string `query:"search" maxLength:"100" doc:"Only items whose name, number or address contains this text, in any letter case"`
}

func (s Searchable) search() store.Search { return store.NewSearch(s.Search) }

// searchNumbers is search for a list with telephone numbers, which match in any notation.
func (s Searchable) searchNumbers(country telephone.Country) store.Search {
	search := s.search()
	copy(search.Digits[:], country.Sought(search.Text))
	return search
}

// SearchPaging is Paging for a list that can be searched.
type SearchPaging struct {
	Searchable
	Paging
}

func (p SearchPaging) page() store.Page {
	return store.Page{After: p.After, Limit: p.Limit, Search: p.search()}
}

// Recent lists the newest items first.
type Recent struct {
	Newest bool `query:"newest" doc:"Sort newest first"`
}

// Called filters a list by name.
type Called struct {
	Name string `query:"name" maxLength:"255" doc:"Only objects with this name or, failing that, a similar name, such as with other whitespace"`
}

// cut returns one page of the participants that a node has reported, which are sorted by id.
func (p Paging) cut(list []store.Participant) []store.Participant {
	first := slices.IndexFunc(list, func(one store.Participant) bool { return string(one.ID) > p.After })
	if first < 0 {
		return nil
	}
	return list[first:min(len(list), first+p.Limit)]
}

// pageOf builds a list response. A full page has a next one, which may be empty.
func pageOf[S, V any](p store.Page, rows []S, id func(S) string, view func(S) V) *reply[v1.Page[V]] {
	out := &reply[v1.Page[V]]{Body: v1.Page[V]{Items: make([]V, len(rows))}}
	for i, r := range rows {
		out.Body.Items[i] = view(r)
	}
	if len(rows) > 0 && len(rows) == p.Limit {
		out.Body.Next = id(rows[len(rows)-1])
	}
	return out
}

// maxPage is the page size with which handlers scan a list.
const maxPage = 1000

// whole builds the response of an unpaginated list.
func whole[S, V any](rows []S, view func(S) V) *reply[v1.Page[V]] {
	return pageOf(store.Page{Limit: len(rows) + 1}, rows, func(S) string { return "" }, view)
}

// Tenant narrows a list to one customer.
type Tenant struct {
	Customer string `query:"customer" maxLength:"64" doc:"Only objects of this customer. A customer token never sees those of others"`
}

// scope returns the scope of the list.
func (t Tenant) scope(c auth.Caller) (store.Scope, error) {
	switch {
	case t.Customer == "" || t.Customer == string(c.Scope.CustomerID):
		return c.Scope, nil
	case c.Scope.Covers(store.CustomerID(t.Customer), ""):
		return store.Scope{CustomerID: store.CustomerID(t.Customer)}, nil
	}
	return store.Scope{}, store.ErrNotFound
}

// tenantRequest is a request that embeds Tenant.
type tenantRequest interface {
	scope(auth.Caller) (store.Scope, error)
}

// withScope gives a handler the scope that its request asks for, and refuses one that is not the caller's.
func withScope[I tenantRequest, O any](handle func(context.Context, store.Scope, I) (*O, error)) func(context.Context, I) (*O, error) {
	return func(ctx context.Context, in I) (*O, error) {
		scope, err := in.scope(auth.CallerOf(ctx))
		if err != nil {
			return nil, err
		}
		return handle(ctx, scope, in)
	}
}
