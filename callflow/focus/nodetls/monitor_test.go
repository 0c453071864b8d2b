package nodetls

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

const sdp = "v=0\r\n"

// testNode is a SIP endpoint with a certificate. It answers every call.
type testNode struct {
	*signaling.Endpoint
	bundle  *certs.Bundle
	addr    netip.AddrPort
	callers chan string
	dialogs chan *signaling.Dialog
}

func (n *testNode) ServeInvite(ctx context.Context, in *signaling.Invite) {
	n.callers <- in.Node()
	if d, _, err := in.Accept(ctx, []byte(sdp), n); err == nil {
		n.dialogs <- d
	}
}

func (*testNode) Offer([]byte) ([]byte, error) { return []byte(sdp), nil }
func (*testNode) LocalOffer() ([]byte, error)  { return []byte(sdp), nil }
func (*testNode) RemoteAnswer([]byte) error    { return nil }
func (*testNode) Info(string, []byte) int      { return 415 }
func (*testNode) Ended(signaling.End)          {}

func newAuthority(t *testing.T) string {
	dir := filepath.Join(t.TempDir(), "authority")
	must(t, certs.Init(dir, "test", time.Now()))
	return dir
}

func startNode(t *testing.T, authority, name string) *testNode {
	dir := filepath.Join(t.TempDir(), name)
	must(t, certs.Add(authority, dir, certs.Identity{Cluster: "test", Site: "here", Node: name}, time.Now()))
	bundle, err := certs.Open(dir)
	must(t, err)
	n := &testNode{bundle: bundle, callers: make(chan string, 8), dialogs: make(chan *signaling.Dialog, 8)}
	n.Endpoint, err = signaling.Listen(signaling.Config{Listen: []signaling.ListenAddr{{Network: "tcp", Addr: "127.0.0.1:0"}},
		Nodes: Certificates{bundle}}, n)
	must(t, err)
	n.addr = n.Addrs()[0].Addr
	done := make(chan error)
	go func() { done <- n.Run(t.Context()) }()
	t.Cleanup(func() { must(t, <-done) })
	return n
}

func (n *testNode) call(t *testing.T, node string, at netip.AddrPort) (*signaling.Dialog, error) {
	r := signaling.DialRequest{Target: "sip:room@" + at.String() + ";transport=tcp", Node: node, Offer: []byte(sdp)}
	d, _, err := n.Dial(t.Context(), r, n)
	return d, err
}

// firewall forwards TCP connections. While it inspects SIP, it closes those that begin with something else.
// While it drops, connections stay open and carry nothing.
type firewall struct {
	addr     netip.AddrPort
	inspects atomic.Bool
	drops    atomic.Bool
	mu       sync.Mutex
	open     []net.Conn
}

func startFirewall(t *testing.T, to netip.AddrPort) *firewall {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	f := &firewall{addr: l.Addr().(*net.TCPAddr).AddrPort()}
	var running sync.WaitGroup
	running.Go(func() {
		for near, err := l.Accept(); err == nil; near, err = l.Accept() {
			f.mu.Lock()
			f.open = append(f.open, near)
			f.mu.Unlock()
			running.Go(func() { f.forward(near, to) })
		}
	})
	t.Cleanup(func() { l.Close(); f.reset(); running.Wait() })
	return f
}

func (f *firewall) forward(near net.Conn, to netip.AddrPort) {
	defer near.Close()
	r := bufio.NewReader(near)
	if first, err := r.Peek(1); err != nil || f.inspects.Load() && first[0] < 'A' {
		return
	}
	remote, err := net.Dial("tcp", to.String())
	if err != nil {
		return
	}
	var back sync.WaitGroup
	back.Go(func() { _, _ = io.Copy(near, remote); near.Close() })
	_, _ = io.Copy(dropper{remote, &f.drops}, r)
	remote.Close()
	back.Wait()
}

type dropper struct {
	io.Writer
	drops *atomic.Bool
}

func (d dropper) Write(b []byte) (int, error) {
	if d.drops.Load() {
		return len(b), nil
	}
	return d.Writer.Write(b)
}

func (f *firewall) reset() {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, c := range f.open {
		c.Close()
	}
}

// awaitNoConnections waits until the nodes have noticed that theirs are closed.
func awaitNoConnections(t *testing.T, nodes ...*testNode) {
	t.Helper()
	tick, limit := time.NewTicker(time.Millisecond), time.After(time.Minute)
	defer tick.Stop()
	for _, n := range nodes {
		for n.Stats().Connections > 0 {
			select {
			case <-tick.C:
			case <-limit:
				t.Fatal("a connection stays open")
			}
		}
	}
}

func TestOnlyTheNamedNodeIsCalled(t *testing.T) {
	authority := newAuthority(t)
	a, b, stranger := startNode(t, authority, "a"), startNode(t, authority, "b"), startNode(t, newAuthority(t), "a")
	d, err := a.call(t, "here/b", b.addr)
	must(t, err)
	if from := <-b.callers; from != "here/a" || !d.Flow().Encrypted() {
		t.Errorf("the call comes from %q by %v", from, d.Flow())
	}
	if _, err := a.call(t, "here/c", b.addr); !errors.Is(err, signaling.ErrTransport) {
		t.Errorf("to another node at that address: %v", err)
	}
	if _, err := stranger.call(t, "here/b", b.addr); !errors.Is(err, signaling.ErrTransport) {
		t.Errorf("with a certificate of another authority: %v", err)
	}
	customers := signaling.DialRequest{Target: "sips:room@" + b.addr.String(), Offer: []byte(sdp)}
	if _, _, err := a.Dial(t.Context(), customers, a); !errors.Is(err, signaling.ErrTransport) {
		t.Errorf("a customer's call to that address by TLS: %v", err)
	}
	_, err = a.call(t, "", b.addr)
	must(t, err)
	if <-b.callers != "" {
		t.Error("a plain call counts as a node's")
	}
}

// Either end of a call makes a new connection, which is again one between nodes.
func TestCallsOutliveTheirConnection(t *testing.T) {
	authority := newAuthority(t)
	for _, callerFirst := range []bool{true, false} {
		a, b := startNode(t, authority, "a"), startNode(t, authority, "b")
		f := startFirewall(t, b.addr)
		first, err := a.call(t, "here/b", f.addr)
		must(t, err)
		second := <-b.dialogs
		f.reset()
		awaitNoConnections(t, a, b)
		if !callerFirst {
			first, second = second, first
		}
		must(t, first.Alive(t.Context()), second.Alive(t.Context()), first.Hangup(t.Context(), signaling.Reason{}))
		if !second.Flow().Encrypted() {
			t.Errorf("the call went on by %v", second.Flow())
		}
	}
}

func TestRevocationEndsOpenConnections(t *testing.T) {
	authority := newAuthority(t)
	a, b := startNode(t, authority, "a"), startNode(t, authority, "b")
	outgoing, err := a.call(t, "here/b", b.addr)
	must(t, err)
	<-b.dialogs
	lists, err := certs.Revoke(authority, nil, certs.Revocation{Node: b.bundle.Identity(), At: time.Now()})
	must(t, err)
	_, err = a.bundle.Learn(lists)
	must(t, err)
	if err := outgoing.Alive(t.Context()); !errors.Is(err, certs.ErrRevoked) {
		t.Errorf("a request to the revoked node: %v", err)
	}
}

// watched is a monitor at node a, whose only peer b is behind a firewall.
type watched struct {
	*testing.T
	*Monitor
	a, b     *testNode
	firewall *firewall
	peer     Peer
	saved    Pins
	rpc      error
	clock    *clockwork.FakeClock
}

func newWatched(t *testing.T) *watched {
	authority := newAuthority(t)
	w := &watched{T: t, clock: clockwork.NewFakeClock(), a: startNode(t, authority, "a"), b: startNode(t, authority, "b")}
	w.firewall = startFirewall(t, w.b.addr)
	w.peer = Peer{Place: store.Place{Site: "here", Node: "b"}, Incarnation: 5, SIP: w.firewall.addr, Alive: true}
	w.restart()
	return w
}

func (w *watched) restart() {
	w.Monitor = New(Config{Peers: func() []Peer { return []Peer{w.peer} }, Ping: func(context.Context, store.Place) error { return w.rpc },
		Pins: w.saved, Save: func(p Pins) error { w.saved = p; return nil }, Clock: w.clock, Logger: hclog.NewNullLogger()})
}

// impatient shortens the timeouts while nothing can answer.
type impatient struct {
	Endpoint
	firewall *firewall
}

func (i impatient) PingNode(ctx context.Context, node string, addr netip.AddrPort) error {
	if i.firewall.drops.Load() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, 20*time.Millisecond)
		defer cancel()
	}
	return i.Endpoint.PingNode(ctx, node, addr)
}

func (w *watched) expect(when string, encrypts bool, cause Cause) {
	w.Helper()
	w.clock.Advance(brokenAfter)
	w.checkAll(w.Context(), impatient{w.a, w.firewall})
	var got Cause
	for _, p := range w.Problems() {
		got += p.Cause
	}
	if w.Encrypts(w.peer.Place) != encrypts || got != cause {
		w.Errorf("%s: encrypts: %v, cause %q; want %v, %q", when, w.Encrypts(w.peer.Place), got, encrypts, cause)
	}
}

func TestBlockedTLS(t *testing.T) {
	w := newWatched(t)
	if !w.Encrypts(w.peer.Place) {
		t.Error("a call before the first check is not encrypted")
	}
	w.firewall.inspects.Store(true)
	w.rpc = errors.New("unreachable")
	w.expect("without RPC", true, "")
	w.rpc = nil
	w.b.Drain(true)
	w.expect("behind a firewall that inspects SIP", false, Blocked)
	w.firewall.inspects.Store(false)
	w.expect("when TLS passes", true, "")

	w.firewall.inspects.Store(true)
	w.firewall.reset()
	awaitNoConnections(t, w.a)
	w.restart()
	w.expect("at the first failure", true, "")
	w.expect("when it is blocked again", true, Broken)
	w.peer.Alive = false
	w.expect("when the peer is dead", true, "")
}

func TestAWrongCertificateDoesNotTurnEncryptionOff(t *testing.T) {
	w := newWatched(t)
	w.peer.Place.Node = "c"
	w.expect("another node answers", true, "")
	w.expect("and goes on doing so", true, Broken)
}

func TestAnOpenConnectionThatCarriesNothingIsBroken(t *testing.T) {
	w := newWatched(t)
	w.expect("at first", true, "")
	w.firewall.drops.Store(true)
	w.expect("at the first failure", true, "")
	w.expect("when failures last", true, Broken)
	w.firewall.drops.Store(false)
	w.expect("when packets pass again", true, "")
}

func TestCutsAndShortFailuresRaiseNoAlarm(t *testing.T) {
	w := newWatched(t)
	w.expect("at first", true, "")
	w.firewall.drops.Store(true)
	w.expect("at one failure", true, "")
	w.rpc = errors.New("unreachable")
	w.expect("in a cut", true, "")
	w.expect("in a long cut", true, "")
	w.rpc = nil
	w.expect("when RPC is back first", true, "")
}

func TestAClosedPortIsBrokenThoughTLSHasNeverWorked(t *testing.T) {
	w := newWatched(t)
	w.peer.SIP = netip.AddrPortFrom(w.peer.SIP.Addr(), 0) // nobody can listen there
	w.expect("at the first failure", true, "")
	w.expect("when failures last", true, Broken)
}

func TestHealthyPeersAreProbedInTurn(t *testing.T) {
	m := New(Config{Clock: clockwork.NewFakeClock(), Logger: hclog.NewNullLogger()})
	peers := make([]Peer, 2+3*healthyPerCheck)
	for i := range peers {
		peers[i] = Peer{Place: store.Place{Site: "here", Node: string(rune('a' + i))}, Incarnation: 1, Alive: true}
		m.pin(peers[i])
	}
	peers[0].Incarnation++
	m.noteFailure(peers[1], true)
	probes := map[Peer]int{}
	for range 3 {
		for _, p := range m.due(peers) {
			probes[p]++
		}
	}
	for i, p := range peers {
		if suspect := i < 2; suspect && probes[p] != 3 || !suspect && probes[p] != 1 {
			t.Errorf("peer %d was probed %d times in three checks", i, probes[p])
		}
	}
}
