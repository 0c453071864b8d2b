package signaling

import (
	"strings"
	"testing"
)

// RFC 3261 section 20.43: whatever the text is, the value is a code, an agent and one quoted
// string.
func TestWarning(t *testing.T) {
	for text, want := range map[string]string{
		"no codec":                `399 conclave "no codec"`,
		`a "b" \ c`:               `399 conclave "a \"b\" \\ c"`,
		"a\r\nX-Bad: 1\x00\t":     `399 conclave "a  X-Bad: 1  "`,
		"M\xfcller, Müller":       `399 conclave "M?ller, Müller"`,
		strings.Repeat(`"`, 1000): `399 conclave "` + strings.Repeat(`\"`, maxWarning) + `"`,
	} {
		if got := Warning(WarnOther, text).Value; got != want {
			t.Errorf("%q gives %s, want %s", text, got, want)
		}
	}
}

// The sender of a bad request learns the reason, even if a proxy replaces the reason phrase.
func TestBadRequestsSayWhy(t *testing.T) {
	e := serve(t, Config{}, newAnswering())
	p := newPeer(t, address0(e, "udp"))
	p.send(drop(p.request("OPTIONS", "", 1, ""), "From"))
	if got := p.next().get("warning"); !strings.Contains(got, "from") {
		t.Errorf("the warning is %q", got)
	}
}
