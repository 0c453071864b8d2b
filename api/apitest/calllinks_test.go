package apitest

import (
	"fmt"
	"testing"
)

func TestCallLinksLeadOnlyToTheCustomersOwnTargets(t *testing.T) {
	f := newFixture(t, false)
	create := "POST /customers/" + string(f.one.customer.ID) + "/call-links"
	user := func(d tenantData, extension string) string {
		return fmt.Sprintf(`{"account":%q,"password":"open sesame","extension":%q}`, d.account.ID, extension)
	}
	number := func(digits string, d tenantData) string {
		return fmt.Sprintf(`{"number":%q,"customerId":%q}`, digits, d.customer.ID)
	}
	const refusal = "write one of the customer's own"
	f.exchanges([]exchange{
		{"operator", "PUT /sip-users/ann", user(f.one, "101"), 200, ""},
		{"operator", "PUT /sip-users/zoe", user(f.two, "102"), 200, ""},
		{"operator", "POST /numbers", number("498955501", f.one), 201, ""},
		{"operator", "POST /numbers", number("498955502", f.two), 201, ""},
		{"operator", "POST /numbers", `{"number":"498955503"}`, 201, ""},

		{"customer", create, `{"to":"ann"}`, 200, `"path":"/phone/#link=`},
		{"customer", create, `{"to":"101"}`, 200, `"to":"ann"`},
		{"customer", create, `{"to":"+49 89 55501"}`, 200, `"to":"498955501"`},
		{"customer", "POST /groups", `{"account":"account one","name":"Front desk","extension":"200"}`, 201, ""},
		{"other", "POST /groups", `{"account":"account two","name":"theirs","extension":"201"}`, 201, ""},
		{"customer", create, `{"to":"200"}`, 200, `"to":"Front desk"`},
		{"customer", create, `{"to":"201"}`, 422, refusal},
		{"customer", create, `{"to":"zoe"}`, 422, refusal},
		{"customer", create, `{"to":"102"}`, 422, refusal},
		{"customer", create, `{"to":"*97"}`, 422, refusal},
		{"operator", create, `{"to":"+49 89 55502"}`, 422, refusal},
		{"customer", create, `{"to":"+49 89 55503"}`, 422, refusal},
		{"customer", create, `{"to":"+49 171 1234567"}`, 422, refusal},
		{"customer", create, `{"to":"ann","until":"2001-01-01T00:00:00Z"}`, 422, "not within the next year"},
	})
}
