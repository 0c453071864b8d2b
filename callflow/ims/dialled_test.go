package ims

import (
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func TestHomeLocal(t *testing.T) {
	for _, c := range []struct{ domain, uri, want string }{
		{"ims.example", "tel:0301234560;phone-context=ims.example", "0301234560"},
		{"ims.example", "sip:102;Phone-Context=IMS.example@ims.example;user=phone", "102"},
		{"ims.example", "sip:*79%23;phone-context=262.01.eps.ims.example@ims.example;user=dialstring", "*79#"},
		{"", "tel:102;phone-context=ims.example", "102"},
		{"", "tel:0301234560;phone-context=+49", ""},
		{"ims.example", "tel:102;phone-context=other-ims.example", ""},
		{"ims.example", "sip:102@ims.example", ""},
	} {
		if got, is := HomeLocal(&store.IMSSession{Domain: c.domain, RequestURI: c.uri}); got != c.want || is != (c.want != "") {
			t.Errorf("%s in %q: got %q, %v", c.uri, c.domain, got, is)
		}
	}
}
