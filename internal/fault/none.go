//go:build !faults

package fault

import "github.com/jonboulle/clockwork"

// Planted says whether the program makes a mistake. This one makes none on purpose.
func Planted(Fault) bool { return false }

// Clock is what the program takes the time of day from.
func Clock() clockwork.Clock { return clockwork.NewRealClock() }
