package identity

import (
	"regexp"
	"slices"

	"github.com/conclave-voice/conclave/store"
)

// autoAnswer has the ways in which the intercom keys of phones mark a call. Only the last is a standard (RFC 5373).
var autoAnswer = map[string]*regexp.Regexp{
	"Call-Info":   regexp.MustCompile(`(?i)\banswer-after\s*=`),
	"Alert-Info":  regexp.MustCompile(`(?i)(auto|ring)[ -]?answer|intercom`),
	"Answer-Mode": regexp.MustCompile(`(?i)^auto\b`),
}

// AsksForIntercom reports whether the headers of an INVITE ask the callee's phone to answer by itself.
func AsksForIntercom(header func(name string) []string) bool {
	for name, asks := range autoAnswer {
		if slices.ContainsFunc(header(name), asks.MatchString) {
			return true
		}
	}
	return false
}

// WithIntercom returns headers that ask for that in all those ways, because the make of the phone is unknown.
func WithIntercom(headers []store.Header) []store.Header {
	const nowhere = "<sip:intercom.invalid>" // the grammar needs a URI
	return WithCustom(headers, []store.Header{
		{Name: "Call-Info", Value: nowhere + ";answer-after=0"},
		{Name: "Alert-Info", Value: nowhere + ";info=alert-autoanswer"},
		{Name: "Answer-Mode", Value: "Auto"},
	})
}
