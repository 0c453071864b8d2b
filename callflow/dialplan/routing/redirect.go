package routing

import (
	"errors"
	"net/netip"
	"slices"
	"strings"
)

// Why a redirect is not followed.
var (
	ErrUntrusted = errors.New("the target is not trusted")
	ErrCircle    = errors.New("redirect loop")
	ErrTooMany   = errors.New("too many redirects")
)

// mostRedirects is how often a call is redirected.
const mostRedirects = 5

// Redirects are those of one call. It begins with the URI that is called first.
type Redirects struct {
	trusted []string
	been    []string
}

// Redirected begins with the URI that is called first, and what it may redirect to: see store.Forwarding.
func Redirected(from string, trusted []string) *Redirects {
	return &Redirects{trusted: trusted, been: []string{from}}
}

// Follow says why the call does not go on to a URI at a host; nil: it does.
func (r *Redirects) Follow(uri, host string) error {
	switch {
	case !Trusts(r.trusted, host):
		return ErrUntrusted
	case slices.ContainsFunc(r.been, func(b string) bool { return strings.EqualFold(b, uri) }):
		return ErrCircle
	case len(r.been) > mostRedirects:
		return ErrTooMany
	}
	r.been = append(r.been, uri)
	return nil
}

// Trusts reports whether a list of networks, addresses and names includes a host.
func Trusts(trusted []string, host string) bool {
	return slices.ContainsFunc(trusted, func(t string) bool { return hasHost(t, host) })
}

// hasHost says whether what is trusted takes in a host.
func hasHost(trusted, host string) bool {
	address, err := netip.ParseAddr(strings.Trim(host, "[]"))
	if err != nil {
		host, trusted = strings.TrimSuffix(host, "."), strings.TrimSuffix(trusted, ".")
		if below, all := strings.CutPrefix(trusted, "*"); all {
			return len(host) > len(below) && strings.HasPrefix(below, ".") && strings.EqualFold(host[len(host)-len(below):], below)
		}
		return strings.EqualFold(trusted, host)
	}
	if network, err := netip.ParsePrefix(trusted); err == nil {
		return network.Contains(address.Unmap())
	}
	one, err := netip.ParseAddr(strings.Trim(trusted, "[]"))
	return err == nil && one.Unmap() == address.Unmap()
}

// IsHost says whether text is what may be trusted.
func IsHost(text string) bool {
	if _, err := netip.ParsePrefix(text); err == nil {
		return true
	}
	if _, err := netip.ParseAddr(strings.Trim(text, "[]")); err == nil {
		return true
	}
	name := strings.TrimSuffix(strings.TrimPrefix(text, "*."), ".")
	return name != "" && !slices.ContainsFunc(strings.Split(name, "."), func(label string) bool {
		return label == "" || strings.Trim(strings.ToLower(label), "abcdefghijklmnopqrstuvwxyz0123456789-_") != ""
	})
}
