package e2e

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
)

// switchboardPage is a browser that shows the portal's switchboard.
type switchboardPage struct {
	*browser.Browser
	reception
}

func (p switchboardPage) picture(name string) {
	if dir := os.Getenv("CONCLAVE_PICTURES"); dir != "" {
		must(p.T, os.WriteFile(filepath.Join(dir, "switchboard-"+name+".png"), p.Picture(), 0o600))
	}
}

func (p switchboardPage) lists(user, status string) {
	p.Helper()
	p.Holds(fmt.Sprintf("document.querySelector('[data-user=%s] small')?.textContent.endsWith(%q)", user, status))
}

// listsRecent waits until the recent calls match a regular expression.
func (p switchboardPage) listsRecent(pattern string) {
	p.Helper()
	p.Holds(fmt.Sprintf("[...document.querySelectorAll('.panel')].some(e => /^Recent calls.*%s/s.test(e.innerText))", pattern))
}

// press clicks a button of the call, or of the waiting caller, whose text contains about.
func (p switchboardPage) press(about, button string) {
	p.Helper()
	p.Click(fmt.Sprintf("li[contains(., %q)]", about), button)
}

// pick chooses a target in the open dialog, and waits until the command is accepted.
func (p switchboardPage) pick(target string) {
	p.Helper()
	p.Type("dialog [name=to]", target+"\r")
	p.Holds("!document.querySelector('dialog')")
}

func (p switchboardPage) answer(line *caller.Line) *caller.Call {
	p.Helper()
	c, err := line.Ringing(p.ctx)
	must(p.T, err)
	must(p.T, c.Answer(p.ctx))
	return c
}

// callFrom dials the office. answered waits for the caller's side.
func (p switchboardPage) callFrom(from, number string, at *node.Node) (answered func() *caller.Call) {
	var c *caller.Call
	phone, result := p.phone(), make(chan error, 1)
	go func() {
		var err error
		c, err = phone.Call(p.ctx, caller.Dial{To: netip.MustParseAddrPort(at.SIP()), Number: number, From: from, Tone: parkTones["outside"]})
		result <- err
	}()
	return func() *caller.Call { must(p.T, <-result); return c }
}

// A receptionist handles calls in Chromium. The page's node is killed in between, and the page continues at another one with its cursor.
func TestSwitchboardPageOutlivesItsNode(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 8*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"})
	phones, first, second := c.nodes["a1"], c.nodes["a2"], c.nodes["a3"]
	const queueNumber = "4989555200"
	r := newReception(t, ctx, phones, "acme-1")
	addUser(t, ctx, phones, "dan", "acme-1")
	for user, flags := range map[string][]string{"bob": {"Bob Baker", "101"}, "cat": {"Cat <b>Chen", "102"}, "dan": {"Dan Diaz", "103"}} {
		command(t, ctx, phones, "users", "edit", user, "--name", flags[0], "--extension", flags[1])
	}
	command(t, ctx, phones, "groups", "add", "support", "--account", "acme-1", "--extension", "200",
		"--kind", "queue", "--members", "cat,dan")
	command(t, ctx, phones, "numbers", "add", queueNumber, "--forward", "sip:200@conclave", "--account", "acme-1")
	command(t, ctx, phones, "people", "add", "anna@example.com", "--name", "Anna", "--role", "customer", "--customer", "Acme")
	var invited struct{ Link string }
	must(t, phones.Read(ctx, &invited, "people", "invite", "anna@example.com"))
	door, _ := frontDoor(t, first.API(), second.API())
	p := switchboardPage{browser.Start(t), r}
	p.As(1440, "light")
	p.Open("http://" + door + invited.Link[strings.Index(invited.Link, "/console/"):])
	p.Type("[name=password]", "four words are enough")
	p.Click("form", "Continue")
	p.Click("nav", "Switchboard")
	p.Shows("Live", "No calls at the moment.", "Cat <b>Chen", "Nobody waiting")
	p.lists("bob", "Offline")
	bob, err := r.phone().Register(ctx, caller.Account{
		Server: netip.MustParseAddrPort(phones.SIP()), User: "bob", Password: userPassword, Tone: parkTones["bob"], Talks: true,
	})
	must(t, err)
	cat := r.register("cat", phones)
	p.lists("bob", "Available")
	p.Type("[name=phone]", "Bob")
	p.Shows("New call")

	t.Log("a call is redirected while it rings, held, transferred, and answered from the page")
	answered := p.callFrom("49301110001", receptionNumber, phones)
	p.Shows("+49301110001", "Ringing Bob Baker", "Answer")
	p.picture("ringing")
	unanswered, err := bob.Ringing(ctx)
	must(t, err)
	p.press("+49301110001", "Redirect")
	p.Shows("Redirect +49301110001")
	p.picture("dialog")
	p.pick("102")
	<-unanswered.Done()
	atCat := p.answer(cat)
	outside := answered()
	r.hears(outside, "cat")
	p.Shows("Talking to Cat <b>Chen")
	p.lists("cat", "On the phone")
	p.press("+49301110001", "Hold")
	r.hears(outside, "music")
	p.press("+49301110001", "Resume")
	r.hears(outside, "cat")
	p.press("+49301110001", "Transfer")
	p.pick("Bob Baker")
	atBob, err := bob.Ringing(ctx)
	must(t, err)
	p.press("+49301110001", "Answer")
	<-atCat.Done()
	r.hears(outside, "bob")
	p.Shows("Talking to Bob Baker")

	t.Log("two callers wait in the queue")
	impatient := p.callFrom("49301110002", queueNumber, phones)()
	patient := p.callFrom("49301110003", queueNumber, phones)()
	p.Shows("2 waiting", "+49301110002", "+49301110003")
	p.picture("talking")

	t.Log("the page's node is killed; before the page can reconnect, a caller gives up and the receptionist holds a call")
	p.Evaluate(`window.Connected = WebSocket; window.WebSocket = class { static OPEN = 1; close() {} }; 0`)
	first.Kill9()
	p.Shows("Reconnecting")
	must(t, impatient.HangUp(ctx))
	r.awaitWaiting(phones, "support", 1)
	p.press("+49301110001", "Hold")
	p.picture("reconnecting")
	p.Evaluate(`window.WebSocket = Connected; 0`)
	p.Shows("Live", "1 waiting", "On hold")
	p.listsRecent(`\+49301110002`) // only the cursor can bring this event
	r.hears(outside, "music")
	p.press("+49301110001", "Resume")

	t.Log("the call becomes a conference")
	p.press("+49301110001", "Add person")
	p.pick("cat")
	atCat = p.answer(cat)
	r.hears(atCat, "outside")
	r.hears(atBob, "cat")
	p.Shows("Conference", "3 participants")
	p.Click(`li[@class="line" and contains(., "+49301110001")]`, "Mute")
	p.Shows("Muted")
	must(t, atCat.AwaitNoTone(ctx, parkTones["outside"], 300*time.Millisecond))
	axe := browser.Axe(t)
	for _, look := range []struct {
		width  int64
		scheme string
	}{{390, "dark"}, {1440, "light"}} {
		p.As(look.width, look.scheme)
		p.picture("conference-" + look.scheme)
		p.Holds("document.documentElement.scrollWidth <= innerWidth")
		for _, complaint := range p.AccessibilityViolations(axe) {
			t.Errorf("%s: %s", look.scheme, complaint)
		}
	}
	p.Click("main", "End conference")
	p.Click("dialog", "End")
	for _, call := range []*caller.Call{outside, atBob, atCat} {
		<-call.Done()
	}
	p.listsRecent(`\+49301110001\n[^\n]*\n\d+ (s|min)`)

	t.Log("the waiting caller is taken out of the queue, and put back")
	p.press("+49301110003", "Transfer")
	p.pick("101")
	p.answer(bob)
	r.hears(patient, "bob")
	p.Shows("Nobody waiting", "Talking to Bob Baker")
	p.press("+49301110003", "Transfer")
	p.Click("dialog", "Ssupport200 · Queue")
	p.Shows("1 waiting", "No calls at the moment.")

	t.Log("an agent logs in and gets the waiting caller, who is then parked")
	p.Click("main", "Cat <b>Chen logged out")
	p.answer(cat)
	r.hears(patient, "cat")
	p.Shows("Nobody waiting", "Talking to Cat <b>Chen")
	p.press("+49301110003", "Park")
	p.Shows("Parked in slot 1")
	r.hears(patient, "music")
	p.press("Parked in slot 1", "Hang up")
	<-patient.Done()
	p.Shows("No calls at the moment.")

	t.Log("the receptionist calls a colleague")
	p.Click(`li[@data-user="cat"]`, "Call")
	atBob = p.answer(bob)
	r.hears(p.answer(cat), "bob")
	p.Shows("Talking to Bob Baker")
	p.Click("main", "Hang up")
	<-atBob.Done()

	t.Log("a read-only token, which the browser passes as a subprotocol, sees no buttons")
	var token struct{ Secret string }
	must(t, phones.Read(ctx, &token, "tokens", "add", "wallboard", "--role", "readonly", "--customer", "Acme"))
	p.Click("nav", "Sign out")
	p.Click("form", "Use an API token")
	p.Type("#token", token.Secret+"\r")
	p.Click("nav", "Switchboard")
	p.Shows("Live", "Nobody waiting", "Dan Diaz")
	p.Holds("!document.querySelector('main button')")
	p.Click("nav", "Home")
	must(t, second.AwaitMetric(ctx, "conclave_event_readers", nil, func(n float64) bool { return n == 0 }))
}

func (r reception) awaitWaiting(n *node.Node, group string, callers int) {
	r.Helper()
	await(r.T, r.ctx, "the queue's length", func() (shown struct{ Status v1.GroupStatus }, _ bool) {
		must(r.T, n.Read(r.ctx, &shown, "groups", "show", group))
		return shown, len(shown.Status.Waiting) == callers
	})
}
