package ims

import (
	"net/url"
	"strings"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// HomeLocal returns the digits of a Request-URI whose phone-context is the served user's home domain, or a domain below it. IMS phones
// send national numbers, extensions and feature codes like this (3GPP TS 24.229 section 5.1.2A.1.5).
func HomeLocal(s *store.IMSSession) (dialled string, is bool) {
	_, address, _ := strings.Cut(s.RequestURI, ":")
	user, _, _ := strings.Cut(address, "@")
	if domain, has := (telephone.Country{}).Read(user).Domain(); !has || !dialplan.IsHomeDomain(s, domain) {
		return "", false
	}
	dialled, _, _ = strings.Cut(user, ";")
	dialled, err := url.PathUnescape(dialled)
	return dialled, err == nil
}
