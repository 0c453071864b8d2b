package secure

import (
	"crypto/rand"
	"encoding/binary"
	"net/netip"
	"strings"
	"time"

	"github.com/pion/stun/v4"

	"github.com/conclave-voice/conclave/media/offeranswer"
)

// The node has an address that callers can reach, so it makes no checks itself. A check shows where the peer is, also
// behind a NAT: it needs no STUN server.

// ice holds the credentials of both ends.
type ice struct {
	ours, theirs offeranswer.Credentials
	found        bool // a check with these credentials has arrived
	nomination   nomination
}

// ICE returns our credentials for a peer with the given ones.
func (c *Channel) ICE(peer offeranswer.Credentials) offeranswer.Credentials {
	var none offeranswer.Credentials
	if restarts := peer != none && c.ice.theirs != none && peer != c.ice.theirs; restarts || c.ice.ours == none {
		c.ice = ice{ours: offeranswer.Credentials{Ufrag: rand.Text()[:12], Password: rand.Text()}, theirs: peer}
	}
	return c.ice.ours
}

// Ufrag returns the name that identifies this call in ICE checks, or "" without ICE.
func (c *Channel) Ufrag() string { return c.ice.ours.Ufrag }

// Check returns the response to a binding request, or nil if it is not from the peer. chosen reports whether media should use its path,
// because it is the first or the peer has nominated it. now is by any monotonic clock.
func (c *Channel) Check(request []byte, from netip.AddrPort, now time.Duration) (response []byte, chosen bool) {
	var m stun.Message
	var user stun.Username
	integrity := stun.NewShortTermIntegrity(c.ice.ours.Password)
	if c.Ufrag() == "" || stun.Decode(request, &m) != nil || m.Type != stun.BindingRequest ||
		user.GetFrom(&m) != nil || !strings.HasPrefix(user.String(), c.Ufrag()+":") || integrity.Check(&m) != nil {
		return nil, false
	}
	answer, err := stun.Build(&m, stun.BindingSuccess, &stun.XORMappedAddress{IP: from.Addr().AsSlice(), Port: int(from.Port())}, integrity, stun.Fingerprint)
	if err != nil {
		return nil, false
	}
	if priority, nominated := nominates(&m); nominated {
		chosen = c.ice.nomination.yieldsTo(from, priority, now)
	} else {
		chosen = c.ice.nomination.breaksTie(from, now)
	}
	chosen = chosen || !c.ice.found
	c.ice.found = true
	return answer.Raw, chosen
}

// nominates looks at the attributes that are signed. Anybody can add others behind them (RFC 8489 section 14.5).
func nominates(m *stun.Message) (priority uint32, ok bool) {
	for _, a := range m.Attributes {
		switch {
		case a.Type == stun.AttrMessageIntegrity:
			return priority, ok
		case a.Type == stun.AttrUseCandidate:
			ok = true
		case a.Type == stun.AttrPriority && len(a.Value) == 4:
			priority = binary.BigEndian.Uint32(a.Value)
		}
	}
	return priority, ok
}
