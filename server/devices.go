package server

import (
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"strings"

	"github.com/conclave-voice/conclave/api/forwarded"
	"github.com/conclave-voice/conclave/office/provisioning"
)

// deviceSettings are the parsed settings for the phones that set themselves up.
type deviceSettings struct {
	servers   []provisioning.Server // empty: the node's SIP address
	templates provisioning.Templates
}

func (c Config) checkDevices() (s deviceSettings, err error) {
	if s.servers, err = provisioning.ParseServers(c.Calls.DeviceServers); err != nil {
		return s, fmt.Errorf("--device-servers: %w", err)
	}
	if s.templates, err = provisioning.LoadTemplates(c.Calls.DeviceTemplates); err != nil {
		return s, fmt.Errorf("--device-templates: %w", err)
	}
	return s, nil
}

// deviceOrigin returns the beginning of devices' URLs, or "" if the node knows of no address that is safe for passwords.
func (n *Node) deviceOrigin() string {
	switch portal := strings.TrimSuffix(n.config.Web.PortalURL, "/"); {
	case strings.HasPrefix(portal, "https://"):
		return portal
	case !n.config.Web.TrustsLoopback():
		return ""
	}
	own := n.web.Addr().(*net.TCPAddr).AddrPort()
	if own.Addr().IsUnspecified() {
		own = netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), own.Port())
	}
	if n.web.HTTPS != nil {
		return "https://" + own.String()
	}
	return "http://" + own.String()
}

// isConfidential reports whether a request has come by HTTPS, to the node or to a trusted proxy, or from a developer's own machine.
func (n *Node) isConfidential(r *http.Request) bool {
	from, _ := netip.ParseAddrPort(r.RemoteAddr)
	return r.TLS != nil || n.config.Web.TrustsLoopback() && from.Addr().IsLoopback() && forwarded.Header(r.Header) == ""
}

// deviceFiles returns the handler of devices' URLs.
func (n *Node) deviceFiles(directory provisioning.Directory) http.Handler {
	servers, logger := n.checked.devices.servers, n.logger.Named("devices")
	if len(servers) < 2 && n.config.Failover.Standby != "" && n.deviceOrigin() != "" {
		logger.Warn("devices do not learn of the standby site; name both sites in device-servers")
	}
	if len(servers) == 0 {
		var err error
		if servers, err = provisioning.ParseServers(n.phoneServer()); err != nil {
			logger.Warn("devices get no settings; correct phone-server, or set device-servers", "error", err)
			return http.NotFoundHandler()
		}
	}
	return provisioning.NewHandler(provisioning.Config{Directory: directory, Realm: n.config.Calls.Realm, Servers: servers,
		Templates: n.checked.devices.templates, Origin: n.deviceOrigin(), Confidential: n.isConfidential, Clock: n.clock, Logger: logger})
}
