package acceptance

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/node"
)

// An ad-hoc conference begins among nodes of two releases, and goes on while the others are upgraded. It stays free, because an older
// node could not have charged it.
func TestUpgradeUnderAnAdHocConference(t *testing.T) {
	previous := os.Getenv("CONCLAVE_TEST_PREVIOUS")
	if previous == "" {
		t.Skip("CONCLAVE_TEST_PREVIOUS names no build of a release that does not charge ad-hoc conferences")
	}
	t.Parallel()
	ctx, current := within(t, 8*time.Minute), node.Several(t)
	c := startClusterOf(t, ctx, node.Options{Path: previous, Flags: flags{"--country", "DE"}}, []string{"a1", "a2", "a3"})
	o := newAdHocOffice(t, ctx, c.nodes["a1"])
	call := o.peterCallsAlice(c.nodes["a1"])

	o.node = c.nodes["a2"]
	must(t, o.node.Upgrade(ctx, current))
	o.refused(call, `{"owner":"bob"}`, 409, "until the upgrade has finished")
	o.addColleagues("alice", call)
	for _, name := range []string{"a3", "a1"} {
		must(t, c.nodes[name].Upgrade(ctx, current))
		o.hearOneAnother(0, 1, 2, 3)
	}
	must(t, o.alice.Hangup(ctx))
	o.othersHangUp()
	o.charged(map[string]int{"alice incoming 0.20": 1, "alice outgoing 0.50": 2, "bob incoming 0.20": 1, "carol incoming 0.20": 1})
	o.run("tokens", "add", "desk", "--role", "account", "--account", "alice")
}

// A conference goes through a rolling upgrade from a release without breakout rooms. It can be split once the last older node is gone.
func TestUpgradeToBreakoutRooms(t *testing.T) {
	previous := os.Getenv("CONCLAVE_TEST_PREVIOUS")
	if previous == "" {
		t.Skip("CONCLAVE_TEST_PREVIOUS names no build of a release without breakout rooms")
	}
	t.Parallel()
	ctx, current := within(t, 8*time.Minute), node.Several(t)
	c := startClusterOf(t, ctx, node.Options{Path: previous}, []string{"a1", "a2", "a3"})
	c.awaitVoters("a1", "a2", "a3")
	first, second := c.call(0, "a1"), c.call(1, "a2")
	talk(t, ctx, first, 0, second, 1)

	n := c.nodes["a2"]
	must(t, n.Upgrade(ctx, current))
	talk(t, ctx, first, 0, second, 1)
	out, err := n.Command(ctx, "conferences", "breakout", "Weekly", "2", "--distribute")
	if err == nil || !strings.Contains(fmt.Sprint(out, err), "upgrade") {
		t.Fatalf("beside older nodes: %s, %v", out, err)
	}
	for _, name := range []string{"a3", "a1"} {
		must(t, c.nodes[name].Upgrade(ctx, current))
		talk(t, ctx, first, 0, second, 1)
	}
	command(t, ctx, n, "conferences", "breakout", "Weekly", "1")
	command(t, ctx, n, "conferences", "move", "Weekly", "caller1", "1")
	hearsExactly(t, ctx, first, 2)
	command(t, ctx, n, "conferences", "recall", "Weekly")
	talk(t, ctx, first, 0, second, 1)
}
