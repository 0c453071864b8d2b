package serviceaddress

import (
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vishvananda/netlink"

	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// segment is a node and its neighbour, each in a network namespace with an interface eth0.
type segment struct {
	*testing.T
	node, neighbour *netns.Namespace
	eth0            *Interface // the node's
}

func newSegment(t *testing.T) *segment {
	tools.NeedNamespaces(t)
	set, err := netns.New(t.Context())
	succeed(t, err)
	t.Cleanup(func() { succeed(t, set.Close()) })
	add := func(name string) *netns.Namespace {
		n, err := set.Add(t.Context(), name)
		succeed(t, err)
		succeed(t, n.Sysctl("net/ipv6/conf/all/disable_ipv6", "0"))
		return n
	}
	s := &segment{T: t, node: add("node"), neighbour: add("neighbour")}
	s.connect()
	s.do(func() (err error) {
		s.eth0, err = OpenInterface("", netip.MustParseAddr("192.0.2.10"))
		return err
	})
	return s
}

func (s *segment) connect() {
	s.ip(s.node, "link add eth0 type veth peer name eth0 netns "+s.neighbour.Name(),
		"address add 192.0.2.10/24 dev eth0", "address add 2001:db8::10/64 dev eth0 nodad", "link set eth0 up")
	s.ip(s.neighbour, "address add 192.0.2.1/24 dev eth0", "address add 2001:db8::1/64 dev eth0 nodad", "link set eth0 up")
}

func (s *segment) ip(in *netns.Namespace, commands ...string) {
	s.Helper()
	succeed(s.T, in.IP(s.Context(), commands...))
}

// do calls f in the node's namespace.
func (s *segment) do(f func() error) {
	s.Helper()
	succeed(s.T, s.node.Do(f))
}

func (s *segment) add(a netip.Addr, lifetime time.Duration) {
	s.Helper()
	s.do(func() error { return s.eth0.Add(a, lifetime) })
}

// has reports whether the node can open a socket at an address.
func (s *segment) has(a netip.Addr) bool {
	return s.node.Do(func() error {
		conn, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(netip.AddrPortFrom(a, 0)))
		if err != nil {
			return err
		}
		return conn.Close()
	}) == nil
}

func forEachFamily(t *testing.T, test func(s *segment, a netip.Addr)) {
	t.Parallel()
	for name, a := range map[string]string{"IPv4": "192.0.2.21", "IPv6": "2001:db8::21"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(newSegment(t), netip.MustParseAddr(a))
		})
	}
}

func TestInterfaceAddsAndRemoves(t *testing.T) {
	forEachFamily(t, func(s *segment, a netip.Addr) {
		s.add(a, time.Minute)
		if !s.has(a) {
			s.Error("the address cannot be used at once")
		}
		s.do(func() error {
			routes, err := netlink.RouteGet(a.Next().AsSlice())
			if err == nil && routes[0].Src.Equal(a.AsSlice()) {
				s.Error("the node's own connections come from the service address")
			}
			return err
		})
		for range 2 { // the second time it is gone, as after its expiry
			s.do(func() error { return s.eth0.Remove(a) })
		}
		if s.has(a) {
			s.Error("the address stays")
		}
		if err := s.node.Do(func() error { return s.eth0.Add(a, time.Second/2) }); err == nil || s.has(a) {
			s.Error("a lifetime that netlink takes as forever is accepted")
		}
	})
}

func TestInterfaceLosesAnAddressThatIsNotRenewed(t *testing.T) {
	forEachFamily(t, func(s *segment, a netip.Addr) {
		renewed := a.Next()
		s.add(renewed, time.Second)
		s.add(a, time.Second)
		s.add(renewed, time.Minute)
		waitUntil(s.T, "the address has expired", func() bool { return !s.has(a) })
		if !s.has(renewed) {
			s.Error("the renewed address has expired too")
		}
	})
}

func TestInterfaceUpdatesTheNeighbours(t *testing.T) {
	const oldHolder, newHolder = "02:00:00:00:00:0a", "02:00:00:00:00:0b"
	forEachFamily(t, func(s *segment, a netip.Addr) {
		s.ip(s.node, "link set eth0 address "+newHolder) // after OpenInterface, as a bond may
		s.ip(s.neighbour, "neighbour add "+a.String()+" lladdr "+oldHolder+" dev eth0 nud reachable")
		s.add(a, time.Minute)
		waitUntil(s.T, "the neighbour knows the new holder", func() bool {
			_ = s.node.Do(func() error { return s.eth0.Announce(a) }) // a new link may not be ready
			var cache []netlink.Neigh
			succeed(s.T, s.neighbour.Do(func() (err error) {
				cache, err = netlink.NeighList(0, netlink.FAMILY_ALL)
				return err
			}))
			return slices.ContainsFunc(cache, func(n netlink.Neigh) bool { return n.IP.Equal(a.AsSlice()) && n.HardwareAddr.String() == newHolder })
		})
		s.do(func() error { return s.eth0.Announce(a) })
	})
}

func TestInterfaceMayBeCreatedAnew(t *testing.T) {
	forEachFamily(t, func(s *segment, a netip.Addr) {
		s.ip(s.node, "link delete eth0")
		s.connect()
		s.add(a, time.Minute)
		if !s.has(a) {
			s.Error("the address is missing")
		}
	})
}

func TestConfiguredAddressIsToldFromALeasedOne(t *testing.T) {
	forEachFamily(t, func(s *segment, leased netip.Addr) {
		static, dhcp := leased.Next(), leased.Next().Next()
		s.ip(s.node, "address add "+static.String()+" dev lo", "address add "+dhcp.String()+" dev eth0 valid_lft 600 preferred_lft 600")
		s.add(leased, lifetime)
		for a, want := range map[netip.Addr]string{leased: "", static: "lo", dhcp: "eth0", dhcp.Next(): ""} {
			s.do(func() error {
				got, err := ConfiguredOn(a)
				if got != want {
					s.Errorf("%s is configured on %q, want %q", a, got, want)
				}
				return err
			})
		}
	})
}

func TestMissingInterfaceNamesTheFix(t *testing.T) {
	for name, fix := range map[string]string{"": "--service-interface", "missing0": "ip link"} {
		if _, err := FindInterface(name, netip.MustParseAddr("2001:db8::dead")); err == nil || !strings.Contains(err.Error(), fix) {
			t.Errorf("interface %q: %v", name, err)
		}
	}
}
