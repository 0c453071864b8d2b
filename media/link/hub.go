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

// ID is a participant, as datagrams name it.
type ID [16]byte

// IDOf is that of a participant.
func IDOf(participant string) ID {
	sum := sha256.Sum256([]byte(participant))
	return ID(sum[:16])
}

// Conn is a socket for UDP, as a [net.UDPConn] is.
type Conn interface {
	ReadFromUDPAddrPort(b []byte) (int, netip.AddrPort, error)
	WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error)
	Close() error
}

// Config is what a Hub needs.
type Config struct {
	Conn    Conn           // takes and sends all datagrams; Run closes it
	Address netip.AddrPort // that others are told of
	// Greet tells a node our terms, and gives its own.
	Greet func(ctx context.Context, node string, ours Terms) (Terms, error)
	// Ask has a node pass on to this one what it hears of another: see PassOn.
	Ask  func(ctx context.Context, node, of string) error
	Near func(node string) bool // says whether a node is of this site
	Now  func() time.Duration   // the clock of the mixers
	// Deliver gets the datagrams of Hub.Send. A hub that has it needs neither Ask nor Near.
	Deliver func(node string, content []byte)
	// Logger is for what goes wrong.
	Logger hclog.Logger
}

// Hub is a node's end of all links. Make one with NewHub; call Run.
type Hub struct {
	config    Config
	runs      sync.WaitGroup // questions to other nodes
	open      context.Context
	shut      context.CancelFunc
	sent      atomic.Uint64
	taken     atomic.Uint64
	strangers atomic.Uint64

	mu     sync.RWMutex
	closed bool
	lines  map[string]*Line
	from   map[netip.AddrPort]*Line // by where they send from
	voices map[ID][]*Voice          // a list is replaced, never changed
}

// NewHub makes one without links.
func NewHub(c Config) *Hub {
	h := &Hub{config: c, lines: map[string]*Line{}, from: map[netip.AddrPort]*Line{}, voices: map[ID][]*Voice{}}
	h.open, h.shut = context.WithCancel(context.Background())
	return h
}

// Close gives the socket of a hub back that has not run.
func (h *Hub) Close() { h.config.Conn.Close() }

// start has another node asked something, beside what the hub does; false: the hub is closed.
func (h *Hub) start(ask func(context.Context)) bool {
	h.mu.RLock()
	defer h.mu.RUnlock()
	if h.closed {
		return false
	}
	h.runs.Go(func() {
		ctx, cancel := context.WithTimeout(h.open, greetTime)
		defer cancel()
		ask(ctx)
	})
	return true
}

// end waits for the questions that are left.
func (h *Hub) end() {
	h.mu.Lock()
	h.closed = true
	h.mu.Unlock()
	h.runs.Wait()
}

// maxDatagram is longer than any that a hub sends.
const maxDatagram = 2048

// Run takes datagrams until ctx is done.
func (h *Hub) Run(ctx context.Context) error {
	stop := context.AfterFunc(ctx, func() {
		h.shut()
		h.config.Conn.Close()
	})
	defer stop()
	defer h.end()
	h.runs.Go(func() { h.keep(ctx) })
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

// take takes one in, if it is expected.
func (h *Hub) take(b []byte, from netip.AddrPort) {
	h.mu.RLock()
	l := h.from[from]
	h.mu.RUnlock()
	if l == nil {
		h.strangers.Add(1)
		return
	}
	content, err := l.open(b)
	if err != nil || len(content) <= len(ID{}) {
		h.strangers.Add(1)
		return
	}
	now := h.config.Now()
	l.heard.Store(int64(now))
	if b[1] == opaque && h.config.Deliver != nil {
		l.Want()
		h.config.Deliver(l.node, content)
		return
	}
	id := ID(content[:len(ID{})])
	if id == nobody {
		l.kept(content[len(id):], now)
		l.passOn(b[:headerLength], append(relayedKeepAlive[:], l.node...), now)
		return
	}
	if id == relayedKeepAlive {
		h.keptByDetour(string(content[len(id):]), now)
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
	if direct { // else it would never come to rest
		l.passOn(b[:headerLength], content, now)
	}
}

// found notes where a node sends from.
func (h *Hub) found(l *Line, address netip.AddrPort) {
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
	Strangers   uint64 // datagrams that no node of ours has sent
}

// Stats tells them.
func (h *Hub) Stats() Stats {
	return Stats{Sent: h.sent.Load(), Taken: h.taken.Load(), Strangers: h.strangers.Load()}
}
