package signaling

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/sip/sipdns"
)

const (
	// silentT1s is how long a server may take for its first response while another is left to try, in units of Config.T1. By then
	// a request over UDP has been sent three times.
	silentT1s = 4
	// maxSilent is how many silent servers one request tries.
	maxSilent = 3
	// avoidTime is how long a server that has failed is tried last.
	avoidTime = 5 * time.Minute
	// maxAvoided limits the servers that are remembered. Further ones are not avoided.
	maxAvoided = 4096
)

// resolver is the system's, except in tests.
var resolver = net.DefaultResolver

// candidate is one server of a hop. Its hop has the server's transport, and still the URI's host, which TLS verifies (RFC 5922
// section 4).
type candidate struct {
	hop  hop
	peer netip.AddrPort
}

func (c candidate) server() sipdns.Server {
	return sipdns.Server{Transport: c.hop.network, Addr: c.peer}
}

// leftToDNS reports whether NAPTR and SRV records choose the hop's transport.
func (h hop) leftToDNS() bool {
	_, notIP := netip.ParseAddr(h.host)
	return h.anyNetwork && h.port == 0 && notIP != nil
}

// locate returns the servers of a hop in the order of the DNS.
func (h hop) locate(ctx context.Context) (candidates []candidate, err error) {
	q := sipdns.Query{Host: h.host, Port: uint16(h.port), Transport: h.network}
	if h.anyNetwork {
		q.Transport = ""
	}
	servers, err := sipdns.Lookup(ctx, resolver, q)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrTransport, err)
	}
	for _, s := range servers {
		h.network, h.anyNetwork = s.Transport, false
		candidates = append(candidates, candidate{h, s.Addr})
	}
	return candidates, nil
}

// resolve returns the addresses of a hop for its own transport.
func (h hop) resolve(ctx context.Context) ([]netip.AddrPort, error) {
	h.anyNetwork = false
	candidates, err := h.locate(ctx)
	return peersOf(candidates), err
}

func peersOf(candidates []candidate) (peers []netip.AddrPort) {
	for _, c := range candidates {
		peers = append(peers, c.peer)
	}
	return peers
}

// prefer moves the elements that match to the front.
func prefer[T any](list []T, matches func(T) bool) []T {
	others := slices.DeleteFunc(slices.Clone(list), matches)
	return append(slices.DeleteFunc(list, func(v T) bool { return !matches(v) }), others...)
}

// attempt sends a request to one server. It calls responded for each response.
type attempt func(ctx context.Context, to candidate, responded func()) error

// failover sends a request to one server after the other (RFC 3263 section 4.3), and remembers those that have failed.
type failover struct {
	config *Config

	mu       sync.Mutex
	failedAt map[sipdns.Server]time.Time
}

// try returns the result of the first server that responds other than with 503, or else that of the last.
func (f *failover) try(ctx context.Context, candidates []candidate, send attempt) error {
	if len(candidates) == 1 {
		return send(ctx, candidates[0], func() {})
	}
	err, silent := errNoRoute, 0
	for i, c := range f.order(candidates) {
		err = f.tryOne(ctx, c, i == len(candidates)-1 || silent == maxSilent-1, send)
		if errors.Is(err, ErrTimeout) {
			silent++
		}
		if !failsOver(err) || ctx.Err() != nil || silent == maxSilent {
			break
		}
	}
	return err
}

// tryOne gives up early on a silent server, unless it is the last.
func (f *failover) tryOne(ctx context.Context, c candidate, last bool, send attempt) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	silence := f.config.Clock.AfterFunc(silentT1s*f.config.T1, func() {
		f.failed(c)
		if !last {
			cancel(ErrTimeout)
		}
	})
	defer silence.Stop()
	err := send(ctx, c, func() {
		silence.Stop()
		f.responded(c)
	})
	switch {
	case err != nil && errors.Is(context.Cause(ctx), ErrTimeout):
		return fmt.Errorf("%s: %w", c.peer, ErrTimeout)
	case errors.Is(err, ErrTransport) && ctx.Err() == nil:
		f.failed(c)
	}
	return err
}

// failsOver reports whether the next server may do better.
func failsOver(err error) bool {
	refused, is := errors.AsType[*StatusError](err)
	return errors.Is(err, ErrTimeout) || errors.Is(err, ErrTransport) || is && refused.Status == 503
}

// order puts the servers that have failed lately last, and among them the latest failure.
func (f *failover) order(candidates []candidate) []candidate {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := f.config.Clock.Now()
	maps.DeleteFunc(f.failedAt, func(_ sipdns.Server, at time.Time) bool { return now.Sub(at) >= avoidTime })
	return slices.SortedStableFunc(slices.Values(candidates), func(a, b candidate) int {
		return f.failedAt[a.server()].Compare(f.failedAt[b.server()])
	})
}

func (f *failover) failed(c candidate) {
	f.config.Logger.Warn("SIP server is unreachable; the other servers of its host name are tried first",
		"host", c.hop.host, "address", c.peer, "transport", c.hop.network, "for", avoidTime)
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.failedAt) < maxAvoided {
		f.failedAt[c.server()] = f.config.Clock.Now()
	}
}

func (f *failover) responded(c candidate) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.failedAt, c.server())
}
