package e2e

import (
	"syscall"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// The page knows only its own node, so no other one can continue its call.
func TestMeetingPageSurvivesStallsAndADrain(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	ctx := within(t, 5*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"})
	own := c.nodes["a2"]
	b := joinBy(browser.Speaking(t, tone.Caller(1)), linkTo(t, ctx, own, "Weekly", "--name", "Ann"))
	b.Shows("You are in.")
	p := c.call(0, "a1")
	b.Click("main", "Raise hand")
	talks := func() {
		t.Helper()
		b.Shows("You are in.", "2 people", "Lower hand")
		b.Hears(tone.Caller(0))
		must(t, p.Hears(ctx, tone.Caller(1), 3*time.Second))
	}
	talks()
	for _, stall := range []time.Duration{2 * time.Second, 20 * time.Second} {
		must(t, syscall.Kill(own.PID(), syscall.SIGSTOP))
		time.Sleep(stall) // the fault itself
		must(t, syscall.Kill(own.PID(), syscall.SIGCONT))
		talks()
	}
	command(t, ctx, c.nodes["a1"], "nodes", "drain", "a2")
	must(t, own.AwaitMetric(ctx, "conclave_conferences", nil, func(n float64) bool { return n == 0 }))
	talks()
	b.Click("main", "Leave")
	must(t, p.Hangup(ctx))
	c.hungUp("a1", 2)
	c.balanced()
}
