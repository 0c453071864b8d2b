package nameserver

import (
	"context"
	"net"
	"strings"
	"sync"
	"testing"

	"github.com/miekg/dns"

	"github.com/conclave-voice/conclave/testenv/loopback"
)

// Server answers from a fixed list of records, by UDP and TCP.
type Server struct {
	addr    string
	records []dns.RR
	ignored sync.Map // of record types
}

// Start serves records in the format of a zone file, such as "example.test. A 127.0.0.1", until the test ends.
func Start(t testing.TB, records ...string) *Server {
	t.Helper()
	s := &Server{addr: loopback.Address(loopback.Ports(t, 1))}
	for _, text := range records {
		rr, err := dns.NewRR(text)
		if err != nil {
			t.Fatal(err)
		}
		s.records = append(s.records, rr)
	}
	for _, network := range []string{"udp", "tcp"} {
		started, ended := make(chan struct{}), make(chan error, 1)
		server := &dns.Server{Addr: s.addr, Net: network, Handler: s, NotifyStartedFunc: func() { close(started) }}
		go func() { ended <- server.ListenAndServe() }()
		select {
		case <-started:
		case err := <-ended:
			t.Fatal(err)
		}
		t.Cleanup(func() {
			_ = server.Shutdown() // it fails only if the server has ended
			<-ended
		})
	}
	return s
}

// Addr is its HOST:PORT.
func (s *Server) Addr() string { return s.addr }

// Ignore drops the queries for a type of record, such as "NAPTR".
func (s *Server) Ignore(recordType string) { s.ignored.Store(dns.StringToType[recordType], true) }

// Resolver returns one that asks only this server.
func (s *Server) Resolver() *net.Resolver {
	return &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, s.addr)
	}}
}

// ServeDNS answers one query.
func (s *Server) ServeDNS(w dns.ResponseWriter, query *dns.Msg) {
	q := query.Question[0]
	if _, ignored := s.ignored.Load(q.Qtype); ignored {
		return
	}
	answer := new(dns.Msg).SetRcode(query, dns.RcodeNameError)
	answer.Authoritative = true
	for _, rr := range s.records {
		if strings.EqualFold(rr.Header().Name, q.Name) {
			answer.Rcode = dns.RcodeSuccess
			if rr.Header().Rrtype == q.Qtype {
				answer.Answer = append(answer.Answer, dns.Copy(rr))
			}
		}
	}
	if w.LocalAddr().Network() == "udp" {
		answer.Truncate(dns.MinMsgSize)
	}
	_ = w.WriteMsg(answer) // the client asks again
}
