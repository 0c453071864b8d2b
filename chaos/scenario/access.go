package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/testenv/endpoint"
)

// Public is the location without nodes, which exists if somebody calls from it.
const Public = "public"

// Access is how callers reach the site that they call. The zero value is UDP, from that site's open network.
type Access struct {
	Via  endpoint.Kind
	From string // a site or Public
}

// Location is where the callers of a site are.
func (a Access) Location(site string) string { return cmp.Or(a.From, site) }

// String returns the text after a party's site, with a leading space.
func (a Access) String() (text string) {
	if a.Via != "" {
		text = " via " + string(a.Via)
	}
	if a.From != "" {
		text += " from " + a.From
	}
	return text
}

// parseAccess reads "via KIND" and "from LOCATION", which are both optional.
func parseAccess(words []string) (a Access, err error) {
	for pair := range slices.Chunk(words, 2) {
		switch {
		case len(pair) == 2 && pair[0] == "via" && a.Via == "":
			if a.Via, err = endpoint.Parse(pair[1]); err != nil {
				return a, err
			}
		case len(pair) == 2 && pair[0] == "from" && a.From == "":
			a.From = pair[1]
		default:
			return a, fmt.Errorf("%q: write an endpoint kind, a location or both, as in: via nat from public", strings.Join(words, " "))
		}
	}
	return a, nil
}

func (s Scenario) checkAccess(a Access) error {
	if a.From != "" && a.From != Public && !s.hasSite(a.From) {
		return fmt.Errorf("there is no location %q to call from: write one of %s, %s", a.From, s.siteNames(), Public)
	}
	return nil
}

// Accesses are those of all callers, of the load and of the users, each once and with its location.
func (s Scenario) Accesses() (all []Access) {
	add := func(a Access, site string) {
		a.From = a.Location(site)
		if !slices.Contains(all, a) {
			all = append(all, a)
		}
	}
	for _, r := range s.Rooms {
		for _, p := range r.Callers {
			add(p.Access, p.Site)
		}
	}
	for _, site := range s.Sites {
		for _, a := range s.Load.Via {
			add(a, site.Name)
		}
	}
	for _, a := range s.userAccesses() {
		add(a, "")
	}
	return all
}

// HasPublic reports whether anybody calls from Public.
func (s Scenario) HasPublic() bool {
	return slices.ContainsFunc(s.Accesses(), func(a Access) bool { return a.From == Public })
}

// NeedsLab reports whether the scenario has networks that only a lab has. Fit replaces them with plain UDP.
func (s Scenario) NeedsLab() bool {
	return s.ServiceAddresses || slices.ContainsFunc(s.Accesses(), func(a Access) bool { return !a.Via.Open() || a.From == Public })
}
