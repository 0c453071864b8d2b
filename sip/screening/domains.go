package screening

import (
	"cmp"
	"strings"

	"github.com/icholy/digest"

	"github.com/conclave-voice/conclave/store"
)

// In returns the challenger for a customer's SIP domain, or for "" c itself. Its realm is the domain, and it looks up and reports
// qualified names. Both share their nonces.
func (c *Challenger) In(domain string) *Challenger {
	if domain == "" {
		return c
	}
	in := *c
	in.domain = domain
	return &in
}

// digestRealm is the realm that phones see. Users are stored under the configured one.
func (c *Challenger) digestRealm() string { return cmp.Or(c.domain, c.config.Realm) }

// LoginName returns the unverified user name in a request's first credentials, without a ticket or a device's tag, or "".
func LoginName(authorization []string) string {
	name, _, _ := strings.Cut(firstCredentials(authorization).Username, ticketMark)
	name, _ = store.CutDeviceLogin(name)
	return name
}

func firstCredentials(authorization []string) digest.Credentials {
	if len(authorization) == 0 || len(authorization[0]) > maxHeader {
		return digest.Credentials{}
	}
	params, _ := digest.CutPrefix(authorization[0])
	given, _ := parseParams(params) // Verify refuses malformed ones
	return given
}
