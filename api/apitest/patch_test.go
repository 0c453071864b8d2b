package apitest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/replication/officestate"
)

// Each edit has a field that is valid, and one that is refused. TestControl shows that a conference gets an edit as one command.
func TestARefusedPatchChangesNothing(t *testing.T) {
	f := newFixture(t, false)
	oneRecord, err := officestate.Open(officestate.Config{Clock: f.clock, Logger: hclog.NewNullLogger(), MaxBytes: 700})
	f.must(err)
	f.reconfigure(func(c *backend.Config) { c.OfficeState = oneRecord })
	create := func(method, path, fields string) {
		if status, text := f.ask("operator", method, rest.Prefix+path, fmt.Sprintf(`{"account":%q,%s}`, f.one.account.ID,
			fields)); status >= 300 {
			t.Fatalf("%s: %d %s", path, status, text)
		}
	}
	create(http.MethodPut, "/sip-users/bob", `"password":"open sesame"`)
	create(http.MethodPost, "/groups", `"name":"sales","members":["bob"]`)
	customer := "/customers/" + string(f.one.customer.ID)
	for _, c := range []struct{ path, valid, refused string }{
		{"/sip-users/bob/forwarding", `"doNotDisturb":true`, `"busy":"4989123456"`}, // the office state is full
		{"/sip-users/bob/speed-dials", `"speedDials":{"1":"102"`, `"2":"103"}`},
		{"/sip-users/bob", `"name":"Robert"`, `"username":"robert"`},
		{"/groups/sales", `"members":[]`, `"extension":"no digits"`},
		{customer + "/office", `"ringSeconds":33`, `"codes":{"nothing":"*55"}`},
		{customer + "/branding", `"name":"Acme"`, `"colour":"#gggggg"`},
		{customer + "/retention", `"traceDays":7`, `"maxUnauthorized":5`},
		{"/rooms/" + string(f.one.room.ID), `"name":"Renamed"`, `"guestCode":"13572468","hostCode":"13572468"`},
		{"/accounts/" + string(f.one.account.ID), `"creditLimit":"5.00"`, `"tariffId":"none"`},
		{"/people/" + f.one.person.Email, `"name":"Renamed"`, `"customerId":"none"`},
	} {
		status, before := f.ask("operator", http.MethodGet, rest.Prefix+c.path, "")
		refusal, text := f.ask("operator", http.MethodPatch, rest.Prefix+c.path, "{"+c.valid+","+c.refused+"}")
		if status != http.StatusOK || refusal/100 != 4 || strings.Contains(text, "unexpected property") {
			t.Errorf("%s: GET gets %d, and PATCH %d %s", c.path, status, refusal, text)
		}
		if _, after := f.ask("operator", http.MethodGet, rest.Prefix+c.path, ""); after != before {
			t.Errorf("%s has changed from\n%s to\n%s", c.path, before, after)
		}
	}
}
