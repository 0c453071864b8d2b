package signaling

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// Requests by a connection that a firewall has forgotten go by another, as they were.
func TestForgottenConnection(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	e := serve(t, Config{}, handlerFunc(nil))
	var dead atomic.Value // the near end of the connection that is
	dead.Store("")
	e.clients.isStuck = func(c net.Conn) bool { return c.LocalAddr().String() == dead.Load() }
	done := make(chan error, 3)
	dial := func() {
		_, _, err := e.Dial(context.Background(), DialRequest{Target: "sip:x@" + l.Addr().String() + ";transport=tcp",
			Offer: []byte(testOffer)}, newRecorder())
		done <- err
	}
	refused := func() {
		t.Helper()
		var status *StatusError
		if err := wait(t, done, "the refusal"); !errors.As(err, &status) || status.Status != 486 {
			t.Error(err)
		}
	}

	go dial()
	conn, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	p := tcpPeerOn(t, conn)
	p.respond(p.expectRequest("INVITE"), 486, "")
	refused()

	lost := map[string]bool{}
	for range 2 {
		go dial()
		lost[p.expectRequest("INVITE").get("via")] = true // but nobody has heard it
	}
	dead.Store(conn.RemoteAddr().String())
	again := make(chan string, len(lost))
	go func() { // they may go by one connection, or by one each
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			next := &peer{t: t, tag: "busy", wire: &tcpWire{conn: conn}}
			go newTCPConn(conn, "TCP", Limits{IdleTimeout: testTimeout, MessageTimeout: testTimeout}).serve(func(b []byte, _ flow) bool {
				if m, _ := scan(b); m.method == "INVITE" {
					again <- m.get("via")
					next.respond(m, 486, "")
				}
				return true
			}, func([]byte, error) {})
		}
	}()
	refused()
	refused()
	for range lost {
		if via := <-again; !lost[via] {
			t.Errorf("another request than those that were lost: %s", via)
		}
	}
	if c := e.transport.connections.to("TCP", l.Addr().(*net.TCPAddr).AddrPort()); c == nil || c.localAddr.String() == dead.Load() {
		t.Errorf("the next request would go by %+v", c)
	}
}

// Idle connections with carriers and nodes are asked after, so that calls do not find out that a
// firewall has forgotten them.
func TestIdleConnectionsGetKeepAlives(t *testing.T) {
	for _, trusted := range [][]netip.Prefix{{netip.MustParsePrefix("127.0.0.0/8")}, nil} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		e := serve(t, Config{}, handlerFunc(nil))
		e.Trust(trusted)
		conn, err := e.transport.dialTCP(t.Context(), hop{network: "TCP"}, l.Addr().(*net.TCPAddr).AddrPort())
		if err != nil {
			t.Fatal(err)
		}
		raw, err := conn.conn.(*net.TCPConn).SyscallConn()
		if err != nil {
			t.Fatal(err)
		}
		var idle int
		if failed := raw.Control(func(fd uintptr) {
			idle, err = unix.GetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_KEEPIDLE)
		}); failed != nil || err != nil {
			t.Fatal(failed, err)
		}
		if soon := idle == int(alive.Idle/time.Second); soon != (trusted != nil) {
			t.Errorf("with %v trusted, an idle connection is asked after in %d s", trusted, idle)
		}
	}
}

func TestSuspectConnectionIsAvoidedUntilItAnswers(t *testing.T) {
	config := Config{Nodes: &anyNode{own: certificate(t)}}
	e, other := serve(t, config, newAnswering()), serve(t, config, newAnswering())
	c, err := e.transport.dialTCP(t.Context(), hop{network: "TLS", node: "peer"}, address0(other, "tcp"))
	if err != nil {
		t.Fatal(err)
	}
	c.writing.Lock() // holds the ping back
	for _, suspect := range []string{"another", "peer"} {
		e.SuspectNodes(func(node string) bool { return node == suspect })
		if c.alive() == (suspect == "peer") {
			t.Errorf("with %s suspect, the connection to peer is in use: %t", suspect, c.alive())
		}
	}
	c.writing.Unlock()
	eventually(t, "the connection is in use again", c.alive)
}
