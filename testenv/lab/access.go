package lab

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/sipproxy"
)

// AccessNetwork is where the phones of one kind live at a location. The kinds nat, tcp and tls share one.
type AccessNetwork struct {
	Namespace *netns.Namespace // for softphones and sockets
	Address   netip.Addr       // of the phones, in Namespace
	Outside   netip.Addr       // from which the nodes see their SIP come
	Proxy     netip.AddrPort   // the phones' outbound proxy; zero: there is none

	proxy *sipproxy.Proxy
	err   error // why it could not be made; its namespaces remain, so there is no second attempt
}

// Access returns the network for a kind of endpoint at a site or at [Public], and makes it on first use.
func (l *Lab) Access(ctx context.Context, place string, kind endpoint.Kind) (*AccessNetwork, error) {
	s, err := l.Site(place)
	if err != nil {
		return nil, err
	}
	if kind.Open() {
		return &AccessNetwork{Namespace: l.network.callers[place], Address: s.Callers, Outside: s.Callers}, nil
	}
	if _, err := endpoint.Parse(string(kind)); err != nil {
		return nil, err
	}
	if err := netns.CheckNftables(); err != nil {
		return nil, fmt.Errorf("make the network for %s endpoints: %w", kind, err)
	}
	if kind.BehindNAT() {
		kind = endpoint.NAT
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil, errClosed
	}
	name := place + "-" + string(kind)
	a := l.access[name]
	if a == nil {
		a = &AccessNetwork{}
		l.access[name] = a
		ctx := context.WithoutCancel(ctx) // an interrupted caller must not leave half a network
		switch kind {
		case endpoint.NAT:
			a.err = a.makeNAT(ctx, l.network, s, name)
		case endpoint.Trunk:
			a.err = a.makeTrunk(ctx, l.network, s, name, l.TrunkNodes(place))
		case endpoint.Proxy:
			a.err = a.makeProxy(ctx, l.network, s, name)
		}
	}
	if a.err != nil {
		return nil, fmt.Errorf("make the %s network at %s: %w", kind, place, a.err)
	}
	return a, nil
}

var errClosed = errors.New("the lab is closed")

// natRules drop in the input chain too: there an unsolicited packet would get an ICMP error, and its conntrack entry would take the port.
const natRules = `table ip lab {
	chain input { type filter hook input priority filter; policy drop; }
	chain forward {
		type filter hook forward priority filter; policy drop
		ct state established,related accept
		iifname "inside" ct state new accept
	}
	chain postrouting { type nat hook postrouting priority srcnat; oifname "eth0" masquerade; }
}`

func (a *AccessNetwork) makeNAT(ctx context.Context, n *network, s Site, name string) error {
	inside := netip.AddrFrom4([4]byte{192, 168, s.number(), 1})
	a.Address, a.Outside = inside.Next(), address(s.number(), 0, natAt)
	router, err := n.addHost(ctx, s, name+"-router", a.Outside)
	if err != nil {
		return err
	}
	if a.Namespace, err = n.set.Add(ctx, name); err != nil {
		return err
	}
	return errors.Join(
		router.Nft(ctx, natRules),
		router.Sysctl("net/ipv4/ip_forward", "1"),
		router.AddBridge(ctx, "inside", netip.PrefixFrom(inside, 24)),
		router.Attach(ctx, "inside", a.Namespace, netip.PrefixFrom(a.Address, 24), inside))
}

const trunkRules = `flush ruleset
table ip lab {
	chain input { type filter hook input priority filter; policy drop; iifname "lo" accept; ip saddr { %[1]s } accept; }
	chain output { type filter hook output priority filter; policy drop; oifname "lo" accept; ip daddr { %[1]s } accept; }
}`

func (a *AccessNetwork) makeTrunk(ctx context.Context, n *network, s Site, name string, nodes []Node) (err error) {
	a.Address = address(s.number(), 0, trunkAt)
	a.Outside = a.Address
	if a.Namespace, err = n.addHost(ctx, s, name, a.Address); err != nil {
		return err
	}
	var allowed []netip.Addr
	for _, node := range nodes {
		allowed = append(allowed, node.SIP(endpoint.Trunk).Addr())
	}
	return a.allow(ctx, allowed)
}

func (a *AccessNetwork) allow(ctx context.Context, addresses []netip.Addr) error {
	if len(addresses) == 0 {
		return errors.New("a trunk needs an address to allow")
	}
	var list []string
	for _, address := range addresses {
		list = append(list, address.String())
	}
	return a.Namespace.Nft(ctx, fmt.Sprintf(trunkRules, strings.Join(list, ", ")))
}

// TrunkNodes are the nodes that the trunk at a place allows by default: the first two there, or else those of the first site with nodes.
func (p Plan) TrunkNodes(place string) []Node {
	s, _ := p.Site(place)
	if i := slices.IndexFunc(p.Sites, func(s Site) bool { return len(s.Nodes) > 0 }); len(s.Nodes) == 0 && i >= 0 {
		s = p.Sites[i]
	}
	return s.Nodes[:min(2, len(s.Nodes))]
}

// AllowTrunk replaces the addresses that the firewall of the trunk at a place allows.
func (l *Lab) AllowTrunk(ctx context.Context, place string, addresses ...netip.Addr) error {
	a, err := l.Access(ctx, place, endpoint.Trunk)
	if err != nil {
		return err
	}
	return a.allow(ctx, addresses)
}

// proxiedRules drop SIP that bypasses the proxy, so that a node that ignores the route set fails.
const proxiedRules = `table ip lab {
	chain input {
		type filter hook input priority filter; policy accept
		iifname "eth0" ip saddr != %v udp sport %d drop
		iifname "eth0" tcp flags & (syn | ack) == syn drop
	}
}`

func (a *AccessNetwork) makeProxy(ctx context.Context, n *network, s Site, name string) error {
	a.Address, a.Outside = address(s.number(), 0, proxiedAt), address(s.number(), 0, proxyAt)
	a.Proxy = netip.AddrPortFrom(a.Outside, SIPPort)
	host, err := n.addHost(ctx, s, name+"-server", a.Outside)
	if err != nil {
		return err
	}
	if a.Namespace, err = n.addHost(ctx, s, name, a.Address); err != nil {
		return err
	}
	conn, err := host.ListenUDP(a.Proxy)
	if err != nil {
		return err
	}
	a.proxy = sipproxy.Serve(conn, netip.AddrPortFrom(a.Address, SIPPort))
	return a.Namespace.Nft(ctx, fmt.Sprintf(proxiedRules, a.Outside, SIPPort))
}
