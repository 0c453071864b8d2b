package devmode

import (
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/server/demo"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
)

func TestOpenOnlyWithoutSignsOfAProxy(t *testing.T) {
	for portal, want := range map[string]bool{"": true, "http://127.0.0.1:8080": true, "https://localhost/": true, "http://[::1]": true,
		"https://meet.example.com": false, "http://10.0.0.1": false, "https://localhost.example.com": false} {
		if Open(portal, false) != want || Open(portal, true) {
			t.Errorf("%q: open %t, with proxies %t", portal, Open(portal, false), Open(portal, true))
		}
	}
}

// show returns a banner, and the token in it.
func show(t *testing.T, b Banner, s store.Store) (text, secret string) {
	t.Helper()
	var out strings.Builder
	b.SIP = []signaling.Address{{Addr: netip.MustParseAddrPort("127.0.0.1:5060")}}
	if err := b.Print(t.Context(), &out, s, time.Now()); err != nil {
		t.Fatal(err)
	}
	return out.String(), regexp.MustCompile(`cv_\w+`).FindString(out.String())
}

func TestBannerHasWhatItsCommandsNeed(t *testing.T) {
	s, at := sqltest.SQLite(t), netip.MustParseAddrPort
	for _, c := range []struct {
		Banner
		flags string
		token bool
	}{
		{Banner{HTTP: at("127.0.0.1:8080"), Open: true}, "", false},
		{Banner{HTTP: at("[::]:81"), Open: true}, " --api http://127.0.0.1:81", false},
		{Banner{HTTP: at("192.0.2.1:81"), Open: true}, " --api http://192.0.2.1:81", true},
		{Banner{HTTP: at("127.0.0.1:8080"), PortalURL: "https://meet.example.com"}, "", true},
		{Banner{HTTP: at("192.0.2.1:443"), HTTPS: true, PortalURL: "https://meet.example.com/"}, " --api https://meet.example.com", true},
	} {
		c.DataDir = t.TempDir()
		text, secret := show(t, c.Banner, s)
		if !strings.Contains(text, "conclave rooms list"+c.flags+"\n") || (secret != "") != c.token || strings.Contains(text, "a proxy") == c.token {
			t.Errorf("%+v: %s", c, text)
		}
		if c.token && !strings.Contains(text, secret+" CONCLAVE_API="+strings.TrimPrefix(c.flags, " --api ")) {
			t.Errorf("after the export, the manual's commands do not find the node: %s", text)
		}
	}
}

func TestTokenLastsUntilItsFileIsLost(t *testing.T) {
	s, b := sqltest.SQLite(t), Banner{HTTP: netip.MustParseAddrPort("127.0.0.1:8080"), DataDir: t.TempDir()}
	works := func(secret string) bool {
		who, err := auth.VerifyToken(t.Context(), s, time.Now(), secret)
		return err == nil && who.Role == store.TokenOperator
	}
	_, first := show(t, b, s)
	if _, again := show(t, b, s); again != first || !works(first) {
		t.Errorf("the token %q is followed by %q", first, again)
	}
	if err := os.Remove(filepath.Join(b.DataDir, tokenFile)); err != nil {
		t.Fatal(err)
	}
	if _, next := show(t, b, s); !works(next) || works(first) {
		t.Errorf("the new token works: %t, the lost one: %t", works(next), works(first))
	}
}

func TestBannerFollowsTheDemoSecrets(t *testing.T) {
	s, at := sqltest.SQLite(t), netip.MustParseAddrPort("127.0.0.1:8080")
	b := Banner{HTTP: at, Open: true, DataDir: t.TempDir(), Realm: "conclave"}
	if err := demo.Seed(t.Context(), s, b.Realm, at, time.Now()); err != nil {
		t.Fatal(err)
	}
	randomized := func() string {
		if err := (demo.Secrets{Store: s, Realm: b.Realm, DataDir: b.DataDir}).Randomize(t.Context()); err != nil {
			t.Fatal(err)
		}
		text, _ := show(t, b, s)
		return text
	}
	before, _ := show(t, b, s)
	after := randomized()
	for _, known := range []string{"#123456", "#987654", "code 234567", "code 876543", demo.Password} {
		if !strings.Contains(before, known) || strings.Contains(after, known) {
			t.Errorf("%s, before: %s\nafter: %s", known, before, after)
		}
	}
	if again := randomized(); again != after || !strings.Contains(after, "with the password") {
		t.Errorf("at the first start: %s\nat the second: %s", after, again)
	}
}
