package e2e

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
)

// looksWell checks the page at two widths and in both colour schemes. CONCLAVE_PICTURES=DIR keeps pictures.
func (s softphone) looksWell(axe, name string) {
	s.t.Helper()
	for width, scheme := range map[int64]string{360: "dark", 1100: "light"} {
		s.As(width, scheme)
		for _, problem := range s.AccessibilityViolations(axe) {
			s.t.Errorf("%s, %d, %s: %s", name, width, scheme, problem)
		}
		s.Holds(fmt.Sprintf("document.documentElement.scrollWidth <= %d", width))
		if dir := os.Getenv("CONCLAVE_PICTURES"); dir != "" {
			must(s.t, os.WriteFile(filepath.Join(dir, fmt.Sprintf("phone-%s-%d.png", name, width)), s.Picture(), 0o600))
		}
	}
}

func isRefused(t *testing.T, result func() (*caller.Call, error), status int) {
	t.Helper()
	_, err := result()
	if refused, is := errors.AsType[*caller.Refused](err); !is || refused.Status != status {
		t.Fatalf("the call gets %v, want %d", err, status)
	}
}

func TestSoftphonePageControlsCalls(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 5*time.Minute)
	n := startNode(t, ctx)
	bob, carol := registeredLine(t, ctx, n, "bob", demoPassword), registeredLine(t, ctx, n, "carol", demoPassword)
	command(t, ctx, n, "office", "set", "Demo", "--voice-mail=false")
	s := openSoftphone(t, ctx, n.API()+"/phone/")
	s.signIn("alice", demoPassword)
	s.Shows("Ready for calls.")

	t.Log("calls that fail")
	s.dial("nobody")
	s.Shows("There is no such name or number.")
	s.dial("*701")
	s.Shows("No call is parked there.")
	s.dial("*8")
	s.Shows("No call is ringing there.")
	command(t, ctx, n, "users", "forwarding", "alice", "--do-not-disturb")
	s.Shows("Do not disturb is on")
	command(t, ctx, n, "users", "forwarding", "alice", "--do-not-disturb=false")
	s.Shows("Ready for calls.")
	s.dial("bob")
	must(t, s.rings(bob).Reject(ctx, 486))
	s.Shows("The line is busy.")
	s.dial("102")
	s.hangsUpOn(s.rings(bob))
	result := s.isCalledBy(bob, "alice")
	s.Click("main", "Decline")
	isRefused(t, result, 486)

	t.Log("no microphone")
	s.Evaluate(`window.allowed = navigator.mediaDevices.getUserMedia;
		navigator.mediaDevices.getUserMedia = () => Promise.reject(new DOMException('', 'NotFoundError')); 0`)
	s.dial("102")
	s.Shows("No microphone is available.")
	result = s.isCalledBy(bob, "alice")
	s.Click("main", "Answer")
	s.Shows("No microphone is available.", "Incoming call")
	s.Evaluate("navigator.mediaDevices.getUserMedia = allowed; 0")
	s.Click("main", "Answer")
	c, err := result()
	must(t, err)
	s.talksWith(c)
	s.Evaluate("document.querySelector('#call-waiting').click()") // off
	isRefused(t, func() (*caller.Call, error) { return carol.Call(ctx, "alice") }, 486)

	t.Log("mute and hold")
	for _, buttons := range [][2]string{{"Mute", "Unmute"}, {"Hold", "Resume"}} {
		s.Click("main", buttons[0])
		must(t, c.AwaitNoTone(ctx, int(pageTone), 500*time.Millisecond))
		if buttons[0] == "Hold" {
			s.HearsNone(deskTone)
		}
		s.Click("main", buttons[1])
		s.talksWith(c)
	}

	t.Log("transfer")
	s.Click("main", "Transfer")
	s.fill("#transfer-to", "nobody\r")
	s.Shows("The transfer has failed. There is no such name or number.")
	s.talksWith(c)
	s.Evaluate("document.querySelector('[data-user=carol] button').click()")
	s.Press("\r")
	target := s.rings(carol)
	must(t, target.Answer(ctx))
	s.Shows("Transferred to carol.")
	must(t, target.AwaitTone(ctx, int(deskTone), 300*time.Millisecond))
	must(t, c.HangUp(ctx))

	t.Log("the keypad and the keyboard enter an access code")
	guest, err := bob.Call(ctx, "18665552637")
	must(t, err)
	must(t, guest.Press(hostCode+"#"))
	s.dial("+1 (866) 555-2637")
	s.Shows("Connected")
	s.Holds("connections.at(-1).connectionState === 'connected'")
	s.Click("main", "Keypad")
	for _, digit := range "123" {
		s.Click("*[@id='keypad']", string(digit))
	}
	s.Press("456#")
	s.talksWith(guest)
	s.Click("main", "Hang up")
	must(t, guest.HangUp(ctx))

	t.Log("voice mail")
	message, err := bob.Call(ctx, "*99101")
	must(t, err)
	must(t, message.Press("#"))
	must(t, message.AwaitNoTone(ctx, int(pageTone), 5*time.Second)) // the length of the message
	must(t, message.HangUp(ctx))
	s.Click("main", "Voice mail: 1 new")
	s.Hears(deskTone)
	s.Press("9")
	s.Holds("document.querySelector('#mailbox').textContent === 'Voice mail'")
	s.Click("main", "Hang up")

	t.Log("a reload keeps the user signed in, and signing out does not")
	s.Open(n.API() + "/phone/?again")
	s.Shows("alice · 101", "Ready for calls.")
	s.Click("main", "Sign out")
	hasPresence(t, ctx, n, "alice", "offline")
	s.Holds("!sessionStorage['conclave-phone'] && !localStorage['conclave-phone'] && !document.body.innerText.includes('carol')")
}

// The page is used with the keyboard alone, in an office with more users than it lists.
func TestSoftphonePageListsColleagues(t *testing.T) {
	testenv.Long(t)
	axe := browser.Axe(t)
	ctx := within(t, 5*time.Minute)
	n := startNode(t, ctx)
	command(t, ctx, n, "customers", "add", "Other")
	command(t, ctx, n, "accounts", "add", "other-1", "--customer", "Other", "--tariff", "Demo conferencing")
	sheet := "username,account,password,name,extension\nstranger,other-1,correct horse,Bob Stranger,102\n"
	for i := range 120 {
		sheet += fmt.Sprintf("user%03d,conf1234,correct horse,User %03d,%d\n", i, i, 2000+i)
	}
	file := filepath.Join(t.TempDir(), "users.csv")
	must(t, os.WriteFile(file, []byte(sheet), 0o600))
	command(t, ctx, n, "users", "import", file)
	command(t, ctx, n, "users", "edit", "bob", "--name", "Bob Müller-Lüdenscheidt of the Accounts Office")
	command(t, ctx, n, "users", "forwarding", "carol", "--do-not-disturb")
	bob := registeredLine(t, ctx, n, "bob", demoPassword)
	registeredLine(t, ctx, n, "carol", demoPassword)
	subscriptions := func(want float64) {
		t.Helper()
		must(t, n.AwaitMetric(ctx, "conclave_subscriptions", nil, func(got float64) bool { return got == want }))
	}

	s := openSoftphone(t, ctx, n.API()+"/phone/")
	s.Shows("Sign in to make and take calls.")
	s.looksWell(axe, "sign-in")
	s.Press("\talice\t" + demoPassword + "\r")
	s.Shows("These are the first 50.")
	s.lists("carol", "Busy · Do not disturb")
	s.lists("user047", "Offline")
	subscriptions(50 + 2) // and the user's mailbox and presence
	s.looksWell(axe, "list")
	s.fill("#search", "2119")
	s.lists("user119", "Offline")
	subscriptions(1 + 2)
	s.fill("#search", "stranger")
	s.Shows("No colleague matches.")
	s.fill("#search", "BOB")
	s.lists("bob", "Available")
	s.Holds("document.querySelectorAll('#people li').length === 1")

	s.Press("\t\r")
	c := s.isAnsweredBy(bob)
	s.Press("\t \t\t ") // mute, and the keypad
	s.Shows("Unmute", "#")
	s.looksWell(axe, "call")
	s.Press("\t\t\r")
	s.awaitEnd(c)
	result := s.isCalledBy(bob, "101")
	s.looksWell(axe, "ringing")
	s.Press("\t\r")
	c, err := result()
	must(t, err)
	s.talksWith(c)
}

func TestCallLinks(t *testing.T) {
	testenv.Long(t)
	axe := browser.Axe(t)
	ctx := within(t, 5*time.Minute)
	n := startNode(t, ctx)
	command(t, ctx, n, "numbers", "add", "+49 89 123452", "--forward", "sip:bob@conclave", "--account", "conf1234")
	command(t, ctx, n, "tariffs", "set-rate", "Demo conferencing", "0.02", "--service", "incoming")
	bob, carol := registeredLine(t, ctx, n, "bob", demoPassword), registeredLine(t, ctx, n, "carol", demoPassword)
	link := func(args ...string) string {
		return strings.TrimSpace(command(t, ctx, n, append([]string{"office", "link", "Demo"}, args...)...))
	}
	toNumber, toUser := link("+49 89 123452", "--name", "Acme sales"), link("103")
	s := openSoftphone(t, ctx, toNumber)
	visit := func(url string) {
		s.Open("about:blank")
		s.Open(url)
		s.Listen()
		s.Click("*[@id='visit']", "Call")
	}

	s.Shows("Call Acme sales")
	s.looksWell(axe, "link")
	s.Type("#visitor", "Ann\r")
	c := s.isAnsweredBy(bob)
	if !strings.Contains(c.Peer(), "Ann") || !strings.Contains(c.Peer(), "browser") {
		t.Errorf("the phone is shown %q", c.Peer())
	}
	s.looksWell(axe, "link-call")
	s.hangsUpOn(c)

	t.Log("the visitor reaches only the link's target, whatever the page dials, and cannot transfer")
	s.Open("about:blank")
	s.Open(toUser)
	s.Listen()
	s.Evaluate(`{ const call = JsSIP.UA.prototype.call;
		JsSIP.UA.prototype.call = function (_, options) { return window.session = call.call(this, 'bob', options); } }; 0`)
	s.Click("*[@id='visit']", "Call")
	c = s.isAnsweredBy(carol)
	s.Evaluate("session.refer('102').on('failed', e => { window.transfer = e.status_line.status_code; }); 0")
	s.Holds("window.transfer === 403")
	must(t, c.HangUp(ctx))
	s.Shows("Call ended.")
	await(t, ctx, "the account has paid for both calls", func() (string, bool) {
		usage := command(t, ctx, n, "xdrs", "list", "--account", "conf1234")
		return usage, strings.Count(usage, "Ann (browser)") > 0 && strings.Count(usage, "Guest (browser)") > 0
	})
	t.Log(command(t, ctx, n, "xdrs", "list", "--account", "conf1234"))

	command(t, ctx, n, "groups", "add", "Front desk", "--account", "conf1234", "--members", "bob")
	toGroup := link("front desk")
	visit(toGroup)
	s.hangsUpOn(s.isAnsweredBy(bob))
	command(t, ctx, n, "groups", "remove", "Front desk", "--yes")
	visit(toGroup)
	s.Shows("This link is incomplete, or has been revoked.")

	command(t, ctx, n, "accounts", "edit", "conf1234", "--blocked")
	visit(toUser)
	s.Shows("the account is blocked")
	command(t, ctx, n, "accounts", "edit", "conf1234", "--blocked=false")

	command(t, ctx, n, "users", "remove", "carol", "--yes")
	addUser(t, ctx, n, "carol", "conf1234")
	visit(toUser)
	s.Shows("This link is incomplete, or has been revoked.")
	command(t, ctx, n, "office", "revoke-links", "Demo")
	visit(toNumber)
	s.Shows("This link is incomplete, or has been revoked.")
	visit(link("+49 89 123452"))
	s.isAnsweredBy(bob)
}

// During a call the page loses its WebSocket, and then its node.
func TestSoftphonePageOutlivesItsNode(t *testing.T) {
	testenv.Long(t)
	node.Several(t)
	ctx := within(t, 5*time.Minute)
	c := startClusterOf(t, ctx, node.Options{HTTPS: true}, []string{"a1", "a2", "a3"})
	a1, a2, a3 := c.nodes["a1"], c.nodes["a2"], c.nodes["a3"]
	addUser(t, ctx, a1, "ann", "acme-1")
	addUser(t, ctx, a1, "bob", "acme-1")
	bob := registeredLine(t, ctx, a1, "bob", userPassword)
	door, cut := frontDoor(t, strings.TrimPrefix(a2.API(), "https://"), strings.TrimPrefix(a3.API(), "https://"))
	s := openSoftphone(t, ctx, "https://"+door+"/phone/")
	s.signIn("ann", userPassword)
	s.lists("bob", "Available")
	hasPhones(t, ctx, a1, "ann", 1)
	s.Evaluate(`window.losses = 0; new MutationObserver(() => { losses += document.querySelector('#status').textContent.includes('lost'); })
		.observe(document.querySelector('#status'), { childList: true })`)
	reconnected := func(times int) {
		t.Helper()
		s.Holds(fmt.Sprint("losses >= ", times))
		s.Hides("Reconnecting")
		s.lists("bob", "On the phone")
	}

	call := s.answers(bob, "ann")
	cut()
	reconnected(1)
	s.talksWith(call)
	must(t, call.HangUp(ctx))
	s.Shows("Call ended.")

	s.dial("bob")
	call = s.isAnsweredBy(bob)
	a2.Kill9()
	reconnected(2)
	s.talksWith(call)
	s.hangsUpOn(call)
	s.lists("bob", "Available")
	s.answers(bob, "ann")
}
