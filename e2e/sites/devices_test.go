package sites

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/node"
)

const deviceOrigin = "https://pbx.example"

// fetchSettings passes a Yealink's request on to beta-1, as a proxy does.
func (w *world) fetchSettings(url, scheme string, status int) caller.Account {
	w.Helper()
	at := w.process("beta-1")
	network, err := w.Callers("beta")
	w.must(err)
	url = strings.Replace(strings.TrimSpace(url), deviceOrigin, "http://"+at.At(lab.HTTPPort).String(), 1)
	r, err := http.NewRequestWithContext(w.ctx, http.MethodGet, url+"805ec0aabbcc.cfg", nil)
	w.must(err)
	r.Header.Set("X-Forwarded-Proto", scheme)
	res, err := (&http.Transport{DialContext: network.DialContext, DisableKeepAlives: true}).RoundTrip(r)
	w.must(err)
	defer res.Body.Close()
	file, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode != status {
		w.Fatalf("%s, want %d: %s %v", res.Status, status, file, err)
	}
	setting := func(name string) string {
		_, rest, _ := strings.Cut(string(file), "account.1."+name+" = ")
		value, _, _ := strings.Cut(rest, "\n")
		return value
	}
	return caller.Account{Server: at.At(lab.SIPPort), User: setting("user_name"), Login: setting("auth_name"), Password: setting("password")}
}

func TestDevicesAtAnotherSite(t *testing.T) {
	testenv.Long(t)
	w := newWorldBy(t, node.Several(t), lab.Spec{}, func(n lab.Node, c *lab.Command) {
		c.Args = append(c.Args, "--portal-url", deviceOrigin, "--trusted-proxies", n.Address.String()+"/8")
	}, 1, 1)
	w.do("alpha-1", "rules", "add", "digest", "--position", "-1")
	w.do("alpha-1", "users", "add", "bob", "--account", "lab")
	register := func(a caller.Account) (*caller.Line, error) {
		return w.openPhone("beta", endpoint.UDP).Register(w.ctx, a) // with a shared Contact, one binding would replace the other
	}
	setUp := func(name string) (url string, _ *caller.Line, lampEnded func() bool) {
		url = w.do("alpha-1", "devices", "add", "bob", name, "--vendor", "yealink")
		line, err := register(w.fetchSettings(url, "https", http.StatusOK))
		w.must(err)
		lamp, err := line.Subscribe(w.ctx, caller.DialogEvent, "*701")
		w.must(err)
		return url, line, func() bool {
			return slices.ContainsFunc(lamp.Notifications(), func(n caller.Notification) bool { return strings.HasPrefix(n.State, "terminated") })
		}
	}
	keptURL, kept, keptLampEnded := setUp("Kept")
	lostURL, lost, lostLampEnded := setUp("Lost")
	w.fetchSettings(keptURL, "http", http.StatusForbidden)

	t.Log("new keys and a new password leave a device alone, and so does the revocation of another")
	w.do("alpha-1", "cluster", "rotate-key")
	_, err := w.operator.Feed(w.ctx, w.Lab, "alpha-1", appPassword, "users", "set", "bob", "--account", "lab")
	w.must(err)
	w.do("alpha-1", "devices", "remove", "bob", "Lost", "--yes")
	w.until("the lost phone's subscription ends", lostLampEnded)
	for _, at := range []string{"alpha-1", "beta-1"} {
		shown := w.do(at, "users", "show", "bob", "--output", "json")
		if strings.Count(shown, `"contact"`) != 1 || !strings.Contains(shown, "Kept") {
			t.Errorf("the phones at %s: %s", at, shown)
		}
	}

	t.Log("the revoked phone locks nobody out, and a wrong password no device")
	retry := func(a caller.Account) {
		for range 12 {
			if _, err := register(a); err == nil {
				t.Fatalf("%+v has registered", a)
			}
		}
	}
	retry(lost.Account())
	byHand := caller.Account{Server: kept.Account().Server, User: "bob", Password: appPassword}
	_, err = register(byHand)
	w.must(err)
	byHand.Password = "the old one"
	retry(byHand)
	if history := w.do("alpha-1", "users", "registrations", "bob"); !strings.Contains(history, "revoked") ||
		!strings.Contains(history, "locked out") {
		t.Errorf("the history:\n%s", history)
	}

	t.Log("the replica serves alone")
	w.cut("beta", "db")
	w.fetchSettings(lostURL, "https", http.StatusNotFound)
	_, err = register(w.fetchSettings(keptURL, "https", http.StatusOK))
	if err != nil || keptLampEnded() {
		t.Errorf("the kept phone: %v; its subscription has ended: %v", err, keptLampEnded())
	}
	w.heal("beta", "db")
}
