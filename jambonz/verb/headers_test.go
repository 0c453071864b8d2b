package verb

import (
	"fmt"
	"strings"
	"testing"
)

func TestCustomHeaders(t *testing.T) {
	long := strings.Repeat("x", MaxHeaderBytes-10)
	for headers, want := range map[string]string{
		`{"X-Ticket": 42, "User-to-User": " 3a;encoding=hex"}`: "[{User-to-User 3a;encoding=hex} {X-Ticket 42}] []",
		`{"Alert-Info": "<urn:alert:source:internal>"}`:        "[{Alert-Info <urn:alert:source:internal>}] []",
		`{"X-A": "` + long + `", "X-B": "12345678"}`:           "[{X-A " + long + "}] [header X-B (over 1024 bytes in all)]",
		`["X-Ticket"]`: "[] [headers (write an object)]",
		`null`:         "[] []",
	} {
		v := parseOne(t, `{"verb": "hangup", "headers": `+headers+`}`)
		if got := fmt.Sprint(v.Does.(*Hangup).Headers.Allowed, v.Ignored); got != want {
			t.Errorf("%.60s: got %.100s, want %.100s", headers, got, want)
		}
	}
}

func TestHeadersCannotForgeIdentityOrRouting(t *testing.T) {
	forged := map[string]string{
		"X-Line": `"a\r\nVia: b"`, "X-Object": `{}`, "X-Empty": `""`, "X Y": `"1"`, "X-A:": `"1"`, "Via\r\nX": `"1"`,
		"Alert-Info": `"<http://x>;info=alert-autoanswer"`, "Call-Info": `"<sip:x>;answer-after=0"`,
	}
	for name := range strings.FieldsSeq(`From f t v To VIA Route Record-Route Contact Call-ID CSeq Max-Forwards Content-Length Require
		P-Asserted-Identity p_asserted_identity P-Charge-Info P-Served-User Remote-Party-ID Identity Privacy Diversion History-Info
		Referred-By Refer-To Replaces Authorization Proxy-Authorization Session-Expires Resource-Priority Geolocation Answer-Mode
		X-Conclave-Proof x_conclave_room X-Forwarded-For`) {
		forged[name] = `"1"`
	}
	for name, value := range forged {
		v := parseOne(t, fmt.Sprintf(`{"verb": "dial", "target": [{"type": "user", "name": "bob"}], "headers": {%q: %s}}`, name, value))
		if sent := v.Does.(*Dial).Headers.Allowed; len(sent) > 0 || len(v.Ignored) != 1 || !strings.Contains(v.Ignored[0], name) {
			t.Errorf("%s: sent %v, and the trace names %q", name, sent, v.Ignored)
		}
	}
}

func TestDeclineRedirects(t *testing.T) {
	for _, contact := range []string{`sip:bob@pbx.test`, `<sip:bob@pbx.test>`, `Bob <sip:bob@pbx.test>;q=1`} {
		v := parseOne(t, `{"verb": "sip:decline", "status": 302, "reason": "Try\r\nBob", "headers": {"contact": "`+contact+`"}}`)
		if d := v.Does.(*Decline); d.Target != "sip:bob@pbx.test" || d.Phrase() != "Try Bob" || len(v.Ignored) > 0 {
			t.Errorf("%s: target %q, phrase %q, ignored %q", contact, d.Target, d.Phrase(), v.Ignored)
		}
	}
	if _, err := Parse([]byte(`[{"verb": "sip:decline", "status": 302}]`)); err == nil || !strings.Contains(err.Error(), "Contact") {
		t.Errorf("a redirect without a target: %v", err)
	}
}

func parseOne(t *testing.T, text string) (v Verb) {
	t.Helper()
	if err := v.UnmarshalJSON([]byte(text)); err != nil {
		t.Fatal(err)
	}
	return v
}
