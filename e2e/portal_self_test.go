package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/sipp"
)

// employee is a SIP user in the portal.
type employee struct {
	*browser.Browser
	t   *testing.T
	axe string
}

// inspect checks the page on a phone and a desktop. CONCLAVE_PICTURES=DIR keeps pictures of it.
func (e employee) inspect(name string) {
	e.t.Helper()
	for _, width := range []int64{390, 1280} {
		for _, scheme := range []string{"dark", "light"} {
			e.As(width, scheme)
			e.Holds("!document.getAnimations().length")
			for _, problem := range e.AccessibilityViolations(e.axe) {
				e.t.Errorf("%s, %d, %s: %s", name, width, scheme, problem)
			}
			e.Holds(fmt.Sprintf("document.documentElement.scrollWidth <= %d", width))
			if dir := os.Getenv("CONCLAVE_PICTURES"); dir != "" {
				must(e.t, os.WriteFile(filepath.Join(dir, fmt.Sprintf("self-%s-%d-%s.png", name, width, scheme)), e.Picture(), 0o600))
			}
		}
	}
}

func (e employee) signIn(user, password string) {
	e.t.Helper()
	e.Type("[name=username]", user)
	e.Type("[name=password]", password+"\r")
}

func (e employee) confirm(button string) {
	e.t.Helper()
	e.Click("dialog", button)
	e.Holds("!document.querySelector('dialog')")
}

func TestUsersOwnPage(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 5*time.Minute)
	n := startRun(t, ctx)
	addMailboxUsers(t, ctx, n, "conf1234")
	command(t, ctx, n, "users", "edit", "ann", "--name", "Ann & Co")
	command(t, ctx, n, "users", "edit", "bob", "--calls-out=false")
	command(t, ctx, n, "carriers", "set", "Carrier", sipp.Answer(t, sipp.Answerer{Status: 486}).Address())
	command(t, ctx, n, "routes", "add", "Carrier")
	ann := deskPhone(t, ctx, 0, "ann", n.SIP(), baresip.Options{})
	bob := deskPhone(t, ctx, 1, "bob", n.SIP(), baresip.Options{MessageLamp: true})
	must(t, ann.Dial(ctx, "102", n.SIP()))
	picksUp(t, ctx, ann, 1, bob)
	leaveMessage(t, ctx, ann, n)
	must(t, ann.Hangup(ctx))
	messageLamp(t, ctx, bob, "1/0")

	t.Log("bob signs in, and handles his voice mail")
	e := employee{browser.Start(t), t, browser.Axe(t)}
	e.As(1280, "light")
	e.Open(n.API() + "/console/")
	e.Click("main", "Sign in to your phone’s voice mail and settings")
	e.Shows("SIP password")
	e.inspect("sign-in")
	e.signIn("bob", userPassword)
	e.Shows("Ann & Co (101)")
	e.inspect("voicemail")
	e.Click("main", "Play")
	e.Holds("document.querySelector('audio')?.duration > 1")
	e.Evaluate("document.querySelector('audio').pause()")
	e.Click("main", "Mark as heard")
	e.Shows("Mark as new")
	messageLamp(t, ctx, bob, "0/1")
	e.Click("main", "Delete")
	e.confirm("Delete")
	e.Shows("There are no messages")
	messageLamp(t, ctx, bob, "0/0")
	greeting := filepath.Join(t.TempDir(), "greeting.wav")
	must(t, os.WriteFile(greeting, soundfile.WAV(slices.Repeat([]int16{0, 3000, 0, -3000}, 4000), prompt.Narrowband, true), 0o600))
	e.Click("main", "Upload greeting")
	e.Choose("dialog [name=file]", greeting)
	e.confirm("Upload")
	e.Shows("Hear greeting")
	e.Click("main", "Set PIN")
	e.Type("dialog [name=pin]", "4711")
	e.confirm("Save")
	e.Shows("Remove PIN")

	t.Log("he signs in again, now with the PIN")
	e.Click("nav", "Sign out")
	e.signIn("bob", userPassword)
	e.Type("[name=pin]", "4711\r")
	e.Shows("Hear greeting", "Remove PIN")

	t.Log("his history has the call that he answered, his own, and ann's call to the mailbox")
	must(t, bob.Dial(ctx, "101", n.SIP()))
	rings(t, ctx, ann)
	must(t, ann.Accept(ctx))
	must(t, bob.Answered(ctx))
	must(t, bob.Hangup(ctx))
	e.Click("nav", "Call history")
	await(t, ctx, "both calls are recorded", func() (string, bool) {
		e.Click("main", "Refresh")
		text := e.Read("tbody")
		return text, strings.Contains(text, "Outgoing") && strings.Contains(text, "Incoming") && !strings.Contains(text, "In progress")
	})
	if rows := e.Rows(); rows != 3 {
		t.Errorf("%d calls: %s", rows, e.Read("tbody"))
	}
	e.inspect("calls")

	t.Log("he may forward to a colleague, but not outside")
	e.Click("nav", "Forwarding")
	e.Click("li[@id='busy']", "Set up")
	e.Type("dialog [name=busy]", "+43 1 2345678\r")
	e.Shows("Outside calls are not allowed")
	e.Evaluate("document.querySelector('dialog [name=busy]').value = '101'")
	e.confirm("Save")
	e.Shows("To 101")
	e.Click("li[@id='do-not-disturb']", "Turn on")
	e.Shows("Your phones do not ring")
	e.inspect("forwarding")
	if text := command(t, ctx, n, "routes", "show", "bob", "--user", "ann"); !strings.Contains(text, "do not disturb is on") {
		t.Error(text)
	}

	t.Log("a new password registers a phone, and ends the session")
	e.Click("nav", "My phone")
	e.Shows("baresip", "Not allowed", n.SIP())
	e.inspect("phone")
	bob.Kill() // its old password would lock the user out
	e.Click("main", "New password")
	e.Click("dialog", "Create password")
	password := e.Read("dialog [data-label=Password]")
	must(t, baresip.Start(t, baresip.Options{Name: "bob", Username: "bob", Password: password, Registrar: n.SIP()}).AwaitRegistered(ctx))
	e.confirm("Done")
	e.Shows("SIP password")
}
