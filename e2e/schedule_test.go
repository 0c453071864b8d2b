package e2e

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/tone"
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

// A moderator opens a room early for a guest, is told the key that extends the conference, and presses it.
func TestOpenEarlyAndExtend(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 120*time.Second)
	n, w := startNode(t, ctx), loadWords(t)
	minute := time.Now().UTC().Truncate(time.Minute)
	startIn := func(d time.Duration) string { return minute.Add(d).Format(time.RFC3339) }
	addRoom(t, ctx, n, "Round", "555111", "555222", "--start", startIn(50*time.Minute), "--zone", "UTC", "--length", "1h")
	host, guest := silent(t, "host"), silent(t, "guest")
	dialIn(t, ctx, n, host, "555222#")
	entered(t, ctx, n, 1)
	dialIn(t, ctx, n, guest, "555111#")
	entered(t, ctx, n, 2)
	must(t, guest.SendDigits(ctx, "#*"))
	w.hears(ctx, guest, prompt.UnknownKey)

	command(t, ctx, n, "rooms", "edit", "Round", "--start", startIn(-56*time.Minute))
	w.hears(ctx, host, "key-extend")
	must(t, host.SendDigits(ctx, "#*"))
	w.hears(ctx, guest, prompt.Extended)
	w.heard(guest, false, "key-extend")
	command(t, ctx, n, "conferences", "extend", "Round", "--by", "1h")
	want := `"closesAt": "` + startIn(79*time.Minute)
	isExtended := func() (string, bool) {
		shown := command(t, ctx, n, "conferences", "show", "Round", "-o", "json")
		return shown, strings.Contains(shown, want)
	}
	await(t, ctx, want, isExtended)

	awaitRunning := func(count int) {
		await(t, ctx, fmt.Sprint(count, " conferences run"), func() (running []v1.Conference, _ bool) {
			must(t, n.Read(ctx, &running, "conferences", "list"))
			return running, len(running) == count
		})
	}
	must(t, guest.Hangup(ctx))
	for _, afterEnd := range []bool{false, true} {
		t.Logf("the extension outlasts an empty room; after the scheduled end: %t", afterEnd)
		if afterEnd {
			end := time.Now().Add(5 * time.Second).Truncate(time.Second)
			command(t, ctx, n, "rooms", "edit", "Round", "--length", (end.Sub(minute) + 56*time.Minute).String())
			await(t, ctx, "the scheduled end", func() (time.Time, bool) { return end, time.Now().After(end) })
		}
		must(t, host.Hangup(ctx))
		awaitRunning(0)
		host = silent(t, "host")
		dialIn(t, ctx, n, host, "555222#")
		entered(t, ctx, n, 1)
		awaitRunning(1)
		await(t, ctx, want, isExtended)
	}
}

// Two rooms run over, one with a phone and one with a browser. Each has an account that pays for 40 seconds.
func TestOvertimeEndsWithTheFunds(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 4*time.Minute)
	n, w := startRun(t, ctx, "--funds-warnings", "10s"), loadWords(t)
	command(t, ctx, n, "tariffs", "add", "By the second", "--currency", "EUR")
	command(t, ctx, n, "tariffs", "set-rate", "By the second", "0.60", "--first", "1", "--next", "1")
	start, rooms := time.Now().UTC().Truncate(time.Minute).Add(-time.Hour), map[string]string{"phone": "555111", "page": "555222"}
	for name, code := range rooms {
		command(t, ctx, n, "accounts", "add", name, "--customer", "Acme", "--tariff", "By the second", "--balance", "0.40")
		command(t, ctx, n, "rooms", "add", name, "--account", name, "--guest-code", code, "--run-over",
			"--zone", "UTC", "--start", start.Format(time.RFC3339), "--length", "2h")
	}
	p := silent(t, "guest")
	ann := joinBy(browser.Speaking(t, tone.Caller(0)), linkTo(t, ctx, n, "page", "--name", "Ann"))
	dialIn(t, ctx, n, p, rooms["phone"]+"#")
	entered(t, ctx, n, 2)
	end := time.Now().Add(5 * time.Second).Truncate(time.Second)
	for name := range rooms {
		command(t, ctx, n, "rooms", "edit", name, "--length", end.Sub(start).String())
	}
	w.hears(ctx, p, prompt.FundsEnded)
	closedByNode(t, ctx, p)
	ann.Shows("account has no funds left.")

	list := charges(t, func(args ...string) string { return command(t, ctx, n, args...) }, 2)
	for _, c := range list {
		if len(list) != 2 || c.Cause != string(store.CauseFunds) || c.DurationSeconds != 40 || c.Amount != "0.40" || !c.EndedAt.After(end) {
			t.Errorf("the meeting was planned until %v; one of %d records: %+v", end, len(list), c)
		}
	}
	for name := range rooms {
		var account struct{ Balance, Reserved string }
		must(t, n.Read(ctx, &account, "accounts", "show", name))
		if account.Balance != "0.00" || account.Reserved != "0.00" {
			t.Errorf("%s: %+v", name, account)
		}
	}
	command(t, ctx, n, "billing", "verify")
}
