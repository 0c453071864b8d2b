package screening

import (
	"testing"

	"github.com/icholy/digest"
)

func TestParamsParseAsInTheLibrary(t *testing.T) {
	for _, params := range []string{
		`username="a",realm="b, c=d", nonce = "e" ,uri="sip:f", response="1", algorithm=SHA-256, qop="auth", nc=0000001f, cnonce=""`,
		`username="a\"b\\", other=1, userhash=TRUE`,
		`username="a`, `username="a\`, `username="a\"`, `username="a" realm="b"`, `username`, `username="a",`, `nc=x`, `nc=ffffffff`,
	} {
		want, err := digest.ParseCredentials(digest.Prefix + params)
		if got, ok := parseParams(params); ok != (err == nil) || ok && got != *want {
			t.Errorf("%s: %+v, %v; want %+v, %v", params, got, ok, want, err)
		}
	}
}
