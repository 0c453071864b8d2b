package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/released"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// A meeting runs while the last node of the oldest supported release is upgraded. Its guest is at that node.
func TestUpgradeEnablesExtensionsAndBans(t *testing.T) {
	testenv.Long(t)
	old, current := released.Program(t, released.Floor), node.Several(t)
	ctx, w := within(t, 8*time.Minute), loadWords(t)
	c := startClusterOf(t, ctx, node.Options{Path: old, RTPPorts: 20}, []string{"a1", "a2", "a3"})
	a1, last := c.nodes["a1"], c.nodes["a3"]
	for _, name := range []string{"a1", "a2"} {
		must(t, c.nodes[name].Upgrade(ctx, current))
		c.awaitVoters("a1", "a2", "a3")
	}
	start := time.Now().UTC().Truncate(time.Minute)
	command(t, ctx, a1, "rooms", "edit", "Weekly", "--zone", "UTC", "--start", start.Format(time.RFC3339), "--length", "1h")
	awaitState := func(what string, so func(v1.ConferenceState) bool) {
		t.Helper()
		await(t, ctx, what, func() (state v1.ConferenceState, _ bool) {
			err := a1.Read(ctx, &state, "conferences", "show", "Weekly")
			return state, err == nil && so(state)
		})
	}
	closesAfter := func(length time.Duration) {
		t.Helper()
		awaitState(fmt.Sprint("the meeting lasts ", length), func(s v1.ConferenceState) bool { return s.ClosesAt.Equal(start.Add(length)) })
	}
	dial := func(at *node.Node, name, code string) *baresip.Phone {
		p := silent(t, name)
		must(t, p.Call(ctx, operatorNumber, at.SIP()))
		must(t, p.SendDigits(ctx, code+"#"))
		return p
	}
	const guestNumber = "+4969555001"
	host := dial(a1, "host", "7654321")
	ann := joinWatched(t, linkTo(t, ctx, a1, "Weekly", "--role", "host", "--name", "Ann"))
	ben := joinBy(browser.Speaking(t, tone.Caller(1)), linkTo(t, ctx, last, "Weekly", "--name", "Ben"))
	ben.Shows("3 people")
	guest := dial(last, guestNumber, operatorCode)
	ann.Shows("4 people")
	t.Log("the focus is", c.open("a1")[0].Focus.Node)

	const offersPrivate = "document.querySelector('#chat-to').checkVisibility()"
	ann.Holds("!" + offersPrivate)
	for _, args := range [][]string{{"extend", "Weekly"}, {"kick", "Weekly", guestNumber, "--ban"}, {"sharing", "Weekly", "moderators"}} {
		if _, err := a1.Command(ctx, append([]string{"conferences"}, args...)...); err == nil ||
			!strings.Contains(err.Error(), "needs all nodes upgraded") {
			t.Errorf("%v beside an older node: %v", args, err)
		}
	}
	must(t, host.SendDigits(ctx, "#*"))
	w.hears(ctx, host, prompt.CannotExtend)
	ann.Click("main", "Moderation")
	activate(ann, "#extend")
	ann.Shows("not possible while the service is being upgraded", "4 people")
	closesAfter(time.Hour)
	ann.Click("main", "People")
	chooseFor(ann, guestNumber, "Remove from the conference")
	ann.Holds("document.querySelector('dialog[open]') && !document.querySelector('#remove-ban')")
	ann.Click("dialog[@open]", "Remove")
	closedByNode(t, ctx, guest)
	ann.Shows("3 people")
	guest = dial(last, guestNumber, operatorCode)
	ann.Shows("4 people")
	must(t, guest.Hangup(ctx))

	must(t, last.Upgrade(ctx, current))
	c.awaitVoters("a1", "a2", "a3")
	ben.Reload()
	ben.Shows("You are in.")
	ann.Click("main", "Chat")
	ann.Holds(offersPrivate)
	writeTo(ann, "Ben")
	ann.Type("#chat-text", "secret\r")
	hasChat(ben, "secret")
	ann.Click("main", "Moderation")
	activate(ann, "#extend")
	closesAfter(75 * time.Minute)
	must(t, host.SendDigits(ctx, "#*"))
	closesAfter(90 * time.Minute)
	command(t, ctx, last, "conferences", "extend", "Weekly", "--by", "10m")
	closesAfter(100 * time.Minute)
	activate(ann, "#switch-sharing")
	awaitState("sharing is restricted", func(s v1.ConferenceState) bool { return s.SharingRestricted })

	guest = dial(last, guestNumber, operatorCode)
	ann.Shows("4 people")
	ann.Click("main", "People")
	chooseFor(ann, guestNumber, "Remove from the conference")
	ann.Holds("document.querySelector('#remove-ban').checked")
	ann.Click("dialog[@open]", "Remove")
	closedByNode(t, ctx, guest)
	closedByNode(t, ctx, dial(c.nodes["a2"], guestNumber, operatorCode))
	awaitState("the guest is banned", func(s v1.ConferenceState) bool { return len(s.Bans) == 1 && !s.Bans[0].Unrecognizable })
}
