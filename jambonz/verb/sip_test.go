package verb

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestBadRequestsAndDubsAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		`{"verb":"sip:request","method":"REFER"}`:                                          "use INFO, NOTIFY, MESSAGE, OPTIONS",
		`{"verb":"sip:request","method":"INFO","body":"` + strings.Repeat("a", 801) + `"}`: "800 bytes",
		`{"verb":"alert"}`: "needs a message",
		`{"verb":"dub","action":"playOnTrack","track":"a"}`:                                          "a URL in play",
		`{"verb":"dub","action":"sayOnTrack","track":"a","say":{}}`:                                  "needs a text",
		`{"verb":"dub","action":"addTrack","track":"a","gain":"NaN"}`:                                "-50 to 50 dB",
		`{"verb":"dial","target":[{"type":"user","name":"a"}],"dub":[{"action":"hum","track":"a"}]}`: "unknown action",
	} {
		if err := new(Verb).UnmarshalJSON([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.80s: got %v, want %q", text, err, want)
		}
	}
}

func TestRequestSetsOnlyHeadersOfItsContent(t *testing.T) {
	headers := map[string]any{"X-Ticket": 7, "event": "talk", "Route": "<sip:a>", "X-A\r\nVia": "b", "Accept": "a\r\nVia: b"}
	v, err := Of("sip:request", map[string]any{"method": "notify", "headers": headers})
	if err != nil {
		t.Fatal(err)
	}
	if got := maps.Collect(v.Does.(*Request).AllowedHeaders); !maps.Equal(got, map[string]string{"X-Ticket": "7", "event": "talk"}) {
		t.Errorf("it sends %q", got)
	}
	if !slices.Equal(v.Ignored, []string{"headers.Accept", "headers.Route", "headers.X-A\r\nVia"}) {
		t.Errorf("it ignores %q", v.Ignored)
	}
}

func TestAlertInfo(t *testing.T) {
	for message, want := range map[string]string{
		"info=alert-internal": "info=alert-internal", "urn:alert:source:internal": "<urn:alert:source:internal>",
		"<http://a.example/>;info=b": "<http://a.example/>;info=b", "a\r\nVia: b": "",
	} {
		if got := (&Alert{Message: message}).Info(); got != want {
			t.Errorf("%q: got %q, want %q", message, got, want)
		}
	}
}
