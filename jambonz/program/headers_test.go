package program

import (
	"errors"
	"testing"
)

func TestCustomHeaders(t *testing.T) {
	const headers = `"headers": {"X-Ticket": 42, "From": "forged"}`
	const redirect = `{"verb": "sip:decline", "status": 302, "headers": {"Contact": "<sip:bob@pbx.test>"}}`
	run(t, map[string]scenario{
		"dial": {
			verbs: dialBob(", " + headers), during: bobTalks,
			want: ringsBob + " [X-Ticket: 42]\n10s released\n10s hook *\n10s end program",
		},
		"hangup": {verbs: `[{"verb": "hangup", ` + headers + `}]`, want: "0s [X-Ticket: 42]\n0s end program"},
		"sip:decline": {
			verbs: `[{"verb": "sip:decline", "status": 480, "reason": "Gone Fishing", ` + headers + `}]`,
			want:  "0s Gone Fishing [X-Ticket: 42]\n0s end program 480",
		},
		"a redirect": {verbs: "[" + redirect + "]", want: "0s sip:bob@pbx.test\n0s end program 302"},
		"the verbs continue after a forbidden redirect": {
			verbs: "[" + redirect + `, {"verb": "answer"}]`, refuses: map[string]error{"Decline": errors.New("untrusted host")},
			want: "0s error sip:decline: untrusted host\n0s answer\n0s end program",
		},
	})
}
