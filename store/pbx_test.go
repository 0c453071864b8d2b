package store

import (
	"errors"
	"testing"
)

func TestParsePBXAddress(t *testing.T) {
	for typed, want := range map[string]string{
		" 192.0.2.7 ": "192.0.2.7:5060", "sip:192.0.2.7:5080;transport=UDP": "192.0.2.7:5080", "::ffff:192.0.2.7": "192.0.2.7:5060",
		"[2001:DB8:0::1];transport=tls": "[2001:db8::1]:5061;transport=tls", "10.0.0.1;transport=tcp": "10.0.0.1:5060;transport=tcp",
		"pbx.example.com": "", "192.0.2.0/24": "", "0.0.0.0": "", "192.0.2.7:0": "", "192.0.2.7;transport=ws": "", "224.0.0.1": "",
	} {
		if a, err := ParsePBXAddress(typed); a.String() != want || errors.Is(err, ErrInvalid) != (want == "") {
			t.Errorf("%q: %q, %v; want %q", typed, a, err, want)
		}
	}
}
