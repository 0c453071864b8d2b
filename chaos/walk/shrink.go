package walk

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/scenario"
)

// Shrink looks for a shorter scenario that fails as well, and runs at most so many. fails
// runs one; its error ends the search, and the shortest so far is returned with it.
func Shrink(s scenario.Scenario, tries int, fails func(scenario.Scenario) (bool, error)) (scenario.Scenario, error) {
	for size := (len(s.Faults) + 1) / 2; size >= 1 && len(s.Faults) > 1; {
		found := false
		for from := 0; from < len(s.Faults) && len(s.Faults) > 1; {
			shorter := without(s, from, size)
			if len(shorter.Faults) == 0 {
				break
			}
			tries--
			if tries < 0 {
				return s, nil
			}
			failed, err := fails(shorter)
			if err != nil {
				return s, err
			}
			if failed {
				s, found = shorter, true
			} else {
				from += size
			}
		}
		if !found || size > len(s.Faults) {
			size = min(size, len(s.Faults)) / 2
		}
	}
	return s, nil
}

// without leaves faults out, and moves the others to the beginning and the end to behind the
// last of them.
func without(s scenario.Scenario, from, size int) scenario.Scenario {
	first, end := s.Faults[0].At, s.Lasts-last(s)
	s.Faults = slices.Delete(slices.Clone(s.Faults), from, min(from+size, len(s.Faults)))
	s.Faults = s.PossibleFaults()
	if len(s.Faults) == 0 {
		return s
	}
	if s.HasUsers() { // they meet the faults only at these times
		return s
	}
	s.Lasts = last(s) + end
	return shifted(s, s.Faults[0].At-first)
}

// shifted has everything come earlier.
func shifted(s scenario.Scenario, earlier time.Duration) scenario.Scenario {
	s.Faults, s.Rooms, s.Users.Episodes = slices.Clone(s.Faults), slices.Clone(s.Rooms), slices.Clone(s.Users.Episodes)
	s.Lasts -= earlier
	for i := range s.Faults {
		s.Faults[i].At -= earlier
	}
	for i, r := range s.Rooms {
		s.Rooms[i].Pauses = moved(r.Pauses, earlier, s.Lasts)
	}
	for i := range s.Users.Episodes {
		s.Users.Episodes[i].At -= earlier
	}
	return s
}

// moved are the pauses that still fit into a run when they come earlier, as its faults do.
func moved(pauses []scenario.Pause, earlier, lasts time.Duration) (kept []scenario.Pause) {
	for _, p := range pauses {
		p.At -= earlier
		if p.At >= 0 && p.At+p.For < lasts {
			kept = append(kept, p)
		}
	}
	return kept
}

// last is when the last fault is mended.
func last(s scenario.Scenario) (end time.Duration) {
	for _, f := range s.Faults {
		took := f.For
		if f.Kind == scenario.Upgrade {
			took = upgrading
		}
		end = max(end, f.At+took)
	}
	return min(end, s.Lasts)
}
