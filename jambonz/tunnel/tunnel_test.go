package tunnel

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
)

var menu = store.Program{ID: "menu", CustomerID: "acme"}

// wire connects a hub to one other, until it is cut.
type wire struct {
	from, to  *Hub
	cut, lost *atomic.Bool
}

func (w wire) others() []store.Place         { return []store.Place{w.to.place} }
func (w wire) watch(store.Place) func() bool { return w.lost.Load }

func (w wire) serves(_ context.Context, _ store.Place, app store.ApplicationID) bool {
	return !w.cut.Load() && w.to.serves(app)
}

func (w wire) open(_ context.Context, _ store.Place, o opening) error {
	return w.to.open(w.from.place, o)
}

func (w wire) deliver(_ context.Context, _ store.Place, f frame) error {
	if w.cut.Load() {
		return errors.New("unreachable")
	}
	return w.to.deliver(f)
}

// pair has the calls at one node, and the clients at another.
type pair struct {
	*testing.T
	clock          *clockwork.FakeClock
	calls, clients *Hub
	cut, lost      atomic.Bool
}

func newPair(t *testing.T) *pair {
	p := &pair{T: t, clock: clockwork.NewFakeClock()}
	p.calls, p.clients = NewHub(store.Place{Node: "a"}, p.clock), NewHub(store.Place{Node: "b"}, p.clock)
	p.calls.nodes, p.clients.nodes = wire{p.calls, p.clients, &p.cut, &p.lost}, wire{p.clients, p.calls, &p.cut, &p.lost}
	t.Cleanup(func() {
		h := p.clients
		if left := len(p.calls.conns) + len(h.pipes) + len(h.clients) + h.pipeUse.Used() + h.byteUse.Used(); left > 0 {
			t.Errorf("%d connections, clients or bytes are left", left)
		}
	})
	return p
}

func (p *pair) must(err error) {
	p.Helper()
	if err != nil {
		p.Fatal(err)
	}
}

func (p *pair) client() (*Client, chan []byte) {
	written := make(chan []byte, 10)
	c := p.clients.NewClient(func(m []byte) { written <- m })
	p.Cleanup(c.Close)
	p.must(c.Take(menu))
	return c, written
}

func (p *pair) dial(call store.CallID) *Conn {
	conn, err := p.calls.Dial(p.Context(), menu, call)
	p.must(err)
	p.Cleanup(conn.Close)
	return conn
}

func (p *pair) reads(conn *Conn, want string) {
	p.Helper()
	if got, _, err := conn.Read(); err != nil || string(got) != want {
		p.Errorf("the call reads %s, %v; want %s", got, err, want)
	}
}

func TestCallsShareAClient(t *testing.T) {
	p := newPair(t)
	client, written := p.client()
	first, second := p.dial("first"), p.dial("second")
	p.must(second.WriteText([]byte(`{"type":"session:new","msgid":"1"}`)))
	var request struct{ MsgID string }
	p.must(json.Unmarshal(<-written, &request))
	p.must(client.Receive(fmt.Appendf(nil, `{"type":"ack","msgid":%q,"data":[]}`, request.MsgID)))
	p.reads(second, `{"data":[],"msgid":"1","type":"ack"}`)
	for _, command := range []string{`{"type":"command","call_sid":"first","callSid":"second"}`, `{"type":"command","callSid":"first"}`} {
		p.must(client.Receive([]byte(command)))
		p.reads(first, command)
	}
	for message, why := range map[string]string{
		`{"type":"command"}`: "names no call", `{"type":"command","call_sid":"third"}`: "not a call of this socket",
		`{"type":"ack","msgid":"1"}`: "no request has", `{"type":"hello"}`: "neither",
	} {
		if err := client.Receive([]byte(message)); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%s: %v", message, err)
		}
	}
}

func TestCallsAreSpreadOverClients(t *testing.T) {
	p := newPair(t)
	if _, err := p.calls.Dial(t.Context(), menu, "early"); !errors.Is(err, ErrNoClient) {
		t.Errorf("without a client: %v", err)
	}
	one, _ := p.client()
	other, _ := p.client()
	first, _ := p.dial("first"), p.dial("second")
	const toFirst, toSecond = `{"type":"command","call_sid":"first"}`, `{"type":"command","call_sid":"second"}`
	if one.Receive([]byte(toSecond)) == nil {
		t.Error("a client commands the call of another")
	}
	second := p.dial("second") // as after a failover
	other.Release(menu.ID)
	p.must(other.Receive([]byte(toSecond)))
	p.reads(second, toSecond)

	p.must(one.Receive([]byte(toFirst)))
	one.Close()
	p.reads(first, toFirst)
	if _, _, err := first.Read(); !errors.Is(err, errDisconnected) {
		t.Errorf("after the client has closed: %v", err)
	}
	if _, err := p.calls.Dial(t.Context(), menu, "late"); !errors.Is(err, ErrNoClient) {
		t.Errorf("after both have gone: %v", err)
	}
}

func TestBothEndsNoticeALostNode(t *testing.T) {
	for _, known := range []bool{true, false} {
		p := newPair(t)
		p.client()
		conn, broken := p.dial("call"), make(chan error)
		pipe := p.clients.pipes[conn.id]
		go func() { _, _, err := conn.Read(); broken <- err }()
		p.must(p.clock.BlockUntilContext(t.Context(), 2))
		p.cut.Store(true)
		p.lost.Store(known)
		if known {
			p.clock.Advance(keepAlive)
		} else {
			p.clock.Advance(silenceLimit + watchInterval)
		}
		if err := <-broken; !errors.Is(err, errNodeLost) {
			t.Errorf("the call reads %v", err)
		}
		<-pipe.open.Done()
	}
}

func TestStuckClientTakesOnlyItsCustomersShare(t *testing.T) {
	p := newPair(t)
	unstuck := make(chan struct{})
	stuck := p.clients.NewClient(func([]byte) { <-unstuck })
	defer stuck.Close()
	defer close(unstuck)
	theirs := store.Program{ID: "theirs", CustomerID: "other"}
	p.must(stuck.Take(theirs))
	conn, err := p.calls.Dial(t.Context(), theirs, "call")
	p.must(err)
	defer conn.Close()
	large := fmt.Appendf(nil, `{"data":%q}`, strings.Repeat("x", 1<<20))
	for sent := 0; conn.WriteText(large) == nil; sent += len(large) {
		if sent > bytesEach {
			t.Fatalf("%d bytes are queued", sent)
		}
	}
	_, written := p.client()
	p.must(p.dial("ours").WriteText(large))
	<-written
}
