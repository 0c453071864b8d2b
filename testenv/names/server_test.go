package names

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"testing"

	"go.uber.org/goleak"
	"golang.org/x/net/dns/dnsmessage"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// Names are found, are not there, and cannot be asked for.
func TestNames(t *testing.T) {
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	s := Serve(conn, map[string]netip.Addr{"one.lab": netip.MustParseAddr("10.1.0.1")})
	defer func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}()
	resolver := net.Resolver{PreferGo: true, Dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "udp4", conn.LocalAddr().String())
	}}
	ask := func(name string) ([]netip.Addr, *net.DNSError) {
		found, err := resolver.LookupNetIP(t.Context(), "ip", name)
		var failure *net.DNSError
		if err != nil && !errors.As(err, &failure) {
			t.Fatal(err)
		}
		return found, failure
	}
	if found, err := ask("One.lab."); err != nil || len(found) != 1 || found[0].Unmap().String() != "10.1.0.1" {
		t.Errorf("one.lab is at %v: %v", found, err)
	}
	if _, err := ask("two.lab."); err == nil || !err.IsNotFound {
		t.Errorf("two.lab: %v", err)
	}
	s.SetMode(Failed)
	if _, err := ask("one.lab."); err == nil || err.IsNotFound || !err.IsTemporary {
		t.Errorf("a server that fails: %v", err)
	}
	s.SetMode(Silent)
	query := dnsmessage.Message{Questions: []dnsmessage.Question{{Name: dnsmessage.MustNewName("one.lab."), Type: dnsmessage.TypeA, Class: dnsmessage.ClassINET}}}
	packed, err := query.Pack()
	if err != nil {
		t.Fatal(err)
	}
	if _, answered := s.answer(packed); answered {
		t.Error("a silent server answers")
	}
	s.SetMode(Healthy)
	if _, err := ask("one.lab."); err != nil {
		t.Error(err)
	}
}
