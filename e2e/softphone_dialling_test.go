package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/chromedp/chromedp/kb"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
)

// suggests expects the names in the open list, separated by commas.
func (s softphone) suggests(names string) {
	s.t.Helper()
	s.Holds(fmt.Sprintf("[...document.querySelectorAll('[role=option]')].map(o => o.firstChild.data).join() === %q", names))
}

// notifies expects the titles of the service worker's notifications.
func (s softphone) notifies(titles string) {
	s.t.Helper()
	s.Holds(fmt.Sprintf("navigator.serviceWorker.ready.then(r => r.getNotifications())"+
		".then(all => all.map(n => n.title).join() === %q)", titles))
}

func TestSoftphonePageDialsByName(t *testing.T) {
	testenv.Long(t)
	axe := browser.Axe(t)
	ctx := within(t, 5*time.Minute)
	n := startNode(t, ctx)
	var account struct{ CustomerID store.CustomerID }
	must(t, json.Unmarshal([]byte(command(t, ctx, n, "accounts", "add", "new", "--customer", "Demo", "--tariff", "Demo conferencing",
		"-o", "json")), &account))
	suffix := store.UsernameSuffix(account.CustomerID)
	file := filepath.Join(t.TempDir(), "users.csv")
	sheet := "username,account,password,name,extension\nrita" + suffix + ",conf1234,correct horse,Rita Özil,1020\n"
	must(t, os.WriteFile(file, []byte(sheet), 0o600))
	command(t, ctx, n, "users", "import", file)
	command(t, ctx, n, "contacts", "add", "Dora <b>Díaz", "--customer", "Demo", "--number", "+4989123456", "--mobile", "+491701234567")
	bob, rita := registeredLine(t, ctx, n, "bob", demoPassword), registeredLine(t, ctx, n, "rita"+suffix, "correct horse")
	s := openSoftphone(t, ctx, n.API()+"/phone/")
	s.signIn("alice", demoPassword)
	s.Shows("Rita Özil")

	for _, typed := range []string{"rita", "Rita", " rita  ozil ", "rita" + suffix, "zil" + kb.ArrowDown} {
		s.dial(typed)
		s.hangsUpOn(s.rings(rita))
	}

	t.Log("a number is dialled as it is typed, whatever is suggested")
	s.fill("#number", "102")
	s.suggests("bob,Rita Özil")
	s.Press(kb.ArrowUp)
	s.looksWell(axe, "suggestions")
	s.Press(kb.Escape + "\r")
	s.hangsUpOn(s.rings(bob))

	t.Log("the dial pad replaces the last number")
	for _, key := range []string{"1", "0", "2", "0", "#"} {
		s.Click("*[@id='dial-pad']", key)
	}
	s.Evaluate("document.querySelector('#dial-erase').click()")
	s.Press("\r")
	s.hangsUpOn(s.rings(rita))

	t.Log("a contact has two numbers, and a refusal says who can help")
	command(t, ctx, n, "accounts", "edit", "conf1234", "--calls-to", "+1")
	command(t, ctx, n, "users", "edit", "alice", "--calls-out")
	s.dial("dora <b>diaz")
	s.Shows("Several entries have this name.", "Mobile +491701234567")
	s.Press(kb.ArrowDown + "\r")
	s.Shows("Your account may not call this destination.")
	command(t, ctx, n, "users", "edit", "alice", "--calls-out=false")
	s.Click("main", "Contacts")
	s.looksWell(axe, "contacts")
	s.Evaluate("document.querySelector('#contacts button').click()")
	s.Shows("You may not call outside numbers.")

	t.Log("a colleague is shown by name and extension, and takes a transfer")
	c := s.answers(rita, "101")
	s.Holds("document.querySelector('#address').textContent === '1020'")
	s.Hides(suffix)
	s.hangsUpOn(c)
	s.answers(bob, "101")
	s.Click("main", "Transfer")
	s.fill("#transfer-to", "ri")
	s.suggests("Rita Özil")
	s.Press(kb.ArrowDown + "\r\r")
	must(t, s.rings(rita).Answer(ctx))
	s.Shows("Transferred to Rita Özil.")
}

func TestSoftphonePageAsAnApp(t *testing.T) {
	testenv.Long(t)
	axe := browser.Axe(t)
	ctx := within(t, 5*time.Minute)
	n := startNode(t, ctx)
	command(t, ctx, n, "office", "set", "Demo", "--allow-recording")
	command(t, ctx, n, "branding", "set", "--name", "Acme Tel")
	bob := registeredLine(t, ctx, n, "bob", demoPassword)
	s := openSoftphone(t, ctx, n.API()+"/phone/")
	s.signIn("alice", demoPassword)
	s.Shows("Ready for calls.", "Turn on notifications")
	if reasons := s.InstallabilityErrors(); len(reasons) > 0 {
		t.Errorf("Chromium would not install the page: %v", reasons)
	}
	s.Holds("fetch(document.querySelector('[rel=manifest]').href).then(r => r.json()).then(manifest => manifest.name === 'Acme Tel')")

	t.Log("a notification lasts as long as the ringing")
	s.Allow("notifications")
	s.notifies("")
	s.Evaluate("document.hasFocus = () => false; 0")
	result := s.isCalledBy(bob, "101")
	s.notifies("Incoming call from bob")
	s.Click("main", "Answer")
	c, err := result()
	must(t, err)
	s.notifies("")

	t.Log("a recorded call goes on in another language")
	s.Click("main", "Record")
	s.Shows("This call is being recorded.")
	s.Evaluate("Object.assign(document.querySelector('#language'), { value: 'de' }).dispatchEvent(new Event('change'))")
	s.Shows("Verbunden", "Dieses Gespräch wird aufgezeichnet.")
	s.lists("bob", "Im Gespräch")
	s.talksWith(c)
	s.looksWell(axe, "recording")
	s.Click("main", "Aufzeichnung beenden")
	s.Hides("wird aufgezeichnet")
	s.Click("main", "Auflegen")
	s.awaitEnd(c)
	s.Reload()
	s.Shows("Bereit für Anrufe.")
	s.dial("*701")
	s.Shows("Dort ist kein Anruf geparkt.")
}
