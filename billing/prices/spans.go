package prices

import (
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// services are in the order of the list.
var services = []store.Service{store.ServiceConferencing, store.ServiceIncoming, store.ServiceOnNet, store.ServiceOutgoing,
	store.ServiceShort, store.ServiceTranscription, store.ServiceVideo}

// span is a range of a service's prefixes, in their order as text, that one tariff prices.
type span struct {
	tariff      store.TariffID
	service     store.Service
	from, below string // an empty below is no bound
	// assigned is set if the span has only a prefix of the product. That inherits the price of a shorter one in the same tariff.
	assigned bool
}

// spansOf divides all services and prefixes among an account's own tariff and those of its product.
func spansOf(own store.TariffID, product store.Product) (spans []span) {
	for _, service := range services {
		tariffs, bounds := map[string]store.TariffID{"": own}, []string{""}
		for _, s := range product.Services {
			if s.Service != service {
				continue
			}
			tariffs[s.Prefix] = s.TariffID
			if s.Prefix != "" {
				bounds = append(bounds, s.Prefix, s.Prefix+"0", successor(s.Prefix))
			}
		}
		slices.Sort(bounds)
		bounds = append(slices.Compact(bounds), "")
		for i, from := range bounds[:len(bounds)-1] {
			longest := from
			for longest != "" && tariffs[longest] == "" {
				longest = longest[:len(longest)-1]
			}
			spans = append(spans, span{tariffs[longest], service, from, bounds[i+1], from != "" && longest == from})
		}
	}
	return spans
}

// successor returns the first prefix after all that begin with some digits, or "" if there is none.
func successor(digits string) string {
	next := []byte(strings.TrimRight(digits, "9"))
	if len(next) > 0 {
		next[len(next)-1]++
	}
	return string(next)
}

// endsBefore reports whether all of the span comes before a rate's prefix.
func (s span) endsBefore(r store.Rate) bool {
	return s.service < r.Service || s.service == r.Service && s.below != "" && s.below <= r.Prefix
}

// mayMatch reports whether the span has a prefix that store.RateFilter.Digits selects.
func (s span) mayMatch(digits string) bool {
	for n := range len(digits) + 1 {
		if p := digits[:n]; s.from <= p && (s.below == "" || p < s.below) {
			return true
		}
	}
	return strings.HasPrefix(s.from, digits)
}
