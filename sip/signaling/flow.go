package signaling

import (
	"fmt"
	"maps"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/pion/stun/v4"
)

// flow is a message's path: a pair of addresses and the socket between them. Its lifetime does not depend on its users, so sipgo's
// reference counting is a no-op.
type flow interface {
	sip.Connection
	network() string // "UDP", "TCP", "TLS", "WS", "WSS" or Internal, as in Via
	local() netip.AddrPort
	remote() netip.AddrPort
	send(b []byte) error
	alive() bool
}

// Flow identifies the flow over which a phone has registered (RFC 5626 section 3.3). It is the only way to reach a phone behind a NAT.
type Flow struct {
	Network string         `json:"Network"`
	Local   netip.AddrPort `json:"Local"`
	Remote  netip.AddrPort `json:"Remote"`
}

func nameOf(f flow) Flow { return Flow{f.network(), f.local(), f.remote()} }

// Encrypted reports whether the flow uses TLS.
func (f Flow) Encrypted() bool { return f.Network == "TLS" || f.Network == "WSS" }

// WebSocket reports whether the flow is a WebSocket, usually from a browser. We cannot connect to such a peer.
func (f Flow) WebSocket() bool { return isWebSocket(f.Network) }

// find resolves a Flow. A UDP flow may have been another node's.
func (tr *transport) find(f Flow) (flow, error) {
	if f.Internal() {
		return tr.internal, nil
	}
	if f.Network != "UDP" {
		if t := tr.connections.to(f.Network, f.Remote); t != nil {
			return t, nil
		}
		return nil, fmt.Errorf("%w: the connection from %s is closed", ErrTransport, f.Remote)
	}
	return tr.datagramsFrom(f.Local.Addr(), f.Remote)
}

// Connection is that of a flow. The zero value stands for none.
type Connection struct{ conn *tcpConn }

// Connection returns the connection of a flow, if it has one.
func (e *Endpoint) Connection(f Flow) Connection {
	return Connection{e.transport.connections.to(f.Network, f.Remote)}
}

// Close closes it.
func (c Connection) Close() {
	if c.conn != nil {
		c.conn.Close()
	}
}

// Age is how long it has been open.
func (c Connection) Age() time.Duration {
	if c.conn == nil {
		return 0
	}
	return time.Since(c.conn.opened)
}

// heldFlows holds the flows of registrations and subscriptions.
type heldFlows struct {
	mu    sync.Mutex
	flows map[Flow]*heldFlow
	swept int // how many there were after the last sweep
}

type heldFlow struct {
	until time.Time
	tokenBucket
}

// hold reports whether the flow is new.
func (h *heldFlows) hold(f Flow, until, now time.Time) (added bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.flows == nil {
		h.flows = map[Flow]*heldFlow{}
	}
	held := h.flows[f]
	if added = held == nil; added {
		h.flows[f] = &heldFlow{until, tokenBucket{phoneRate.burst, now}}
	} else if until.After(held.until) {
		held.until = until
	}
	if len(h.flows) <= 2*h.swept {
		return added
	}
	maps.DeleteFunc(h.flows, func(_ Flow, held *heldFlow) bool { return now.After(held.until) })
	h.swept = len(h.flows)
	return added
}

func (h *heldFlows) holds(f flow, now time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	held := h.flows[nameOf(f)]
	return held != nil && now.Before(held.until)
}

// allow takes a token of a flow, if it is held.
func (h *heldFlows) allow(f flow, now time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	held := h.flows[nameOf(f)]
	if held == nil || !now.Before(held.until) {
		return false
	}
	held.fill(phoneRate, now)
	if held.tokens < 1 {
		return false
	}
	held.tokens--
	return true
}

// pong answers a registered phone's STUN keep-alive (RFC 5626 section 4.4.2). Unknown peers get no response, because it is larger than the
// request.
func (tr *transport) pong(raw []byte, f flow) {
	tr.stats.dropped("keepalive")
	u, is := f.(*udpFlow)
	var m stun.Message
	if !is || !tr.held.holds(f, tr.config.Clock.Now()) || stun.Decode(raw, &m) != nil || m.Type != stun.BindingRequest {
		return
	}
	seen := net.UDPAddrFromAddrPort(u.to)
	if answer, err := stun.Build(&m, stun.BindingSuccess, &stun.XORMappedAddress{IP: seen.IP, Port: seen.Port}); err == nil {
		_ = u.write(answer.Raw) // the phone retries
	}
}
