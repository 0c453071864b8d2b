package link

import (
	"context"
	"crypto/rand"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"
)

// Terms are the link parameters that nodes exchange: the receiving address and the sending key.
type Terms struct {
	Address netip.AddrPort `json:"Address"`
	Key     []byte         `json:"Key"`
}

const (
	// greetPause is the retry interval of a greeting, and greetTimeout limits each attempt.
	greetPause   = 500 * time.Millisecond
	greetTimeout = 2 * time.Second
)

// Link is the media link to one node. It is created once, and never removed.
type Link struct {
	hub      *Hub
	node     string
	sameSite bool
	sends    *sealer
	ours     Terms

	to     atomic.Pointer[netip.AddrPort] // nil: not known yet
	detour atomic.Pointer[Link]           // also relays the node's audio; may be nil
	relays relayTargets
	jitter peakJitter // only the hub's reader uses it
	// By the mixers' clock: when the link was last wanted, last received anything, and was last acknowledged by the other node.
	wanted, heard, good atomic.Int64
	relayed             atomic.Int64 // when a keep-alive last came through the detour
	restored            atomic.Int64 // see Up

	probeUntil, confirmedUntil atomic.Int64 // see Probe

	mu        sync.Mutex
	greeting  bool
	greetedAt time.Duration
	opens     *opener // used by the hub's reader; nil: no key is known
}

// Link returns the link to a node, and starts the greeting if necessary.
func (h *Hub) Link(node string) (*Link, error) {
	l, err := h.link(node)
	if err == nil && l.to.Load() == nil {
		l.greet()
	}
	return l, err
}

func (h *Hub) link(node string) (*Link, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if l := h.links[node]; l != nil {
		return l, nil
	}
	key := make([]byte, keyLength)
	_, _ = rand.Read(key) // it never fails
	aead, err := newAEAD(key)
	if err != nil {
		return nil, err
	}
	sameSite := h.config.SameSite != nil && h.config.SameSite(node)
	l := &Link{hub: h, node: node, sameSite: sameSite, sends: &sealer{aead: aead}, ours: Terms{Address: h.config.Address, Key: key},
		greetedAt: -greetPause}
	h.links[node] = l
	return l, nil
}

// AnswerGreeting stores a node's terms, and returns ours.
func (h *Hub) AnswerGreeting(node string, theirs Terms) (Terms, error) {
	l, err := h.link(node)
	if err != nil {
		return Terms{}, err
	}
	return l.ours, l.learn(theirs)
}

// Node returns the name of the remote node.
func (l *Link) Node() string { return l.node }

// greet requests the node's terms, unless a request is in flight. It does not block.
func (l *Link) greet() {
	now := l.hub.config.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.greeting || now-l.greetedAt < greetPause {
		return
	}
	l.greetedAt = now
	l.greeting = l.hub.start(func(ctx context.Context) {
		theirs, err := l.hub.config.Greet(ctx, l.node, l.ours)
		if err == nil {
			err = l.learn(theirs)
		}
		if err != nil {
			l.hub.config.Logger.Debug("media link key exchange failed", "node", l.node, "error", err)
		}
		l.mu.Lock()
		l.greeting = false
		l.mu.Unlock()
	})
}

// learn applies the node's terms.
func (l *Link) learn(t Terms) error {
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

// open decrypts a datagram from the node.
func (l *Link) open(b []byte) ([]byte, error) {
	l.mu.Lock()
	opens := l.opens
	l.mu.Unlock()
	return opens.open(b)
}

// send seals a datagram into b, and sends it. One that cannot be sent is lost, as on any network.
func (l *Link) send(b []byte, header [headerLength]byte, content []byte) []byte {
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
