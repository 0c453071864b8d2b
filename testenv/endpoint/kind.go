package endpoint

import (
	"fmt"
	"slices"
)

// Kind is a phone's transport and network. The zero value works as UDP.
type Kind string

// The kinds of endpoints.
const (
	UDP   Kind = "udp"   // on an open network
	NAT   Kind = "nat"   // UDP, behind a NAT that filters by address and port
	TCP   Kind = "tcp"   // behind that NAT
	TLS   Kind = "tls"   // behind that NAT
	Trunk Kind = "trunk" // UDP, behind a firewall that allows two addresses
	Proxy Kind = "proxy" // UDP, behind a Record-Route proxy that relays no media
)

// Kinds returns all kinds.
func Kinds() []Kind { return []Kind{UDP, NAT, TCP, TLS, Trunk, Proxy} }

// Parse returns the kind of a name.
func Parse(name string) (Kind, error) {
	if !slices.Contains(Kinds(), Kind(name)) {
		return "", fmt.Errorf("unknown endpoint kind %q: write udp, nat, tcp, tls, trunk or proxy", name)
	}
	return Kind(name), nil
}

// Open reports whether nothing stands between the phone and the nodes.
func (k Kind) Open() bool { return k == "" || k == UDP }

// BehindNAT reports whether the phone has a private address.
func (k Kind) BehindNAT() bool { return k == NAT || k == TCP || k == TLS }
