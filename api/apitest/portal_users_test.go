package apitest

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/web/portal"
)

// A customer grants a SIP user outside calls in the portal, and the operator takes the right away again.
func TestPortalEditsSIPUsers(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	mux := http.NewServeMux()
	mux.Handle("/api/", f.server.Config.Handler)
	mux.Handle(portal.Prefix, portal.Handler())
	f.server.Config.Handler = mux
	f.ask("operator", http.MethodPut, "/api/v1/sip-users/bob",
		`{"account":"account one","password":"long enough","callsOut":false,"name":"Bob Miller"}`)
	b := browser.Start(t)
	for _, c := range []struct {
		token, page, button string
		callsOut            bool
	}{{"customer", "users/show/bob", "Phone settings", true}, {"operator", "users", "Edit", false}} {
		b.Open(f.server.URL + portal.Prefix)
		b.Holds("document.querySelector('main h1')")
		b.Evaluate(fmt.Sprintf("sessionStorage.setItem('conclave-token', %q)", f.tokens[c.token]))
		b.Open("about:blank")
		b.Open(f.server.URL + portal.Prefix + "#/" + c.page)
		b.Shows("Bob Miller")
		b.Click("main", c.button)
		b.Shows("May dial outside numbers")
		b.Evaluate("document.querySelector('[name=callsOut]').click()")
		b.Click("dialog", "Save")
		b.Shows("Saved.")
		if u, err := f.store.SIPUser(t.Context(), "conclave", "bob"); err != nil || u.CallsOut != c.callsOut || u.Name != "Bob Miller" {
			t.Errorf("after the %s's edit: %+v, %v", c.token, u, err)
		}
	}
}

// A customer sets up its office in the portal.
func TestPortalSetsUpAnOffice(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	mux := http.NewServeMux()
	mux.Handle("/api/", f.server.Config.Handler)
	mux.Handle(portal.Prefix, portal.Handler())
	f.server.Config.Handler = mux
	f.exchanges([]exchange{{"operator", "PUT /sip-users/bob", `{` + loginOfOne + `}`, 200, ""}})
	b := browser.Start(t)
	open := func(token, page string) {
		b.Open(f.server.URL + portal.Prefix)
		b.Holds("document.querySelector('main h1')")
		b.Evaluate(fmt.Sprintf("sessionStorage.setItem('conclave-token', %q)", f.tokens[token]))
		b.Open("about:blank")
		b.Open(f.server.URL + portal.Prefix + "#/" + page)
	}
	fill := func(where, button, field, text string) {
		b.Click(where, button)
		b.Type("dialog [name="+field+"]", text)
		b.Click("dialog", "Save")
		b.Holds("!document.querySelector('dialog')")
	}
	open("customer", "users")
	b.Click("tbody", "bob")
	fill("main", "Edit", "extension", "102")
	b.Shows("102")
	fill("main", "Edit forwarding", "busy", "4989123456")
	fill("main", "Edit speed dials", "speedDials", "7 = 103")
	b.Click("main", "← Employees")
	b.Click("main", "Office settings")
	b.Shows("Office settings of one")
	fill("main", "Edit speed dials", "speedDials", "1 = carol")
	b.Shows("carol")
	fill("main", "Change", "code", "*60")
	b.Shows("*60 and a digit")
	open("operator", "office")
	b.Click("main", "Choose a customer")
	b.Type("dialog [name=customer]", "one")
	b.Click("dialog", "Show")
	b.Shows("*60 and a digit")
	f.exchanges([]exchange{
		{"reader", "GET /sip-users/bob/forwarding", "", 200, `"busy":"+4989123456"`},
		{"reader", "GET /sip-users/bob/speed-dials", "", 200, `{"7":"103"}`},
	})
}
