package e2e

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// Two callers of different sites whisper. A third hears nothing of it until it ends, even when the focus is killed.
func TestTalkInPrivate(t *testing.T) {
	t.Parallel()
	node.Several(t)
	ctx := within(t, 180*time.Second)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"}, []string{"b1"})
	host, guest, other := c.call(0, "a1"), c.call(1, "b1"), c.call(2, "b1")
	together := func() {
		t.Helper()
		for i, p := range []*baresip.Phone{host, guest, other} {
			for j := range 3 {
				if i != j {
					must(t, p.Hears(ctx, tone.Caller(j), time.Second))
				}
			}
		}
	}
	together()
	talk := func(more ...string) {
		t.Helper()
		command(t, ctx, c.nodes["b1"], append([]string{"conferences", "talk", c.open("b1")[0].ID, "caller0"}, more...)...)
	}
	talk("--to", "caller1", "--private")
	must(t, other.HearsNone(ctx, time.Second, tone.Caller(0), tone.Caller(1)))
	before, err := other.Heard()
	must(t, err)
	private := func() {
		t.Helper()
		must(t, host.Hears(ctx, tone.Caller(1), time.Second))
		must(t, guest.Hears(ctx, tone.Caller(0), time.Second))
		must(t, host.HearsNone(ctx, time.Second, tone.Caller(2)))
		must(t, guest.HearsNone(ctx, time.Second, tone.Caller(2)))
	}
	private()

	focus, _ := c.focus("b1")
	c.nodes[focus].Kill9()
	await(t, ctx, "the next conference", func() ([]conference, bool) {
		open := c.open("b1")
		return open, len(open) == 1 && open[0].Focus.Node != focus
	})
	private()
	after, err := other.Heard()
	must(t, err)
	for i := range 2 {
		if share := tone.Share(after.Samples, after.Rate, before.Duration(), after.Duration(), tone.Caller(i)); share > 0 {
			t.Errorf("a third one has heard caller %d for %.1f %% of the time in which it talked in private", i, 100*share)
		}
	}
	await(t, ctx, "all are back", func() (int, bool) { // the later one finds the other gone, and is muted
		var state struct{ Participants []struct{} }
		must(t, c.nodes["b1"].Read(ctx, &state, "conferences", "show", c.open("b1")[0].ID))
		return len(state.Participants), len(state.Participants) == 3
	})
	command(t, ctx, c.nodes["b1"], "recordings", "start", "Weekly")
	loadWords(t).hears(ctx, guest, prompt.RecordingStarted) // they also hear announcements to the whole room
	talk()
	together()
}
