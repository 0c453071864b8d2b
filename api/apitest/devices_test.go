package apitest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

func (f *fixture) addDevice(user, name string) (v v1.DeviceSetup) {
	f.Helper()
	status, text := f.ask("operator", "POST", "/api/v1/sip-users/"+user+"/devices", fmt.Sprintf(`{"name":%q,"vendor":"yealink"}`, name))
	if status != http.StatusCreated {
		f.Fatalf("%d %s", status, text)
	}
	f.must(json.Unmarshal([]byte(text), &v))
	return v
}

func TestDevicesAreManaged(t *testing.T) {
	f := newFixture(t, false)
	f.reconfigure(func(c *backend.Config) { c.CustomerSIPUsers = 5 })
	ann := f.phoneSettings("operator", "/sip-users", `{"username":"ann","account":"account one","extension":"101"}`)
	desk := f.addDevice("ann", "Desk")
	stored, err := f.store.SIPUser(f.Context(), ann.Realm, "ann")
	f.must(err)
	const all, app = "/sip-users/ann/devices", `{"name":"App","vendor":"linphone"}`
	for _, list := range []string{all, "/devices", "/audit"} {
		_, text := f.ask("operator", "GET", "/api/v1"+list, "")
		leaks := strings.Contains(text, path.Base(desk.URL)) || strings.Contains(text, stored.Devices.List()[0].Credential.HA1MD5)
		if leaks || !strings.Contains(text, desk.Login) {
			t.Errorf("%s: %s", list, text)
		}
	}
	f.exchanges([]exchange{
		{"reader", "POST " + all, app, 403, ""},
		{"reader", "POST " + all + "/Desk/url", "", 403, ""},
		{"other", "GET /devices", "", 200, `"items":[]`},
		{"other", "GET " + all, "", 404, ""},
		{"other", "POST " + all, app, 404, ""},
		{"other", "POST " + all + "/Desk/url", "", 404, ""},
		{"other", "PATCH " + all + "/Desk", `{}`, 404, ""},
		{"other", "DELETE " + all + "/Desk", "", 404, ""},
		{"customer", "POST " + all, app, 201, `"qr":["1111111`},
		{"customer", "PATCH " + all + "/App", `{"name":"desk"}`, 409, "choose another name"},
		{"customer", "PATCH " + all + "/App", `{"keys":["101"]}`, 422, "no lamp keys"},
		{"customer", "DELETE " + all + "/App", "", 204, ""},
		{"customer", "PATCH " + all + "/Desk", `{"timeZone":"Berlin"}`, 422, "Europe/Berlin"},
		{"customer", "PATCH " + all + "/Desk", `{"name":".."}`, 422, "such as Desk"},
		{"customer", "PATCH " + all + "/Desk", `{"keys":["bob"]}`, 422, "an extension or a feature code"},
		{"customer", "PATCH " + all + "/desk", `{"keys":[" 101 ","*701 = Park"]}`, 200, `["101","*701=Park"]`},
		{"operator", "PATCH /sip-users/ann", `{"pbx":true}`, 422, "cannot have devices"},
		{"customer", "PATCH " + all + "/Desk", `{"keys":["101","177"]}`, 422, "leads nowhere"},
		{"customer", "PATCH /sip-users/ann", `{"extension":"105"}`, 200, ""},
		{"customer", "PATCH " + all + "/Desk", `{"keys":["101","*701=Park"]}`, 200, ""},
		{"operator", "PUT /sip-users/ann", `{` + loginOfOne + `}`, 200, ""},
		{"reader", "GET " + all, "", 200, desk.Login},
		{"operator", "PUT /sip-users/" + desk.Login, `{` + loginOfOne + `}`, 422, "a device's login"},
		{"operator", "PATCH /sip-users/ann", `{"username":"anne","password":"long enough"}`, 200, ""},
		{"reader", "GET /devices", "", 200, `"*701=Park"]}`},
		{"customer", "POST /sip-users/anne/devices/" + desk.ID + "/url", "", 200, `"login":"anne~d`},
		{"operator", "PATCH /sip-users/anne", `{"account":"account two"}`, 200, ""},
		{"operator", "GET /devices", "", 200, `"items":[]`},
	})
	f.reconfigure(func(c *backend.Config) { c.CustomerSIPUsers = 0 })
	f.exchanges([]exchange{{"other", "POST /sip-users/anne/devices", app, 403, "ask the operator"}})
	f.reconfigure(func(c *backend.Config) { c.Phones.DeviceOrigin = "" })
	f.exchanges([]exchange{{"operator", "POST /sip-users/anne/devices", app, 409, "portal-url"}})
}

func TestPagesOfDevices(t *testing.T) {
	f := newFixture(t, false)
	var want []string
	for i, count := range []int{1, 0, store.MaxDevices, 2} {
		user := f.phoneSettings("operator", "/sip-users", fmt.Sprintf(`{"username":"u%d","account":"account one"}`, i))
		for j := range count {
			want = append(want, f.addDevice(user.Username, fmt.Sprint(j)).ID)
		}
	}
	f.exchanges([]exchange{{"operator", "POST /sip-users/u2/devices", `{"name":"more","vendor":"snom"}`, 409, "at most 10"}})
	for _, limit := range []int{1, 3, 11, 100} {
		var got []string
		for after := "0:"; after != ""; {
			var page v1.Page[v1.Device]
			_, text := f.ask("reader", "GET", fmt.Sprintf("/api/v1/devices?limit=%d&after=%s", limit, url.QueryEscape(after)), "")
			f.must(json.Unmarshal([]byte(text), &page))
			for _, d := range page.Items {
				got = append(got, d.ID)
			}
			after = page.Next
		}
		if !slices.Equal(got, want) {
			t.Errorf("in pages of %d: %v, want %v", limit, got, want)
		}
	}
}
