package store

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/telephone"
)

// Limits of EmergencySettings.
const (
	MaxLocations     = 300
	maxLocationName  = 64   // bytes; a softphone gets all names in one SIP message
	maxLocationRules = 5000 // users and networks of all locations
	maxFrontDesk     = 10
	maxAddressPart   = 100 // bytes
)

// EmergencySettings are those of an office. Their JSON is the stored format.
type EmergencySettings struct {
	// FrontDesk names the SIP users who are told of each emergency call.
	FrontDesk []string `json:",omitempty"`
	// Locations are by name.
	Locations map[string]Location `json:",omitempty"`
}

// Location is a place at which an office has phones.
type Location struct {
	Address CivicAddress
	// Coordinates and CarrierIDs are optional.
	Coordinates Coordinates `json:",omitzero"`
	CarrierIDs  CarrierIDs  `json:",omitzero"`
	// Number is the caller ID of emergency calls from there, as in SIPUser.Number.
	Number string `json:",omitempty"`
	// A phone is there if it is in one of the Networks, and belongs to one of the Users. An empty list is no condition.
	Networks []netip.Prefix `json:",omitempty"`
	Users    []string       `json:",omitempty"`
	// Default marks the location of all other phones. Without it, one without conditions is only there for a softphone to choose.
	Default bool `json:",omitzero"`
}

// String returns the address and the coordinates in one line.
func (l Location) String() string {
	if l.Coordinates.IsZero() {
		return l.Address.String()
	}
	return l.Address.String() + " (" + l.Coordinates.String() + ")"
}

// CivicAddress is a street address (RFC 5139).
type CivicAddress struct {
	Country                                                 telephone.Region
	State, City, Postcode, Street, HouseNumber, Floor, Room string `json:",omitempty"`
}

// String returns the address in one line.
func (a CivicAddress) String() string {
	parts := []string{strings.TrimSpace(a.Street + " " + a.HouseNumber)}
	if a.Floor != "" {
		parts = append(parts, "floor "+a.Floor)
	}
	if a.Room != "" {
		parts = append(parts, "room "+a.Room)
	}
	parts = append(parts, strings.TrimSpace(a.Postcode+" "+a.City), strings.TrimSpace(a.State+" "+string(a.Country)))
	return strings.Join(parts, ", ")
}

// FollowUser replaces a user's name, or with an empty one removes it, and reports whether it was there. It changes no list in place.
func (s *EmergencySettings) FollowUser(old, name string) (found bool) {
	follow := func(users []string) []string {
		if !slices.Contains(users, old) {
			return users
		}
		found, users = true, slices.DeleteFunc(slices.Clone(users), func(u string) bool { return u == old })
		if name != "" {
			users = append(users, name)
		}
		return users
	}
	s.FrontDesk = follow(s.FrontDesk)
	for key, l := range s.Locations {
		users := follow(l.Users)
		if len(users) == 0 && len(l.Users) > 0 { // or the last user's room would become that of everybody in its networks
			l.Networks = nil
		}
		l.Users = users
		s.Locations[key] = l
	}
	return found
}

func (s EmergencySettings) validate() error {
	rules, defaults := 0, 0
	for _, name := range slices.Sorted(maps.Keys(s.Locations)) {
		l := s.Locations[name]
		if err := first(clean("name", name), l.validate()); err != nil {
			return fmt.Errorf("location %.64q: %w", name, err)
		}
		if len(name) > maxLocationName {
			return invalid("name of a location", name, fmt.Sprintf("write at most %d bytes", maxLocationName))
		}
		rules += len(l.Users) + len(l.Networks)
		if l.Default {
			defaults++
		}
	}
	switch {
	case len(s.FrontDesk) > maxFrontDesk:
		return refusal.Mark(invalid("front desk", len(s.FrontDesk), fmt.Sprintf("name at most %d users", maxFrontDesk)),
			"emergency.frontDesk", "max-items", "max", maxFrontDesk)
	case len(s.Locations) > MaxLocations || rules > maxLocationRules:
		fix := fmt.Sprintf("keep at most %d, with %d users and networks in all", MaxLocations, maxLocationRules)
		return invalid("locations", len(s.Locations), fix)
	case defaults > 1:
		return refusal.Mark(invalid("default locations", defaults, "mark only one"), "default", "one-default")
	}
	return nil
}

func (l Location) validate() error {
	return first(l.Address.validate(), l.Coordinates.validate(), l.CarrierIDs.validate(), digits("number", l.Number))
}

func (a CivicAddress) validate() error {
	for _, part := range []string{a.State, a.City, a.Postcode, a.Street, a.HouseNumber, a.Floor, a.Room} {
		if len(part) > maxAddressPart || !isOneLine(part) {
			return invalid("address", fmt.Sprintf("%.40s", part), fmt.Sprintf("each part must be one line of at most %d bytes", maxAddressPart))
		}
	}
	return first(knownRegion(a.Country), needed("city", a.City), needed("street", a.Street))
}

func knownRegion(r telephone.Region) error {
	if r.Code() == "" {
		return refusal.Mark(invalid("country", r, "write its two letters (ISO 3166-1), such as DE or US"), "country", "country")
	}
	return nil
}

// Locate returns the name of a phone's location, or "". A network counts for more than a user's name, because the user may have taken
// a phone elsewhere. For a phone that roams, nothing else counts.
func (s EmergencySettings) Locate(user string, source netip.Addr, roams bool) (found string) {
	var best []int
	for name, l := range s.Locations {
		bits := -1
		for _, network := range l.Networks {
			if network.Contains(source.Unmap().WithZone("")) {
				bits = max(bits, network.Bits())
			}
		}
		var rank []int
		switch listed := slices.Contains(l.Users, user); {
		case bits >= 0 && listed:
			rank = []int{4, bits}
		case bits >= 0 && len(l.Users) == 0:
			rank = []int{3, bits}
		case roams:
		case listed && len(l.Networks) == 0:
			rank = []int{2}
		case l.Default:
			rank = []int{1}
		}
		if order := slices.Compare(rank, best); order > 0 || order == 0 && name < found {
			found, best = name, rank
		}
	}
	return found
}

// MayLocate reports whether a user's phone has a location in some network. Without a user it reports whether every user's has.
func (s EmergencySettings) MayLocate(user string) bool {
	for _, l := range s.Locations {
		if l.Default || slices.Contains(l.Users, user) || len(l.Users) == 0 && len(l.Networks) > 0 {
			return true
		}
	}
	return false
}

// HomeRegion returns the likely country of a user's phone that has no location, or "".
func (s EmergencySettings) HomeRegion(user string) telephone.Region {
	var regions []telephone.Region
	var ofDefault telephone.Region
	for _, name := range slices.Sorted(maps.Keys(s.Locations)) {
		l := s.Locations[name]
		if slices.Contains(l.Users, user) {
			return l.Address.Country
		}
		if l.Default {
			ofDefault = l.Address.Country
		}
		regions = append(regions, l.Address.Country)
	}
	if len(slices.Compact(regions)) == 1 {
		return regions[0]
	}
	return ofDefault
}
