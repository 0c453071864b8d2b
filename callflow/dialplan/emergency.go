package dialplan

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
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

// MeansExtension reports whether a number that Country.Emergency bars is more likely meant as an extension. Most from 100 to 199 are
// an emergency number somewhere.
func MeansExtension(country telephone.Country, text string) bool {
	return isDigits(text) && len(text) <= maxExtension && !country.LocalEmergency(text) && !telephone.IsVisitorsEmergency(text)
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
	if err != nil || !local && t.Routes[0].Route.Region == "" {
		return Target{}, false
	}
	t, err = p.bestEmergency(digits, region)
	return t, err == nil
}

// anyEmergency resolves the other ways to dial one. It returns neither a target nor an error if the text is none of them.
func (p plan) anyEmergency(name string, number telephone.Number) (Target, error) {
	digits, urn := strings.TrimSuffix(number.Dialled(), "#"), telephone.IsEmergencyURN(name)
	if p.Phone == nil || !urn && !telephone.MayBeEmergency(digits) {
		return Target{}, nil
	}
	region := p.Phone.Region()
	if urn {
		return p.serviceURN(region)
	}
	bare, known := region.BareEmergency(digits)
	if len(digits) <= maxExtension && bare != digits { // the operator may have given these very digits a route
		if t, err := p.bestEmergency(digits, region); !isUnrouted(err) {
			return t, err
		}
		if known && p.isRoutedShort(digits) {
			return Target{}, nil
		}
	}
	if !known {
		return Target{}, nil
	}
	return p.bestEmergency(bare, region)
}

// isRoutedShort reports whether digits are a public short number with a route. After an error they count as none, so that an
// emergency call is not lost.
func (p plan) isRoutedShort(digits string) bool {
	t, err := p.short(routing.Short{Kind: store.RouteShort, Digits: digits})
	return err == nil && t.Kind != ""
}

// serviceURN resolves urn:service:sos, which names no number.
func (p plan) serviceURN(region telephone.Region) (Target, error) {
	numbers := append(region.GeneralEmergency(), "112", "911")
	for _, digits := range numbers {
		if t, err := p.emergency(digits, region); !isUnrouted(err) {
			return t, err
		}
	}
	return Target{}, NoEmergencyRoute{numbers[0]}
}

// visitorsEmergency resolves another country's general number, such as 999, once it has turned out to mean nothing else here. It returns
// neither a target nor an error for any other number.
func (p plan) visitorsEmergency(number telephone.Number) (Target, error) {
	digits := strings.TrimSuffix(number.Dialled(), "#")
	if p.Phone == nil || !telephone.IsVisitorsEmergency(digits) {
		return Target{}, nil
	}
	if t, found := p.generalEmergency(p.Phone.Region()); found {
		return t, nil
	}
	return Target{}, NoEmergencyRoute{digits}
}

// bestEmergency resolves a number without prefixes. The general number of the phone's country stands in for one of that country's that
// has no route, and for a number that its carriers do not know, unless a route names that.
func (p plan) bestEmergency(digits string, region telephone.Region) (Target, error) {
	t, err := p.emergency(digits, region)
	var replace bool
	switch {
	case err == nil:
		named := slices.ContainsFunc(t.Routes, func(r routing.Route) bool { return r.Route.Prefix == digits })
		replace = !named && (region.EmergencyAtCarrier(digits) != digits || region != "" && !region.IsEmergency(digits))
	case isUnrouted(err):
		replace = region.IsEmergency(digits) || telephone.IsUniversalEmergency(digits)
	}
	if replace {
		if general, found := p.generalEmergency(region); found {
			return general, nil
		}
	}
	return t, err
}

// generalEmergency returns the emergency service of a phone's country. That of the nodes' country could not help a phone abroad.
func (p plan) generalEmergency(region telephone.Region) (_ Target, found bool) {
	for _, digits := range region.GeneralEmergency() {
		t, err := p.emergency(digits, region)
		if err == nil && cmp.Or(t.Routes[0].Route.Region, p.facts.Country().Region(), region) == region {
			return t, true
		}
	}
	return Target{}, false
}

func isUnrouted(err error) bool {
	_, is := errors.AsType[NoEmergencyRoute](err)
	return is
}

// emergency resolves exactly these digits.
func (p plan) emergency(digits string, from telephone.Region) (Target, error) {
	t, err := p.short(routing.Short{Kind: store.RouteEmergency, Digits: digits, Phone: from})
	if err == nil && t.Kind == "" {
		err = NoEmergencyRoute{digits}
	}
	return t, err
}

// IsEmergency reports whether the target is an emergency service.
func (t Target) IsEmergency() bool { return t.RouteKind() == store.RouteEmergency }
