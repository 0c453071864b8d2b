package lab_test

import (
	"net"
	"net/netip"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// idleLab has the network of three nodes, whose processes do nothing.
func idleLab(t *testing.T, serviceAddresses bool) *lab.Lab {
	tools.Need(t, tools.Nftables)
	return start(t, lab.Spec{Sites: []lab.SiteSpec{{Name: "a", Nodes: 3}}, Public: true, ServiceAddresses: serviceAddresses,
		Command: func(lab.Plan, lab.Node) lab.Command { return lab.Command{Path: "sleep", Args: []string{"600"}} }})
}

type socket struct {
	*net.UDPConn
	t *testing.T
}

func listen(t *testing.T, in *netns.Namespace, address netip.Addr, port uint16) socket {
	conn, err := in.ListenUDP(netip.AddrPortFrom(address, port))
	must(t, err)
	t.Cleanup(func() { conn.Close() })
	return socket{conn, t}
}

func nodeNamespace(t *testing.T, l *lab.Lab, n lab.Node) *netns.Namespace {
	in, err := netns.Find(netns.Prefix + l.ID() + "-" + n.Name)
	must(t, err)
	return in
}

func (s socket) address() netip.AddrPort { return s.LocalAddr().(*net.UDPAddr).AddrPort() }

func (s socket) send(to netip.AddrPort, text string) {
	s.t.Helper()
	_, err := s.WriteToUDPAddrPort([]byte(text), to)
	must(s.t, err)
}

// expect fails unless the next packet has a text, and returns its source.
func (s socket) expect(text string) netip.AddrPort {
	s.t.Helper()
	b := make([]byte, 100)
	must(s.t, s.SetReadDeadline(time.Now().Add(10*time.Second)))
	n, from, err := s.ReadFromUDPAddrPort(b)
	if err != nil || string(b[:n]) != text {
		s.t.Fatalf("%v got %q from %v, want %q: %v", s.address(), b[:n], from, text, err)
	}
	return from
}

// The packet that must pass is sent last, so one that should have been dropped would arrive before it.
func TestNATFiltersByAddressAndPort(t *testing.T) {
	l := idleLab(t, false)
	nat, err := l.Access(t.Context(), lab.Public, endpoint.NAT)
	must(t, err)
	first, second := l.Nodes()[0], l.Nodes()[1]
	phone := listen(t, nat.Namespace, nat.Address, 0)
	server := listen(t, nodeNamespace(t, l, first), first.Address, 5060)
	otherPort := listen(t, nodeNamespace(t, l, first), first.Address, 5062)
	otherAddress := listen(t, nodeNamespace(t, l, second), second.Address, 5060)

	phone.send(server.address(), "hello")
	mapped := server.expect("hello")
	if mapped.Addr().String() != "10.2.0.202" || mapped.Addr() != nat.Outside || nat.Address.String() != "192.168.2.2" {
		t.Fatalf("the phone at %v is seen as %v, and the NAT says %v", nat.Address, mapped, nat.Outside)
	}
	otherPort.send(mapped, "from another port")
	otherAddress.send(mapped, "from another address")
	server.send(phone.address(), "to the private address")
	server.send(mapped, "reply")
	phone.expect("reply")
	for _, c := range l.WAN().Counters() {
		if c.Class == "icmp" {
			t.Errorf("the NAT does not drop silently: %+v", c)
		}
	}

	phone.send(otherAddress.address(), "hello")
	if again := otherAddress.expect("hello"); again != mapped {
		t.Errorf("the unsolicited packet has changed the mapping from %v to %v", mapped, again)
	}
	otherAddress.send(mapped, "solicited")
	phone.expect("solicited")
}

func TestTrunkAllowsTwoAddresses(t *testing.T) {
	for name, service := range map[string]bool{"own addresses": false, "service addresses": true} {
		t.Run(name, func(t *testing.T) {
			l := idleLab(t, service)
			trunk, err := l.Access(t.Context(), lab.Public, endpoint.Trunk)
			must(t, err)
			gateway := listen(t, trunk.Namespace, trunk.Address, 5060)
			var nodes []socket
			for _, n := range l.Nodes() {
				in := nodeNamespace(t, l, n)
				if service {
					must(t, in.IP(t.Context(), "address add "+n.ServiceAddress.String()+"/32 dev eth0"))
					listen(t, in, n.Address, 5060).send(gateway.address(), "from a node's own address")
				}
				nodes = append(nodes, listen(t, in, n.SIP(endpoint.Trunk).Addr(), 5060))
			}
			nodes[2].send(gateway.address(), "from the third")
			for _, allowed := range nodes[:2] {
				allowed.send(gateway.address(), "in")
				gateway.send(gateway.expect("in"), "out")
				allowed.expect("out")
			}
			_, _ = gateway.WriteToUDPAddrPort([]byte("to the third"), nodes[2].address()) // the kernel may report the drop
			must(t, l.AllowTrunk(t.Context(), lab.Public, nodes[2].address().Addr()))
			gateway.send(nodes[2].address(), "allowed now")
			nodes[2].expect("allowed now")
		})
	}
}

func TestMissingNftablesNamesThePackage(t *testing.T) {
	l := idleLab(t, false)
	path := os.Getenv("PATH")
	t.Setenv("PATH", t.TempDir())
	_, open := l.Endpoint(t.Context(), "a", endpoint.UDP)
	_, nat := l.Endpoint(t.Context(), "a", endpoint.NAT)
	t.Setenv("PATH", path)
	if open != nil || nat == nil || !strings.Contains(nat.Error(), "apt-get install nftables") {
		t.Errorf("without nft, the open network gives %v, and the NAT %v", open, nat)
	}
}

func TestNewPortKeepsTheGatewaysMACAddress(t *testing.T) {
	l := idleLab(t, false)
	gateway, err := netns.Find(netns.Prefix + l.ID() + "-a")
	must(t, err)
	mac := func() (address string) {
		must(t, gateway.Do(func() error {
			bridge, err := net.InterfaceByName("lan")
			if err == nil {
				address = bridge.HardwareAddr.String()
			}
			return err
		}))
		return address
	}
	before := mac()
	must(t, gateway.IP(t.Context(), "link add low address 00:00:00:00:00:02 type veth peer name other", "link set low master lan"))
	if after := mac(); after != before {
		t.Errorf("it has changed from %s to %s, which the nodes' ARP caches do not know", before, after)
	}
}
