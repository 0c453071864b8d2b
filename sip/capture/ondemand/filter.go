package ondemand

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/sip/capture/siptext"
	"github.com/conclave-voice/conclave/sip/sipdns"
	"github.com/conclave-voice/conclave/store"
)

const (
	// minSignificant digits identify a number after any prefix. Shorter ones, such as extensions, must match exactly.
	minSignificant = 7
	lookupTimeout  = 5 * time.Second
)

// Filter selects the messages that match any of its fields.
type Filter struct {
	User string `json:"user,omitempty"`
	// Number is a telephone.Number's key, and Significant its digits after the country code or the trunk prefix.
	Number      string `json:"number,omitempty"`
	Significant string `json:"significant,omitempty"`
	// Hosts are names in URIs. They find a carrier whose name has other addresses at another site, or later.
	Hosts    []string         `json:"hosts,omitempty"`
	Servers  []netip.AddrPort `json:"servers,omitempty"`
	Networks []netip.Prefix   `json:"networks,omitempty"`
}

// NumberFilter selects a typed number in all its notations.
func NumberFilter(country telephone.Country, typed string) (Filter, error) {
	key, err := country.Typed(typed)
	if err != nil {
		return Filter{}, err
	}
	f := Filter{Number: strings.TrimPrefix(key, "00"), Significant: strings.TrimLeft(key, "0")}
	written, _ := country.Stored(f.Number).Written()
	if code, _, found := strings.Cut(written, " "); found && strings.HasPrefix(code, "+") {
		f.Significant = strings.TrimPrefix(f.Number, code[1:])
	}
	if len(f.Significant) < minSignificant {
		f.Significant = strings.TrimLeft(key, "0")
	}
	if len(f.Significant) < minSignificant {
		return Filter{Number: key}, nil
	}
	return f, nil
}

// CarrierFilter selects a carrier's servers, its proxy, and the hosts to which it may redirect.
func CarrierFilter(ctx context.Context, resolver *net.Resolver, c store.Carrier) (f Filter) {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	for _, address := range []string{c.SIP.Proxy, c.Address} {
		if address == "" {
			continue
		}
		q := sipdns.Query{Host: strings.Trim(address, "[]")}
		if host, port, err := net.SplitHostPort(address); err == nil {
			number, _ := strconv.ParseUint(port, 10, 16) // the store has validated it
			q.Host, q.Port = host, uint16(number)
		}
		if c.Transport != store.TransportDNS {
			q.Transport = strings.ToUpper(c.Transport)
		}
		if _, err := netip.ParseAddr(q.Host); err != nil {
			f.Hosts = append(f.Hosts, q.Host)
		}
		servers, _ := sipdns.Lookup(ctx, resolver, q) // a name that does not resolve still matches in URIs
		for _, s := range servers {
			f.Servers = append(f.Servers, s.Addr)
		}
	}
	for _, host := range c.SIP.RedirectHosts {
		if f.AddNetwork(host) != nil {
			f.Hosts = append(f.Hosts, host)
		}
	}
	return f
}

// AddNetwork adds an IP address or a network.
func (f *Filter) AddNetwork(text string) error {
	network, err := netip.ParsePrefix(text)
	if a, invalid := netip.ParseAddr(strings.Trim(text, "[]")); invalid == nil {
		network, err = a.Unmap().Prefix(a.Unmap().BitLen())
	}
	if err != nil {
		return fmt.Errorf("%q is no IP address or network: write it like 192.0.2.7 or 192.0.2.0/24", text)
	}
	f.Networks = append(f.Networks, network)
	return nil
}

// matchesEnds ignores a server's port, because its connections come from any. At this machine's own address, only the port tells it
// from the node.
func (f *Filter) matchesEnds(from, to netip.AddrPort, isOwn func(netip.Addr) bool) bool {
	for _, end := range []netip.AddrPort{from, to} {
		a := end.Addr().Unmap().WithZone("")
		isServer := func(s netip.AddrPort) bool { return s.Addr() == a && (s.Port() == end.Port() || !isOwn(a)) }
		isInside := func(p netip.Prefix) bool { return p.Contains(a) && (!isOwn(a) || from.Addr() == to.Addr()) }
		if slices.ContainsFunc(f.Servers, isServer) || slices.ContainsFunc(f.Networks, isInside) {
			return true
		}
	}
	return false
}

func (f *Filter) matchesText(start, headers []byte) bool {
	return f.matchesURIs(start) || f.matchesURIs(headers) || f.User != "" && f.matchesLogin(headers)
}

func (f *Filter) matchesURIs(text []byte) bool {
	for user, host := range siptext.URIs(text) {
		if siptext.IsOneOf(host, f.Hosts...) || f.User != "" && f.matchesUser(user, host) || f.Number != "" && f.matchesNumber(partyOf(user)) {
			return true
		}
	}
	return false
}

// matchesUser accepts the wrong letter case, because that may be why a phone is refused.
func (f *Filter) matchesUser(user, host []byte) bool {
	name := f.User
	if siptext.IsOneOf(host, store.DomainOf(name)) {
		name = store.LocalName(name)
	}
	return siptext.IsOneOf(user, name) || strings.EqualFold(partyOf(user), name)
}

// matchesLogin finds a user whose From is anonymous, or a caller ID.
func (f *Filter) matchesLogin(headers []byte) bool {
	domain := store.DomainOf(f.User)
	return siptext.IsOneOf(siptext.Login(headers), store.LocalName(f.User)) &&
		(domain == "" || bytes.Contains(headers, []byte(`"`+domain+`"`)))
}

// matchesNumber accepts any prefix before a number, such as a feature code or a carrier's, but not a plus sign with another country.
func (f *Filter) matchesNumber(party string) bool {
	digits := telephone.Country{}.Read(party).Dialled()
	switch {
	case f.Significant == "":
		return digits == f.Number
	case strings.HasPrefix(party, "+"):
		return strings.HasSuffix(digits, strings.TrimLeft(f.Number, "0"))
	}
	return strings.HasSuffix(strings.TrimSuffix(digits, "#"), f.Significant)
}

// partyOf returns the name or number in a URI's user part.
func partyOf(user []byte) string {
	name, _ := siptext.SplitUser(user)
	party, _, _ := strings.Cut(string(name), ";")
	if plain, err := url.PathUnescape(party); err == nil {
		return plain
	}
	return party
}
