package forwarded

import (
	"crypto/tls"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func header(lines string) http.Header {
	h := http.Header{}
	for line := range strings.Lines(lines) {
		name, value, _ := strings.Cut(line, ":")
		h.Add(name, strings.TrimSpace(value))
	}
	return h
}

func TestClientOfARequest(t *testing.T) {
	proxies, err := ParseProxies("127.0.0.1, 10.0.1.9/24,::1")
	if err != nil {
		t.Fatal(err)
	}
	const proxy, forwardedFor, proto = "127.0.0.1:4711", "X-Forwarded-For: ", "\nX-Forwarded-Proto: "
	for name, c := range map[string]struct {
		peer, headers string
		tls           bool
		want          string // the client, or a part of the error
	}{
		"one proxy":           {proxy, forwardedFor + "192.0.2.7" + proto + "HTTPS", false, "https://192.0.2.7:4711"},
		"two proxies":         {proxy, forwardedFor + "192.0.2.7, 10.0.1.5", false, "http://192.0.2.7:4711"},
		"a claimed address":   {proxy, forwardedFor + "127.0.0.1, 198.51.100.1, 192.0.2.7", false, "http://192.0.2.7:4711"},
		"a claim of its own":  {proxy, forwardedFor + "nonsense\n" + forwardedFor + "192.0.2.7", false, "http://192.0.2.7:4711"},
		"a claimed scheme":    {proxy, forwardedFor + "192.0.2.7" + proto + "https, http", false, "http://192.0.2.7:4711"},
		"other headers":       {proxy, "Forwarded: for=10.9.9.9;proto=https\n" + forwardedFor + "192.0.2.7", false, "http://192.0.2.7:4711"},
		"a proxy's own":       {proxy, forwardedFor + "10.0.1.4, 10.0.1.5", false, "http://10.0.1.4:4711"},
		"IPv6":                {"[::1]:4711", forwardedFor + "[2001:db8::7]:99" + proto + "wss", false, "https://[2001:db8::7]:4711"},
		"IPv4-mapped":         {"[::ffff:127.0.0.1]:4711", forwardedFor + "::ffff:192.0.2.7", false, "http://192.0.2.7:4711"},
		"TLS only behind it":  {proxy, forwardedFor + "192.0.2.7" + proto + "http", true, "http://192.0.2.7:4711"},
		"a health check":      {proxy, "", true, "https://127.0.0.1:4711"},
		"no trusted proxy":    {"127.0.0.2:4711", forwardedFor + "192.0.2.7" + proto + "https", false, "http://127.0.0.2:4711"},
		"no address":          {proxy, forwardedFor + "192.0.2.7, unknown", false, `not "unknown"`},
		"no scheme":           {proxy, forwardedFor + "192.0.2.7" + proto + "on", false, `not to "on"`},
		"only another header": {proxy, "Forwarded: for=192.0.2.7", false, "must set X-Forwarded-For"},
	} {
		r := httptest.NewRequest(http.MethodGet, "/", nil)
		r.RemoteAddr, r.Header = c.peer, header(c.headers)
		if c.tls {
			r.TLS = &tls.ConnectionState{}
		}
		var got string
		switch r, err := proxies.Resolve(r); {
		case err != nil:
			got = err.Error()
		case r.TLS != nil:
			got = "https://" + r.RemoteAddr
		default:
			got = "http://" + r.RemoteAddr
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestRefusedProxies(t *testing.T) {
	for _, list := range []string{"proxy.example", "10.0.0.1:80", "0.0.0.0/0", "127.0.0.1,::/0", "::ffff:10.0.0.0/104"} {
		if _, err := ParseProxies(list); err == nil {
			t.Errorf("%s is accepted", list)
		}
	}
}

func TestHeadersOfProxies(t *testing.T) {
	for _, name := range []string{"forwarded", "x-forwarded-host", "X-FORWARDED-FOR", "X-Real-IP", "via", "CF-Connecting-IP"} {
		if got := Header(header("Accept: */*\n" + name + ":")); !strings.EqualFold(got, name) {
			t.Errorf("%s: got %q", name, got)
		}
	}
	if got := Header(header("Accept: */*\nX-Request-Id: 1")); got != "" {
		t.Errorf("%s is taken for a proxy's", got)
	}
}
