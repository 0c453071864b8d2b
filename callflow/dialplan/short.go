package dialplan

import (
	"cmp"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/telephone"
)

// publicShort resolves a short number such as 116117, if it has a route. Otherwise it returns neither a target nor an error.
func (p plan) publicShort(number telephone.Number) (Target, error) {
	user := cmp.Or(p.User, p.Transferor)
	if user == nil || p.IMS != nil || !isExtension(number) || !isDigits(number.Key()) || p.facts.Country().LocalEmergency(number.Key()) {
		return Target{}, nil
	}
	t, err := p.short(routing.Short{Kind: store.RouteShort, Digits: number.Key()})
	if t.Kind != "" && !user.CallsOut {
		return Target{}, ErrNotGranted
	}
	return t, err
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
