package identity

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/conclave-voice/conclave/store"
)

// denied are the headers that a customer application may not set, in lower case. A name that ends in a dash is a prefix.
var denied = slices.Concat(
	// Routing, and the state of transactions and dialogs.
	strings.Fields(`via route record-route path service-route contact from to call-id cseq max- content- mime-version allow allow-events
		accept accept- reject-contact request-disposition supported unsupported require session- min- expires rseq rack event
		subscription-state refer- replaces join target-dialog feature-caps server user-agent date timestamp x-forwarded- x-real-ip`),
	// Identity, privacy and credentials. Carriers believe a node, and charge by some of the P- headers.
	strings.Fields(`p- identity identity- privacy anonymity remote-party-id rpid-privacy diversion cc-diversion history-info referred-by
		attestation-info origination-id authorization authentication-info www-authenticate proxy- security- x-auth-`),
	// Emergency and priority treatment.
	strings.Fields(`priority resource-priority priority-verstat geolocation geolocation-`),
)

// headerName has at least two characters, because single letters are the compact forms of denied headers (RFC 3261 section 7.3.3).
var headerName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_.-]{1,63}$`)

// MayAdd reports whether a customer application may add a header to a SIP message.
func MayAdd(h store.Header) bool {
	name := strings.ReplaceAll(strings.ToLower(h.Name), "_", "-") // some servers make no difference
	switch {
	case !headerName.MatchString(h.Name) || reserved.MatchString(name):
		return false
	case h.Value == "" || !utf8.ValidString(h.Value) || strings.ContainsFunc(h.Value, unicode.IsControl):
		return false
	case name == "alert-info":
		return ringTone.MatchString(h.Value) && !reserved.MatchString(h.Value)
	case name == "call-info":
		return callerInfo.MatchString(h.Value)
	}
	return !slices.ContainsFunc(denied, func(d string) bool { return name == d || strings.HasSuffix(d, "-") && strings.HasPrefix(name, d) })
}

// WithCustom returns headers with those of a customer application, which replace any of the same name.
func WithCustom(headers, custom []store.Header) []store.Header {
	if len(custom) == 0 {
		return headers
	}
	kept := slices.DeleteFunc(slices.Clone(headers), func(h store.Header) bool {
		return slices.ContainsFunc(custom, func(c store.Header) bool { return strings.EqualFold(c.Name, h.Name) })
	})
	return append(kept, custom...)
}
