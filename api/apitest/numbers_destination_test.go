package apitest

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
)

func TestManagerLeadsANumberAndItsPayerStays(t *testing.T) {
	f := newFixture(t, false)
	const lead, show = "PUT /numbers/4989777/destination", "GET /numbers/4989777"
	paid := fmt.Sprintf(`"account":%q`, f.one.account.ID)
	room := put[v1.Room](f, http.StatusCreated, http.MethodPost, "/api/v1/rooms", `{"account":"account one","name":"Board"}`)
	f.exchanges([]exchange{
		{"operator", "POST /numbers", `{"number":"4989777","forwarding":{"account":"account one"}}`, 201, paid},
		{"reader", show, "", 200, `"destination":{"kind":"none"}`},
		{"operator", "POST /accounts", fmt.Sprintf(`{"name":"cheap","customerId":%q,"tariffId":"conferencing"}`, f.one.customer.ID), 201, ""},
		{"operator", "PUT /sip-users/ann", `{"account":"cheap","password":"long enough","name":"Ann Lee","extension":"177"}`, 200, ""},
		{"operator", "PUT /sip-users/eve", `{"account":"account two","password":"long enough"}`, 200, ""},
		{"customer", "POST /groups", `{"account":"cheap","name":"Front Desk"}`, 201, ""},
		{"customer", "POST /rooms", `{"account":"cheap","name":"Cheap"}`, 201, ""},

		{"customer", lead, `{"user":"177","callerId":true}`, 200, paid},
		{"reader", "GET /accounts/" + string(f.one.account.ID), "", 200, `"from":"4989777"`},
		{"reader", show, "", 200, `{"kind":"user","id":"ann","name":"Ann Lee"}`},
		{"customer", lead, `{"room":"Cheap"}`, 422, "another account pays"},
		{"customer", lead, `{"room":"Board"}`, 422, "several accounts"},
		{"operator", lead, `{"room":"` + room.ID + `"}`, 200, `"name":"Board"`},
		{"customer", lead, `{"room":"Board"}`, 200, `"name":"Board"`},
		{"customer", lead, `{"room":"Cheap"}`, 422, "another account pays"},
		{"customer", lead, `{"group":"front desk"}`, 200, paid},
		{"customer", "DELETE /rooms/" + room.ID, "", 204, ""},
		{"operator", "PATCH /numbers/4989777", `{"forwarding":{"account":"cheap"}}`, 200, "sip:Front%20Desk@"},

		{"customer", lead, `{"user":"eve"}`, 422, "no such user"},
		{"customer", lead, fmt.Sprintf(`{"room":%q}`, f.two.room.ID), 422, "no such room"},
		{"customer", lead, `{}`, 422, "exactly one"},
		{"other", lead, `{"user":"eve"}`, 404, ""},
		{"reader", lead, `{"none":true}`, 403, ""},
		{"operator", "POST /numbers", `{"number":"4989778"}`, 201, ""},
		{"customer", "PUT /numbers/4989778/destination", `{"user":"ann"}`, 409, "not assigned"},
		{"operator", "PATCH /numbers/4989778", fmt.Sprintf(`{"customerId":%q}`, f.one.customer.ID), 200, ""},
		{"customer", "PUT /numbers/4989778/destination", `{"user":"ann"}`, 409, "not assigned"},
		{"operator", "PATCH /numbers/4989778", fmt.Sprintf(`{"customerId":%q}`, f.two.customer.ID), 200, ""},
		{"other", "PUT /numbers/4989778/destination", `{"user":"eve"}`, 200, `"accountName":"account two"`},
	})
}
