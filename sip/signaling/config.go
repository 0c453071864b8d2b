package signaling

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/media/addresses"
)

// ListenAddr is one address to listen on.
type ListenAddr struct {
	Network string // "udp", "tcp" or "tls"
	Addr    string // IP:port; [IP]:port for IPv6; an empty IP means all addresses
}

// Config configures an Endpoint. Zero fields other than Listen get defaults.
type Config struct {
	Listen    []ListenAddr
	TLS       *TLS               // nil: no TLS address, and only the system's CAs
	Nodes     Nodes              // nil: there is no cluster
	Public    addresses.Public   // these addresses as seen outside a NAT; nil: no NAT
	Service   *addresses.Service // the service addresses, each with a socket from ListenService; may be nil
	UserAgent string             // sent as Server and User-Agent; empty: neither is sent
	Logger    hclog.Logger
	Clock     clockwork.Clock
	// T1 is the estimate of the round-trip time (RFC 3261 section 17.1.1.1), by
	// default 500 ms. A 2xx is sent again after T1, 2*T1 ... up to 8*T1, and given
	// up after 64*T1.
	T1 time.Duration
	// SessionExpires is the session interval we ask for (RFC 4028), by default 30
	// minutes; negative: we never ask, but honour what the peer asks.
	SessionExpires time.Duration
	// MinSE is the shortest session interval we accept, by default and at least 90 s.
	MinSE  time.Duration
	Limits Limits
	// Elsewhere passes a request for an unknown dialog to the other nodes of the site, and reports whether one has that dialog (see
	// Strays.Serve). It may be nil.
	Elsewhere func(context.Context, StrayRequest) (found bool)
	// SparesUrgent reports whether the calls that may be urgent reach a Prioritizer during a Drain. It may be nil, and must not block.
	SparesUrgent func() bool
	// Shun leaves scanners unanswered.
	Shun bool
	// Mirror, if set, gets each message as received, or just before it is sent. It must neither block nor modify the message.
	Mirror func(network string, from, to netip.AddrPort, raw []byte)
	// Observe, if set, receives the same messages, with their direction and peer.
	Observe func(sent bool, peer netip.AddrPort, raw []byte)
}

// received and sent give a message to the mirror and the observer, if there are any.
func (c *Config) received(f flow, raw []byte) {
	if isInternal(f) { // both ends have one Call-ID, by which observers find a message's call
		return
	}
	if c.Mirror != nil {
		c.Mirror(f.network(), f.remote(), f.local(), raw)
	}
	if c.Observe != nil {
		c.Observe(false, f.remote(), raw)
	}
}

func (c *Config) sent(f flow, raw []byte) {
	if c.Mirror == nil && c.Observe == nil || isKeepAlive(raw) {
		return
	}
	if c.Mirror != nil {
		c.Mirror(f.network(), f.local(), f.remote(), raw)
	}
	if c.Observe != nil {
		c.Observe(true, f.remote(), raw)
	}
}

// Limits bound the load from untrusted sources. A zero field gets its default. Rates are in messages per second. Carriers and nodes may
// exceed the limits of transactions, pending INVITEs and connections by a quarter.
type Limits struct {
	SourceRate, SourceBurst   float64 // of one address; 200 and 1,000
	NetworkRate, NetworkBurst float64 // of one /24 (IPv6: /64); 1,000 and 5,000
	Sources                   int     // token buckets kept, twice this at most; 16,384
	// Trusted networks (carriers) have no rate limit, until Endpoint.Trust names others.
	Trusted []netip.Prefix
	// MaxDialogs: more are refused with 503 and Retry-After; 10,000.
	MaxDialogs int
	// MaxPending INVITEs without a final response; more: 503; 1,000.
	MaxPending int
	// MaxTransactions bounds server transactions; more: a stateless 503; 50,000. Each UDP request is kept for 32 s, except from untrusted
	// sources; see serverTx.once.
	MaxTransactions int
	// MaxConnections bounds TCP connections, in total and per address; more are closed at once; 16,384 and 1,024.
	MaxConnections, MaxConnectionsPerSource int
	// MaxWebSockets among them; more: 503; 4,096.
	MaxWebSockets int
	// IdleTimeout closes an idle TCP connection that no dialog or registration needs; 10 minutes.
	IdleTimeout time.Duration
	// MessageTimeout is how long one message may take on a TCP connection, the
	// first included, and how long a write may block; 10 s.
	MessageTimeout time.Duration
}

func (c *Config) setDefaults() {
	if c.Logger == nil {
		c.Logger = hclog.NewNullLogger()
	}
	if c.Clock == nil {
		c.Clock = clockwork.NewRealClock()
	}
	c.T1 = cmp.Or(c.T1, 500*time.Millisecond)
	c.SessionExpires = cmp.Or(c.SessionExpires, 30*time.Minute)
	c.SessionExpires = max(c.SessionExpires, 0)
	c.MinSE = max(c.MinSE, minimumMinSE)
	if c.SessionExpires > 0 {
		c.SessionExpires = max(c.SessionExpires, c.MinSE)
	}
	l := &c.Limits
	l.SourceRate = cmp.Or(l.SourceRate, 200)
	l.SourceBurst = cmp.Or(l.SourceBurst, 1000)
	l.NetworkRate = cmp.Or(l.NetworkRate, 1000)
	l.NetworkBurst = cmp.Or(l.NetworkBurst, 5000)
	l.Sources = cmp.Or(l.Sources, 16384)
	l.MaxDialogs = cmp.Or(l.MaxDialogs, 10000)
	l.MaxPending = cmp.Or(l.MaxPending, 1000)
	l.MaxTransactions = cmp.Or(l.MaxTransactions, 50000)
	l.MaxConnections = cmp.Or(l.MaxConnections, 16384)
	l.MaxConnectionsPerSource = cmp.Or(l.MaxConnectionsPerSource, 1024)
	l.MaxWebSockets = cmp.Or(l.MaxWebSockets, 4096)
	l.IdleTimeout = cmp.Or(l.IdleTimeout, 10*time.Minute)
	l.MessageTimeout = cmp.Or(l.MessageTimeout, 10*time.Second)
}

func (c *Config) validate() error {
	if len(c.Listen) == 0 {
		return errors.New("listen for SIP: no address is given; name at least one, such as udp 192.0.2.1:5060")
	}
	for _, l := range c.Listen {
		if l.Network != "udp" && l.Network != "tcp" && (l.Network != "tls" || c.TLS == nil || c.TLS.Server == nil) {
			return fmt.Errorf("listen for SIP on %s: unknown transport %q; use udp, tcp, or tls with a certificate", l.Addr, l.Network)
		}
	}
	if strings.ContainsAny(c.UserAgent, "\r\n") {
		return errors.New("listen for SIP: the user agent's name has a line break; remove it")
	}
	return nil
}
