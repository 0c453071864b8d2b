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

// flow is where a message came from, or goes to: a pair of addresses and the
// socket between them. Its life does not depend on who uses it, so sipgo's counts
// of references do nothing.
type flow interface {
	sip.Connection
	network() string // "UDP", "TCP", "TLS", "WS", "WSS" or Internal, as in Via
	local() netip.AddrPort
	remote() netip.AddrPort
	send(b []byte) error
	alive() bool
}

// Flow names one, by which a telephone has registered (RFC 5626 section 3.3). Behind a NAT there is no other way to it.
type Flow struct {
	Network string         `json:"Network"`
	Local   netip.AddrPort `json:"Local"`
	Remote  netip.AddrPort `json:"Remote"`
}

func nameOf(f flow) Flow { return Flow{f.network(), f.local(), f.remote()} }

// Encrypted says whether nobody on the way can read what is sent by it.
func (f Flow) Encrypted() bool { return f.Network == "TLS" || f.Network == "WSS" }

// WebSocket says whether a browser is at its other end, as a rule. It cannot be connected to.
func (f Flow) WebSocket() bool { return isWebSocket(f.Network) }

// find is the flow of a name. One by UDP may have been another node's.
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

// Disconnect closes the connection of a flow, if it has one.
func (e *Endpoint) Disconnect(f Flow) {
	if t := e.transport.connections.to(f.Network, f.Remote); t != nil {
		t.Close()
	}
}

// heldFlows are those of registrations and subscriptions.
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
	if held.fill(phoneRate, now); held.tokens < 1 {
		return false
	}
	held.tokens--
	return true
}

// pong answers the STUN by which a registered telephone keeps its NAT open (RFC 5626 section 4.4.2). Strangers get no answer,
// for it is longer than the question.
func (tr *transport) pong(raw []byte, f flow) {
	tr.stats.dropped("keepalive")
	u, is := f.(*udpFlow)
	var m stun.Message
	if !is || !tr.held.holds(f, tr.config.Clock.Now()) || stun.Decode(raw, &m) != nil || m.Type != stun.BindingRequest {
		return
	}
	seen := net.UDPAddrFromAddrPort(u.to)
	if answer, err := stun.Build(&m, stun.BindingSuccess, &stun.XORMappedAddress{IP: seen.IP, Port: seen.Port}); err == nil {
		_ = u.write(answer.Raw) // it asks again
	}
}
