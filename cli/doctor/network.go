package doctor

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/conclave-voice/conclave/media/addresses"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/server/video"
)

// address compares the addresses of --sip with those that the machine has.
func address(_ context.Context, p *examination) {
	list, err := net.InterfaceAddrs()
	if err != nil {
		p.add("address", Warning, "", "failed to list the machine's addresses: %v", err)
		return
	}
	var own []netip.Addr
	for _, a := range list {
		if prefix, err := netip.ParsePrefix(a.String()); err == nil {
			own = append(own, prefix.Addr().Unmap())
		}
	}
	for _, sip := range p.places.SIP {
		p.addressOf(sip.Addr(), own)
	}
}

// outside is a sample public address.
var outside = netip.MustParseAddr("203.0.113.1")

// addressOf checks one address of --sip against this machine's.
func (p *examination) addressOf(sip netip.Addr, own []netip.Addr) {
	told := p.places.Public.Advertised(sip, outside)
	switch {
	case !sip.IsLoopback() && !slices.Contains(own, sip):
		var others []string
		for _, a := range own {
			if !a.IsLoopback() && !a.IsLinkLocalUnicast() {
				others = append(others, a.String())
			}
		}
		p.add("address", Error, "name one of these with --sip. Behind a 1:1 NAT, as on AWS and GCP, put the public address in --public",
			"%s is not on any interface of this machine; it has %s", sip, strings.Join(others, ", "))
	case sip.IsLoopback():
		p.add("address", Warning, "name the address that callers reach with --sip", "%s is advertised to callers, but only this "+
			"machine can reach it", sip)
	case told != sip:
		p.add("address", OK, "", "%s is on this machine, and %s is advertised to external callers; other nodes must reach it without NAT",
			sip, told)
	case addresses.Private(sip):
		p.add("address", OK, "", "%s is on this machine, and private: callers and other nodes must reach it without NAT, unless "+
			"--public names another", sip)
	default:
		p.add("address", OK, "", "%s is on this machine", sip)
	}
}

// port is a listening port of the node.
type port struct {
	key, network, address string
}

// ports checks that the node's ports are free, which a running node's are not.
func ports(_ context.Context, p *examination) {
	p.videoPorts()
	if p.running {
		p.add("ports", OK, "", "the running node is using them")
		return
	}
	list := []port{{"--http", "tcp", p.config.Web.HTTP}}
	if p.config.Web.Monitoring != "" {
		list = append(list, port{"--monitoring", "tcp", p.config.Web.Monitoring})
	}
	for _, sip := range p.places.SIP {
		list = append(list, port{"--sip", "udp", sip.String()}, port{"--sip", "tcp", sip.String()})
		if p.config.SIPTLS.Port != 0 {
			list = append(list, port{"--sip-tls", "tcp", netip.AddrPortFrom(sip.Addr(), uint16(p.config.SIPTLS.Port)).String()})
		}
	}
	if first := p.places.Cluster; first.IsValid() {
		for i := range uint16(clustering.Ports) {
			at := netip.AddrPortFrom(first.Addr(), first.Port()+i).String()
			list = append(list, port{"--cluster", "tcp", at})
			if i >= clustering.Ports/2 { // gossip
				list = append(list, port{"--cluster", "udp", at})
			}
		}
	}
	free := true
	for _, l := range list {
		if err := bind(l.network, l.address); err != nil {
			free = false
			fix := "name an address of this machine with " + l.key
			switch {
			case errors.Is(err, syscall.EADDRINUSE):
				fix = "find the process that uses it with ss -lnp and stop it, or name another with " + l.key
			case errors.Is(err, syscall.EACCES):
				fix = "use a port from 1024 up, or give the node CAP_NET_BIND_SERVICE"
			}
			p.add("ports", Error, fix, "%s %s: %v", l.key, l.network, err)
		}
	}
	if free {
		p.add("ports", OK, "", "the ports of --sip, --http and --cluster are free")
	}
	p.audioPorts()
}

func (p *examination) videoPorts() {
	switch n := int(p.places.RTPLast-p.places.RTPFirst) + 1 - int(p.places.RTPFirst%2); {
	case p.config.Media.MaxVideoRate == 0:
		p.add("video", OK, "", "video is turned off")
	case n < video.MinPorts:
		p.add("video", Warning, video.PortsFix, "video is off, because --rtp has only %d ports", n)
	}
}

// audioPorts checks the RTP ports, some of which may be temporarily in use.
func (p *examination) audioPorts() {
	first, last := int(p.places.RTPFirst), int(p.places.RTPLast)
	taken := 0
	for n := first; n <= last; n++ {
		if slices.ContainsFunc(p.places.SIP, func(sip netip.AddrPort) bool {
			return bind("udp", netip.AddrPortFrom(sip.Addr(), uint16(n)).String()) != nil
		}) {
			taken++
		}
	}
	all := last - first + 1
	switch {
	case taken > all/2:
		p.add("ports", Error, "name others with --rtp", "%d of the %d RTP ports cannot be bound", taken, all)
	case taken > 0:
		p.add("ports", Warning, "name others with --rtp, if this persists", "%d of the %d RTP ports cannot be bound", taken, all)
	default:
		p.add("ports", OK, "", "%d RTP ports are free", all)
	}
	text, err := os.ReadFile("/proc/sys/net/ipv4/ip_local_port_range")
	var low, high int
	if _, scanned := fmt.Sscan(string(text), &low, &high); err != nil || scanned != nil {
		return
	}
	for _, l := range []struct {
		key         string
		first, last int
	}{{"--rtp", first, last}, {"--sip", int(p.places.SIP[0].Port()), int(p.places.SIP[0].Port())}} {
		if l.first <= high && low <= l.last {
			p.add("ports", Warning, fmt.Sprintf("name ports below %d with %s, or reserve them with sysctl net.ipv4.ip_local_reserved_ports", low, l.key),
				"the ephemeral port range is %d to %d, and overlaps %s", low, high, l.key)
		}
	}
}

// bind binds a port, and releases it.
func bind(network, address string) error {
	if network == "tcp" {
		l, err := net.Listen(network, address)
		if err == nil {
			err = l.Close()
		}
		return err
	}
	c, err := net.ListenPacket(network, address)
	if err == nil {
		err = c.Close()
	}
	return err
}

// unreached returns another node's TCP ports, counted from first, that do not respond.
func unreached(ctx context.Context, first string) (list []string) {
	at, err := net.ResolveTCPAddr("tcp", first)
	if err != nil {
		return []string{err.Error()}
	}
	for i := range clustering.Ports {
		address := (&net.TCPAddr{IP: at.IP, Port: at.Port + i}).String()
		conn, err := (&net.Dialer{Timeout: each / (2 * clustering.Ports)}).DialContext(ctx, "tcp", address)
		if err != nil {
			list = append(list, address)
			continue
		}
		conn.Close()
	}
	slices.Sort(list)
	return list
}
