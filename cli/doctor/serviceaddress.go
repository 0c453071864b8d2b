package doctor

import (
	"context"
	"net/netip"
	"os/exec"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/cluster/serviceaddress"
)

const (
	serviceCheck = "service address"
	enableDropIn = "mkdir -p /etc/systemd/system/conclave.service.d && " +
		"ln -s /usr/share/conclave/service-addresses.conf /etc/systemd/system/conclave.service.d/ && systemctl daemon-reload"
)

// serviceAddresses checks what a node needs to serve its service addresses, if it has any.
func serviceAddresses(ctx context.Context, p *examination) {
	if len(p.places.Service) == 0 {
		return
	}
	p.servicePrivileges(ctx)
	if i, err := serviceaddress.FindInterface(p.config.Failover.Interface, p.places.SIP[0].Addr()); err != nil {
		p.add(serviceCheck, Error, "name the interface of the site's network with --service-interface", "%v", err)
	} else {
		p.add(serviceCheck, OK, "", "its interface is %s", i.Name())
		p.serviceSubnets(i)
	}
	for _, a := range p.places.Service {
		switch name, err := serviceaddress.ConfiguredOn(a.Addr); {
		case err != nil:
			p.add(serviceCheck, Warning, "", "%v", err)
		case name != "":
			p.add(serviceCheck, Error, "remove it from the interface and from the machine's network configuration, or choose a free address",
				"%s is configured on %s, so it would stay here when another node takes it over", a.Addr, name)
		case slices.ContainsFunc(p.places.Join, func(node string) bool { return hasHost(node, a.Addr) }):
			p.add(serviceCheck, Error, "choose a free address", "%s is the address of another node, as join says", a.Addr)
		default:
			p.add(serviceCheck, OK, "", "%s is not in the machine's own network configuration", a.Addr)
		}
	}
	if hook := p.config.Failover.Hook; hook != "" {
		_, err := exec.LookPath(hook)
		if err != nil {
			p.add(serviceCheck, Error, "name a file with --service-hook that the node's user may execute (chmod +x)", "the hook: %v", err)
		} else {
			p.add(serviceCheck, OK, "", "the hook %s is executable", hook)
		}
	}
}

func hasHost(address string, host netip.Addr) bool {
	parsed, err := netip.ParseAddrPort(address)
	return err == nil && parsed.Addr() == host
}

// serviceSubnets finds the addresses that only a hook could bring to the interface.
func (p *examination) serviceSubnets(i *serviceaddress.Interface) {
	for _, a := range p.places.Service {
		if p.config.Failover.Hook == "" && !i.OnLink(a.Addr) {
			p.add(serviceCheck, Warning, "choose an address of that subnet, or route it with --service-hook",
				"%s is in no subnet of %s, so an announcement there does not bring its packets", a.Addr, i.Name())
		}
	}
}

// servicePrivileges asks systemd if it has the node's unit, because the shell of the node's user lacks what the unit grants.
func (p *examination) servicePrivileges(ctx context.Context) {
	unit := unitProperties(ctx)
	if unit["LoadState"] != "loaded" {
		if err := serviceaddress.CheckPrivileges(); err != nil {
			p.add(serviceCheck, Error, "start the node with both, such as by AmbientCapabilities in its systemd unit", "%v", err)
		} else {
			p.add(serviceCheck, OK, "", "this process has CAP_NET_ADMIN and CAP_NET_RAW")
		}
	} else if lacks := unitLacks(unit); len(lacks) > 0 {
		p.add(serviceCheck, Error, enableDropIn, "conclave.service does not allow %s", strings.Join(lacks, ", "))
	} else {
		p.add(serviceCheck, OK, "", "conclave.service grants CAP_NET_ADMIN and CAP_NET_RAW")
	}
}

// unitLacks returns the capabilities and address families that a unit withholds from the node.
func unitLacks(unit map[string]string) (lacks []string) {
	for _, c := range []string{"CAP_NET_ADMIN", "CAP_NET_RAW"} {
		if !unitGrants(unit, c) {
			lacks = append(lacks, c)
		}
	}
	families, denied := strings.CutPrefix(unit["RestrictAddressFamilies"], "~")
	for _, f := range []string{"AF_NETLINK", "AF_PACKET"} {
		if strings.Contains(families, "AF_") && lists(families, f) == denied {
			lacks = append(lacks, f)
		}
	}
	return lacks
}
