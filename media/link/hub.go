package link

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
)

// ID identifies a participant in datagrams.
type ID [16]byte

// IDOf returns a participant's ID.
func IDOf(participant string) ID {
	sum := sha256.Sum256([]byte(participant))
	return ID(sum[:16])
}

// Conn is a UDP socket, such as [net.UDPConn].
type Conn interface {
	ReadFromUDPAddrPort(b []byte) (int, netip.AddrPort, error)
	WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error)
	Close() error
}

// Config configures a Hub.
type Config struct {
	Conn    Conn           // carries all datagrams; Run closes it
	Address netip.AddrPort // advertised to other nodes
	// Greet sends our terms to a node, and returns the node's.
	Greet func(ctx context.Context, node string, ours Terms) (Terms, error)
	// RequestRelay asks node to relay another node's audio to this one: see [Hub.Relay].
	RequestRelay func(ctx context.Context, node, of string) error
	SameSite     func(node string) bool // reports whether a node is in this site
	Now          func() time.Duration   // the clock of the mixers
	// Deliver receives the datagrams of Hub.Send. If it is set, RequestRelay and SameSite are not needed.
	Deliver func(node string, content []byte)
	// Logger logs failures.
	Logger hclog.Logger
}

// Hub is a node's end of all links. Make one with NewHub; call Run.
type Hub struct {
	config   Config
	runs     sync.WaitGroup // RPCs in flight
	open     context.Context
	shut     context.CancelFunc
	sent     atomic.Uint64
	taken    atomic.Uint64
	rejected atomic.Uint64
	deliver  atomic.Pointer[func(node string, content []byte)]

	mu     sync.RWMutex
	closed bool
	links  map[string]*Link
	from   map[netip.AddrPort]*Link // by source address
	voices map[ID][]*Voice          // a list is replaced, never changed
}

// NewHub returns a hub without links.
func NewHub(c Config) *Hub {
	h := &Hub{config: c, links: map[string]*Link{}, from: map[netip.AddrPort]*Link{}, voices: map[ID][]*Voice{}}
	h.open, h.shut = context.WithCancel(context.Background())
	h.Deliver(c.Deliver)
	return h
}

// Close closes the socket of a hub that has not run.
func (h *Hub) Close() { h.config.Conn.Close() }

// start runs an RPC in the background. It returns false if the hub is closed.
func (h *Hub) start(ask func(context.Context)) bool {
	h.mu.RLock()
	defer h.mu.RUnlock()
	if h.closed {
		return false
	}
	h.runs.Go(func() {
		ctx, cancel := context.WithTimeout(h.open, greetTimeout)
		defer cancel()
		ask(ctx)
	})
	return true
}

// end waits for the remaining RPCs.
func (h *Hub) end() {
	h.mu.Lock()
	h.closed = true
	h.mu.Unlock()
	h.runs.Wait()
}

// maxDatagram is longer than any that a hub sends.
const maxDatagram = 2048

// Run receives datagrams until ctx is done.
func (h *Hub) Run(ctx context.Context) error {
	stop := context.AfterFunc(ctx, func() {
		h.shut()
		h.config.Conn.Close()
	})
	defer stop()
	defer h.end()
	h.runs.Go(func() { h.keepAlive(ctx) })
	b := make([]byte, maxDatagram)
	for {
		n, from, err := h.config.Conn.ReadFromUDPAddrPort(b)
		switch {
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, net.ErrClosed):
			return fmt.Errorf("listen for media links from other nodes: %w", err)
		case err == nil:
			h.take(b[:n], netip.AddrPortFrom(from.Addr().Unmap(), from.Port()))
		}
	}
}

// take processes a datagram, if it is expected.
func (h *Hub) take(b []byte, from netip.AddrPort) {
	h.mu.RLock()
	l := h.from[from]
	h.mu.RUnlock()
	if l == nil {
		h.rejected.Add(1)
		return
	}
	content, err := l.open(b)
	if err != nil || len(content) <= len(ID{}) {
		h.rejected.Add(1)
		return
	}
	now := h.config.Now()
	l.heard.Store(int64(now))
	if deliver := *h.deliver.Load(); b[1] == opaque && deliver != nil {
		l.Want()
		deliver(l.node, content)
		return
	}
	if b[1] == opaqueDetour {
		b[1] = opaque // so it is relayed only once
		l.relay(b[:headerLength], content, now)
		return
	}
	id := ID(content[:len(ID{})])
	if id == keepAliveID {
		l.receiveKeepAlive(content[len(id):], now)
		l.relay(b[:headerLength], append(relayedKeepAlive[:], l.node...), now)
		return
	}
	if id == relayedKeepAlive {
		h.receiveRelayedKeepAlive(string(content[len(id):]), now)
		return
	}
	h.mu.RLock()
	voices := h.voices[id]
	h.mu.RUnlock()
	taken, direct := false, false
	for _, v := range voices {
		if v.from == l || v.from.detour.Load() == l {
			v.take(b[:headerLength], content[len(id):], now)
			taken, direct = true, direct || v.from == l
		}
	}
	if taken {
		h.taken.Add(1)
	}
	if direct { // prevents relay loops
		l.relay(b[:headerLength], content, now)
	}
}

// found records a node's source address.
func (h *Hub) found(l *Link, address netip.AddrPort) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if old := l.to.Load(); old != nil && h.from[*old] == l {
		delete(h.from, *old)
	}
	h.from[address] = l
}

// Stats are counts since the hub began.
type Stats struct {
	Sent, Taken uint64 // datagrams
	Rejected    uint64 // datagrams that are not from our nodes
}

// Stats returns the hub's counters.
func (h *Hub) Stats() Stats {
	return Stats{Sent: h.sent.Load(), Taken: h.taken.Load(), Rejected: h.rejected.Load()}
}
