package apitest

import (
	"net/http"
	"strings"
	"testing"
)

func TestExportsForInvoicing(t *testing.T) {
	f := newScopedFixture(t)
	f.trade()
	f.exchanges([]exchange{
		{"operator", "GET /xdrs/export", "", 200, ",zone,waited_seconds\n"},
		{"operator", "GET /xdrs/export?withUser=true&withCost=true", "", 200, ",waited_seconds,user,user_id,carrier,cost,cost_currency\n"},
		{"operator", "GET /xdrs/export?withUser=true&withCost=true", "", 200, ",0,'=ann,key,gateway,0.40,USD\n"},
		{"operator", "GET /xdrs/export?withCost=true", "", 200, ",0,gateway,,\n"},
		{"operator", "GET /xdrs/corrections", "", 200, ",new_cause\n"},
		{"operator", "GET /xdrs/corrections?withCost=true", "", 200, ",new_cause,carrier,cost,cost_currency\n"},
		{"reader", "GET /xdrs/export?withUser=true&format=jsonl", "", 200, `"user":"=ann","userId":"key"`},
		{"customer", "GET /xdrs/export?withCost=true", "", 403, "only an operator"},
		{"reseller", "GET /xdrs/corrections?withCost=true", "", 403, "only an operator"},
		{"operator", "GET /counts?limit=1", "", 200, `"next":"`},
		{"operator", "GET /counts/export", "", 200, `2026-03,UTC,"'=1+1 <b>""one""",`},
		{"operator", "GET /counts?month=2025-01", "", 200, `"items":[]`},
		{"customer", "GET /counts", "", 403, "operator"},
	})
	if lines := f.expect("operator", 200, http.MethodGet, "/xdrs/export?format=jsonl", ""); strings.Contains(lines, `"user`) {
		t.Errorf("users were not asked for: %s", lines)
	}
}

func TestPricesOfAnAccount(t *testing.T) {
	const account, terms = "/accounts/account%20one", `"service":"outgoing","firstSeconds":60,"nextSeconds":1`
	const outgoing = "GET " + account + "/prices?service=outgoing"
	newScopedFixture(t).exchanges([]exchange{
		{"operator", "POST /tariffs", `{"name":"World","currency":"USD"}`, 201, ""},
		{"operator", "PUT /tariffs/World/rates", `{"prefix":"+33","perMinute":"0.33",` + terms + `}`, 200, ""},
		{"operator", "PUT /tariffs/World/rates", `{"prefix":"+49","perMinute":"0.49","from":"2099-01-01T00:00:00Z",` + terms + `}`, 200, ""},
		{"operator", "PUT /products/Plus", `{"currency":"USD","services":[{"service":"outgoing","prefix":"+491","tariff":"World"}]}`, 200, ""},
		{"operator", "PATCH " + account, `{"productId":"Plus"}`, 200, ""},
		{"reader", outgoing + "&limit=1", "", 200, `"unpriced":true}],"next":"outgoing/491/"`},
		{"account", outgoing + "&after=outgoing/491/", "", 200, `{"items":[{"service":"outgoing","prefix":"491","from":"2099-01-01T00:00:00Z",` +
			`"perMinute":"0.49","firstSeconds":60,"nextSeconds":1,"currency":"USD","scheduled":true}]}`},
		{"reader", outgoing + "&search=%2B33", "", 200, `{"items":[]}`},
		{"reader", outgoing + "&after=x", "", 422, "next field"},
		{"reader", "GET /accounts/account%20two/prices", "", 404, ""},

		{"operator", "PUT /carriers/Telco", `{"address":"127.0.0.1:5999","tariff":"World"}`, 200, ""},
		{"reseller", "PATCH " + account, `{"tariffId":"World"}`, 403, "a carrier's tariff"},
		{"reseller", "POST /accounts", `{"customerId":"one","name":"at cost","tariffId":"World"}`, 403, "a carrier's tariff"},
		{"operator", "PATCH " + account, `{"tariffId":"World"}`, 200, ""},
		{"reseller", "PATCH " + account, `{"tariffId":"World"}`, 200, ""},
	})
}
