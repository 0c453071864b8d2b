package cli

import (
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
)

func TestParseCoordinates(t *testing.T) {
	want := v1.Coordinates{Latitude: 41.8781, Longitude: -87.6298}
	for _, text := range []string{"41.8781,-87.6298", " 41.8781, -87.6298 ", "+41.8781 -87.6298"} {
		if got, err := parseCoordinates(text); err != nil || *got != want {
			t.Errorf("%q is read as %v, %v; want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"41.8781", "48,137", "48,137 11,575", "41.8781N 87.6298W", "NaN,1.5"} {
		if got, err := parseCoordinates(text); err == nil {
			t.Errorf("%q is read as %v, want an error", text, got)
		}
	}
}
