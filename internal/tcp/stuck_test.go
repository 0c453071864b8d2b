package tcp

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// Lost firewall state is distinguished from a peer process that does not respond.
func TestConn(t *testing.T) {
	tools.NeedNamespaces(t)
	ctx := t.Context()
	set, err := netns.New(ctx)
	must(t, err)
	t.Cleanup(func() { must(t, set.Close()) })
	hosts := map[string]*netns.Namespace{}
	gateway, err := set.Add(ctx, "gateway")
	must(t, err)
	must(t, gateway.AddBridge(ctx, "lan", netip.MustParsePrefix("10.9.0.1/24")))
	for name, address := range map[string]string{"a": "10.9.0.2/24", "b": "10.9.0.3/24"} {
		hosts[name], err = set.Add(ctx, name)
		must(t, err, gateway.Attach(ctx, "lan", hosts[name], netip.MustParsePrefix(address), netip.MustParseAddr("10.9.0.1")))
	}
	listener, err := hosts["b"].ListenTCP(netip.MustParseAddrPort("10.9.0.3:5061"))
	must(t, err)
	defer listener.Close()
	conn, err := hosts["a"].DialContext(ctx, "tcp", "10.9.0.3:5061")
	must(t, err)
	defer conn.Close()
	there, err := listener.Accept() // and nobody reads
	must(t, err)
	defer there.Close()

	secure := tls.Client(conn, &tls.Config{}) // it sends nothing by itself
	say := func() {
		_, err := io.WriteString(conn, "hello")
		must(t, err)
	}
	say()
	for range 10 { // it is acknowledged, and nobody has read it
		<-time.After(StuckAfter / 10)
		if IsStuck(conn) || IsStuck(secure) || IsSilent(conn, StuckAfter/10) {
			t.Fatal("stuck, though only its program is silent")
		}
	}
	must(t, hosts["a"].IP(ctx, "neighbour replace 10.9.0.3 lladdr 02:00:00:00:00:00 nud permanent dev eth0"))
	if IsStuck(conn) {
		t.Error("stuck, though nothing was sent")
	}
	said := time.Now()
	for say(); !IsStuck(conn) || !IsStuck(secure); {
		select {
		case <-time.After(StuckAfter / 70):
		case <-ctx.Done():
			t.Fatal("never stuck, though nothing passes")
		}
	}
	t.Log("known after", time.Since(said))
	if !IsSilent(secure, StuckAfter/10) {
		t.Error("stuck, but not silent")
	}
	conn.Close()
	if IsStuck(conn) {
		t.Error("stuck, though it is closed")
	}
	near, far := net.Pipe()
	defer near.Close()
	defer far.Close()
	if IsStuck(near) {
		t.Error("stuck, though it is none of TCP")
	}
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}
