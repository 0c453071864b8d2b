package apitest

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
)

func TestOnlyTheCustomersManagersChangeItsLists(t *testing.T) {
	t.Parallel()
	f := newScopedFixture(t)
	for list, body := range map[string]string{
		"/contacts": `{"name":" Dora ","number":"+49 (0)40 55512-34"}`, "/blocked-callers": `{"number":"+49 40 5551234"}`,
	} {
		var added struct{ ID string }
		f.must(json.Unmarshal([]byte(f.expect("customer", 201, "POST", list, body)), &added))
		one := list + "/" + added.ID
		f.exchanges([]exchange{
			{"customer", "POST " + list, body, 409, "already"},
			{"operator", "POST " + list, body, 422, "customer is missing"},
			{"other", "POST " + list, fmt.Sprintf(`{"customerId":%q,%s`, f.one.customer.ID, body[1:]), 422, ""},
			{"other", "GET " + list, "", 200, `"items":[]`},
			{"other", "PATCH " + one, `{"number":"+49 40 5551235"}`, 404, ""},
			{"other", "DELETE " + one, "", 404, ""},
			{"other", "POST " + list, body, 201, ""},
			{"reader", "GET " + list + "?search=040+555", "", 200, `"number":"+49405551234"`},
			{"customer", "PATCH " + one, `{"number":"soon"}`, 422, "not one telephone number"},
			{"customer", "PATCH " + one, `{"number":""}`, 422, ""},
			{"customer", "PATCH " + one, `{"number":"+49 40 5551235"}`, 200, ""},
			{"customer", "GET /audit", "", 200, `"old":"+49405551234","new":"+49405551235"`},
			{"customer", "DELETE " + one, "", 204, ""},
			{"customer", "GET " + list, "", 200, `"items":[]`},
		})
	}
	f.employ("mia", "member", "")
	f.exchanges([]exchange{
		{"customer", "POST /blocked-callers", `{"number":"+266696687"}`, 422, "block anonymous"},
		{"mia", "GET /contacts", "", 200, `"items":[]`},
		{"customer", "POST /contacts", bodies(f.one)["add-contact"], 201, ""},
		{"mia", "GET /contacts", "", 200, "Dora"},
		{"mia", "GET /contacts?customer=" + string(f.two.customer.ID), "", 404, ""},
	})
}

func TestContactsInSpreadsheets(t *testing.T) {
	t.Parallel()
	f := newFixture(t, false)
	const upload = "POST /spreadsheets/contacts"
	const outlook = "First Name;Last Name;Company;Business Phone;Mobile Phone\n" +
		"Dora;Diaz;Nord;+49 40 55512-34;\nDora;Diaz;Süd;;+49 171 5551234\n;;@Taxi;+49 40 211211;\nNo;Phone;;;\n"
	f.exchanges([]exchange{
		{"customer", upload, outlook, 200, `"new":3`},
		{"operator", upload + "?customer=" + string(f.one.customer.ID), outlook, 200, `"same":3`},
		{"customer", upload, "name,company,mobile\nDora Diaz,Nord,+49 171 5550000\n", 200, `"changed":1`},
		{"customer", "GET /spreadsheets/contacts", "", 200, "'@Taxi"},
	})
	_, exported := f.ask("customer", "GET", "/api/v1/spreadsheets/contacts", "")
	many := []byte("name,number\n")
	for i := range store.MaxContacts {
		many = fmt.Appendf(many, "Contact %d,11833\n", i)
	}
	f.exchanges([]exchange{
		{"customer", upload, exported, 200, `"same":3`},
		{"other", upload + "?dryRun=true", exported, 200, `"refused":3`},
		{"customer", upload + "?dryRun=true", string(many), 200, `"refused":3`},
	})
}

func TestThePhoneBookWithoutTheDatabase(t *testing.T) {
	f, _, _ := withConference(t, func(f *fixture) conference.Store { return f.journal }, func(f *fixture) {
		f.exchanges([]exchange{
			{"customer", "POST /contacts", bodies(f.one)["add-contact"], 201, ""},
			{"customer", "POST /blocked-callers", `{"number":"Anonymous"}`, 201, ""},
		})
	})
	f.must(f.store.Close())
	f.exchanges([]exchange{{"customer", "GET /contacts", "", 200, "Dora"}, {"customer", "GET /blocked-callers", "", 200, "anonymous"}})
	if found, err := f.config.Copy.BlockedAmong(t.Context(), f.one.customer.ID, []string{store.Anonymous}); len(found) != 1 {
		t.Errorf("calls find the entries %q: %v", found, err)
	}
}

func TestPortalKeepsThePhoneBook(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	b := dialogUser{f.portal(t, "customer")}
	b.visit("contacts")
	b.Click("main", "New contact")
	b.submit("Add", "name", "<b>Dora</b>", "mobile", "+49 171 555-1234")
	b.Shows("<b>Dora</b>", "+491715551234")
	b.Click("main", "Blocked callers")
	b.Click("main", "Block a caller")
	b.submit("Block", "kind", "prefix", "number", "+49 900")
	b.Shows("Numbers that begin with +49900")
	b.Click("main", "Unblock")
	b.submit("Unblock")
	b.Shows("Nobody is blocked")
}
