package e2e

import (
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/released"
)

// Both kinds of queue have callers at old and new nodes. The application's keep their places until all nodes are upgraded.
func TestUpgradeUnderQueues(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	previous, current := released.Program(t, released.Floor), node.Several(t)
	ctx := within(t, 4*time.Minute)
	c := startClusterOf(t, ctx, node.Options{Path: previous, Flags: localAppFlags(t)}, []string{"a1", "a2", "a3"})
	old, upgraded := c.nodes["a1"], c.nodes["a2"]
	p := startProgram(t, ctx, map[string]string{
		"/": `[{"verb":"enqueue","name":"help"}]`, "/agent": `[{"verb":"dequeue","name":"help","timeout":60}]`,
	})
	routeToApp(t, ctx, old, "acme-1", "4930111", "--url", p.http("/"))
	routeToApp(t, ctx, old, "acme-1", "4930112", "--url", p.http("/agent"))
	r := newReception(t, ctx, old, "acme-1")
	r.forwardToGroup(old, "acme-1", "--kind", "queue", "--members", "bob")
	must(t, upgraded.Upgrade(ctx, current))

	ann, ben, agent := phone(t, 0, baresip.Options{}), phone(t, 1, baresip.Options{}), phone(t, 2, baresip.Options{})
	must(t, ann.Call(ctx, "4930111", old.SIP()))
	waiting(t, ctx, upgraded, "acme-1", 1)
	must(t, ben.Call(ctx, "4930111", upgraded.SIP()))
	before := waiting(t, ctx, old, "acme-1", 2)
	first, second, bob := r.waitInQueue(upgraded), r.waitInQueue(old), r.register("bob", old)
	r.dialCode(bob, "*54")
	r.takes(bob, first)
	r.takes(bob, second)

	for _, name := range []string{"a1", "a3"} {
		c.awaitVoters("a1", "a2", "a3")
		must(t, c.nodes[name].Upgrade(ctx, current))
	}
	if after := waiting(t, ctx, c.nodes["a3"], "acme-1", 2); !slices.Equal(after.Callers, before.Callers) {
		t.Errorf("the queue was %+v, and is %+v", before, after)
	}
	must(t, agent.Call(ctx, "4930112", c.nodes["a3"].SIP()))
	talk(t, ctx, ann, 0, agent, 2)
}
