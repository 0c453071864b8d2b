package frontdoor

import (
	"io"
	"net"
	"net/netip"
	"strings"
	"sync"
	"testing"

	"github.com/conclave-voice/conclave/testenv/netns"
)

// Open listens at the loopback address of a namespace, or with nil of this one. Each connection goes to the first of the nodes' URLs
// that takes it. cut ends all connections, as a change of the network does.
func Open(t testing.TB, in *netns.Namespace, nodes ...string) (address string, cut func()) {
	t.Helper()
	l, err := in.ListenTCP(netip.MustParseAddrPort("127.0.0.1:0"))
	if err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex
	var open []net.Conn
	cut = func() {
		mu.Lock()
		defer mu.Unlock()
		for _, c := range open {
			c.Close()
		}
	}
	var accepting, copying sync.WaitGroup
	t.Cleanup(func() { l.Close(); accepting.Wait(); cut(); copying.Wait() })
	pass := func(to, from net.Conn) {
		copying.Go(func() { _, _ = io.Copy(to, from); to.Close() })
	}
	accepting.Go(func() {
		for outside, err := l.Accept(); err == nil; outside, err = l.Accept() {
			mu.Lock()
			open = append(open, outside)
			for _, n := range nodes {
				if inside, err := in.DialContext(t.Context(), "tcp", strings.TrimPrefix(n, "http://")); err == nil {
					pass(inside, outside)
					pass(outside, inside)
					break
				}
			}
			mu.Unlock()
		}
	})
	return l.Addr().String(), cut
}
