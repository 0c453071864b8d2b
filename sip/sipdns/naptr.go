package sipdns

import (
	"cmp"
	"context"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"
)

// naptrTimeout limits the query at all name servers together. Some forwarders drop NAPTR queries, and the call must still have
// time for SRV.
const naptrTimeout = time.Second

// maxUDPAnswer avoids IP fragmentation. A larger answer is fetched by TCP.
const maxUDPAnswer = 1232

var naptrTransports = map[string]string{"SIP+D2U": UDP, "SIP+D2T": TCP, "SIPS+D2T": TLS}

// lookupNAPTR returns the services of a domain that we support, the preferred one first (RFC 3263 section 4.1).
func lookupNAPTR(ctx context.Context, r *net.Resolver, domain string) (services []service) {
	if !strings.Contains(domain, ".") { // a host of the local network
		return nil
	}
	var records []*dns.NAPTR
	for _, rr := range queryNAPTR(ctx, r, domain) {
		if n, is := rr.(*dns.NAPTR); is && strings.EqualFold(n.Flags, "s") && n.Replacement != "." {
			records = append(records, n)
		}
	}
	slices.SortStableFunc(records, func(a, b *dns.NAPTR) int {
		return cmp.Or(cmp.Compare(a.Order, b.Order), cmp.Compare(a.Preference, b.Preference))
	})
	for _, n := range records {
		if transport := naptrTransports[strings.ToUpper(n.Service)]; transport != "" {
			services = append(services, service{transport, n.Replacement})
		}
	}
	return services
}

// queryNAPTR returns the answer of the first name server that has one.
func queryNAPTR(ctx context.Context, r *net.Resolver, domain string) []dns.RR {
	query := new(dns.Msg).SetQuestion(dns.Fqdn(domain), dns.TypeNAPTR).SetEdns0(maxUDPAnswer, false)
	servers := nameServers()
	for _, server := range servers {
		ctx, cancel := context.WithTimeout(ctx, naptrTimeout/time.Duration(len(servers)))
		answer, err := exchange(ctx, r, "udp", server, query)
		if answer != nil && answer.Truncated {
			answer, err = exchange(ctx, r, "tcp", server, query)
		}
		cancel()
		if err == nil && (answer.Rcode == dns.RcodeSuccess || answer.Rcode == dns.RcodeNameError) {
			return answer.Answer
		}
	}
	return nil
}

// nameServers returns those that Go's resolver uses.
func nameServers() (addresses []string) {
	config, err := dns.ClientConfigFromFile("/etc/resolv.conf")
	if err != nil || len(config.Servers) == 0 {
		return []string{"127.0.0.1:53"}
	}
	for _, host := range config.Servers[:min(len(config.Servers), 3)] {
		addresses = append(addresses, net.JoinHostPort(host, config.Port))
	}
	return addresses
}

func exchange(ctx context.Context, r *net.Resolver, network, server string, query *dns.Msg) (*dns.Msg, error) {
	dial := r.Dial
	if dial == nil {
		dial = new(net.Dialer).DialContext
	}
	conn, err := dial(ctx, network, server)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	answer, _, err := new(dns.Client).ExchangeWithConnContext(ctx, query, &dns.Conn{Conn: conn})
	return answer, err
}
