package e2e

import (
	"regexp"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// The link in an invitation follows its conference when that is moved, and changing the code revokes it.
// The portal's Join button leads in too.
func TestInvitationLink(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 4*time.Minute)
	n := startNode(t, ctx)
	move := func(by time.Duration) {
		command(t, ctx, n, "rooms", "edit", "Demo room", "--start", time.Now().UTC().Add(by).Format("2006-01-02 15:04"), "--zone", "UTC")
	}
	move(90 * 24 * time.Hour)
	b := browser.Speaking(t, tone.Caller(1))
	b.Open(n.API() + "/console/#/rooms")
	b.Click("main", "Demo room")
	link := regexp.MustCompile(`http\S+`).FindString(b.Read("pre"))
	join := func() {
		b.Open("about:blank")
		b.Open(link)
		b.Listen()
		b.Evaluate("document.querySelector('#name').select()")
		b.Type("[name=name]", "Ann\r")
	}
	join()
	b.Shows("The conference starts on")

	move(0)
	dialIn(t, ctx, n, phone(t, 0, baresip.Options{}), hostCode)
	join()
	b.Hears(tone.Caller(0))
	b.Click("main", "Leave")
	b.Shows("You have left.")

	command(t, ctx, n, "rooms", "edit", "Demo room", "--guest-code", "random")
	join()
	b.Shows("has been revoked")

	b.Open(n.API() + "/console/#/rooms")
	b.Evaluate("window.open = () => null") // as with a pop-up blocker, so that the test's tab is used
	b.Click("main", "Join")
	b.Holds("document.querySelector('#name').value === 'Ann'") // remembered
	b.Evaluate("document.querySelector('#name').select()")
	b.Type("[name=name]", "Bob\r")
	b.Shows("You are in.")
	s := show(t, ctx, n, func(s shown) bool { return len(s.Participants) == 2 }, "Demo room")
	if bob := s.Participants[1]; bob.Caller != "Bob (browser)" || bob.Role != "moderator" {
		t.Errorf("%+v", bob)
	}
}
