package lab

import (
	"fmt"
	"net/netip"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// The ports of a node. They are the same at every node: each has its own addresses.
const (
	SIPPort      = 5060
	TLSPort      = 5061 // of SIP, if the lab has TLS
	HTTPPort     = 8080
	ClusterPort  = 7940 // of four: RPC, Raft, gossip in the site, gossip across sites
	FirstRTPPort = 20000
	LastRTPPort  = 29999
	DatabasePort = 5432
)

// Classes are the kinds of traffic that can be cut or impaired alone.
func Classes() []wan.Class {
	return []wan.Class{
		{Name: "sip", Ports: []wan.PortRange{wan.Port(SIPPort), wan.Port(TLSPort)}},
		{Name: "rtp", Protocol: wan.UDP, Ports: []wan.PortRange{{First: FirstRTPPort, Last: LastRTPPort}}},
		{Name: "rpc", Protocol: wan.TCP, Ports: []wan.PortRange{wan.Port(ClusterPort)}},
		{Name: "raft", Protocol: wan.TCP, Ports: []wan.PortRange{wan.Port(ClusterPort + 1)}},
		{Name: "gossip", Ports: []wan.PortRange{{First: ClusterPort + 2, Last: ClusterPort + 3}}}, // UDP and TCP
		{Name: "database", Protocol: wan.TCP, Ports: []wan.PortRange{wan.Port(DatabasePort)}},
		{Name: "http", Protocol: wan.TCP, Ports: []wan.PortRange{wan.Port(HTTPPort)}},
		{Name: "icmp", Protocol: wan.ICMP},
	}
}

// The last two numbers of the addresses 10.SITE.x.y.
const (
	maxSites    = 200
	maxNodes    = 199
	databaseAt  = 200
	callersAt   = 201
	natAt       = 202
	trunkAt     = 203
	proxyAt     = 204
	proxiedAt   = 205
	serviceHigh = 1
	gatewayHigh = 255
	gatewayLow  = 254
)

// SiteSpec is a site to be made.
type SiteSpec struct {
	Name  string `json:"name"` // lower-case letters and digits, at most 12
	Nodes int    `json:"nodes"`
}

// Plan is a lab's topology.
type Plan struct {
	Sites    []Site `json:"sites"`
	Database string `json:"database,omitempty"` // its URL; empty: there is none
	// Servers are the machines of the database: the first primary, then its replica if it has one. The URL names both.
	Servers []DatabaseHost `json:"servers,omitempty"`
	// Certificate is the PEM file with the nodes' certificate for SIP over TLS, which signs itself, and Key its key. Empty: no TLS.
	Certificate string `json:"certificate,omitempty"`
	Key         string `json:"key,omitempty"`
}

// DatabaseHost is the place of a database server.
type DatabaseHost struct {
	Site    string     `json:"site"`
	Address netip.Addr `json:"address"`
}

// Site is one place with a network of its own.
type Site struct {
	Name    string       `json:"name"`
	Network netip.Prefix `json:"network"`
	Gateway netip.Addr   `json:"gateway"`
	Callers netip.Addr   `json:"callers"` // where callers live
	Nodes   []Node       `json:"nodes"`
}

// Node is the place of a node.
type Node struct {
	Name    string     `json:"name"` // SITE-NUMBER
	Site    string     `json:"site"`
	Address netip.Addr `json:"address"`
	Dir     string     `json:"dir"` // for its data, made before it starts, kept when it does again
	// ServiceAddress serves SIP over UDP and RTP, and moves to another node of the site when this one fails. Zero: there is none.
	ServiceAddress netip.Addr `json:"serviceAddress,omitzero"`
}

// SIP is the address that an endpoint of a kind dials to reach the node.
func (n Node) SIP(kind endpoint.Kind) netip.AddrPort {
	switch {
	case kind == endpoint.TLS:
		return n.At(TLSPort)
	case kind == endpoint.TCP || !n.ServiceAddress.IsValid():
		return n.At(SIPPort)
	}
	return netip.AddrPortFrom(n.ServiceAddress, SIPPort)
}

// Has reports whether an address is the node's own, or its service address, which another node may hold at the moment.
func (n Node) Has(a netip.Addr) bool { return a.IsValid() && (a == n.Address || a == n.ServiceAddress) }

// At is an address and port of the node.
func (n Node) At(port uint16) netip.AddrPort { return netip.AddrPortFrom(n.Address, port) }

var siteName = regexp.MustCompile(`^[a-z0-9]{1,12}$`)

// newPlan gives everybody an address. Database servers are at sites by name; where there is
// no site of that name, it becomes one, without nodes.
func newPlan(specs []SiteSpec, dir string, databases ...string) (Plan, error) {
	var p Plan
	for _, site := range databases {
		if site == "" {
			continue
		}
		if find(specs, site) < 0 {
			specs = append(slices.Clip(specs), SiteSpec{Name: site})
		}
		server := DatabaseHost{site, address(byte(find(specs, site)+1), 0, databaseAt)}
		if slices.Contains(p.Servers, server) {
			return p, fmt.Errorf("the database and its replica are both at %s: put the replica at another site", site)
		}
		p.Servers = append(p.Servers, server)
	}
	if len(specs) == 0 || len(specs) > maxSites {
		return p, fmt.Errorf("a lab of %d sites: give 1 to %d", len(specs), maxSites)
	}
	for i, s := range specs {
		if !siteName.MatchString(s.Name) || find(specs, s.Name) != i {
			return p, fmt.Errorf("site %q: give each site a name of its own, of 1 to 12 lower-case letters and digits", s.Name)
		}
		if s.Nodes < 0 || s.Nodes > maxNodes {
			return p, fmt.Errorf("site %s has %d nodes: give 0 to %d", s.Name, s.Nodes, maxNodes)
		}
		p.Sites = append(p.Sites, newSite(byte(i+1), s, dir))
	}
	return p, nil
}

// Public is the name of the location that [Spec.Public] adds.
const Public = "public"

// addPublic puts the public location last, so that it changes no other address.
func (p *Plan) addPublic() error {
	if _, err := p.Site(Public); err == nil || len(p.Sites) == maxSites {
		return fmt.Errorf("add the public location: name no site %q, and give fewer than %d sites", Public, maxSites)
	}
	p.Sites = append(p.Sites, newSite(byte(len(p.Sites)+1), SiteSpec{Name: Public}, ""))
	return nil
}

func (p *Plan) addServiceAddresses() {
	for _, s := range p.Sites {
		for i := range s.Nodes {
			s.Nodes[i].ServiceAddress = address(s.number(), serviceHigh, byte(i+1))
		}
	}
}

func (s Site) number() byte { return s.Network.Addr().As4()[1] }

func find(specs []SiteSpec, name string) int {
	return slices.IndexFunc(specs, func(s SiteSpec) bool { return s.Name == name })
}

func newSite(number byte, spec SiteSpec, dir string) Site {
	s := Site{Name: spec.Name, Network: netip.PrefixFrom(address(number, 0, 0), 16),
		Gateway: address(number, gatewayHigh, gatewayLow), Callers: address(number, 0, callersAt)}
	for n := range spec.Nodes {
		name := fmt.Sprintf("%s-%d", spec.Name, n+1)
		s.Nodes = append(s.Nodes, Node{Name: name, Site: spec.Name, Address: address(number, 0, byte(n+1)), Dir: filepath.Join(dir, name)})
	}
	return s
}

func address(site, high, low byte) netip.Addr { return netip.AddrFrom4([4]byte{10, site, high, low}) }

// Nodes are those of all sites.
func (p Plan) Nodes() (all []Node) {
	for _, s := range p.Sites {
		all = append(all, s.Nodes...)
	}
	return all
}

// NodeAt finds the node of a SIP or media address: see [Node.Has].
func (p Plan) NodeAt(a netip.Addr) (Node, bool) {
	for _, n := range p.Nodes() {
		if n.Has(a) {
			return n, true
		}
	}
	return Node{}, false
}

// Site finds a site by its name.
func (p Plan) Site(name string) (Site, error) {
	var names []string
	for _, s := range p.Sites {
		if s.Name == name {
			return s, nil
		}
		names = append(names, s.Name)
	}
	return Site{}, fmt.Errorf("there is no site %q: there are %v", name, names)
}
