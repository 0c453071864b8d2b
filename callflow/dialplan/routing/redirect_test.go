package routing

import (
	"errors"
	"fmt"
	"testing"
)

// Redirects lead only to trusted hosts, never loop, and are bounded.
func TestRedirects(t *testing.T) {
	trusted := []string{"192.0.2.0/24", "2001:db8::/32", "198.51.100.7", "pbx.example.com", "*.example.org"}
	for host, want := range map[string]error{
		"192.0.2.9": nil, "192.0.3.9": ErrUntrusted, "[2001:db8::1]": nil, "::ffff:192.0.2.9": nil, "198.51.100.7": nil, "198.51.100.70": ErrUntrusted,
		"PBX.example.com": nil, "pbx.example.com.": nil, "evil.example.com": ErrUntrusted, "pbx.example.com.evil.net": ErrUntrusted,
		"a.example.org": nil, "a.b.example.org": nil, "example.org": ErrUntrusted, "badexample.org": ErrUntrusted, "": ErrUntrusted,
	} {
		if got := Redirected("sip:first@here", trusted).Follow("sip:x@"+host, host); !errors.Is(got, want) || want == nil && got != nil {
			t.Errorf("%q: %v, want %v", host, got, want)
		}
	}
	r := Redirected("sip:1@pbx.example.com", trusted)
	if err := r.Follow("sip:2@192.0.2.1", "192.0.2.1"); err != nil {
		t.Error(err)
	}
	for _, uri := range []string{"sip:1@PBX.example.com", "sip:2@192.0.2.1"} {
		if err := r.Follow(uri, "192.0.2.1"); !errors.Is(err, ErrLoop) {
			t.Errorf("%s: %v", uri, err)
		}
	}
	followed := 0
	for n := range 100 {
		if r.Follow(fmt.Sprint("sip:", n+10, "@192.0.2.1"), "192.0.2.1") == nil {
			followed++
		}
	}
	if followed != maxRedirects-1 {
		t.Errorf("%d more were followed", followed)
	}
}

func TestWhatMayBeTrusted(t *testing.T) {
	for text, want := range map[string]bool{"192.0.2.0/24": true, "192.0.2.1": true, "[2001:db8::1]": true, "pbx.example.com": true, "*.example.com": true, "pbx": true,
		"": false, "*": false, "*.": false, "a..b": false, "a b": false, "sip:x@y": false, "192.0.2.0/33": false, "a.*.b": false, "x,y": false} {
		if IsHost(text) != want {
			t.Errorf("%q: %v", text, !want)
		}
	}
}
