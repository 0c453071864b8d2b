package screening

import (
	"net/netip"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// A Guesser is part of a call's replicated state; Count and KeyState travel by RPC. All nodes must derive the same keys.
func TestJSONBetweenNodesIsFrozen(t *testing.T) {
	from := netip.MustParseAddr("192.0.2.1")
	login := Login("example.com", "ann", from, false)
	wiretest.Frozen(t, "guessers", []Guesser{login, ByUser("example.com", "ann", from)})
	wiretest.Frozen(t, "count", Count{Key: *login.Self, Wrong: 2, Right: 1})
	wiretest.Frozen(t, "standing", KeyState{Key: *login.Self, Failures: 5, Locked: time.Minute})
}
