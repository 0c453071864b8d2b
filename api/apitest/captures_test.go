package apitest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
)

func TestCaptures(t *testing.T) {
	f := newFixture(t, false)
	f.inGermany()
	f.delivering()
	path := "/captures/" + put[v1.Capture](f, http.StatusCreated, http.MethodPost, rest.Prefix+"/captures", `{"number":"030 / 12 34 56"}`).ID
	f.exchanges([]exchange{
		{"operator", "POST /captures", `{}`, 422, "name one target"},
		{"operator", "POST /captures", `{"user":"bob","number":"112"}`, 422, "name one target"},
		{"operator", "POST /captures", `{"user":"nobody"}`, 404, "nobody"},
		{"operator", "POST /captures", `{"carrier":"nothing"}`, 404, "no carrier"},
		{"operator", "POST /captures", `{"address":"gateway"}`, 422, "192.0.2.0/24"},
		{"operator", "POST /captures", `{"number":"112","seconds":3601}`, 422, "3600"},
		{"operator", "POST /captures", `{"carrier":"gateway","address":"192.0.2.0/24"}`, 201, `"state":"running"`},
		{"customer", "GET /captures", "", 403, ""},
		{"reader", "GET " + path + "/file", "", 403, ""},
		{"operator", "POST " + path + "/stop", "", 200, `"state":"finished"`},
		{"operator", "GET " + path + "/file", "", 200, "Conclave SIP capture"},
		{"operator", "DELETE " + path, "", 204, ""},
		{"operator", "GET " + path, "", 404, "expired"},
	})
	for _, operation := range []string{"start-capture", "download-capture"} {
		if trail := fmt.Sprint(f.trail("operator", "operation="+operation)); !strings.Contains(trail, "+4930123456") {
			t.Errorf("the entries of %s lack the target: %s", operation, trail)
		}
	}
	if trail := fmt.Sprint(f.trail("customer", "")); strings.Contains(trail, "capture") {
		t.Errorf("a customer sees %s", trail)
	}
}
