package provisioning

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/internal/week"
)

func TestZoneRules(t *testing.T) {
	for name, want := range map[string]string{
		"UTC":                 "STD0",
		"Asia/Kathmandu":      "STD-5:45",
		"Europe/Berlin":       "STD-1DST-2,M3.5.0/2,M10.5.0/3",
		"Europe/Dublin":       "STD0DST-1,M3.5.0/1,M10.5.0/2", // its data has a negative saving in winter
		"America/St_Johns":    "STD+3:30DST+2:30,M3.2.0/2,M11.1.0/2",
		"Australia/Lord_Howe": "STD-10:30DST-11,M10.1.0/2,M4.1.0/2",
		"Pacific/Chatham":     "STD-12:45DST-13:45,M9.5.0/2:45,M4.1.0/3:45",
	} {
		zone, err := week.Zone(name)
		must(t, err)
		for _, now := range []time.Time{time.Date(2025, 1, 1, 0, 0, 0, 0, zone), time.Date(2040, 7, 1, 0, 0, 0, 0, zone)} {
			if got := zoneAt(now).POSIX(); got != want {
				t.Errorf("%s at %v: %s, want %s", name, now, got, want)
			}
		}
	}
}
