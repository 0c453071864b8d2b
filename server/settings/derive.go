package settings

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/spf13/pflag"

	"github.com/conclave-voice/conclave/server"
	"github.com/conclave-voice/conclave/server/flagvalue"
	"github.com/conclave-voice/conclave/server/hostaddress"
)

const sipPort, sipTLSPort = 5060, 5061

// Derive gives the keys that are not set the defaults that follow from domain or self-signed. Call it after Read.
func Derive(f *pflag.FlagSet, c *server.Config, m hostaddress.Machine) error {
	if !c.Web.Certificate.Managed() {
		return nil
	}
	if err := c.Web.Certificate.Check(); err != nil {
		return err
	}
	byDefault(f, "sip-tls", &c.SIPTLS.Port, sipTLSPort)
	byDefault(f, "webhook-private", &c.Integrations.WebhookPrivate, false)
	if c.Web.Certificate.SelfSigned {
		return deriveSelfSigned(f, c, m)
	}
	byDefault(f, "http", &c.Web.HTTP, "0.0.0.0:443")
	byDefault(f, "monitoring", &c.Web.Monitoring, "127.0.0.1:8081") // metrics need no token
	byDefault(f, "portal-url", &c.Web.PortalURL, "https://"+c.Web.Certificate.DomainName())
	if c.ClusterDir != "" { // the name may lead to other nodes, or to a load balancer
		return nil
	}
	return deriveAddresses(f, c, m)
}

func byDefault[T any](f *pflag.FlagSet, name string, field *T, value T) {
	if !f.Changed(name) {
		*field = value
	}
}

func deriveSelfSigned(f *pflag.FlagSet, c *server.Config, m hostaddress.Machine) error {
	byDefault(f, "sip", &c.SIP, withSIPPort(m.Own(nil)))
	byDefault(f, "http", &c.Web.HTTP, "0.0.0.0:8443")
	sip, err := sipAddresses(c.SIP)
	if err != nil {
		return err
	}
	portal, err := flagvalue.HostPort("--http", c.Web.HTTP)
	if err != nil {
		return err
	}
	host := portal.Addr().String()
	if public := flagvalue.List(c.Public); public != nil {
		host = public[0]
	} else if portal.Addr().IsUnspecified() {
		host = sip[0].Addr().String()
	}
	byDefault(f, "portal-url", &c.Web.PortalURL, "https://"+net.JoinHostPort(host, strconv.Itoa(int(portal.Port()))))
	return nil
}

// deriveAddresses looks the domain up only if a key depends on the answer.
func deriveAddresses(f *pflag.FlagSet, c *server.Config, m hostaddress.Machine) error {
	name := c.Web.Certificate.DomainName()
	resolve := sync.OnceValues(func() ([]netip.Addr, error) { return m.Resolve(name) })
	unknown := func(err error) error {
		return fmt.Errorf("--domain %s: %w; point the name at this machine, or name the machine's address with --sip, "+
			`and that of its NAT with --public ("" for none)`, name, err)
	}
	if !f.Changed("sip") {
		named, err := resolve()
		if err != nil {
			return unknown(err)
		}
		c.SIP = withSIPPort(m.Own(named))
	}
	sip, err := sipAddresses(c.SIP)
	if err != nil {
		return err
	}
	byDefault(f, "phone-server", &c.Calls.PhoneServer, fmt.Sprintf("%s:%d", name, sip[0].Port()))
	if c.SIPTLS.Port != 0 && !f.Changed("phone-server") {
		byDefault(f, "device-servers", &c.Calls.DeviceServers, fmt.Sprintf("tls://%s:%d", name, c.SIPTLS.Port))
	}
	if f.Changed("public") || !slices.ContainsFunc(sip, func(a netip.AddrPort) bool { return hostaddress.MayHaveNAT(a.Addr()) }) {
		return nil
	}
	named, err := resolve()
	if err != nil {
		return unknown(err)
	}
	public, err := hostaddress.NAT(named)
	if err != nil {
		return unknown(err)
	}
	if public.IsValid() && m.Source(public) != public {
		c.Public = public.String()
	}
	return nil
}

func withSIPPort(hosts []netip.Addr) string {
	var list []string
	for _, a := range hosts {
		list = append(list, netip.AddrPortFrom(a, sipPort).String())
	}
	return strings.Join(list, ",")
}

// sipAddresses returns at least one.
func sipAddresses(text string) (list []netip.AddrPort, err error) {
	for _, item := range flagvalue.List(text) {
		a, err := flagvalue.HostPort("--sip", item)
		if err != nil {
			return nil, err
		}
		list = append(list, a)
	}
	if list == nil {
		return nil, errors.New("--sip is missing, and there is no default route: name this machine's address, such as 192.0.2.10:5060")
	}
	return list, nil
}
