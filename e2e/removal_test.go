package e2e

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// A node with callers is drained, stopped and removed. The remaining node takes over its calls and accepts more. The removed node restarts
// by accident, and takes no calls until an operator adds it again.
func TestRemoveANode(t *testing.T) {
	t.Parallel()
	node.Several(t) // to build it takes none of the test's time
	ctx := within(t, 180*time.Second)
	c := startCluster(t, ctx, []string{"a1", "a2"})
	a1, a2 := c.nodes["a1"], c.nodes["a2"]
	first, second := c.call(0, "a1"), c.call(1, "a2")
	must(t, first.Hears(ctx, tone.Caller(1), time.Second))
	if _, err := a2.Command(ctx, "nodes", "remove", "a1"); err == nil || !strings.Contains(err.Error(), "conclave nodes drain a1") {
		t.Errorf("a node that lives: %v", err)
	}
	command(t, ctx, a2, "nodes", "drain", "a1")
	must(t, a1.Stop(ctx))
	await(t, ctx, "a2 knows that a1 has ended", func() (error, bool) {
		_, err := a2.Command(ctx, "nodes", "remove", "a1")
		return err, err == nil
	})
	command(t, ctx, a2, "nodes", "remove", "a1") // which changes nothing
	if list := command(t, ctx, a2, "nodes", "list"); strings.Contains(list, "a1") {
		t.Errorf("it is still there:\n%s", list)
	}
	must(t, first.Hears(ctx, tone.Caller(1), time.Second))
	third := c.call(2, "a2")
	must(t, third.Hears(ctx, tone.Caller(0), time.Second))

	must(t, a1.StartAgain())
	must(t, a1.AwaitLog(ctx, "this node was removed from the cluster"))
	must(t, a2.AwaitLog(ctx, "a node that was removed is back"))
	if err := phone(t, 3, baresip.Options{}).Call(ctx, operatorNumber, a1.SIP()); err == nil || !strings.Contains(err.Error(), "503") {
		t.Errorf("a call to a node that was removed: %v", err)
	}
	command(t, ctx, a2, "nodes", "undrain", "a1")
	must(t, a1.WaitReady(ctx))
	for _, p := range []*baresip.Phone{first, second, third} {
		must(t, p.Hangup(ctx))
	}
	c.hungUp("a2", 3)
	c.balanced()
}
