package signaling

import (
	"net/netip"
	"slices"
	"strings"
)

// Acquainted is a Handler that knows peers which do not register. They are never taken for scanners, because anybody could have them
// blocked by forging their address.
type Acquainted interface {
	// Knows runs on the goroutine of the socket.
	Knows(netip.Addr) bool
}

// Identities returns the parties as which the caller wants to appear: those of P-Preferred-Identity, P-Asserted-Identity and
// Remote-Party-ID, and then that of From. Each header counts with at most two values (RFC 3325 section 9), if they can be read.
func (in *Invite) Identities() (parties []Party) {
	for _, name := range []string{"p-preferred-identity", "p-asserted-identity", "remote-party-id"} {
		values := in.tx.list(name)
		for _, value := range values[:min(len(values), 2)] {
			if a, err := parseAddress(value); err == nil && !strings.EqualFold(a.param("party"), "called") {
				parties = append(parties, a.party())
			}
		}
	}
	return append(parties, in.From())
}

// Bulk reports whether the request registers all numbers of a PBX (RFC 6140).
func (r *Register) Bulk() bool { return r.tx.hasToken("require", "gin") }

// ContactFor returns a PBX's contact URI with a number as its user part, and without the parameter bnc (RFC 6140 section 5.2). The other
// parameters stay, because a PBX may recognize its trunk by them.
func ContactFor(contact, number string) string {
	scheme, rest, _ := strings.Cut(contact, ":")
	parts := strings.Split(rest[strings.IndexByte(rest, '@')+1:], ";")
	params := slices.DeleteFunc(parts[1:], func(p string) bool { return strings.EqualFold(p, "bnc") })
	return scheme + ":" + escapeUser(number) + "@" + strings.Join(parts[:1+len(params)], ";")
}
