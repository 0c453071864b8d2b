//go:build !faults

package fault

import "github.com/jonboulle/clockwork"

// Planted reports whether a bug is injected. This build has none.
func Planted(Fault) bool { return false }

// Clock returns Conclave's wall clock.
func Clock() clockwork.Clock { return clockwork.NewRealClock() }
