package week

import (
	"errors"
	"fmt"
	"path"
	"sync"
	"time"
	_ "time/tzdata" // bare images have no time zones of their own
)

// ErrZone: not a time zone.
var ErrZone = errors.New("not a time zone")

// zones are those that have been asked for: reading one takes longer than rating a call.
// There are some 600, and they do not change while a process runs.
var zones = struct {
	sync.RWMutex
	named map[string]*time.Location
}{named: map[string]*time.Location{}}

// Zone finds a time zone by its IANA name, such as "Europe/Berlin"; "" is UTC. The
// machine's own zone ("Local") is none: it is not the same on all nodes.
func Zone(name string) (*time.Location, error) {
	if name == "" || name == "UTC" {
		return time.UTC, nil
	}
	zones.RLock()
	zone := zones.named[name]
	zones.RUnlock()
	if zone != nil {
		return zone, nil
	}
	if name == "Local" || path.Clean(name) != name {
		return nil, fmt.Errorf("%w: %q", ErrZone, name)
	}
	zone, err := time.LoadLocation(name)
	if err != nil {
		return nil, fmt.Errorf("%w: %q: %w", ErrZone, name, err)
	}
	zones.Lock()
	defer zones.Unlock()
	zones.named[name] = zone
	return zone, nil
}

// Bounds is [time.Time.ZoneBounds] with an end that is always after t, or zero. Past the last transition in the
// zone data, the standard library ends a leap year one day early. The offset need not change at either bound.
func Bounds(t time.Time) (start, end time.Time) {
	start, end = t.ZoneBounds()
	if !end.IsZero() && !end.After(t) {
		end = t.Truncate(24 * time.Hour).Add(24 * time.Hour)
	}
	return start, end
}
