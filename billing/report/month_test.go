package report

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/internal/week"
)

func TestMonthStart(t *testing.T) {
	for _, c := range []struct{ month, zone, want string }{
		{"2026-01", "UTC", "2026-01-01T00:00:00Z"},
		{"2026-04", "Europe/Berlin", "2026-03-31T22:00:00Z"},
		{"2026-03", "Asia/Kathmandu", "2026-02-28T18:15:00Z"},
		{"2023-10", "America/Asuncion", "2023-10-01T04:00:00Z"}, // midnight is skipped
		{"2026-11", "America/Havana", "2026-11-01T04:00:00Z"},   // midnight occurs twice
	} {
		zone, err := week.Zone(c.zone)
		if err != nil {
			t.Fatal(err)
		}
		m, err := ParseMonth(c.month, zone)
		if err != nil {
			t.Fatal(err)
		}
		if got := m.Start().Format(time.RFC3339); got != c.want || MonthOf(m.Start().Add(-time.Microsecond), zone) != m.Add(-1) {
			t.Errorf("%s in %s starts at %s, want %s", c.month, c.zone, got, c.want)
		}
	}
}
