package rest

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// Paging are the parameters of every list.
type Paging struct {
	After string `query:"after" maxLength:"64" doc:"Cursor: the next field of the previous page"`
	Limit int    `query:"limit" minimum:"1" maximum:"1000" default:"100" doc:"Maximum number of items"`
}

func (p Paging) Page() store.Page { return store.Page{After: p.After, Limit: p.Limit} }

// Searchable is the parameter of the lists that can be searched.
type Searchable struct {
	Search string `query:"search" maxLength:"100" doc:"Only items whose name, number or address contains this text, in any letter case"`
}

func (s Searchable) Text() store.Search { return store.NewSearch(s.Search) }

// TextOrNumber is search for a list with telephone numbers, which match in any notation.
func (s Searchable) TextOrNumber(country telephone.Country) store.Search {
	search := s.Text()
	copy(search.Digits[:], country.Sought(search.Text))
	return search
}

// SearchPaging is Paging for a list that can be searched.
type SearchPaging struct {
	Searchable
	Paging
}

func (p SearchPaging) Page() store.Page {
	return store.Page{After: p.After, Limit: p.Limit, Search: p.Text()}
}

// Recent lists the newest items first.
type Recent struct {
	Newest bool `query:"newest" doc:"Sort newest first"`
}

// ByName filters a list by name.
type ByName struct {
	Name string `query:"name" maxLength:"255" doc:"Only objects with this name or, failing that, a similar name, such as with other whitespace"`
}

// Cut returns one page of the participants that a node has reported, which are sorted by id.
func (p Paging) Cut(list []store.Participant) []store.Participant {
	first := slices.IndexFunc(list, func(one store.Participant) bool { return string(one.ID) > p.After })
	if first < 0 {
		return nil
	}
	return list[first:min(len(list), first+p.Limit)]
}

// PageOf builds a list response. A full page has a next one, which may be empty.
func PageOf[S, V any](p store.Page, rows []S, id func(S) string, view func(S) V) *Reply[v1.Page[V]] {
	out := &Reply[v1.Page[V]]{Body: v1.Page[V]{Items: make([]V, len(rows))}}
	for i, r := range rows {
		out.Body.Items[i] = view(r)
	}
	if len(rows) > 0 && len(rows) == p.Limit {
		out.Body.Next = id(rows[len(rows)-1])
	}
	return out
}

// MaxPage is the page size with which handlers scan a list.
const MaxPage = 1000

// Unpaged builds the response of an unpaginated list.
func Unpaged[S, V any](rows []S, view func(S) V) *Reply[v1.Page[V]] {
	return PageOf(store.Page{Limit: len(rows) + 1}, rows, func(S) string { return "" }, view)
}

// Tenant narrows a list to one customer.
type Tenant struct {
	Customer string `query:"customer" maxLength:"64" doc:"Only objects of this customer. A customer token never sees those of others"`
}

// Scope returns the scope of the list.
func (t Tenant) Scope(c auth.Caller) (store.Scope, error) {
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
	Scope(auth.Caller) (store.Scope, error)
}

// WithScope gives a handler the scope that its request asks for, and refuses one that is not the caller's.
func WithScope[I tenantRequest, O any](handle func(context.Context, store.Scope, I) (*O, error)) func(context.Context, I) (*O, error) {
	return func(ctx context.Context, in I) (*O, error) {
		scope, err := in.Scope(auth.CallerOf(ctx))
		if err != nil {
			return nil, err
		}
		return handle(ctx, scope, in)
	}
}

// Window is a list's time range.
type Window struct {
	From time.Time `query:"from" doc:"Start of the period, inclusive" example:"2026-03-01T00:00:00Z"`
	To   time.Time `query:"to" doc:"End of the period, exclusive" example:"2026-04-01T00:00:00Z"`
}

// Check refuses a span that ends before it begins.
func (w Window) Check() error {
	if !w.From.IsZero() && !w.To.IsZero() && !w.From.Before(w.To) {
		return problem.New(http.StatusUnprocessableEntity, "from %s is not before to %s", w.From.Format(time.RFC3339),
			w.To.Format(time.RFC3339))
	}
	return nil
}

// WithRemoved lets a list show what has been removed.
type WithRemoved struct {
	Removed bool `query:"removed" doc:"List the removed objects, which can be restored, instead of the current ones"`
}
