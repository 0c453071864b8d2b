package dialplan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/telephone"
)

// NoEmergencyRoute is the ErrEmergency of a phone that has dialled an emergency number which no carrier takes.
type NoEmergencyRoute struct{ Number string }

func (e NoEmergencyRoute) Error() string {
	return "no carrier takes emergency calls to " + e.Number + "; the operator must add a route with --kind emergency"
}

func (NoEmergencyRoute) Unwrap() error { return ErrEmergency }

// Phone is the device on which a SIP user has dialled.
type Phone interface {
	// Region returns its country.
	Region() telephone.Region
	// MayBeRouted reports, without a query, whether some emergency route is for a number.
	MayBeRouted(digits string) bool
}

// Emergency is the number of an emergency call that a phone in a country has been admitted to.
func Emergency(digits string, from telephone.Region) Destination {
	return Destination{form: emergency, text: digits, region: from}
}

// generalNumbers returns a country's numbers for any kind of emergency, the best first.
func generalNumbers(region telephone.Region) []string {
	return slices.DeleteFunc([]string{"911", "112", "999", "000", "111", "110"}, func(n string) bool { return !region.IsEmergency(n) })
}

// IsUniversal reports whether digits are 112 or 911, which a mobile phone connects in every country.
func IsUniversal(digits string) bool { return telephone.Region("").IsEmergency(digits) }

// MeansExtension reports whether a number that Country.Emergency bars is more likely meant as an extension. Most from 100 to 199 are
// an emergency number somewhere.
func MeansExtension(country telephone.Country, text string) bool {
	return isDigits(text) && len(text) <= maxExtension && !country.LocalEmergency(text) && !IsUniversal(text) && text != "999"
}

// barred returns the refusal of an emergency number of any country. The callers in a room may be in any.
func (p plan) barred(text string) error {
	if p.Origin != FromRoom && MeansExtension(p.facts.Country(), text) {
		return explainedUnknown("the customer has no user or group with the extension " + text)
	}
	return ErrEmergency
}

// usualEmergency is the most digits of the numbers for which the phone's country is looked up before any extension.
const usualEmergency = 3

// ownEmergency resolves a routed emergency number of the phone's country, which nothing may hide. That of another country may well be an
// extension here.
func (p plan) ownEmergency(number telephone.Number) (_ Target, found bool) {
	digits := number.Dialled()
	if p.Phone == nil || !isDigits(digits) || len(digits) > maxExtension {
		return Target{}, false
	}
	routed := p.Phone.MayBeRouted(digits)
	if !routed && len(digits) > usualEmergency {
		return Target{}, false
	}
	region := p.Phone.Region()
	local := region.IsEmergency(digits)
	if !routed && !local {
		return Target{}, false
	}
	t, err := p.emergency(digits, region) // anyEmergency reports an error
	return t, err == nil && (local || t.Routes[0].Route.Region != "")
}

// anyEmergency resolves the other ways to dial one. It returns neither a target nor an error if the text is none of them.
func (p plan) anyEmergency(name string, number telephone.Number) (t Target, err error) {
	digits, urn := strings.TrimSuffix(number.Dialled(), "#"), telephone.IsEmergencyURN(name)
	if p.Phone == nil || !urn && (!isDigits(digits) || len(digits) > maxExtension) {
		return t, nil
	}
	region := p.Phone.Region()
	meant := []string{digits}
	if urn {
		meant = append(generalNumbers(region), "112", "911")
	}
	// People dial for an outside line by habit, and softphones add the country code.
	for _, prefix := range []string{"9", "0", region.Code()} {
		if rest, found := strings.CutPrefix(digits, prefix); found && prefix != "" && region.IsEmergency(rest) {
			meant = append(meant, rest)
		}
	}
	if rest, found := strings.CutPrefix(digits, "9"); found && IsUniversal(rest) { // after a 0, it may be an area code
		meant, digits = append(meant, rest), rest
	}
	var unrouted error
	for _, digits := range meant {
		t, err = p.emergency(digits, region)
		if err != (NoEmergencyRoute{digits}) {
			return t, err
		}
		if unrouted == nil && (region.IsEmergency(digits) || IsUniversal(digits)) {
			unrouted = err
		}
	}
	if IsUniversal(digits) {
		if t, found := p.generalEmergency(region); found {
			return t, nil
		}
	}
	return Target{}, unrouted
}

// generalEmergency returns the emergency service of a phone's country. That of the nodes' country could not help a phone abroad.
func (p plan) generalEmergency(region telephone.Region) (_ Target, found bool) {
	for _, digits := range generalNumbers(region) {
		t, err := p.emergency(digits, region)
		if err == nil && cmp.Or(t.Routes[0].Route.Region, p.facts.Country().Region(), region) == region {
			return t, true
		}
	}
	return Target{}, false
}

func (p plan) emergency(digits string, from telephone.Region) (Target, error) {
	t, err := p.short(routing.Short{Kind: store.RouteEmergency, Digits: digits, Phone: from})
	if err == nil && t.Kind == "" {
		err = NoEmergencyRoute{digits}
	}
	return t, err
}

// publicShort resolves a short number such as 116117, if it has a route. Otherwise it returns neither a target nor an error.
func (p plan) publicShort(number telephone.Number) (Target, error) {
	if p.User == nil || p.IMS != nil || !isExtension(number) || !isDigits(number.Key()) || p.facts.Country().LocalEmergency(number.Key()) {
		return Target{}, nil
	}
	t, err := p.short(routing.Short{Kind: store.RouteShort, Digits: number.Key()})
	if t.Kind != "" && !p.User.CallsOut {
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

// IsEmergency reports whether the target is an emergency service.
func (t Target) IsEmergency() bool { return t.RouteKind() == store.RouteEmergency }
