package cli

import (
	"testing"
	"time"
)

// A time means what it means where the user is, also where clocks are changed.
func TestInstant(t *testing.T) {
	for _, c := range []struct{ value, zone, want string }{
		{"2027-01-01", "Europe/Berlin", "2026-12-31T23:00:00Z"},
		{"2027-07-01", "Europe/Berlin", "2027-06-30T22:00:00Z"},
		{"2027-01-01", "", "2027-01-01T00:00:00Z"},
		{"2027-01-01 08:30", "America/New_York", "2027-01-01T13:30:00Z"},
		{"2027-01-01T00:00:00+05:30", "Europe/Berlin", "2026-12-31T18:30:00Z"},
	} {
		if got, err := instant("from", c.value, c.zone); err != nil || got.Format(time.RFC3339) != c.want {
			t.Errorf("%s in %q: %v %v, want %s", c.value, c.zone, got, err, c.want)
		}
	}
	for _, c := range [][2]string{{"2027-13-01", ""}, {"2027-01-01", "Berlin"}} {
		if _, err := instant("from", c[0], c[1]); err == nil {
			t.Errorf("%q is taken", c)
		}
	}
}
