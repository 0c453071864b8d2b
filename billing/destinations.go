package billing

import (
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// WithCountry sets the country whose domestic numbers an account may call if it lists no destinations.
func WithCountry(c telephone.Country) Option {
	return func(s *Service) { s.country, s.destinations = c.Region(), c.Classifier() }
}

// mayCall returns an error unless the number is among the account's destinations.
func (s *Service) mayCall(a store.Account, number string) error {
	var allowed string
	switch {
	case a.Calls.Lists(number):
		return nil
	case len(a.Calls.To) > 0:
		allowed = "+" + strings.Join(a.Calls.To, ", +")
	case s.country == "":
		allowed = "none, because it lists no destinations and the node has no country"
	case fault.Planted(fault.CallingCodeDomestic) && strings.HasPrefix(number, s.country.Code()):
		return nil
	default:
		switch s.destinations.Classify(number) {
		case telephone.Domestic:
			return nil
		case telephone.Premium:
			allowed = "no premium-rate numbers"
		case telephone.Foreign:
			allowed = fmt.Sprintf("only domestic numbers (%s)", s.country)
		}
	}
	return fmt.Errorf("%w: +%s; it may call %s; conclave accounts edit --calls-to allows more", ErrNotCallable, number, allowed)
}
