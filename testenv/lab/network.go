package lab

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"

	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// mtu is that of the WAN, in octets.
const mtu = 1500

// network is the namespaces of a lab.
type network struct {
	set       *netns.Set
	gateways  map[string]*netns.Namespace // by the name of the site
	hosts     map[string]*netns.Namespace // by the name of the node
	callers   map[string]*netns.Namespace // by the name of the site
	databases map[string]*netns.Namespace // by the name of the site
	ends      []wan.Site
}

// CallersNamespace returns the `ip netns` name of a site's callers.
func (s State) CallersNamespace(site string) string {
	return netns.Prefix + s.ID + "-" + site + callersHost
}

// callersHost follows the name of the site in that of the callers' namespace.
const callersHost = "-callers"

// newNetwork creates a plan's namespaces, and records their owner in dir. Close the result even after an error.
func newNetwork(ctx context.Context, p Plan, dir string) (*network, error) {
	set, err := netns.New(ctx)
	if err != nil {
		return nil, err
	}
	n := &network{set: set, hosts: map[string]*netns.Namespace{}, callers: map[string]*netns.Namespace{},
		databases: map[string]*netns.Namespace{}, gateways: map[string]*netns.Namespace{}}
	if err := os.WriteFile(filepath.Join(dir, ownerFile), []byte(set.ID()), 0o644); err != nil {
		return n, fmt.Errorf("record the network's owner: %w", err)
	}
	for _, s := range p.Sites {
		if err := n.addSite(ctx, s, p.Servers); err != nil {
			return n, fmt.Errorf("make the network of site %s: %w", s.Name, err)
		}
	}
	return n, nil
}

func (n *network) addSite(ctx context.Context, s Site, servers []DatabaseHost) error {
	gateway, err := n.set.Add(ctx, s.Name)
	if err != nil {
		return err
	}
	n.gateways[s.Name] = gateway
	if err := gateway.Sysctl("net/ipv4/ip_forward", "1"); err != nil {
		return err
	}
	if err := gateway.AddBridge(ctx, "lan", netip.PrefixFrom(s.Gateway, s.Network.Bits())); err != nil {
		return err
	}
	device, err := gateway.OpenTUN(ctx, "wan", mtu)
	if err != nil {
		return err
	}
	n.ends = append(n.ends, wan.Site{Name: s.Name, Networks: []netip.Prefix{s.Network}, Device: device})
	if err := gateway.IP(ctx, "route add default dev wan"); err != nil {
		return err
	}
	for _, node := range s.Nodes {
		if n.hosts[node.Name], err = n.addHost(ctx, s, node.Name, node.Address); err != nil {
			return err
		}
	}
	if n.callers[s.Name], err = n.addHost(ctx, s, s.Name+callersHost, s.Callers); err != nil {
		return err
	}
	for _, server := range servers {
		if server.Site == s.Name {
			n.databases[s.Name], err = n.addHost(ctx, s, s.Name+"-database", server.Address)
		}
	}
	return err
}

// Announce routes a service address to a site, for the callers at other locations.
func (l *Lab) Announce(ctx context.Context, a netip.Addr, site string) error {
	if _, err := l.Site(site); err != nil {
		return err
	}
	err := l.network.gateways[site].IP(ctx, fmt.Sprintf("route replace %v dev lan", a))
	l.router.Announce(a, site)
	return err
}

// addHost makes a namespace on a site's LAN.
func (n *network) addHost(ctx context.Context, s Site, name string, a netip.Addr) (*netns.Namespace, error) {
	h, err := n.set.Add(ctx, name)
	if err != nil {
		return nil, err
	}
	return h, n.gateways[s.Name].Attach(ctx, "lan", h, netip.PrefixFrom(a, s.Network.Bits()), s.Gateway)
}

// ownerFile has, in the directory of a lab, the id of its namespaces' owner.
const ownerFile = "lab.owner"

// Sweep removes a dead lab's remains outside its directory. It waits for the lab's database, which exits by itself.
func Sweep(ctx context.Context, dir string) error {
	id, err := os.ReadFile(filepath.Join(dir, ownerFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil // it had not begun
	}
	if err != nil {
		return fmt.Errorf("find the leftovers of a lab: %w", err)
	}
	return netns.SweepOwner(ctx, string(id))
}

// close deletes the namespaces. The devices are closed by the router that has them.
func (n *network) close() error { return n.set.Close() }

// closeDevices is for devices that no router has.
func (n *network) closeDevices() {
	for _, e := range n.ends {
		if file, ok := e.Device.(*os.File); ok {
			file.Close() // there is nothing to save
		}
	}
}
