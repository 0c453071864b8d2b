package routing

import (
	"errors"
	"net/netip"
	"slices"
	"strings"
)

// Reasons for not following a redirect.
var (
	ErrUntrusted = errors.New("the target is not trusted")
	ErrLoop      = errors.New("redirect loop")
	ErrTooMany   = errors.New("too many redirects")
)

// maxRedirects bounds the redirects of a call.
const maxRedirects = 5

// Redirects tracks the redirects of one call, from its first URI on.
type Redirects struct {
	trusted []string
	visited []string
}

// Redirected returns the Redirects for a first URI and its trusted targets; see store.Forwarding.
func Redirected(from string, trusted []string) *Redirects {
	return &Redirects{trusted: trusted, visited: []string{from}}
}

// Follow returns an error if the call may not be redirected to a URI at a host.
func (r *Redirects) Follow(uri, host string) error {
	switch {
	case !Trusts(r.trusted, host):
		return ErrUntrusted
	case slices.ContainsFunc(r.visited, func(b string) bool { return strings.EqualFold(b, uri) }):
		return ErrLoop
	case len(r.visited) > maxRedirects:
		return ErrTooMany
	}
	r.visited = append(r.visited, uri)
	return nil
}

// Trusts reports whether a list of networks, addresses and names includes a host.
func Trusts(trusted []string, host string) bool {
	return slices.ContainsFunc(trusted, func(t string) bool { return hasHost(t, host) })
}

// hasHost reports whether a trusted entry includes a host.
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

// IsHost reports whether text is valid as a trusted entry.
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
