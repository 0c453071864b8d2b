package apitest

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/web/portal"
)

// openPhoneSystem serves the portal, and returns a function that opens one of its pages with a token.
func (f *fixture) openPhoneSystem(b *browser.Browser) func(token, page string) {
	mux := http.NewServeMux()
	mux.Handle("/api/", f.server.Config.Handler)
	mux.Handle(portal.Prefix, portal.Handler())
	f.server.Config.Handler = mux
	b.Open(f.server.URL + portal.Prefix)
	return func(token, page string) {
		b.Holds("document.querySelector('main h1')")
		b.Evaluate(fmt.Sprintf("sessionStorage.setItem('conclave-token', %q)", f.tokens[token]))
		b.Open("about:blank")
		b.Open(f.server.URL + portal.Prefix + "#/" + page)
	}
}

func TestPhoneSystemPagesForEachRole(t *testing.T) {
	testenv.Long(t)
	f, b, axe := newFixture(t, false), browser.Start(t), browser.Axe(t)
	open := f.openPhoneSystem(b)
	f.leaveMessage()
	f.exchanges([]exchange{
		{"customer", "POST /groups", `{"account":"account one","name":"<b>help</b>","kind":"queue","members":["bob"]}`, 201, ""},
		{"customer", "PUT /callbacks/498912345678", `{"account":"account one"}`, 200, ""},
	})
	application := "applications/" + string(f.one.application.ID)
	for page, want := range map[string]string{
		"users": "bob", "users/show/bob": "No phone is registered", "groups": "<b>help</b>", "queues": "Logged out",
		"callbacks": "+498912345678", application: "account one",
		"voicemail": "bob", "voicemail/bob": "<b>Eve</b>", "office": "Feature codes", "applications": "menu one",
	} {
		open("reader", page)
		b.Shows(want)
		b.Holds("![...document.querySelectorAll('main button')].some(b => /New|Edit|Remove|Save|Log in/.test(b.textContent))")
		name := strings.ReplaceAll(page, "/", "-")
		if !strings.Contains(page, "/") {
			page += "/of/" + string(f.one.customer.ID)
		}
		open("operator", page)
		b.Shows(want)
		for width, scheme := range map[int64]string{390: "dark", 1280: "light"} {
			b.As(width, scheme)
			for _, problem := range b.AccessibilityViolations(axe) {
				t.Errorf("%s, %d, %s: %s", page, width, scheme, problem)
			}
			b.Holds(fmt.Sprintf("document.documentElement.scrollWidth <= %d", width))
			if dir := os.Getenv("CONCLAVE_PICTURES"); dir != "" {
				f.must(os.WriteFile(filepath.Join(dir, fmt.Sprintf("phones-%s-%d.png", name, width)), b.Picture(), 0o600))
			}
		}
	}
}

func TestOperatorSetsUpPhonesInThePortal(t *testing.T) {
	testenv.Long(t)
	f, b := newFixture(t, false), browser.Start(t)
	open := f.openPhoneSystem(b)
	confirm := func(button string) {
		b.Click("dialog", button)
		b.Holds("!document.querySelector('dialog')")
	}
	open("operator", "users/new")
	b.Type("dialog [name=username]", "zoe")
	b.Type("dialog [name=account]", "account two")
	b.Click("dialog", "Add user")
	confirm("Done")
	b.Click("tbody", "zoe")
	b.Click("main//div[@class='head'][h1='zoe']", "Edit")
	b.Holds("document.querySelector('dialog details:has([name=password])').open = true")
	b.Evaluate("document.querySelector('dialog [name=username]').value = 'zoey'")
	b.Type("dialog [name=password]", "long enough")
	confirm("Save")
	b.Shows("zoey")

	open("operator", "groups/new")
	b.Type("dialog [name=customer]", "two")
	b.Click("dialog", "Continue")
	b.Type("dialog [name=name]", "desk")
	b.Click("dialog", "Add zoey")
	confirm("Add group")

	open("operator", "callbacks/of/"+string(f.two.customer.ID)+"/new")
	b.Type("dialog [name=number]", "+49 30 1234567")
	b.Type("dialog [name=pin]", "4711")
	confirm("Add")
	b.Click("tbody", "Edit")
	b.Type("dialog [name=to]", "+43 1 2345678")
	confirm("Save")

	open("operator", "applications/of/"+string(f.two.customer.ID)+"/new")
	b.Type("[name=name]", "IVR")
	b.Type("[name=url]", "wss://example.com/")
	b.Click("main", "Add application")
	b.Shows("Signing secret")
	confirm("Done")
	b.Click("main", "New secret")
	b.Click("dialog", "Generate")
	confirm("Done")
	f.exchanges([]exchange{
		{"other", "GET /groups/desk", "", 200, `"members":["zoey"]`},
		{"other", "GET /callbacks", "", 200, `"to":"4312345678","pin":true,"granted":true`},
		{"other", "GET /applications/IVR", "", 200, `"url":"wss://example.com/"`},
	})

	for _, c := range []struct{ page, gone string }{{"applications", "IVR"}, {"groups", "desk"}} {
		open("other", c.page)
		b.Click("tbody", c.gone)
		b.Click("main", "Remove")
		confirm("Remove")
		b.Shows("Removed " + c.gone)
		f.exchanges([]exchange{{"other", "GET /" + c.page + "/" + c.gone, "", 404, ""}})
	}
	open("other", "callbacks")
	b.Click("tbody", "Remove")
	confirm("Remove")
	b.Shows("Add the first phone")
}
