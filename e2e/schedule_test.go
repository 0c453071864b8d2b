package e2e

import (
	"strconv"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// Callers who come when their room has no conference hear when the next one begins. Those who are in are warned of
// the end, which the room's schedule may change, and let go then.
func TestScheduledRoom(t *testing.T) {
	t.Parallel()
	ctx := within(t, 120*time.Second)
	n, w := startNode(t, ctx), loadWords(t)
	begins := time.Now().UTC().Add(30 * time.Minute)
	addRoom(t, ctx, n, "Round", "555111", "555222", "--start", begins.Format("2 January 2006, 15:04"), "--zone", "UTC")
	early := silent(t, "early")
	dialIn(t, ctx, n, early, "555111#")
	closedByNode(t, ctx, early)
	w.heard(early, true, prompt.NotBegun, prompt.BeginsIn, prompt.Minutes)
	if call, steps := trace(t, ctx, n, "early"); call.Cause != store.CauseClosed || !hasStep(steps, "schedule", "refused") {
		t.Errorf("%+v\n%+v", call, steps)
	}

	began := time.Now().UTC().Truncate(time.Minute).Add(-time.Hour)
	command(t, ctx, n, "rooms", "edit", "Round", "--start", began.Format(time.RFC3339), "--length", "2h")
	punctual := silent(t, "punctual")
	dialIn(t, ctx, n, punctual, "555111#")
	entered(t, ctx, n, 1)
	left := time.Since(began) + 12*time.Second
	command(t, ctx, n, "rooms", "edit", "Round", "--length", strconv.Itoa(int(left/time.Second))+"s", "--warning", "10s")
	w.hears(ctx, punctual, prompt.EndingSoon)
	closedByNode(t, ctx, punctual)
	w.heard(punctual, true, prompt.ConferenceEnded)
	joined(t, ctx, n, 0)
	awaitEvents(t, ctx, n, "started", "joined", "rescheduled", "closing-soon", "ended")
}
