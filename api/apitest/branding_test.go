package apitest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/brand"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	joinpage "github.com/conclave-voice/conclave/web/meeting"
)

// logoFile returns a PNG image.
func logoFile(width, height int) string {
	m := image.NewNRGBA(image.Rect(0, 0, width, height))
	draw.Draw(m, m.Bounds().Inset(height/8), image.NewUniform(color.NRGBA{R: 200, G: 30, B: 90, A: 255}), image.Point{}, draw.Src)
	var file bytes.Buffer
	_ = png.Encode(&file, m) // a buffer does not fail
	return file.String()
}

type appearance struct {
	Name, Logo string
	Properties map[string]string
}

// appearanceOf asks as a page does, without a token.
func (f *fixture) appearanceOf(room store.RoomID) (a appearance) {
	f.Helper()
	status, body := f.ask("", http.MethodGet, brand.Prefix+"appearance?room="+string(room), "")
	if err := json.Unmarshal([]byte(body), &a); err != nil || status != http.StatusOK {
		f.Fatalf("%d %s", status, body)
	}
	return a
}

func TestBranding(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	for _, c := range []struct {
		token, method, path, body string
		status                    int
		says                      string
	}{
		{"operator", "PATCH", "/branding", `{"name":" Nord <b> ","colour":"1D4ED8"}`, 200, `"colour":"#1d4ed8"`},
		{"operator", "POST", "/branding/logo", logoFile(960, 240), 200, brand.Prefix + "logos/"},
		{"operator", "POST", "/branding/logo", "<svg/>", 422, "as PNG"},
		{"operator", "POST", "/branding/logo", strings.Repeat("x", brand.MaxUpload+1), 413, "2 MiB"},
		{"operator", "PATCH", "/branding", `{"colour":"red"}`, 422, "hexadecimal"},
		{"customer", "PATCH", "/branding", `{"name":"mine"}`, 403, ""},
		{"customer", "PATCH", "/customers/one/branding", `{"name":"Acme"}`, 200, `"customerName":"one"`},
		{"customer", "DELETE", "/customers/one/branding/logo", "", 404, "no logo"},
		{"other", "PATCH", "/customers/two/branding", `{"colour":"#900"}`, 200, `"#990000"`},
	} {
		if status, body := f.ask(c.token, c.method, rest.Prefix+c.path, c.body); status != c.status || !strings.Contains(body, c.says) {
			t.Errorf("%s %s by %s: %d %s", c.method, c.path, c.token, status, body)
		}
	}
	portal := f.appearanceOf("")
	if portal.Name != "Nord <b>" || !strings.HasPrefix(portal.Properties["--accent"], "light-dark(#1d4ed8, ") {
		t.Errorf("the portal: %+v", portal)
	}
	if a := f.appearanceOf(store.NewRoomID()); a.Name != portal.Name || a.Logo != portal.Logo {
		t.Errorf("an unknown room: %+v", a)
	}
	if a := f.appearanceOf(f.one.room.ID); a.Name != "Acme" || a.Logo != "" || a.Properties["--accent"] != portal.Properties["--accent"] {
		t.Errorf("a customer with a name: %+v", a)
	}
	if a := f.appearanceOf(f.two.room.ID); a.Logo != portal.Logo || !strings.Contains(a.Properties["--accent"], "#990000") {
		t.Errorf("a customer with a colour: %+v", a)
	}
	_, file := f.ask("", http.MethodGet, portal.Logo, "")
	if size, err := png.DecodeConfig(strings.NewReader(file)); err != nil || size.Width != 480 {
		t.Errorf("the logo: %+v, %v", size, err)
	}
	head := brand.NewLetterheads(f.store, f.config.Logger).Current()
	if head.Name != portal.Name || head.Colour != "#1d4ed8" || string(head.Logo) != file {
		t.Errorf("the letterhead has %q, %q and %d bytes", head.Name, head.Colour, len(head.Logo))
	}
	if e := f.trail("customer", "operation=edit-customer-branding"); len(e) != 1 || e[0].Kind != "branding" || e[0].Fields[0].New != "Acme" {
		t.Errorf("the customer's audit trail: %+v", e)
	}
}

func TestBrandingWithoutTheDatabase(t *testing.T) {
	logo := []byte(logoFile(40, 40))
	f, _, _ := withConference(t, func(f *fixture) conference.Store { return f.journal }, func(f *fixture) {
		_, err := f.store.EditBrand(t.Context(), f.one.customer.ID, store.BrandEdit{Name: new("Acme"), Logo: &logo})
		f.must(err)
	})
	f.must(f.store.Close())
	a := f.appearanceOf(f.one.room.ID)
	if _, file := f.ask("", http.MethodGet, a.Logo, ""); a.Name != "Acme" || file != string(logo) {
		t.Errorf("%+v, and a logo of %d bytes", a, len(file))
	}
}

// checkAppearance runs axe-core in both widths and colour schemes. CONCLAVE_PICTURES=DIR keeps screenshots.
func checkAppearance(t *testing.T, b *browser.Browser, axe, name string) {
	t.Helper()
	for _, width := range []int64{390, 1280} {
		for _, scheme := range []string{"dark", "light"} {
			b.As(width, scheme)
			b.Holds("document.documentElement.scrollWidth <= innerWidth")
			for _, complaint := range b.AccessibilityViolations(axe) {
				t.Errorf("%s, %d pixels, %s: %s", name, width, scheme, complaint)
			}
			if dir := os.Getenv("CONCLAVE_PICTURES"); dir != "" {
				if err := os.WriteFile(filepath.Join(dir, fmt.Sprint(name, "-", width, scheme, ".png")), b.Picture(), 0o600); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
}

func TestBrandingInTheBrowser(t *testing.T) {
	testenv.Long(t)
	f, axe := newFixture(t, false), browser.Axe(t)
	square, wide := filepath.Join(t.TempDir(), "square.png"), filepath.Join(t.TempDir(), "wide.png")
	f.must(errors.Join(os.WriteFile(square, []byte(logoFile(300, 300)), 0o600), os.WriteFile(wide, []byte(logoFile(900, 200)), 0o600)))
	b := f.portal(t, "operator")
	f.server.Config.Handler.(*http.ServeMux).Handle(joinpage.Prefix, joinpage.Handler())
	accent := func(element, colour string) {
		t.Helper()
		b.Holds(fmt.Sprintf("getComputedStyle(document.querySelector(%q)).backgroundColor == %q", element, colour))
	}

	b.Click("nav", "Branding")
	b.Type("[name=name]", `Nord <b>"Telecom"`)
	b.Type("[name=colour]", "#1d4ed8")
	b.Choose("[name=logo]", square)
	b.Holds("document.querySelectorAll('.brand-preview canvas').length == 2")
	b.As(1280, "light")
	accent(".brand-preview.light .button", "rgb(29, 78, 216)")
	accent("form .main", "rgb(15, 107, 87)") // nothing is saved yet
	b.Click("main", "Save")
	b.Shows("Remove logo")
	b.Holds(`document.title == 'Branding – Nord <b>"Telecom"' && document.querySelector('header img').naturalWidth == 120`)
	checkAppearance(t, b, axe, "branding")

	b.Click("main", "A customer’s branding")
	b.Type("dialog [name=customer]", "one")
	b.Click("dialog", "Open")
	b.Shows("Branding of one")
	b.Type("[name=name]", "Acme")
	b.Type("[name=colour]", "#ff0")
	b.Choose("[name=logo]", wide)
	b.Click("main", "Save")
	b.Shows("Remove logo")
	checkAppearance(t, b, axe, "customer-branding")

	b.Click("nav", "Sign out")
	b.Shows("Forgotten your password?", `Nord <b>"Telecom"`)
	accent("form .main", "rgb(29, 78, 216)")
	checkAppearance(t, b, axe, "sign-in")

	b.Open(f.server.URL + joinpage.Prefix + string(f.one.room.ID))
	b.Holds("document.querySelector('.branded .brand').textContent == 'Acme' && document.querySelector('.logo').naturalWidth == 480")
	checkAppearance(t, b, axe, "meeting")
	b.Open(f.server.URL + joinpage.Prefix + string(f.two.room.ID))
	b.Shows(`Nord <b>"Telecom"`)

	b = f.portal(t, "customer")
	b.Click("nav", "Branding")
	b.Click("main", "Remove logo")
	b.Shows("Removed the logo.")
	var own v1.Branding
	_, body := f.ask("customer", http.MethodGet, rest.Prefix+"/customers/one/branding", "")
	if err := json.Unmarshal([]byte(body), &own); err != nil || own.Logo != "" || own.Name != "Acme" {
		t.Errorf("%s, %v", body, err)
	}
}
