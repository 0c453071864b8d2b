package apitest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/usage"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/spreadsheet"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
)

const formulaName = `=1+1 <b>"one"`

// trade gives customer one a name with a formula and markup, a refund, and outgoing calls. The last ends in March by UTC, and in
// April by Berlin time.
func (f *fixture) trade() {
	_, err := f.store.RenameCustomer(f.Context(), f.one.customer.ID, formulaName)
	f.must(err)
	for _, c := range []struct{ end, amount, cost, costCurrency string }{
		{"2026-02-10T12:00:00Z", "2.004", "3.00", "USD"},
		{"2026-03-10T12:00:00Z", "1.004", "0.40", "USD"},
		{"2026-03-31T23:30:00Z", "0.50", "0", ""},
	} {
		x := f.record(f.stay(&f.one, f.one.conference.Focus))
		x.EndedAt, err = time.Parse(time.RFC3339, c.end)
		f.must(err)
		x.Service, x.RecordedAt, x.Amount = store.ServiceOutgoing, x.EndedAt, money.MustParse(c.amount)
		x.Carrier, x.Cost, x.CostCurrency = "gateway", money.MustParse(c.cost), c.costCurrency
		x.User = store.RecordUser{Key: "key", Name: "=ann"}
		_, err = f.store.SettleStay(f.Context(), x)
		f.must(err)
	}
	_, err = f.config.Ledger.Refund(f.Context(), "", f.one.account.ID, 10*money.Unit, "<i>overpaid</i>", "test")
	f.must(err)
}

func TestStatementsAndRevenue(t *testing.T) {
	f := newFixture(t, false)
	f.trade()
	statement := "/customers/" + string(f.one.customer.ID) + "/statement"
	usagePath := "/usage?from=2026-03-01T00:00:00Z&to=2026-04-01T00:00:00Z"
	for _, c := range []struct {
		token, path string
		status      int
		want        string
	}{
		{"reader", statement, 200, `{"kind":"rounding","amount":"0.00","rounded":"-0.01"},` +
			`{"kind":"closing-balance","amount":"86.432","rounded":"86.43"}`},
		{"reader", statement + "?month=2026-04&zone=Europe/Berlin", 200, `[{"kind":"opening-balance","amount":"86.932","rounded":"86.93"},` +
			`{"kind":"charges","service":"outgoing","count":1,"billedSeconds":120,"amount":"-0.50"`},
		{"reader", statement + "?month=2025-01", 200, `"accounts":[],"totals":[]`},
		{"reader", "/accounts/account%20one/statement", 200, `"kind":"refund","amount":"-10.00"`},
		{"reader", statement + "/export", 200, `2026-03,UTC,"'=1+1 <b>""one""",account one,charges,outgoing,2,240,USD,-1.504,-1.50,`},
		{"reader", statement + "?month=2026-13", 422, "such as 2026-03"},
		{"reader", statement + "?zone=Local", 422, "unknown time zone"},
		{"reader", usagePath + "&by=room&top=1", 200, `"totals":[{"stays":3,"durationSeconds":270,"amount":"1.564","currency":"USD"}]`},
		{"reader", usagePath + "&top=1", 200, `"items":[{"day":"2026-03-10","stays":1,"durationSeconds":90,"amount":"1.004","currency":"USD"}]`},
		{"operator", usagePath + "&conference=" + string(f.two.conference.ID), 200, `"totals":[{"stays":1,`},
		{"operator", "/xdrs?conference=" + string(f.two.conference.ID), 422, "needs from and to"},
		{"customer", "/revenue", 403, "operator"},
		{"operator", "/revenue?limit=1", 200, `"revenue":"1.564","cost":"0.40","margin":"1.164","callsWithoutCost":1}],"next":"1"`},
		{"operator", "/revenue?limit=1&after=1", 200, `"revenue":"0.06","cost":"0.00","margin":"0.06"}]}`},
		{"operator", "/revenue?search=TW", 200, `{"items":[{"month":"2026-03","customerId":"` + string(f.two.customer.ID)},
		{"operator", "/revenue?after=-1", 422, "invalid cursor"},
		{"operator", "/revenue?by=month&search=x", 422, "needs by=customer"},
		{"operator", "/revenue/export?by=month&months=2", 200, "\n2026-03,UTC,,4,360,USD,1.624,0.40,1.224,,1,\n" +
			"2026-02,UTC,,1,90,USD,2.004,3.00,-0.996,,0,\n"},
	} {
		if status, body := f.ask(c.token, http.MethodGet, rest.Prefix+c.path, ""); status != c.status || !strings.Contains(body, c.want) {
			t.Errorf("%s: %d %s\nwant %d %s", c.path, status, body, c.status, c.want)
		}
	}

	_, body := f.ask("customer", http.MethodGet, rest.Prefix+statement, "")
	var s v1.Statement
	f.must(json.Unmarshal([]byte(body), &s))
	_, body = f.ask("customer", http.MethodGet, rest.Prefix+statement+"/export?format=xlsx", "")
	tables, err := spreadsheet.Read([]byte(body), spreadsheet.Options{})
	f.must(err)
	for i, row := range usage.StatementRows(s) {
		for j, want := range row {
			if got := tables[0].Rows[i].Cell(j); got != want {
				t.Errorf("the workbook has %q in row %d, want %q", got, i, want)
			}
		}
	}
}

// CONCLAVE_PICTURES=DIR keeps pictures of the pages.
func TestBillingPages(t *testing.T) {
	testenv.Long(t)
	axe := browser.Axe(t)
	f := newFixture(t, false)
	f.trade()
	second := tenantData{customer: f.one.customer}
	f.fill(&second, "branch", "18003", f.one.account.TariffID)
	f.clock.Advance(2 * time.Minute)
	f.must(f.store.CloseConference(t.Context(), second.conference.ID, f.clock.Now(), "empty"))
	f.exchanges([]exchange{{"operator", "PATCH /branding", `{"name":"Nord Telecom"}`, 200, ""}})
	b := f.portal(t, "operator")
	visit := func(page string) { b.Evaluate(fmt.Sprintf("location.hash = %q", page)) }
	inspect := func(name string, texts ...string) {
		t.Helper()
		b.Shows(texts...)
		for width, scheme := range map[int64]string{390: "light", 391: "dark", 1280: "light", 1281: "dark"} {
			b.As(width, scheme)
			for _, problem := range b.AccessibilityViolations(axe) {
				t.Errorf("%s, %d, %s: %s", name, width, scheme, problem)
			}
			b.Holds(fmt.Sprintf("document.documentElement.scrollWidth <= %d", width))
			if dir := os.Getenv("CONCLAVE_PICTURES"); dir != "" {
				f.must(os.WriteFile(filepath.Join(dir, fmt.Sprintf("%s-%d-%s.png", name, width, scheme)), b.Picture(), 0o600))
			}
		}
	}

	visit("/usage/2026-03")
	inspect("usage", "Charges by day", "By room")
	b.Evaluate("URL.createObjectURL = blob => { blob.text().then(text => window.exported = text); return 'javascript:' }")
	b.Evaluate("document.querySelectorAll('[name^=with]').forEach(box => box.click())")
	b.Click("main", "Export CSV")
	b.Holds("window.exported?.includes('=ann,key,gateway,0.40,USD')")
	b.Click("main", "Users and numbers")
	inspect("counts", formulaName, "Export Excel")
	b.Click("main", "Revenue")
	inspect("revenue", "$1.68", "$0.40", "$1.28", "1 call without a price", "-$1.00", formulaName)
	b.Type("[type=search]", "two")
	b.Hides(formulaName)
	b.Click("main", "two")
	b.Shows("Revenue from two", "$0.06")
	b.Click("main", "Usage")
	b.Shows("Usage of two", "account two")
	visit("/statements/2026-03")
	inspect("statements", "Show removed customers")
	b.Evaluate("document.querySelector('td a').click()")
	inspect("statement", "Statement for March 2026", formulaName, "All accounts in USD", "$186.37", "Rounding", "<i>overpaid</i>")
	b.Click("main", "Show exact amounts")
	inspect("exact", "$186.372")
	b.Click("main", "Export CSV")
	b.Holds("window.exported.includes('closing-balance,,0,0,USD,86.432,86.43')")
	b.Click("main", "account branch")
	b.Hides("All accounts")
	b.Shows("$99.94")
	b.AsPrinted()
	b.Hides("Export CSV")
	b.Hides("Sign out")
	b.Shows("Closing balance", "Issued by\nNord Telecom")

	b.As(1280, "light")
	b.Evaluate("sessionStorage.setItem('conclave-token', '" + f.tokens["reader"] + "')")
	b.Open("about:blank")
	b.Open(f.server.URL + "/console/#/statements/2026-04")
	b.Shows("Statement for April 2026", "$186.37", "Preliminary")
	b.Hides("Revenue")
	visit("/accounts/" + string(f.one.account.ID))
	b.Shows("outgoing call from")
	b.Click("main", "Prices")
	inspect("prices", "Prices of account one", "All numbers", "$0.03")
	visit("/conferences/" + string(second.conference.ID))
	inspect("ended", "This conference has ended", "$0.06")
}
