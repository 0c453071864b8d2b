package screening

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/jonboulle/clockwork"
)

func TestDeferredGuessesHoldBackThoseTheyCouldLockOut(t *testing.T) {
	config := DefaultGuardConfig()
	g, err := NewGuard(config, clockwork.NewFakeClock())
	if err != nil {
		t.Fatal(err)
	}
	login := func(user string) Guesser { return Login("realm", user, netip.MustParseAddr("192.0.2.1"), false) }
	g.Defer(login("ann"), func() {
		if !g.Undecided(login("ann")) || g.Undecided(login("bob")) {
			t.Error("one guess must hold back its user, and no other")
		}
		for i := range config.Limits[KindNetwork].Free {
			g.Judge(login(fmt.Sprint(i)), false)
		}
		if !g.Undecided(login("bob")) {
			t.Error("a guess that may lock the network out does not hold it back")
		}
	})
	if g.Undecided(login("ann")) || len(g.deferred) != 0 {
		t.Errorf("left over: %v", g.deferred)
	}
}
