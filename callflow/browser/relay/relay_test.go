package relay

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"github.com/pion/logging"
	"github.com/pion/stun/v4"
	pion "github.com/pion/turn/v5"
	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/callflow/browser/turn"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/media/addresses"
	"github.com/conclave-voice/conclave/media/sockets"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var (
	check, answer = checkOf("call")
	audio         = []byte("\x80 some audio")
)

func checkOf(session string) (check, answer []byte) {
	request := stun.MustBuild(stun.TransactionID, stun.BindingRequest, stun.NewUsername(session+":page"))
	return request.Raw, stun.MustBuild(request, stun.BindingSuccess).Raw
}

// bench is a server with one media port.
type bench struct {
	*testing.T
	server *Server
	clock  *clockwork.FakeClock
	media  net.PacketConn
	kept   atomic.Int32
	// panicsIn names the callback that is to panic.
	panicsIn atomic.Value
}

func newBench(t *testing.T) *bench {
	b := &bench{T: t, clock: clockwork.NewFakeClock()}
	b.media = b.listen("127.0.0.1", 0)
	at := addressOf(b.media.LocalAddr())
	ports, err := sockets.NewPorts(at.Addr(), at.Port()&^1, at.Port()|1)
	b.must(err)
	b.server = New(Config{Keys: keys("new", "old"), Ports: ports, Clock: b.clock, Logger: hclog.NewNullLogger()})
	return b
}

func keys(secrets ...string) turn.Keys {
	return func() (list [][]byte) {
		for _, s := range secrets {
			list = append(list, []byte(s))
		}
		return list
	}
}

func (b *bench) must(err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

func (b *bench) listen(host string, port uint16) net.PacketConn {
	c, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.ParseIP(host), Port: int(port)})
	b.must(err)
	b.Cleanup(func() { c.Close() })
	return c
}

func (b *bench) issue(secret, caller string, age time.Duration) *turn.Access {
	return (&turn.Servers{Keys: keys(secret)}).For(turn.User{Customer: "acme", Caller: caller}, b.clock.Now().Add(-age)).Relay
}

// connect returns a connection, and a function that waits until the server is done with it.
func (b *bench) connect() (_ net.Conn, ended func()) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	b.must(err)
	defer l.Close()
	near, err := net.Dial("tcp", l.Addr().String())
	b.must(err)
	far, err := l.Accept()
	b.must(err)
	var serving sync.WaitGroup
	serving.Go(func() { b.server.Serve(b.Context(), faultyConn{far, b}, func() { b.enter("keep"); b.kept.Add(1) }) })
	b.Cleanup(func() { serving.Wait(); near.Close() })
	return near, serving.Wait
}

type browser struct {
	net.PacketConn
	ended func()
}

func (b *bench) allocate(a *turn.Access) (browser, error) {
	conn, ended := b.connect()
	c, err := pion.NewClient(&pion.ClientConfig{TURNServerAddr: conn.RemoteAddr().String(), Conn: pion.NewSTUNConn(conn),
		Username: a.Username, Password: a.Credential, LoggerFactory: &logging.DefaultLoggerFactory{Writer: io.Discard}})
	b.must(err)
	b.must(c.Listen())
	b.Cleanup(c.Close)
	relayed, err := c.Allocate()
	if err == nil {
		b.Cleanup(func() { relayed.Close() })
	}
	return browser{relayed, ended}, err
}

func (b *bench) admitted(caller string) browser {
	page, err := b.allocate(b.issue("new", caller, 0))
	b.must(err)
	return page
}

func (b *bench) send(from net.PacketConn, packet []byte, to net.Addr) {
	b.Helper()
	_, err := from.WriteTo(packet, to)
	b.must(err)
}

func (b *bench) expect(at net.PacketConn, want []byte) (from net.Addr) {
	b.Helper()
	got := make([]byte, 1500)
	b.must(at.SetReadDeadline(time.Now().Add(time.Minute)))
	n, from, err := at.ReadFrom(got)
	if err != nil || string(got[:n]) != string(want) {
		b.Fatalf("got %q, %v; want %q", got[:n], err, want)
	}
	return from
}

// talk passes an ICE check and then audio, in both directions.
func (b *bench) talk(page browser, candidate net.Addr, port net.PacketConn) {
	b.Helper()
	for _, pair := range [][2][]byte{{check, answer}, {audio, audio}} {
		b.send(page, pair[0], candidate)
		b.send(port, pair[1], b.expect(port, pair[0]))
		if from := b.expect(page, pair[1]); from.String() != candidate.String() {
			b.Fatalf("the browser hears %v, and not its candidate %v", from, candidate)
		}
	}
}

func TestOnlyAnsweredMediaPortsAreReached(t *testing.T) {
	b := newBench(t)
	page, neighbour := b.admitted("ann"), b.listen("127.0.0.1", 0)
	if b.server.config.Ports.Contains(addressOf(neighbour.LocalAddr())) {
		neighbour = b.listen("127.0.0.1", 0)
	}
	others := []net.PacketConn{neighbour, b.listen("127.0.0.2", addressOf(b.media.LocalAddr()).Port())}
	for _, other := range others {
		b.send(page, check, other.LocalAddr())
		b.send(other, answer, page.LocalAddr())
	}
	b.send(page, check, b.media.LocalAddr())
	b.send(b.media, audio, b.expect(b.media, check))
	b.send(page, audio, b.media.LocalAddr())
	if b.server.Connections() != 0 || b.kept.Load() != 0 {
		t.Error("a connection without a call is counted")
	}
	b.talk(page, b.media.LocalAddr(), b.media) // any of the above would come first
	if b.server.Connections() != 1 || b.kept.Load() != 1 {
		t.Error("the connection is not counted once")
	}
	for _, other := range others {
		b.send(other, audio, other.LocalAddr())
		b.expect(other, audio)
	}
}

func TestCandidatesAreTranslated(t *testing.T) {
	b := newBench(t)
	port, ports := addressOf(b.media.LocalAddr()).Port(), b.server.config.Ports
	public := func(host string) net.Addr { return b.listen(host, port).LocalAddr() } // like a NAT without hairpinning, it passes nothing on
	ofNode, ofService, ofPeer := public("127.0.1.1"), public("127.0.1.2"), public("127.0.1.3")
	service, peer := b.listen("127.0.0.2", port), b.listen("127.0.0.3", port)
	ports.Public, ports.Service = addresses.Public{addressOf(ofNode).Addr()}, &addresses.Service{}
	ports.Service.Set([]addresses.Served{{Addr: addressOf(service.LocalAddr()).Addr(), Public: addressOf(ofService).Addr()}})
	b.server.config.Elsewhere = func(_ context.Context, candidate netip.AddrPort) (netip.AddrPort, bool) {
		return addressOf(peer.LocalAddr()), candidate == addressOf(ofPeer)
	}
	page := b.admitted("ann")
	b.talk(page, ofNode, b.media)
	b.talk(page, ofService, service)
	b.talk(page, ofPeer, peer)
}

func TestCredentials(t *testing.T) {
	b := newBench(t)
	for name, a := range map[string]*turn.Access{
		"expired":            b.issue("new", "ann", 25*time.Hour),
		"of another cluster": b.issue("other", "ann", 0),
		"of another caller":  {Username: b.issue("new", "ann", 0).Username, Credential: b.issue("new", "ben", 0).Credential},
		"malformed":          {Username: "ann", Credential: "secret"},
	} {
		if _, err := b.allocate(a); err == nil {
			t.Errorf("credentials are accepted: %s", name)
		}
	}
	page, err := b.allocate(b.issue("old", "ann", 24*time.Hour-time.Second))
	b.must(err)
	b.clock.Advance(time.Minute)
	b.talk(page, b.media.LocalAddr(), b.media) // its permission comes after the expiry
}

func TestConnectionLastsAsLongAsItsCall(t *testing.T) {
	b := newBench(t)
	b.server.limits.callers = quota.NewPool[turn.User](maxConnections, 1)
	page := b.admitted("ann")
	for range 2 * ringTimeout / consentTimeout {
		b.clock.Advance(consentTimeout - time.Second)
		b.talk(page, b.media.LocalAddr(), b.media)
	}
	surplus := b.admitted("ann")
	b.send(surplus, check, b.media.LocalAddr())
	b.send(b.media, answer, b.expect(b.media, check))
	surplus.ended()
	b.clock.Advance(consentTimeout)
	page.ended()
	b.talk(b.admitted("ann"), b.media.LocalAddr(), b.media)
	if n := b.server.Connections(); n != 1 {
		t.Errorf("%d connections are counted", n)
	}
}

func TestUselessConnectionsAreClosed(t *testing.T) {
	b := newBench(t)
	closed := func(c net.Conn) {
		t.Helper()
		b.must(c.SetDeadline(time.Now().Add(time.Minute)))
		if _, err := io.ReadAll(c); errors.Is(err, os.ErrDeadlineExceeded) {
			t.Error("it stays open")
		}
	}
	silent, _ := b.connect()
	b.must(b.clock.BlockUntilContext(t.Context(), 1))
	b.clock.Advance(allocateTimeout)
	closed(silent)
	oversized, _ := b.connect()
	_, err := oversized.Write([]byte{0, 3, 0xff, 0xfc})
	b.must(err)
	closed(oversized)
}
