package routing

import (
	"cmp"
	"time"

	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// Short is a number without a country code.
type Short struct {
	Kind   store.RouteKind
	Digits string
	// Phone is the country of an emergency call's phone, and Nodes that of the nodes.
	Phone, Nodes telephone.Region
}

// Routes is the function Routes for a short number.
func (s Short) Routes(at time.Time, t Table, chance Chance) []Route {
	routes := t.choose(func(r store.Route) bool {
		return s.Matches(r) && (r.Region == "" || r.Region == s.Phone) && open(r, at)
	}, chance)
	for i, r := range routes {
		if known := cmp.Or(r.Route.Region, s.Nodes).EmergencyAtCarrier(s.Digits); r.Route.Prefix == "" && known != s.Digits {
			routes[i].Number = known
		}
	}
	return routes
}

// Matches reports whether a route is for the number, wherever the phone is.
func (s Short) Matches(r store.Route) bool {
	return r.Kind == s.Kind && (r.Prefix == s.Digits || r.Prefix == "" && cmp.Or(r.Region, s.Nodes).IsEmergency(s.Digits))
}
