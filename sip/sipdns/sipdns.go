package sipdns

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
)

// Transports, as Via names them.
const (
	UDP = "UDP"
	TCP = "TCP"
	TLS = "TLS"
)

// maxRecords limits the NAPTR records of a name, and the SRV records of a service, that are followed.
const maxRecords = 16

// Query is the part of a URI that selects a server.
type Query struct {
	Host      string // a name, or an IP address without brackets
	Port      uint16 // 0 if the URI has none
	Transport string // empty if the URI has none; TLS for a sips URI
}

// Server is one address of a SIP server.
type Server struct {
	Transport string
	Addr      netip.AddrPort
}

// service is the name of the SRV records for a transport.
type service struct{ transport, name string }

var srvPrefixes = map[string]string{UDP: "_sip._udp.", TCP: "_sip._tcp.", TLS: "_sips._tcp."}

// Lookup returns at least one server, in the order in which to try them.
func Lookup(ctx context.Context, r *net.Resolver, q Query) ([]Server, error) {
	transport := cmp.Or(q.Transport, UDP)
	port := cmp.Or(q.Port, defaultPort(transport))
	if ip, err := netip.ParseAddr(q.Host); err == nil {
		return []Server{{transport, netip.AddrPortFrom(ip.Unmap(), port)}}, nil
	}
	if q.Port == 0 {
		if servers := lookupServices(ctx, r, q); len(servers) > 0 {
			return servers, nil
		}
	}
	servers, err := lookupHost(ctx, r, transport, q.Host, port)
	if err != nil {
		return nil, fmt.Errorf("resolve %s: %w", q.Host, err)
	}
	return servers, nil
}

func defaultPort(transport string) uint16 {
	if transport == TLS {
		return 5061
	}
	return 5060
}

// lookupServices returns the servers of all suitable transports, those of the preferred one first.
func lookupServices(ctx context.Context, r *net.Resolver, q Query) []Server {
	lookup := func(s service) []Server { return lookupSRV(ctx, r, s) }
	of := func(transport string) service { return service{transport, srvPrefixes[transport] + q.Host} }
	if q.Transport != "" {
		return lookup(of(q.Transport))
	}
	if servers := gather(lookupNAPTR(ctx, r, q.Host), lookup); len(servers) > 0 {
		return servers
	}
	return gather([]service{of(UDP), of(TCP), of(TLS)}, lookup)
}

// lookupSRV orders the servers by priority, and then randomly by weight (RFC 2782). It skips targets that do not resolve.
func lookupSRV(ctx context.Context, r *net.Resolver, s service) []Server {
	_, records, _ := r.LookupSRV(ctx, "", "", s.name)
	return gather(records, func(record *net.SRV) []Server {
		if record.Target == "." { // the service is not offered
			return nil
		}
		servers, _ := lookupHost(ctx, r, s.transport, record.Target, record.Port)
		return servers
	})
}

func lookupHost(ctx context.Context, r *net.Resolver, transport, host string, port uint16) (servers []Server, err error) {
	ips, err := r.LookupNetIP(ctx, "ip", host)
	for _, ip := range ips {
		servers = append(servers, Server{transport, netip.AddrPortFrom(ip.Unmap(), port)})
	}
	return servers, err
}

// gather looks the records up in parallel, and returns their servers in order, each once.
func gather[R any](records []R, lookup func(R) []Server) (all []Server) {
	found := make([][]Server, min(len(records), maxRecords))
	var lookups sync.WaitGroup
	for i := range found {
		lookups.Go(func() { found[i] = lookup(records[i]) })
	}
	lookups.Wait()
	for _, s := range slices.Concat(found...) {
		if !slices.Contains(all, s) {
			all = append(all, s)
		}
	}
	return all
}
