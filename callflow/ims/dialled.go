package ims

import (
	"net/url"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// HomeLocal returns the digits of a Request-URI whose phone-context is the served user's home domain, or a domain below it. IMS phones
// send national numbers, extensions and feature codes like this (3GPP TS 24.229 section 5.1.2A.1.5).
func HomeLocal(s *store.IMSSession) (dialled string, is bool) {
	_, address, _ := strings.Cut(s.RequestURI, ":")
	user, _, _ := strings.Cut(address, "@")
	dialled, parameters, _ := strings.Cut(user, ";")
	for parameter := range strings.SplitSeq(strings.ToLower(parameters), ";") {
		context, found := strings.CutPrefix(parameter, "phone-context=")
		// A served user that is a tel URI has no domain to compare with.
		if found && (s.Domain == "" && !strings.HasPrefix(context, "+") || strings.HasSuffix("."+context, "."+strings.ToLower(s.Domain))) {
			dialled, err := url.PathUnescape(dialled)
			return dialled, err == nil
		}
	}
	return "", false
}
