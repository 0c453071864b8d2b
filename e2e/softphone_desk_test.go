package e2e

import (
	"fmt"
	"net/http"
	"os/exec"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

func (s softphone) isHeardBy(c *caller.Call) {
	s.t.Helper()
	must(s.t, c.AwaitTone(s.ctx, int(pageTone), 300*time.Millisecond))
}

func (s softphone) isUnheardBy(c *caller.Call) {
	s.t.Helper()
	must(s.t, c.AwaitNoTone(s.ctx, int(pageTone), 500*time.Millisecond))
}

// connects completes an attended transfer, and then ends the call that it has made.
func (s softphone) connects(button string, held, target *caller.Call, name string) {
	s.t.Helper()
	s.Click("main", button)
	s.Shows("Transferred to "+name, "Ready for calls.")
	must(s.t, held.AwaitTone(s.ctx, int(deskTone), 300*time.Millisecond))
	must(s.t, held.HangUp(s.ctx))
	s.awaitEnd(target)
}

func TestSoftphonePageHasTwoCalls(t *testing.T) {
	testenv.Long(t)
	axe := browser.Axe(t)
	ctx := within(t, 3*time.Minute)
	n := startNode(t, ctx)
	command(t, ctx, n, "users", "edit", "carol", "--name", "Carol <i>Clark")
	command(t, ctx, n, "office", "set", "Demo", "--voice-mail=false")
	bob, carol := registeredLine(t, ctx, n, "bob", demoPassword), registeredLine(t, ctx, n, "carol", demoPassword)
	s := openSoftphone(t, ctx, n.API()+"/phone/")
	s.signIn("alice", demoPassword)
	s.Shows("Ready for calls.")

	t.Log("a second caller waits")
	first := s.answers(bob, "alice")
	result := s.isCalledBy(carol, "alice")
	s.talksWith(first)
	s.looksWell(axe, "waiting")
	s.Click("main", "Hold and answer")
	second, err := result()
	must(t, err)
	s.talksWith(second)
	s.isUnheardBy(first)
	isRefused(t, func() (*caller.Call, error) { return bob.Call(ctx, "alice") }, 486)

	t.Log("a mute outlasts a swap")
	s.Click("main", "Mute")
	s.Click("main", "Swap")
	s.Hears(deskTone)
	s.isUnheardBy(first)
	s.Click("main", "Unmute")
	s.talksWith(first)
	s.isUnheardBy(second)
	s.connects("Connect the callers", second, first, "bob")

	t.Log("the switchboard answers")
	result = s.isCalledBy(bob, "alice")
	var ringing string
	await(t, ctx, "the page's call can be answered", func() (string, bool) {
		var calls []v1.LiveCall
		must(t, n.Read(ctx, &calls, "calls", "live"))
		if i := slices.IndexFunc(calls, func(c v1.LiveCall) bool { return c.Answerable }); i >= 0 {
			ringing = calls[i].ID
		}
		return fmt.Sprint(calls), ringing != ""
	})
	command(t, ctx, n, "calls", "answer", ringing)
	first, err = result()
	must(t, err)
	s.isHeardBy(first) // the test now listens to the page's chime

	t.Log("the microphone is unplugged")
	s.Evaluate(`import(document.querySelector('[src$="main.js"]').src.replace('main.js', 'headset.js'))
		.then(({ devices }) => devices.microphone.track.dispatchEvent(new Event('ended')))`)
	s.Shows("The microphone was disconnected")
	s.isUnheardBy(first)
	s.Click("main", "Unmute")
	s.isHeardBy(first)

	t.Log("the user asks before a transfer")
	s.Click("main", "Transfer")
	s.fill("#transfer-to", "103")
	s.Click("main", "Ask first")
	s.Holds(`document.querySelector('#peer').textContent === 'Carol <i>Clark'`)
	second = s.isAnsweredBy(carol)
	s.isUnheardBy(first)
	s.connects("Complete transfer", first, second, "Carol <i>Clark")
	s.Click("main", "History")
	s.Holds(`document.querySelector('#entries .name')?.textContent.startsWith('Carol <i>ClarkOutgoing')`)
	s.looksWell(axe, "history")
}

func TestSoftphonePageSharesThePortalsSession(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 3*time.Minute)
	n := startNode(t, ctx)
	bob := registeredLine(t, ctx, n, "bob", demoPassword)
	s := openSoftphone(t, ctx, n.API()+"/phone/")
	s.signIn("alice", demoPassword)
	s.Click("main", "Messages")
	s.Shows("No voice messages.")
	s.Evaluate("sessionStorage.clear()") // only the session is left
	s.Open(n.API() + "/console/#/my-phone")
	s.Shows("Open the browser phone")

	s.Open(n.API() + "/phone/")
	s.Listen()
	s.lists("bob", "Available")
	s.dial("102")
	s.hangsUpOn(s.isAnsweredBy(bob))
	s.hangsUpOn(s.answers(bob, "alice"))

	s.Holds("fetch('/api/v1/session', { method: 'DELETE' }).then(response => response.ok)")
	s.dial("102")
	s.Shows("You have been signed out.", "SIP password")
}

func TestAMembersSoftphoneNeedsNoDatabase(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 3*time.Minute)
	dsn := postgres.Start(t)
	proxy := postgres.NewProxy(t, dsn)
	out, err := exec.CommandContext(ctx, node.Program(t), "init", "--store", dsn).Output()
	must(t, err)
	n := node.Start(t, node.Options{Command: []string{"run"}, Flags: flags{"--store", proxy.DSN(), "--node", "m1"},
		Token: regexp.MustCompile(`cv_\w+`).FindString(string(out))})
	must(t, n.WaitReady(ctx))
	provisionNode(t, ctx, n)
	addUser(t, ctx, n, "ann", "acme-1")
	addUser(t, ctx, n, "bob", "acme-1")
	bob := registeredLine(t, ctx, n, "bob", userPassword)
	var customers []v1.Customer
	must(t, n.Read(ctx, &customers, "customers", "list"))
	const login = `"email":"ann@example.com","password":"purple staple battery"`
	member := fmt.Sprintf(`{%s,"role":"member","sipUser":"ann","customerId":%q}`, login, customers[0].ID)
	if status, text := postAPI(t, ctx, n, "/people", "", member); status != http.StatusCreated {
		t.Fatal(text)
	}
	s := openSoftphone(t, ctx, n.API()+"/phone/")
	s.Holds(`fetch('/api/v1/session', { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{` + login + `}' })
		.then(response => response.ok)`)
	changed := time.Now()
	must(t, n.AwaitMetric(ctx, "conclave_copy_age_seconds", nil, func(age float64) bool { return age+1 < time.Since(changed).Seconds() }))

	proxy.Cut()
	s.Open(n.API() + "/phone/?again")
	s.Listen()
	s.Shows("Ready for calls.")
	s.dial("bob")
	s.hangsUpOn(s.isAnsweredBy(bob))
	s.Click("main", "History")
	s.Shows("You can still make and take calls.")

	proxy.Heal()
	await(t, ctx, "the member is removed", func() (string, bool) {
		out, err := n.Command(ctx, "people", "remove", "ann@example.com")
		return fmt.Sprint(out, err), err == nil
	})
	s.dial("bob")
	s.Shows("You have been signed out.", "SIP password")
}

func TestSoftphonePageInFirefox(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 3*time.Minute)
	f, n := browser.StartFirefox(t, pageTone), startNode(t, ctx)
	f.Open(n.API() + "/phone/")
	f.Listen()
	f.Evaluate("user.value = 'alice'; password.value = '" + demoPassword + "'")
	f.Click("#sign-in button")
	f.Shows("Ready for calls.")
	var calls []*caller.Call
	for _, user := range []string{"bob", "carol"} {
		line := registeredLine(t, ctx, n, user, demoPassword)
		f.Evaluate("number.value = '" + user + "'")
		f.Click("#dial-now")
		c, err := line.Ringing(ctx)
		must(t, err)
		must(t, c.Answer(ctx))
		must(t, c.AwaitTone(ctx, int(pageTone), 300*time.Millisecond))
		calls = append(calls, c)
	}
	f.Click("#swap")
	must(t, calls[1].AwaitNoTone(ctx, int(pageTone), 500*time.Millisecond))
	must(t, calls[0].AwaitTone(ctx, int(pageTone), 300*time.Millisecond))
	f.HearsSound()
}
