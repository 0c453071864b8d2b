package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/tone"
)

func TestBreakoutAndRecall(t *testing.T) {
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	n := startNode(t, ctx)
	command(t, ctx, n, "rooms", "edit", "Demo room", "--entry-sound", "none", "--announce-count=false", "--music=false")
	var phones []*baresip.Phone
	for i, code := range []string{hostCode, guestCode, guestCode} {
		phones = append(phones, phone(t, i, baresip.Options{}))
		dialIn(t, ctx, n, phones[i], code)
	}
	entered(t, ctx, n, 3)
	command(t, ctx, n, "conferences", "breakout", "Demo room", "1", "--distribute")
	hearsExactly(t, ctx, phones[1], 3, 2)
	command(t, ctx, n, "conferences", "recall", "Demo room")
	must(t, phones[0].Hears(ctx, tone.Caller(1), 300*time.Millisecond))
}

// A moderator leads breakout rooms with a phone alone. The recording has only the main room, and each caller has one usage record.
func TestBreakoutWithPhones(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 6*time.Minute)
	n, words := startNode(t, ctx), loadWords(t)
	command(t, ctx, n, "rooms", "edit", "Demo room", "--entry-sound", "none", "--record-announce=false")
	host, quiet := phone(t, 0, baresip.Options{}), silent(t, "quiet")
	one, two := phone(t, 1, baresip.Options{}), phone(t, 2, baresip.Options{})
	for i, p := range []*baresip.Phone{host, one, quiet, two} {
		dialIn(t, ctx, n, p, map[bool]string{true: hostCode, false: guestCode}[p == host])
		entered(t, ctx, n, float64(i+1))
	}
	must(t, host.SendDigits(ctx, "#62#"))
	words.hears(ctx, host, prompt.BreakoutOpen)
	words.hears(ctx, quiet, prompt.InBreakoutRoom, prompt.Number2)
	command(t, ctx, n, "recordings", "start", "Demo room", "--tracks")
	hearsExactly(t, ctx, one, 3, 2)
	hearsExactly(t, ctx, quiet, 3)
	hearsExactly(t, ctx, host, 3)

	must(t, quiet.SendDigits(ctx, "#0"))
	words.hears(ctx, host, prompt.HelpNeeded, prompt.Number2)
	must(t, host.SendDigits(ctx, "#7"))
	hearsExactly(t, ctx, quiet, 3, 0)
	must(t, host.SendDigits(ctx, "#8"))
	hearsExactly(t, ctx, one, 3, 0, 2)
	hearsExactly(t, ctx, host, 3)
	command(t, ctx, n, "recordings", "stop", "Demo room")
	mixes, tracks := download(t, ctx, n, finished(t, ctx, n, 0, 1))
	if heard := tone.Strengths(mixes[0], tone.Caller(0), tone.Caller(1), tone.Caller(2)); heard[0].Share == 0 ||
		heard[1].Share+heard[2].Share > 0 || len(tracks) != 1 {
		t.Errorf("the recording has %+v, and %d tracks", heard, len(tracks))
	}

	for args, want := range map[string]string{
		"move caller1 3":          "no such breakout room",
		"talk caller1 --to quiet": "different breakout rooms",
		"broadcast caller1 on":    "only a moderator",
		"breakout 51":             "50",
		"language caller1 es":     "no channel for this language",
	} {
		verb, rest, _ := strings.Cut(args, " ")
		out, err := n.Command(ctx, append([]string{"conferences", verb, "Demo room"}, strings.Fields(rest)...)...)
		if err == nil || !strings.Contains(fmt.Sprint(out, err), want) {
			t.Errorf("%s: %s, %v", args, out, err)
		}
	}
	command(t, ctx, n, "conferences", "breakout", "Demo room", "2", "--for", "5s")
	hearsExactly(t, ctx, quiet, 3, 0, 1, 2)
	command(t, ctx, n, "conferences", "end", "Demo room")
	await(t, ctx, "four records", func() (list []v1.XDR, _ bool) {
		must(t, n.Read(ctx, &list, "xdrs", "list"))
		return list, len(list) == 4
	})
}

// Listeners choose a channel by a key and by the number that they dial. Two interpreters take turns, and each channel is recorded.
func TestInterpretersWithPhones(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 6*time.Minute)
	n := startNode(t, ctx)
	const spanishNumber = "18665550034"
	command(t, ctx, n, "rooms", "edit", "Demo room", "--interpretation", "fr,es", "--record-announce=false")
	command(t, ctx, n, "numbers", "add", spanishNumber, "--room", "Demo room", "--language", "es-MX")
	command(t, ctx, n, "rules", "add", "trust", "--position", "1", "--called", spanishNumber)
	floor, first, second := phone(t, 0, baresip.Options{}), phone(t, 1, baresip.Options{}), phone(t, 2, baresip.Options{})
	byKey, byNumber := silent(t, "key"), silent(t, "number")
	for _, p := range []*baresip.Phone{floor, first, second, byKey} {
		dialIn(t, ctx, n, p, guestCode)
	}
	must(t, byNumber.Call(ctx, spanishNumber, n.SIP()))
	entered(t, ctx, n, 5)
	for _, name := range []string{"caller1", "caller2"} {
		command(t, ctx, n, "conferences", "language", "Demo room", name, "es", "--interpreter")
	}
	must(t, first.SendDigits(ctx, "*6"))
	hearsExactly(t, ctx, byNumber, 3, 0, 1)
	hearsExactly(t, ctx, floor, 3)
	hearsExactly(t, ctx, first, 3, 0)
	must(t, byKey.SendDigits(ctx, "#9"))
	hearsExactly(t, ctx, byKey, 3, 0)
	must(t, byKey.SendDigits(ctx, "#9"))
	must(t, second.SendDigits(ctx, "*6"))
	hearsExactly(t, ctx, byKey, 3, 0, 2)

	command(t, ctx, n, "recordings", "start", "Demo room", "--tracks")
	hearsExactly(t, ctx, byNumber, 3, 0, 2)
	command(t, ctx, n, "recordings", "stop", "Demo room")
	mixes, tracks := download(t, ctx, n, finished(t, ctx, n, 0, 1))
	levels := func(s tone.Sound) []tone.Strength { return tone.Strengths(s, tone.Caller(0), tone.Caller(2)) }
	mix, spanish, french := levels(mixes[0]), levels(tracks["language-es"]), levels(tracks["language-fr"])
	softer := french[0].Level - spanish[0].Level
	if mix[1].Share+french[1].Share > 0 || spanish[1].Share < 0.9 || softer < 13 || softer > 17 {
		t.Errorf("the floor and the interpreter: %+v in the mix, %+v in Spanish, %+v in French", mix, spanish, french)
	}
}

// chooseValue selects an option by its value.
func chooseValue(b *browser.Browser, selector, value string) {
	b.Holds(fmt.Sprintf(`(s => s?.checkVisibility() && [...s.options].some(o => o.value === %[2]q)
		&& (s.value = %[2]q, s.dispatchEvent(new Event('change'))))(document.querySelector(%[1]q))`, selector, value))
}

// A moderator leads breakout rooms and appoints an interpreter, with the meeting page and with the portal.
func TestBreakoutOnThePageAndInThePortal(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 12*time.Minute)
	n := startNode(t, ctx)
	command(t, ctx, n, "rooms", "edit", "Demo room", "--interpretation", "es,fr")
	caller := phone(t, 2, baresip.Options{})
	dialIn(t, ctx, n, caller, guestCode)
	entered(t, ctx, n, 1)
	host, guest := browser.Speaking(t, tone.Caller(0)), browser.Speaking(t, tone.Caller(1))
	looksWell := appearanceCheck(t, host)
	for b, args := range map[*browser.Browser][]string{host: {"--role", "host", "--name", "Ann"}, guest: {"--name", "Bob"}} {
		b.Open(linkTo(t, ctx, n, "Demo room", args...))
		b.Listen()
		b.Click("main", "Join")
	}
	host.Hears(tone.Caller(1))
	guest.Shows("3 people")

	host.Click("main", "More")
	host.Click("main", "Breakout rooms")
	host.Type("#breakout-minutes", "10\r")
	guest.Shows("Room 2 · ", "1 person")
	guest.HearsNone(tone.Caller(0))
	guest.Holds("document.querySelectorAll('.tile').length === 1")
	chooseValue(host, `[aria-label="Room of caller2"]`, "2")
	hearsExactly(t, ctx, caller, 3, 1)
	writeChat(guest, "secret\r")
	guest.Shows("secret")
	guest.Click("main", "Ask for help")
	host.Shows("Room 2: Bob (browser) asks for help.")
	looksWell("breakout")
	activate(host, "#switch-broadcast")
	hearsExactly(t, ctx, caller, 3, 0, 1)
	host.HearsNone(tone.Caller(1))
	host.Click("main", "Chat")
	host.Type("#chat-text", "five minutes\r")
	guest.Shows("five minutes")
	activate(host, "#help-visit")
	host.Hears(tone.Caller(1))
	guest.Shows("Ask for help", "3 people")
	host.Hides("secret")
	guest.Click("main", "More")
	guest.Click("main", "Return to the main room")
	hearsExactly(t, ctx, caller, 3, 0)
	host.Click("main", "More")
	host.Click("main", "Breakout rooms")
	host.Click("main", "Bring everybody back")
	hearsExactly(t, ctx, caller, 3, 0, 1)

	host.Click("main", "Interpretation")
	chooseValue(host, `[aria-label="Language that Bob (browser) interprets into"]`, "es")
	guest.Click("main", "Unmute me")
	guest.Shows("You are interpreting: Spanish")
	host.HearsNone(tone.Caller(1))
	chooseValue(host, "#channel", "es")
	host.Hears(tone.Caller(1))
	hearsExactly(t, ctx, caller, 3, 0)
	looksWell("interpretation")

	host.Click("main", "Leave")
	portal, row := host, "tr[contains(., 'caller2')]"
	portal.Open(n.API() + "/console/#/conferences/" + show(t, ctx, n, func(shown) bool { return true }, "Demo room").ID)
	portal.Shows("interprets into es")
	portal.Click(row, "Language")
	chooseValue(portal, "dialog [name=language]", "es")
	portal.Click("dialog", "Save")
	hearsExactly(t, ctx, caller, 3, 1)
	portal.Click("main", "Breakout rooms")
	portal.Type("dialog [name=minutes]", "5\r")
	portal.Shows("2 breakout rooms for another", "in room 1")
	hearsExactly(t, ctx, caller, 3)
	portal.Click(row, "Move")
	chooseValue(portal, "dialog [name=room]", "2")
	portal.Click("dialog", "Move")
	portal.Shows("in room 2")
	looksWell("breakout-portal")
	portal.Click("main", "Close breakout rooms")
	hearsExactly(t, ctx, caller, 3, 1)
}

func TestBreakoutWithVideoPhones(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 2*time.Minute)
	n := startNode(t, ctx)
	red, blue := phone(t, 0, baresip.Options{Camera: baresip.Red}), phone(t, 1, baresip.Options{Camera: baresip.Blue})
	dialIn(t, ctx, n, red, guestCode)
	dialIn(t, ctx, n, blue, guestCode)
	seeEachOther(t, ctx, red, blue)
	for range 2 {
		command(t, ctx, n, "conferences", "breakout", "Demo room", "2", "--distribute")
		must(t, red.SeesNothing(ctx, time.Second))
		command(t, ctx, n, "conferences", "move", "Demo room", "caller1", "1")
		seeEachOther(t, ctx, red, blue)
		command(t, ctx, n, "conferences", "move", "Demo room", "caller1", "main")
		must(t, blue.SeesNothing(ctx, time.Second))
		command(t, ctx, n, "conferences", "recall", "Demo room")
		seeEachOther(t, ctx, red, blue)
	}
}
