package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// officeAdmin is a person of the customer Acme, signed in to the portal.
type officeAdmin struct {
	*browser.Browser
	t   *testing.T
	ctx context.Context
	axe string
}

func signInOfficeAdmin(t *testing.T, ctx context.Context, n *node.Node) officeAdmin {
	command(t, ctx, n, "people", "add", "anna@example.com", "--name", "Anna", "--role", "customer", "--customer", "Acme")
	var invited struct{ Link string }
	must(t, n.Read(ctx, &invited, "people", "invite", "anna@example.com"))
	a := officeAdmin{browser.Start(t), t, ctx, browser.Axe(t)}
	a.As(1280, "light")
	a.Open(invited.Link)
	a.Type("[name=password]", "four words are enough")
	a.Click("form", "Continue")
	a.Shows("Balance")
	return a
}

// inspect checks the page with axe-core on a phone and a desktop. CONCLAVE_PICTURES=DIR keeps pictures of it.
func (a officeAdmin) inspect(name string) {
	a.t.Helper()
	for _, width := range []int64{390, 1280} {
		for _, scheme := range []string{"dark", "light"} {
			a.inspectAs(name, width, scheme)
		}
	}
}

func (a officeAdmin) inspectAs(name string, width int64, scheme string) {
	a.t.Helper()
	a.As(width, scheme)
	a.Holds("!document.getAnimations().length")
	for _, problem := range a.AccessibilityViolations(a.axe) {
		a.t.Errorf("%s, %d, %s: %s", name, width, scheme, problem)
	}
	a.Holds(fmt.Sprintf("document.documentElement.scrollWidth <= %d", width))
	if dir := os.Getenv("CONCLAVE_PICTURES"); dir != "" {
		must(a.t, os.WriteFile(filepath.Join(dir, fmt.Sprintf("office-%s-%d-%s.png", name, width, scheme)), a.Picture(), 0o600))
	}
}

// confirm presses a dialog's button, and waits until it has closed.
func (a officeAdmin) confirm(button string) {
	a.t.Helper()
	a.Click("dialog", button)
	a.Holds("!document.querySelector('dialog')")
}

func (a officeAdmin) shownOnce(label string) string {
	return a.Read(fmt.Sprintf("dialog [data-label=%q]", label))
}

// configurePhone enters what the dialog shows into a phone that speaks the nth tone.
func (a officeAdmin) configurePhone(nth int) *baresip.Phone {
	a.t.Helper()
	user := a.shownOnce("Username")
	p := baresip.Start(a.t, baresip.Options{
		Name: user, Username: user, Password: a.shownOnce("Password"), Registrar: a.shownOnce("SIP server"), Tone: tone.Caller(nth),
	})
	must(a.t, p.AwaitRegistered(a.ctx))
	a.confirm("Done")
	return p
}

func (a officeAdmin) setGroupType(kindAndStrategy string) {
	a.t.Helper()
	a.Click("main", "Edit")
	a.Shows("If nobody answers, forward to")
	a.Evaluate(fmt.Sprintf("document.querySelector('dialog [name=type]').value = %q", kindAndStrategy))
}

func TestOfficeIsSetUpInThePortal(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 10*time.Minute)
	n := startRun(t, ctx)
	a := signInOfficeAdmin(t, ctx, n)

	t.Log("the customer adds three phones")
	a.Click("nav", "Employees")
	a.Shows("Add the first employee")
	var phones []*baresip.Phone
	for i, name := range []string{"Ann <b>Lee</b>", "Bob Miller", "Cat Jones"} {
		a.Click("main", "New phone or PBX")
		a.Type("dialog [name=name]", name)
		a.Type("dialog [name=username]", strings.ToLower(name[:3]))
		a.Type("dialog [name=extension]", fmt.Sprint(101+i))
		if i == 0 {
			a.inspect("user-form")
		}
		a.Click("dialog", "Add user")
		a.Shows("not shown again")
		if i == 0 {
			a.inspect("phone-settings")
		}
		phones = append(phones, a.configurePhone(i+1))
	}
	a.Holds("document.querySelectorAll('tbody .on').length === 3")
	a.inspect("users")

	t.Log("a ring group rings all three for a visitor with a call link")
	a.Click("nav", "Groups and queues")
	a.Click("main", "New group")
	a.Type("dialog [name=name]", "Reception")
	a.Type("dialog [name=extension]", "100")
	a.Click("dialog", "Add Ann <b>Lee</b> (101)")
	a.Click("dialog", "Add Bob Miller (102)")
	a.inspect("group-form")
	a.Type("dialog [name=memberSearch]", "103\r")
	a.Holds("document.querySelectorAll('.members li').length === 3")
	a.confirm("Add group")
	a.Shows("Ring group: all at once", "Cat Jones (103)")
	a.Click("main", "Call link")
	a.Click("dialog", "Create link")
	visitor := openSoftphone(t, ctx, a.shownOnce("Link"))
	a.confirm("Done")
	visitor.Listen()
	visitor.Click("*[@id='visit']", "Call")
	rings(t, ctx, phones...)
	must(t, phones[1].Accept(ctx))
	visitor.Hears(tone.Caller(2))
	a.Shows("On a call")
	must(t, phones[1].Hangup(ctx))
	for _, p := range phones {
		_, err := p.Closed(ctx)
		must(t, err)
	}

	t.Log("as a queue, it shows an outside caller on the wallboard, until an agent is logged in")
	a.setGroupType("queue longest-idle")
	a.Evaluate("document.querySelector('dialog [name=logIn]').click(); document.querySelector('dialog details').open = true")
	a.Type("dialog [name=wrapUpSeconds]", "1")
	a.confirm("Save")
	a.Shows("No caller is waiting", "Logged out")
	command(t, ctx, n, "numbers", "add", "4989777", "--forward", "sip:100@conclave", "--account", "conf1234")
	outside := phone(t, 0, baresip.Options{})
	must(t, outside.Call(ctx, "4989777", n.SIP()))
	a.Shows("caller0")
	a.inspect("queue")
	a.Click("nav", "Groups and queues")
	a.Click("main", "Wallboard")
	a.Shows("caller0", "no agent is logged in")
	a.inspect("wallboard")
	a.Click("main//li[3]", "Log in")
	rings(t, ctx, phones[2])
	must(t, phones[2].Accept(ctx))
	must(t, outside.Hears(ctx, tone.Caller(3), 500*time.Millisecond))
	a.Hides("caller0")
	must(t, outside.Hangup(ctx))

	t.Log("a new password registers a phone, and a removed user leaves the group")
	a.Click("nav", "Employees")
	a.Click("tbody", "Bob Miller")
	a.Shows("baresip")
	a.inspect("user")
	a.Click("main", "Reset SIP password")
	a.Click("dialog", "Reset password")
	a.configurePhone(4)
	a.Click("main", "Remove")
	a.confirm("Remove")
	a.Holds("document.querySelectorAll('tbody .on').length === 2")
	a.Click("nav", "Groups and queues")
	a.Click("tbody", "Reception")
	a.Holds("document.querySelectorAll('.agent-rows li').length === 2")
	a.setGroupType("ring order")
	a.Click("dialog//li[2]", "Up")
	a.confirm("Save")
	a.Shows("Hunt group: in order")
	a.Holds("document.querySelector('.agent-rows li').textContent.startsWith('Cat Jones')")
}

func TestScriptIsWrittenInThePortal(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 10*time.Minute)
	n := startRun(t, ctx)
	a := signInOfficeAdmin(t, ctx, n)

	t.Log("a ready-made script is saved with a warning, for the node has no text-to-speech")
	a.Click("nav", "Applications")
	a.Shows("Offers a menu during office hours")
	a.inspect("applications")
	a.Evaluate("document.querySelector('.examples .card').click()")
	a.Shows("Line 14", "text-to-speech is not set up")
	a.Type("[name=name]", "Menu <i>")
	a.Type("[name=variables]", "company = Acme")
	a.Click("main", "Add application")
	a.Shows("Saved, with a warning", "Menu <i>", "New secret")
	a.Click("*[@id='toasts']", "Close")

	t.Log("errors are marked by line, and prevent saving")
	a.Evaluate("document.querySelector('[name=script]').value = ''")
	a.Type("[name=script]", "hooks:\r  /:\r    - {verb: sing}\r    - {verb: redirect, actionHook: /next}\r")
	a.Shows(`unknown verb "sing"`, "there is no hook /next", `no variable "company"`)
	a.Holds("[...document.querySelectorAll('.gutter .error')].map(line => line.textContent).join() === '3,4'")
	a.inspect("script")
	a.Click("main", "Save")
	a.Shows("Not saved")
	a.Click("*[@id='toasts']", "Close")
	a.Evaluate("for (const name of ['script', 'variables']) document.querySelector(`[name=${name}]`).value = ''")
	a.Type("[name=script]", "hooks: {/: [{verb: enqueue, name: support}]}")
	a.Shows("No errors.")
	a.Click("main", "Save")
	a.Shows("Saved.")

	t.Log("the wallboard gives the script's waiting caller to a phone")
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.02", "--service", "incoming")
	command(t, ctx, n, "numbers", "add", "4989777", "--application", "Menu <i>")
	addUser(t, ctx, n, "bob", "conf1234")
	bob, outside := deskPhone(t, ctx, 1, "bob", n.SIP(), baresip.Options{}), phone(t, 0, baresip.Options{})
	must(t, outside.Call(ctx, "4989777", n.SIP()))
	a.Click("nav", "Groups and queues")
	a.Click("main", "Wallboard")
	a.Click("main", "Take next caller")
	a.Type("dialog [name=user]", "bob")
	a.confirm("Connect")
	rings(t, ctx, bob)
	must(t, bob.Accept(ctx))
	must(t, outside.Hears(ctx, tone.Caller(1), 500*time.Millisecond))

	t.Log("the command line checks a script too")
	file := filepath.Join(t.TempDir(), "menu.yaml")
	must(t, os.WriteFile(file, []byte("hooks:\n  /:\n    - {verb: say, text: Hello}\n    - {verb: sing}\n"), 0o600))
	out, err := n.Command(ctx, "applications", "check", file)
	if err == nil || !strings.Contains(out, "menu.yaml:4: error: unknown verb") || !strings.Contains(out, "menu.yaml:3: warning:") {
		t.Errorf("%s%v", out, err)
	}
}
