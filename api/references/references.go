package references

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// Cluster has what settings refer to outside the store.
type Cluster struct {
	realm     string
	country   telephone.Country
	codecs    []string
	languages func() []string
	sites     func() []v1.Site
	state     *officestate.State
}

// ClusterOf returns the cluster as a node's API knows it.
func ClusterOf(s *rest.Server) Cluster {
	c := Cluster{realm: s.Realm, country: s.Country, languages: s.Languages, state: s.OfficeState}
	c.sites = func() []v1.Site { return s.Cluster.Sites() }
	for _, codec := range s.Codecs {
		c.codecs = append(c.codecs, codec.Name)
	}
	return c
}

// MaxWarnings bounds the result of Dangling.
const MaxWarnings = 1000

// Dangling returns the warnings about all objects in the operator's scope, or in that of customers. It reads the whole scope, and
// only through db and ctx, so it sees the changes of a transaction.
func Dangling(ctx context.Context, db backend.Store, cluster Cluster, scope store.Scope) ([]v1.Warning, error) {
	f := newFinder(ctx, db, cluster)
	users, groups := f.loadOffices(scope)
	f.numbers = map[string]store.AccessNumber{}
	for _, n := range listed(f, scope, db.ListAccessNumbers, func(n store.AccessNumber) string { return string(n.ID) }) {
		f.numbers[n.Number] = n
		f.number(n.CustomerID, n.Number, n.Forwarding.Contact, append(n.Languages, n.Language))
	}
	for _, u := range users {
		f.user(u)
	}
	for _, g := range groups {
		f.destinations(object{"group", g.Name, g.CustomerID}, "", g.Destinations())
	}
	for _, r := range listed(f, scope, db.ListRooms, func(r store.Room) string { return string(r.ID) }) {
		f.room(r.CustomerID, r.Name, r.HomeSite, r.Language)
	}
	for _, p := range listed(f, scope, db.ListApplications, func(p store.Program) string { return string(p.ID) }) {
		f.application(p.CustomerID, p.Name, p.HomeSite, p.Carriers)
	}
	if scope.CustomerID == "" {
		for _, c := range f.allCarriers() {
			f.carrier(c.Name, c.Codecs)
		}
	}
	names := map[store.CustomerID]string{}
	for _, c := range listed(f, scope, db.ListCustomers, func(c store.Customer) string { return string(c.ID) }) {
		names[c.ID] = c.Name
		f.office(c.ID, c.Name, f.settings(c.ID).SpeedDials)
	}
	var warnings []v1.Warning
	for _, w := range f.found {
		if w.others > 0 {
			w.problem += fmt.Sprintf(". The same holds for %d more", w.others)
		}
		warnings = append(warnings, v1.Warning{Kind: w.kind, Name: w.name, Customer: names[w.customer], Problem: w.problem})
	}
	return warnings, f.err
}

type quietKey struct{}

// Quiet returns a context whose writes get no warnings. It is for a caller that makes many, and then calls Dangling once.
func Quiet(ctx context.Context) context.Context { return context.WithValue(ctx, quietKey{}, true) }

// Warn adds warnings to the response of a handler that saves a number, a room, an application, a carrier or an office. The object is
// saved by then, so a failed query only leaves warnings out.
func Warn[I, V any](
	s *rest.Server, save func(context.Context, I) (*rest.Reply[V], error),
) func(context.Context, I) (*rest.Reply[V], error) {
	cluster := ClusterOf(s)
	return func(ctx context.Context, in I) (*rest.Reply[V], error) {
		out, err := save(ctx, in)
		if err == nil && ctx.Value(quietKey{}) == nil {
			newFinder(ctx, s.Store, cluster).addTo(&out.Body)
		}
		return out, err
	}
}

// OfImport returns the warnings about each of many responses, which are given as pointers. It needs few queries for all of them.
func OfImport(ctx context.Context, db backend.Store, cluster Cluster, scope store.Scope, views []any) [][]string {
	f := newFinder(ctx, db, cluster)
	warnings := make([][]string, len(views))
	for i, view := range views {
		if n, is := view.(*v1.AccessNumber); is && n.Forwarding != nil && f.dialable == nil {
			f.loadOffices(scope)
		}
		warnings[i] = f.addTo(view)
	}
	return warnings
}

// addTo checks a response, and returns its warnings with the new ones.
func (f *finder) addTo(view any) []string {
	var warnings *[]string
	f.found = nil
	switch v := view.(type) {
	case *v1.AccessNumber:
		warnings = &v.Warnings
		contact := cmp.Or(v.Forwarding, &v1.Forwarding{}).Contact
		f.number(store.CustomerID(v.CustomerID), v.Number, contact, append(slices.Clone(v.Languages), v.Language))
	case *v1.Room:
		warnings = &v.Warnings
		f.room(store.CustomerID(v.CustomerID), v.Name, v.HomeSite, v.Language)
	case *v1.Application:
		warnings = &v.Warnings
		var carriers []string
		if auth.CallerOf(f.ctx).Role == store.TokenOperator { // nobody else may list them
			carriers = v.Carriers
		}
		f.application(store.CustomerID(v.CustomerID), v.Name, v.HomeSite, carriers)
	case *v1.Carrier:
		warnings = &v.Warnings
		f.carrier(v.Name, v.Codecs)
	case *v1.Office:
		warnings = &v.Warnings
		f.office(store.CustomerID(v.CustomerID), v.CustomerName, v.SpeedDials)
	default:
		return nil
	}
	for _, w := range f.found {
		*warnings = append(*warnings, w.problem)
	}
	return *warnings
}
