package e2e

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// A browser and a phone wait for the host, and mute themselves. Neither a moderator nor a program can have them heard; they
// can ask. The browser never sees the phone's number.
func TestGuestsKeepTheirMicrophonesAndNumbers(t *testing.T) {
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	n, words := startNode(t, ctx), loadWords(t)
	command(t, ctx, n, "rooms", "add", "Jury", "--account", "conf1234", "--moderated", "--host-code", "112233", "--guest-code", "445566")
	const guestNumber = "+4989123456"
	host, guest := silent(t, "host"), baresip.Start(t, baresip.Options{Name: guestNumber, Tone: tone.Caller(0)})
	dialIn(t, ctx, n, guest, "445566#")
	joined(t, ctx, n, 1)
	b := browser.Speaking(t, tone.Caller(1))
	b.Open(linkTo(t, ctx, n, "Jury", "--name", "Ann"))
	b.Listen()
	b.Click("main", "Join")
	b.Shows("Waiting for the moderator.")
	b.Click("main", "People")
	b.Click("main", "Mute")
	must(t, guest.SendDigits(ctx, "*6"))
	words.hears(ctx, guest, prompt.Muted)
	b.Holds("document.querySelectorAll('#people li').length === 0")
	dialIn(t, ctx, n, host, "112233#")
	b.Shows("You are in.", "3 people", "***456")
	b.Hides("89123")

	command(t, ctx, n, "conferences", "mute", "Jury", "--all")
	command(t, ctx, n, "conferences", "unmute", "Jury", "--all")
	if said := command(t, ctx, n, "conferences", "unmute", "Jury", "Ann (browser)"); !strings.Contains(said, "asked") {
		t.Errorf("the command says: %s", said)
	}
	var calls []v1.LiveCall
	must(t, n.Read(ctx, &calls, "calls", "live", "--number", guestNumber))
	mustPost(t, ctx, n, "/calls/"+calls[0].ID+"/mute", "", `{"on":true}`)
	mustPost(t, ctx, n, "/calls/"+calls[0].ID+"/mute", "", `{"on":false}`)
	words.hears(ctx, guest, prompt.UnmuteRequested, prompt.Star, prompt.Number6)
	b.Shows("The moderator asks you to unmute.")
	hearsExactly(t, ctx, host, 2)
	b.Click("main", "Stay muted")
	b.Hides("The moderator asks")

	portal := browser.Start(t)
	portal.Open(n.API() + "/console/#/conferences/" + show(t, ctx, n, func(shown) bool { return true }, "Jury").ID)
	portal.Shows("muted, asked to unmute")
	portal.Click("tr[contains(., 'Ann')]", "Ask to unmute")
	b.Shows("The moderator asks you to unmute.")
	hearsExactly(t, ctx, host, 2)
	b.Click("main", "Unmute me")
	must(t, guest.SendDigits(ctx, "*6"))
	hearsExactly(t, ctx, host, 2, 0, 1)
}
