package dialplan

import (
	"fmt"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// publicShort resolves a short number such as 116117, if it has a route. Otherwise it returns neither a target nor an error.
func (p plan) publicShort(number telephone.Number) (Target, error) {
	digits := number.Key()
	if p.Actor.User == nil || p.IMS != nil || !isExtension(number) || !isDigits(digits) || p.facts.Country().LocalEmergency(digits) {
		return Target{}, nil
	}
	return p.short(routing.Short{Kind: store.RouteShort, Digits: digits})
}

// short returns the zero value if there is no route.
func (p plan) short(s routing.Short) (Target, error) {
	if p.ShortRoutes == nil {
		return Target{}, nil
	}
	s.Nodes = p.facts.Country().Region()
	routes, err := p.ShortRoutes(s)
	if err != nil {
		return Target{}, fmt.Errorf("call %s: %w", s.Digits, err)
	}
	if len(routes) == 0 {
		return Target{}, nil
	}
	return Target{Kind: Carrier, Name: s.Digits, Routes: routes}, nil
}

// RouteKind returns the kind of an outside number. It is the ordinary one for any other target.
func (t Target) RouteKind() store.RouteKind {
	if len(t.Routes) == 0 {
		return store.RouteOrdinary
	}
	return t.Routes[0].Route.Kind
}
