package apitest

import (
	"testing"

	"github.com/conclave-voice/conclave/testenv"
)

func TestPortalStopsFraud(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	account, customer := "accounts/"+string(f.one.account.ID), "customers/"+string(f.one.customer.ID)
	has := func(path, want string) { f.exchanges([]exchange{{"operator", "GET /" + path, "", 200, want}}) }
	f.exchanges([]exchange{
		{"operator", "PUT /sip-users/bob", `{` + loginOfOne + `}`, 200, ""},
		{"operator", "POST /tokens", `{"name":"partner","role":"reseller","customers":["` + string(f.one.customer.ID) + `"]}`, 201, ""},
		{"operator", "POST /" + customer + "/call-links", `{"to":"bob","name":"<b>Desk</b>","maxCalls":4}`, 200, ""},
		{"operator", "POST /numbers", `{"number":"+49 800 1234567"}`, 201, ""},
	})
	b := dialogUser{f.portal(t, "operator")}

	b.visit(account)
	b.Click("main", "Edit settings")
	b.submit("Save", "maxInboundCalls", "20", "maxCallSeconds", "3600")
	has(account, `"maxCallSeconds":3600,"maxInboundCalls":20`)
	for _, c := range []struct{ page, landmark, name string }{{account, "Ledger", "account one"}, {customer, "Customer since", "one"}} {
		b.visit(c.page)
		b.Shows(c.landmark)
		b.Click("main", "Block")
		b.submit("Block")
		b.Shows("Unblock")
		has(c.page, `"blockedBy":"operator"`)
		b.Click("main", "Unblock")
		b.Shows("Unblocked " + c.name + ".")
	}
	has(account, `"blocked":false`)

	b.visit("tokens")
	b.Click("tr[contains(.,'partner')]", "Ceiling")
	b.submit("Save", "to", "+49", "atOnce", "0", "creditLimit", "0", "maxCallSeconds", "600")
	has("tokens", `"ceiling":{"to":["49"],"atOnce":0,"creditLimit":"0.00","maxCallSeconds":600}`)

	b.visit("numbers")
	b.Click("tr[contains(.,'+498001234567')]", "Edit")
	b.submit("Save", "showsWithheld", "on")
	has("numbers/498001234567", `"showsWithheld":true`)

	b.visit("office/" + string(f.one.customer.ID))
	b.Click("tr[contains(.,'<b>Desk</b>')]", "Revoke")
	b.submit("Revoke")
	b.Shows("Revoked the call link.")
	has(customer+"/call-links", `"items":[]`)
}
