package e2e

import (
	"syscall"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/node"
)

func TestANodeSurvivesSIGHUP(t *testing.T) {
	t.Parallel()
	n := node.Start(t, node.Options{})
	ctx := within(t, time.Minute)
	must(t, n.WaitReady(ctx))
	must(t, syscall.Kill(n.PID(), syscall.SIGHUP))
	must(t, n.AwaitLog(ctx, "SIGHUP ignored"))
	command(t, ctx, n, "rooms", "list")
	must(t, n.Stop(ctx))
}
