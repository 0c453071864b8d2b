package apitest

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
)

// answerDialog sets fields of the open dialog, given as names and values, presses a button, and waits for the dialog to close.
func answerDialog(b *browser.Browser, button string, namesAndValues ...string) {
	b.Holds("window.shown = document.querySelector('dialog[open] form')")
	for i := 0; i < len(namesAndValues); i += 2 {
		b.Evaluate(fmt.Sprintf("shown.elements[%q].value = %q", namesAndValues[i], namesAndValues[i+1]))
	}
	b.Click("dialog", button)
	b.Holds("!shown.isConnected")
}

func TestOperatorSetsPrices(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	b, axe := f.portal(t, "operator"), browser.Axe(t)
	accessible := func() {
		t.Helper()
		if complaints := b.AccessibilityViolations(axe); len(complaints) > 0 {
			t.Error(complaints)
		}
	}
	b.Evaluate("location.hash = '/tariffs/new'")
	answerDialog(b, "Add", "name", "Retail <b>", "currency", "eur")
	b.Shows("Retail <b>", "Prices are in EUR", "has no rates")
	b.Click("main", "New rate")
	answerDialog(b, "Add", "service", "outgoing", "prefix", "+43", "name", "Austria", "perMinute", "0,025", "periods", "sat,sun = 0.01")
	b.Shows("+43", "€0.025", "€0.01 sat,sun")
	b.Click("tr[contains(.,'+43')]", "Edit")
	answerDialog(b, "Save", "perMinute", "0.04", "from", "2040-01-01T00:00")
	b.Click("tr[contains(.,'Scheduled')]", "Edit")
	answerDialog(b, "Save", "from", "2041-01-01T00:00")
	b.Shows("2041", "€0.025")
	b.Hides("2040")
	accessible()
	b.Click("tr[contains(.,'Scheduled')]", "Withdraw")
	answerDialog(b, "Withdraw")
	b.Hides("2041")

	choose := func(content string) {
		file := filepath.Join(t.TempDir(), "prices.csv")
		f.must(os.WriteFile(file, []byte(content), 0o600))
		b.Choose("[type=file]", file)
	}
	b.Click("main", "Import price list")
	choose("Our prices\n\nZiel;Vorwahl;Preis\n\xd6sterreich;43;0,03\n=1+2 <i>;49;0,01\nItalien;39;auf Anfrage\n")
	b.Shows("give them with “First interval” and “Next intervals”")
	b.Evaluate("document.querySelector('main details').open = true")
	b.Type("[name=first]", "60")
	b.Type("[name=next]", "1")
	b.Click("main", "Preview")
	b.Shows("Changed (1)", "Österreich", "€0.025", "€0.03", "New (1)", "=1+2 <i>", "auf Anfrage", "this is not a price", "skips 1 refused")
	accessible()
	b.Click("main", "Import 2 changes")
	b.Shows("Imported 2 changes", "The longest matching prefix applies", "Österreich")
	b.Type("[name=search]", "osterr")
	b.Hides("=1+2")
	b.Click("tr[contains(.,'+43')]", "Remove")
	answerDialog(b, "Remove")
	b.Shows("Nothing matches")
	b.Click("main", "History")
	b.Shows("€0.025", "=1+2")

	b.Evaluate("location.hash = '/products/new'")
	answerDialog(b, "Add", "name", "Business", "currency", "EUR")
	b.Click("main", "Add service")
	answerDialog(b, "Add", "service", "outgoing", "prefix", "+49", "tariff", "Retail <b>")
	b.Shows("Outbound calls", "+49", "Retail <b>")
	accessible()
	b.Click("tr[contains(.,'+49')]", "Remove")
	answerDialog(b, "Remove")
	b.Shows("has no services")

	b.Click("nav", "Tariffs")
	b.Click("tr[contains(.,'Retail')]", "Edit")
	answerDialog(b, "Save", "name", "Wholesale", "waiting", "charged")
	b.Click("tr[contains(.,'Wholesale') and contains(.,'Charged')]", "Remove")
	answerDialog(b, "Remove")
	b.Click("main", "Removed tariffs")
	b.Click("tr[contains(.,'Wholesale')]", "Restore")
	b.Shows("Restored Wholesale.")
}

func TestOperatorRoutesCalls(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	b, axe := f.portal(t, "operator"), browser.Axe(t)
	b.Evaluate("location.hash = '/carriers/new'")
	b.Type("dialog [name=name]", "gateway")
	b.Type("dialog [name=address]", "192.0.2.2")
	b.Click("dialog", "Add")
	b.Shows("There is already a carrier named gateway")
	answerDialog(b, "Add", "name", "A/B <Telecom>")
	b.Shows("Added A/B <Telecom>.", "All numbers", "not confirmed")
	b.Click("main", "New route")
	answerDialog(b, "Add", "carrier", "gateway", "prefix", "+49 89", "when", "mon-sun 00:00-24:00")
	b.Shows("+4989 …")
	b.Click("main", "Test call")
	answerDialog(b, "Call", "number", "+49 89 1234567")
	b.Shows("Result of the test call", "Failed", "503")
	answerDialog(b, "Close")
	b.Click("main", "Explain a number")
	answerDialog(b, "Explain", "destination", "49891234567")
	b.Shows("A call to 49891234567", "Allowed")
	answerDialog(b, "Close")
	b.Click("tr[contains(.,'+4989')]", "Remove")
	answerDialog(b, "Remove")
	b.Hides("+4989 …")
	if complaints := b.AccessibilityViolations(axe); len(complaints) > 0 {
		t.Error(complaints)
	}

	b.Click("main", "Call rules")
	b.Click("main", "New rule")
	answerDialog(b, "Add", "source", "192.0.2.7", "position", "0")
	b.Click("tr[contains(.,'192.0.2.7/32')]", "Edit")
	answerDialog(b, "Save", "action", "refuse")
	b.Click("tr[contains(.,'192.0.2.7/32') and contains(.,'Refuse')]", "Remove")
	answerDialog(b, "Remove")
	b.Shows("Removed the rule at position 0.")

	b.Evaluate("location.hash = '/cluster'")
	b.Shows("Finish the setup")
	b.Evaluate("location.hash = '/call-rules/new/wss'") // as the checklist does for browsers
	answerDialog(b, "Add")
	b.Shows("Added the rule.", "Secure WebSocket")
}

// Switching a carrier off and on, and saving its form, lose none of its settings.
func TestPortalKeepsCarrierSettings(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	issuer := httptest.NewTLSServer(nil)
	issuer.Close()
	settings, err := json.Marshal(v1.PutCarrier{Address: "192.0.2.1:5061", Transport: "tls", Username: "c1234", Password: new(" secret "),
		Before: new(""), Codecs: []string{"PCMU"}, Tariff: "spare", Register: true, AtOnce: 30, PerSecond: 5,
		SIP: &v1.CarrierSIP{FromDomain: "example.net", FromUser: "trunk", IdentityHeader: "preferred", Privacy: "header", Proxy: "192.0.2.9",
			Login: "login", Headers: []string{"X-Account: 1, 2", "X-Plan: gold"}, Redirects: "same-number", SRTP: "dtls",
			RedirectHosts: []string{"192.0.2.0/24"}, TLSName: "sip.example.net", TLSWildcard: true, ForwardedCallerID: "own",
			TLSCA: string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: issuer.Certificate().Raw}))}})
	f.must(err)
	put[v1.Carrier](f, http.StatusOK, http.MethodPut, "/api/v1/carriers/gateway", string(settings))
	want, err := f.store.CarrierNamed(t.Context(), "gateway")
	f.must(err)
	b := f.portal(t, "operator")
	check := func(toast string) {
		t.Helper()
		b.Shows(toast)
		if got, err := f.store.CarrierNamed(t.Context(), string(want.ID)); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("after %q: %+v, %v\nwant %+v", toast, got, err, want)
		}
	}
	b.Click("nav", "Carriers")
	b.Click("main", "Switch off")
	answerDialog(b, "Switch off")
	want.Off = true
	check("Switched gateway off.")
	b.Click("main", "Edit")
	answerDialog(b, "Save", "name", "Example")
	want.Name = "Example"
	check("Saved.")
	b.Click("tr[contains(.,'Example')]", "Switch on")
	want.Off = false
	check("Switched Example on.")
	b.Click("main", "Remove")
	answerDialog(b, "Remove")
	b.Shows("Add the first carrier")
}
