package apitest

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
)

// dialogUser fills in the portal's dialogs.
type dialogUser struct{ *browser.Browser }

func (b dialogUser) visit(page string) { b.Evaluate(fmt.Sprintf("location.hash = %q", "#/"+page)) }

// fill sets fields, given as pairs of name and value. A checkbox's value is "on" or "off".
func (b dialogUser) fill(pairs ...string) {
	for i := 0; i < len(pairs); i += 2 {
		field := fmt.Sprintf("document.querySelector('dialog [name=%s]')", pairs[i])
		b.Holds(field)
		b.Evaluate(fmt.Sprintf(`((f, value) => {
			if (f.type === 'checkbox') f.checked = value === 'on'; else f.value = value;
			f.dispatchEvent(new Event('change', { bubbles: true }));
		})(%s, %q)`, field, pairs[i+1]))
	}
}

// submit fills in the dialog, and waits until it has been accepted.
func (b dialogUser) submit(verb string, pairs ...string) {
	b.fill(pairs...)
	b.Click("dialog", verb)
	b.Holds("!document.querySelector('dialog')")
}

func TestPortalManagesAnAccount(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	f.exchanges([]exchange{
		{"operator", "PUT /products/Business", `{"currency":"USD","services":[{"service":"conferencing","tariff":"spare"}]}`, 200, ""},
	})
	b := dialogUser{f.portal(t, "operator")}
	const name, address = `<i>"a"</i> =1+1`, "GET /accounts/renamed"
	b.visit("customers/new")
	b.submit("Add", "name", "Acme, <b>Inc.</b>")
	b.Shows("Customer since")
	b.visit("accounts/new")
	b.submit("Add", "name", name, "customer", "Acme, <b>Inc.</b>", "tariffId", "conferencing", "openingBalance", "10,5", "creditLimit", "5")
	b.Shows(name, "Acme, <b>Inc.</b>", "$10.50", "$15.50", "Ledger")

	b.Click("main", "Edit settings")
	b.submit("Save", "name", "renamed", "tariffId", "spare", "productId", "Business", "creditLimit", "", "maxParticipants", "7",
		"adHocConferences", "off", "blocked", "on", "lowBalance", "3", "offlineCredit", "0")
	b.Shows("renamed", "spare", "Business", "Blocked", "Not allowed", "Below $3.00")
	b.Click("main", "Edit limits")
	b.submit("Save", "to", "+49\n+43", "perMinute", "0.125", "atOnce", "2", "aDay", "9", "from", "+49 89 123456")
	b.Shows("+49, +43", "$0.125", "+4989123456")
	f.exchanges([]exchange{
		{"operator", address, "", 200, `"creditLimit":"0.00"`},
		{"operator", address, "", 200, `"blocked":true`},
		{"operator", address, "", 200, `"lowBalance":"3.00","offlineCredit":"0.00","maxParticipants":7,"adHocConferences":false`},
		{"operator", address, "", 200, `"perMinute":"0.125","atOnce":2,"aDay":"9.00","from":"4989123456"`},
	})
	b.Click("main", "Edit settings")
	b.submit("Save", "productId", "", "lowBalance", "", "offlineCredit", "", "maxParticipants", "", "blocked", "off")
	b.Shows("Active", "No limit", "Default", "Off")
	b.Holds(`!document.querySelector("main").textContent.includes("Business")`)

	b.Click("main", "Remove")
	b.Click("dialog", "Remove")
	b.Holds("document.querySelector('.toast.bad')?.textContent.includes('10.50')")
	b.Click("div[@class='toast bad']", "Close")
	for _, entry := range [][]string{{"Top up", "4.5", "$15.00"}, {"Adjust", "-1", "$14.00"}, {"Refund", "14", "$0.00"}} {
		b.Click("main", entry[0])
		b.submit(entry[0], "amount", entry[1], "reason", "<u>why</u>")
		b.Shows("is now " + entry[2])
	}
	b.Shows("<u>why</u>")
	b.Holds("[...document.querySelectorAll('tbody td:last-child')].map(c => c.textContent).join() == '$0.00,$14.00,$15.00,$10.50'")

	b.Click("main", "Remove")
	b.Click("dialog", "Remove")
	b.Shows("Removed renamed.", "New account")
	b.visit("customers/customers/of/Acme, <b>Inc.<%2Fb>") // an old bookmark
	b.Shows("Customer since")
	b.Click("main", "Remove")
	b.Click("dialog", "Remove")
	b.Shows("New customer")
	b.Click("main", "Removed")
	b.Click("tr[contains(.,'Acme')]", "Restore")
	b.Shows("Restored Acme")
	b.visit("accounts/removed")
	b.Click("tr[contains(.,'renamed')]", "Restore")
	b.Shows("Restored renamed.", "Accounts that you remove")
}

func TestPortalRoutesNumbers(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	f.exchanges([]exchange{
		{"operator", "PUT /sip-users/bob", `{` + loginOfOne + `}`, 200, ""},
		{"customer", "POST /groups", `{"account":"account one","name":"sales","extension":"200","members":["bob"]}`, 201, ""},
	})
	b := dialogUser{f.portal(t, "operator")}
	for i, c := range []struct {
		fields      []string
		shown, want string
	}{
		{[]string{"leadsTo", "room", "room", "room one", "earlyMedia", "on"}, "room one", `"earlyMedia":true`},
		{[]string{"leadsTo", "customer", "account", "account one"}, "Nobody", `"kind":"none"`},
		{[]string{"leadsTo", "user", "user", "bob"}, "SIP user", `"accountName":"account one"`},
		{[]string{"leadsTo", "group", "group", "sales"}, "Ring group", `"contact":"sip:200@conclave"`},
		{[]string{"leadsTo", "forward", "contact", "+49 171 1234567", "account", "account one", "trusted", "*.pbx.test", "elsewhere", "on"},
			"+491711234567", `"trusted":["*.pbx.test"],"elsewhere":true`},
		{[]string{"leadsTo", "program", "program", "menu one"}, "menu one", `"application":"program"`},
		{[]string{"leadsTo", "callback"}, "Callback", `"callback":true`},
		{[]string{"leadsTo", "rooms", "codeSpace", "shared", "languages", "en, de"}, "Code space shared", `"languages":["en","de"]`},
	} {
		// A new number gets the destination, and the first number changes to it. Saving an untouched form changes nothing.
		number := fmt.Sprint("+4989123450", i)
		b.visit("numbers/new")
		b.submit("Add", append([]string{"number", number}, c.fields...)...)
		for _, edit := range []struct {
			number string
			fields []string
		}{{number, nil}, {"+49891234500", c.fields}} {
			row := fmt.Sprintf("tr[contains(.,'%s')]", edit.number)
			b.Click(row, "Edit")
			b.submit("Save", edit.fields...)
			b.Holds(fmt.Sprintf("!document.querySelector('[aria-busy]') && document.evaluate(%q, document).iterateNext()",
				fmt.Sprintf("//%s[contains(.,'%s')]", row, c.shown)) + " !== null")
			f.exchanges([]exchange{{"operator", "GET /numbers/" + edit.number, "", 200, c.want}})
		}
	}

	// The room form offers the code spaces of the account's customer.
	const options = "[...document.querySelectorAll('[name=codeSpace] option')].map(o => o.value).sort().join() == "
	b.visit("rooms/new")
	b.Type("[name=account]", "account two\t")
	b.Holds(options + "'none,shared,space two'")
	b.Type("[name=name]", "second")
	b.Type("[name=codeSpace]", "+49")
	b.Click("main", "Create room")
	b.Shows("second is ready.")
	f.exchanges([]exchange{{"other", "GET /rooms?name=second", "", 200, `"codeSpace":"shared"`}})
}

func TestPortalManagesTokensAndWebhooks(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	b := dialogUser{f.portal(t, "operator")}
	secret := func() string {
		b.Click("dialog", "Add")
		text := b.Read("dialog .secret code")
		b.submit("Done")
		b.Hides(text)
		return text
	}
	for role, fields := range map[string][]string{
		"operator": nil, "customer": {"customer", "two"}, "readonly": {"customer", "two"}, "account": {"account", "account two"},
		"reseller": {"customers", "two", "lastDay", "2099-12-31"},
	} {
		b.visit("tokens/new")
		b.fill(append([]string{"name", "new " + role, "role", role}, fields...)...)
		f.tokens[role+" of two"] = secret()
		f.exchanges([]exchange{
			{role + " of two", "GET /session", "", 200, `"role":"` + role},
			{role + " of two", "GET /accounts/account%20two", "", 200, ""},
		})
	}
	b.Click("tr[contains(.,'new reseller')]", "Edit")
	b.fill("customers", "one")
	b.Click("dialog", "Add another")
	b.submit("Save", "name", "partner")
	b.Shows("partner", "one, two", "December 31, 2099")
	b.Click("tr[contains(.,'partner')]", "Remove")
	b.Click("dialog", "Remove")
	b.Shows("Removed partner.")
	f.exchanges([]exchange{{"reseller of two", "GET /session", "", 401, ""}})

	b.visit("customers/two")
	b.Click("main", "Webhooks")
	b.Shows("Webhooks of two", "two.example")
	b.Hides("one.example")
	b.Click("main", "New webhook")
	b.fill("url", "https://hooks.test/")
	b.Evaluate(`for (const type of ['account.call-limit', 'call.ended']) document.querySelector('[value="' + type + '"]').click()`)
	first := secret()
	f.exchanges([]exchange{{"other", "GET /webhooks", "", 200, `"url":"https://hooks.test/","events":["account.low-balance","call.ended"]`}})
	b.Click("main", "https://hooks.test/")
	b.Click("main", "New secret")
	b.Click("dialog", "Rotate")
	if second := b.Read("dialog .secret code"); second == first || !strings.HasPrefix(second, "whsec_") {
		t.Errorf("the secrets are %q and %q", first, second)
	}
	b.submit("Done")
	b.Click("main", "Send a test") // the fixture has no sender
	b.Shows("webhook.test", "pending")
	b.Click("main", "Remove")
	b.Click("dialog", "Remove")
	b.Shows("Webhooks of two")
	b.Hides("hooks.test")
}

// The pages and their dialogs are accessible and fit the screen. Customers get no buttons for the operator's operations.
// CONCLAVE_PICTURES=DIR keeps screenshots.
func TestPortalCustomerPagesAreAccessible(t *testing.T) {
	testenv.Long(t)
	axe := browser.Axe(t)
	f := newFixture(t, false)
	f.ask("operator", http.MethodPost, rest.Prefix+"/numbers", `{"number":"+49 89 123451","applicationId":"menu one"}`)
	b := dialogUser{f.portal(t, "operator")}
	check := func(name string) {
		for _, width := range []int64{390, 1280} {
			for _, scheme := range []string{"light", "dark"} {
				b.As(width, scheme)
				for _, problem := range b.AccessibilityViolations(axe) {
					t.Errorf("%s, %d, %s: %s", name, width, scheme, problem)
				}
				b.Holds(fmt.Sprintf("document.documentElement.scrollWidth <= %d", width))
				if dir := os.Getenv("CONCLAVE_PICTURES"); dir != "" {
					file := fmt.Sprintf("%s-%d-%s.png", strings.ReplaceAll(name, "/", "-"), width, scheme)
					f.must(os.WriteFile(filepath.Join(dir, file), b.Picture(), 0o600))
				}
			}
		}
	}
	for _, c := range []struct{ page, shows, button string }{
		{"customers", "New customer", ""}, {"customers/one", "Customer since", ""}, {"accounts", "New account", "New account"},
		{"accounts/account one", "Ledger", "Edit settings"}, {"numbers", "New number", "New number"}, {"tokens", "New token", "New token"},
		{"webhooks", "New webhook", "New webhook"},
	} {
		b.visit(c.page)
		b.Shows(c.shows)
		check(c.page)
		if c.button != "" {
			b.Click("main", c.button)
			b.Holds("document.querySelector('dialog')")
			check(c.page + "/dialog")
			b.submit("Cancel")
		}
	}
	b.Evaluate(fmt.Sprintf("sessionStorage.setItem('conclave-token', %q)", f.tokens["customer"]))
	b.Reload()
	b.Hides("API tokens")
	for page, shows := range map[string]string{"accounts": "Balance", "accounts/account one": "Ledger", "numbers": "Leads to"} {
		b.visit(page)
		b.Holds(fmt.Sprintf("document.querySelector('main').textContent.includes(%q)", shows))
		b.Holds("[...document.querySelectorAll('main button')].every(b => b.textContent === 'Change destination')")
	}
}
