package provisioning

import (
	"context"
	"encoding/xml"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
)

const password = "s3cret-of-the-device"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// office is a Directory with one user, and a handler that serves it.
type office struct {
	*testing.T
	user     store.SIPUser
	noOffice bool
	clock    *clockwork.FakeClock
	log      strings.Builder
	handler  *Handler
}

func (o *office) userIf(matches bool) (store.SIPUser, error) {
	if !matches {
		return store.SIPUser{}, store.ErrNotFound
	}
	return o.user, nil
}

func (o *office) SIPUser(_ context.Context, _, name string) (store.SIPUser, error) {
	return o.userIf(name == o.user.Username)
}

func (o *office) SIPUserByExtension(_ context.Context, _ store.CustomerID, extension string) (store.SIPUser, error) {
	return o.userIf(extension == o.user.Extension)
}

func (*office) Account(context.Context, store.Scope, store.AccountID) (store.Account, error) {
	return store.Account{}, nil
}

func (o *office) Office(context.Context, store.CustomerID) (store.Office, error) {
	if o.noOffice {
		return store.Office{}, store.ErrNotFound
	}
	return store.Office{Codes: map[store.Feature]string{store.FeatureVoiceMail: "*86"}}, nil
}

func directoryWith(t *testing.T, files map[string]string) string {
	dir := t.TempDir()
	for name, text := range files {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	return dir
}

func newOffice(t *testing.T, overrides map[string]string) *office {
	o := &office{T: t, clock: clockwork.NewFakeClockAt(time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC)),
		user: store.SIPUser{Username: "ann@acme.example", Realm: "conclave", Name: "Ann", Extension: "101"}}
	templates, err := LoadTemplates(directoryWith(t, overrides))
	must(t, err)
	servers, err := ParseServers("TLS://a.example, tls://[2001:db8::1]:5071")
	must(t, err)
	o.handler = NewHandler(Config{Directory: o, Servers: servers, Templates: templates, Clock: o.clock,
		Confidential: func(r *http.Request) bool { return r.TLS != nil }, Logger: hclog.New(&hclog.LoggerOptions{Output: &o.log})})
	return o
}

// add returns the URL of a new device.
func (o *office) add(vendor store.Vendor) string {
	credential, path := Issue(o.user, vendor, password)
	o.user.Devices = store.DevicesOf(append(o.user.Devices.List(), store.Device{ID: store.NewDeviceID(), Vendor: vendor,
		TimeZone: "Europe/Berlin", Keys: []store.LampKey{{Target: "101"}, {Target: "*701", Label: "Park"}}, Credential: credential}))
	return "https://pbx.example" + path
}

func (o *office) get(url string, status int, parts ...string) string {
	o.Helper()
	w := httptest.NewRecorder()
	o.handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, url, nil))
	body := w.Body.String()
	isSettings := status == 200 && !strings.Contains(url, "/phonebook.")
	if w.Code != status || w.Header().Get("Cache-Control") != "no-store" || strings.Contains(body, password) != isSettings {
		o.Fatalf("%s: %d, want %d\n%v\n%s", url, w.Code, status, w.Header(), body)
	}
	for _, part := range parts {
		if !strings.Contains(body, part) {
			o.Errorf("no %q in\n%s", part, body)
		}
	}
	return body
}

func TestEachVendorGetsItsFile(t *testing.T) {
	o := newOffice(t, nil)
	o.get(o.add(store.Yealink)+"805EC0aabbcc.cfg", 200, "#!version:1.0.0.1\n", "user_name = ann\n", "auth_name = ann~d",
		"sip_server.1.address = acme.example\n", "proxy.1.port = 5061\n", "proxy.2.address = [2001:db8::1]\n", "number.1 = *86\n",
		"time_zone = +1\n", "start_time = 3/5/7/2\n", "linekey.2.label = Ann\n", "linekey.3.value = *701\n", "linekey.4.type = 0\n",
		"\naccount.1.cid_source = 2\n")
	o.get(o.add(store.Snom), 200, ">a.example:5061;transport=tls<", `<user_host idx="2" perm="R">acme.example<`, ">*86<",
		">3600 03.05.07 02:00:00 10.05.07 03:00:00<", ">blf 101|**<", ">blf *701<")
	o.get(o.add(store.Grandstream)+"/cfg000b820102ab.xml", 200, `Proxy.2.address">[2001:db8::1]:5071<`, ">STD-1DST-2,M3.5.0/2,", ">*86<",
		`vpk.3.description">Park<`)
	o.get(o.add(store.Linphone), 200, "sip:ann@acme.example", `"proxy_1"`, "sip:*86@acme.example")
	o.noOffice = true
	o.get(o.add(store.Snom), 200, ">*97<")
}

func TestOnlyAValidURLYieldsThePassword(t *testing.T) {
	o := newOffice(t, nil)
	url := o.add(store.Yealink)
	o.get(url, 200)
	o.get(url+"y000000000000.boot", 404)
	o.get(strings.Replace(url, "https", "http", 1), 403)
	o.get("https://pbx.example/provision/805ec0aabbcc.cfg", 404)
	o.get("https://pbx.example/provision/"+token{username: o.user.Username}.encode()+"/805ec0aabbcc.cfg", 404)
	if kept := o.log.String() + string(o.user.Devices); strings.Contains(kept, password) || strings.Contains(kept, path.Base(url)[:20]) {
		t.Errorf("a secret is in %s", kept)
	}
	o.user.Devices = o.user.Devices.Revoke(func(store.DeviceTag) bool { return true })
	o.get(url, 404)
}

func TestRateLimitsSpareOtherDevices(t *testing.T) {
	o := newOffice(t, nil)
	revoked := o.add(store.Snom)
	o.user.Devices = ""
	eager := o.add(store.Snom)
	for range requestBurst {
		o.get(revoked, 404)
		o.get(eager, 200)
	}
	o.get(revoked, 429)
	o.get(eager, 429)
	o.get(o.add(store.Snom), 200)
	o.clock.Advance(requestInterval)
	o.get(eager, 200)
}

func TestNamesStayText(t *testing.T) {
	for _, overrides := range []map[string]string{nil, {
		"yealink.cfg": `{{define "extra"}}own = {{.Name}}{{end}}`,
		"snom.xml":    `<own a='{{.Name}}'>{{.Password}}{{range .Keys}}{{.Label}}{{end}}</own>`,
	}} {
		o := newOffice(t, overrides)
		o.user.Name = "Å'\"><added/>&\uffff\r\nadded = 1"
		for vendor, f := range formats {
			file := o.get(o.add(vendor), 200, "Å")
			if strings.Contains(file, "\nadded") || f.isXML && strings.Contains(file, "<added") {
				t.Errorf("a name has added a setting:\n%s", file)
			}
			if f.isXML {
				must(t, xml.Unmarshal([]byte(file), new(struct{})))
			}
			if strings.Contains(file, "own ") != (overrides[f.template] != "") {
				t.Errorf("with the override %q:\n%s", overrides[f.template], file)
			}
		}
	}
}

func TestANameIsNoYealinkMacro(t *testing.T) {
	o := newOffice(t, nil)
	o.user.Name = "%NULL%"
	o.get(o.add(store.Yealink), 200, "display_name = ％NULL％")
}

func TestBadSettingsAreRefused(t *testing.T) {
	for name, text := range map[string]string{
		"poly.cfg": "", "yealink.cfg": "{{.Pasword}}", "snom.xml": "<a>", "linphone.xml": "<a>{{.Backup.Host}}</a>", "grandstream.xml": "{{",
	} {
		if _, err := LoadTemplates(directoryWith(t, map[string]string{name: text})); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s with %q: %v", name, text, err)
		}
	}
	for _, list := range []string{"sip:a.example", "ws://a", "a:0", "a:65536", "a,b,c", "a,tls://b", "2001:db8::1"} {
		if servers, err := ParseServers(list); err == nil {
			t.Errorf("%s is read as %v", list, servers)
		}
	}
}
