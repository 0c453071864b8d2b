package link

import (
	"context"
	"crypto/rand"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"
)

// Terms are what a node tells another one: where it takes datagrams, and the key of its own.
type Terms struct {
	Address netip.AddrPort `json:"Address"`
	Key     []byte         `json:"Key"`
}

const (
	// greetPause is how soon a node is asked again that has not answered, and greetTime how long it may take.
	greetPause = 500 * time.Millisecond
	greetTime  = 2 * time.Second
)

// Line is the way to one node. It is made once, and stays.
type Line struct {
	hub   *Hub
	node  string
	near  bool // the node is of this site
	sends *sealer
	ours  Terms

	to     atomic.Pointer[netip.AddrPort] // nil: not known yet
	detour atomic.Pointer[Line]           // by which its voices come, too; nil: there is none
	passes passing
	// By the mixers' clock: when the line was last wanted, when anything came, and when the other node said so of us.
	wanted, heard, good atomic.Int64
	relayed             atomic.Int64 // when a keep-alive last came through the detour

	probeUntil, confirmedUntil atomic.Int64 // see Probe

	mu     sync.Mutex
	asking bool
	asked  time.Duration
	opens  *opener // used by the hub's reader; nil: no key is known
}

// Line gives the way to a node, and has the node greeted if that has not been done.
func (h *Hub) Line(node string) (*Line, error) {
	l, err := h.line(node)
	if err == nil && l.to.Load() == nil {
		l.greet()
	}
	return l, err
}

func (h *Hub) line(node string) (*Line, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if l := h.lines[node]; l != nil {
		return l, nil
	}
	key := make([]byte, keyLength)
	_, _ = rand.Read(key) // it never fails
	aead, err := newAEAD(key)
	if err != nil {
		return nil, err
	}
	near := h.config.Near != nil && h.config.Near(node)
	l := &Line{hub: h, node: node, near: near, sends: &sealer{aead: aead}, ours: Terms{Address: h.config.Address, Key: key}, asked: -greetPause}
	h.lines[node] = l
	return l, nil
}

// Meet answers a node that greets this one.
func (h *Hub) Meet(node string, theirs Terms) (Terms, error) {
	l, err := h.line(node)
	if err != nil {
		return Terms{}, err
	}
	return l.ours, l.learn(theirs)
}

// Node is the node that it leads to.
func (l *Line) Node() string { return l.node }

// greet asks the node for its terms, if that is not being done. It does not wait.
func (l *Line) greet() {
	now := l.hub.config.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.asking || now-l.asked < greetPause {
		return
	}
	l.asked = now
	l.asking = l.hub.start(func(ctx context.Context) {
		theirs, err := l.hub.config.Greet(ctx, l.node, l.ours)
		if err == nil {
			err = l.learn(theirs)
		}
		if err != nil {
			l.hub.config.Logger.Debug("media link key exchange failed", "node", l.node, "error", err)
		}
		l.mu.Lock()
		l.asking = false
		l.mu.Unlock()
	})
}

// learn takes the terms of the node.
func (l *Line) learn(t Terms) error {
	aead, err := newAEAD(t.Key)
	if err != nil {
		return err
	}
	l.mu.Lock()
	l.opens = &opener{aead: aead}
	l.mu.Unlock()
	l.good.Store(int64(l.hub.config.Now()))
	l.hub.found(l, t.Address)
	l.to.Store(&t.Address)
	return nil
}

// open gives the content of a datagram of the node.
func (l *Line) open(b []byte) ([]byte, error) {
	l.mu.Lock()
	opens := l.opens
	l.mu.Unlock()
	return opens.open(b)
}

// send seals a datagram into b, and sends it. One that cannot be sent is lost, as on any network.
func (l *Line) send(b []byte, header [headerLength]byte, content []byte) []byte {
	to := l.to.Load()
	if to == nil {
		l.greet()
		return b
	}
	b = l.sends.seal(b, header, content)
	if _, err := l.hub.config.Conn.WriteToUDPAddrPort(b, *to); err == nil {
		l.hub.sent.Add(1)
	}
	return b
}
