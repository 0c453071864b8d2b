package e2e

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
)

// Anna is invited, chooses a password, creates a room, sends its code to a caller, views the participants, records and ends the
// conference, plays the recording, and finds the cost. CONCLAVE_PICTURES=DIR saves screenshots.
func TestPortal(t *testing.T) {
	t.Parallel()
	ctx := within(t, 240*time.Second)
	n := startNode(t, ctx)
	command(t, ctx, n, "people", "add", "anna@example.com", "--name", "Anna", "--role", "customer", "--customer", "Demo")
	var invited struct{ Link string }
	must(t, n.Read(ctx, &invited, "people", "invite", "anna@example.com"))
	b := browser.Start(t)
	picture := func(name string) {
		if dir := os.Getenv("CONCLAVE_PICTURES"); dir != "" {
			must(t, os.WriteFile(filepath.Join(dir, "customer-"+name+".png"), b.Picture(), 0o600))
		}
	}
	b.Open(invited.Link)
	b.Shows("Welcome, Anna")
	picture("welcome")
	b.Type("[name=password]", "four words are enough")
	b.Click("form", "Continue")
	b.Shows("Nobody is in a conference", "Demo room", "Balance")
	picture("home")

	b.Click("main", "New room")
	b.Type("[name=name]", "Sales <b>")
	b.Click("main", "Create room")
	b.Shows("Sales <b>", "Access code", "None yet")
	picture("room")
	var rooms []struct{ Name, GuestCode string }
	must(t, n.Read(ctx, &rooms, "rooms", "list"))
	code := ""
	for _, r := range rooms {
		if r.Name == "Sales <b>" {
			code = r.GuestCode
		}
	}
	b.Shows("Access code: " + code + "#")

	p := phone(t, 0, baresip.Options{})
	dialIn(t, ctx, n, p, code+"#")
	entered(t, ctx, n, 1)
	b.Click("nav", "Home")
	b.Shows("1 person", "speaks")
	picture("live")
	b.Evaluate("document.querySelector('.card[href*=conferences]').click()")
	b.Shows("Participants", "caller0", "speaks")
	b.Click("main", "Record")
	b.Shows("recorded", "Stop recording")
	b.Click("main", "Lock")
	b.Shows("locked")
	picture("conference")
	b.Click("main", "End")
	b.Click("dialog", "End")
	b.Shows("This conference has ended", "Participants", "caller0", "$0.0")
	b.Click("main", "Play")
	b.Holds("document.querySelector('audio')?.duration > 0")
	picture("past")

	b.Click("nav", "Billing")
	b.Shows("By room", "Sales <b>", "Charged")
	picture("usage")
	b.Click("main", "Sales <b>")
	b.Shows("Conferences of Sales <b>")
	b.Click("main", "View room")
	b.Click("main", "Remove")
	b.Click("dialog", "Remove")
	b.Shows("Removed Sales <b>.", "Demo room")
	b.Hides("failed")
}
