package signaling

import (
	"net/textproto"
	"slices"
	"strings"
)

// Diversion is a party that has forwarded a call.
type Diversion struct {
	Party
	// Reason is the reason of a Diversion header, or the cause of a History-Info entry.
	Reason  string
	Private bool
}

// Diversions returns the forwardings of the call, the latest first. It reads Diversion (RFC 5806) or, without that, History-Info
// (RFC 7044). They count only where the network is trusted. Values that cannot be read are left out.
func (in *Invite) Diversions() (all []Diversion) {
	if all = diversionHeaders(in.tx.list("diversion")); len(all) > 0 {
		return all
	}
	var previous *address
	for _, value := range in.tx.list("history-info") {
		a, err := parseAddress(value)
		if err != nil {
			continue
		}
		// An entry with a cause is the target of a forwarding by the entry before it (RFC 4458).
		if cause, _ := a.uri.UriParams.Get("cause"); cause != "" && previous != nil {
			all = append(all, Diversion{previous.party(), cause, strings.Contains(strings.ToLower(previous.spec), "privacy=history")})
		}
		previous = &a
	}
	slices.Reverse(all)
	return all
}

func diversionHeaders(values []string) (all []Diversion) {
	for _, value := range values {
		if a, err := parseAddress(value); err == nil {
			privacy := strings.ToLower(strings.Trim(a.param("privacy"), `"`))
			all = append(all, Diversion{a.party(), strings.Trim(a.param("reason"), `"`), privacy == "full" || privacy == "uri"})
		}
	}
	return all
}

// ExtensionHeaders returns the headers that a B2BUA may want to pass on: Identity, Date, Alert-Info, Call-Info, and those that begin
// with X-. Their names are in canonical form.
func (in *Invite) ExtensionHeaders() (headers []Header) {
	for _, f := range in.tx.fields {
		if f.key == "identity" || f.key == "date" || f.key == "alert-info" || f.key == "call-info" || strings.HasPrefix(f.key, "x-") {
			headers = append(headers, Header{textproto.CanonicalMIMEHeaderKey(f.key), f.value})
		}
	}
	return headers
}
