package trunk

import (
	"net/netip"
	"net/url"
	"slices"

	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Invite is an inbound call; a *signaling.Invite.
type Invite interface {
	RequestURI() signaling.Party
	CalledParty() signaling.Party
	To() signaling.Party
}

// Called returns the dialled number of a call to a Contact that the nodes register at a carrier. A registrar replaces the number in
// the Request-URI with that Contact (RFC 3261 section 16.5), so it is in P-Called-Party-ID or To. The result is false for other calls.
//
// The caller gains nothing by this, because the call rules apply as if it had dialled the number. Called does not wait for the
// database, and d may be nil.
func (d *CarrierHealth) Called(in Invite, country telephone.Country) (telephone.Number, bool) {
	if d == nil {
		return telephone.Number{}, false
	}
	k, contact := d.latest.Load(), in.RequestURI().User
	if k == nil || !slices.ContainsFunc(k.carriers, func(c store.Carrier) bool { return c.Registers && isUser(contact, c.Username) }) {
		return telephone.Number{}, false
	}
	var named []telephone.Number
	for _, p := range []signaling.Party{in.CalledParty(), in.To()} {
		if n := country.Read(p.User); n.Known() && p.User != contact {
			named = append(named, n)
		}
	}
	// The user name may be an access number itself, and To may be a number that was forwarded to it.
	candidates := append(named, country.Read(contact))
	return candidates[max(0, slices.IndexFunc(candidates, k.hasNumber))], true
}

// Login returns the credentials of the carrier at an address, for a challenge in a call that it has sent (RFC 3261 section 22.2), or
// nil. Of several carriers at one host it prefers that whose user name was called, and then that with the same port. d may be nil.
func (d *CarrierHealth) Login(challenger netip.AddrPort, user string) (login *signaling.Credentials) {
	if d == nil || d.latest.Load() == nil {
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	best := 0
	for _, c := range d.latest.Load().carriers {
		found, fit := d.hosts[c.ID].found, 1
		if !slices.ContainsFunc(found, func(a netip.AddrPort) bool { return a.Addr() == challenger.Addr() }) || credentials(c) == nil {
			continue
		}
		if slices.Contains(found, challenger) {
			fit++
		}
		if isUser(user, c.Username) {
			fit += 2
		}
		if fit > best {
			best, login = fit, credentials(c)
		}
	}
	return login
}

// isUser reports whether the user part of a URI is a name.
func isUser(user, name string) bool {
	plain, _ := url.PathUnescape(user)
	return user == name || plain == name
}

func (k *known) hasNumber(n telephone.Number) bool {
	forms := slices.Collect(n.Forms())
	return slices.ContainsFunc(k.numbers, func(a store.AccessNumber) bool { return slices.Contains(forms, a.Number) })
}
