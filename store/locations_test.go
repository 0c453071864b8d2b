package store

import (
	"net/netip"
	"testing"
)

func TestLocate(t *testing.T) {
	office := []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")}
	s := EmergencySettings{Locations: map[string]Location{
		"office": {Networks: office}, "room": {Networks: office, Users: []string{"ann"}}, "home": {Users: []string{"bob"}},
		"annex": {Networks: []netip.Prefix{netip.MustParsePrefix("192.0.2.128/25")}}, "default": {Default: true}, "chosen": {},
	}}
	check := func(user, source string, roams bool, want string) {
		t.Helper()
		if got := s.Locate(user, netip.MustParseAddr(source), roams); got != want {
			t.Errorf("%s at %s is in %q, want %q", user, source, got, want)
		}
	}
	check("ann", "::ffff:192.0.2.1", false, "room")
	check("ann", "203.0.113.1", false, "default")
	check("bob", "192.0.2.1", true, "office")
	check("bob", "192.0.2.200", false, "annex")
	check("bob", "203.0.113.1", false, "home")
	check("bob", "203.0.113.1", true, "")
	s.FollowUser("ann", "")
	delete(s.Locations, "office")
	check("ann", "192.0.2.1", false, "default")
}
