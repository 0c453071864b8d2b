package nodetls

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	checkEvery   = time.Second
	probeTimeout = 2 * time.Second // of each step
	probesAtOnce = 32
	// healthyPerCheck peers without a problem are probed each time, in turn. So a node's work does not grow with the cluster.
	healthyPerCheck = 8
	// brokenAfter is how long probes must go on failing before the alarm. A busy, starting or stopping peer fails some.
	brokenAfter = 4 * time.Second
)

// Peer is another node, as gossip knows it.
type Peer struct {
	Place       store.Place
	Incarnation uint64
	SIP         netip.AddrPort
	Alive       bool
}

// Cause is why TLS to a peer is not in use.
type Cause string

const (
	Blocked Cause = "tls-blocked" // calls are not encrypted
	Broken  Cause = "tls-broken"  // calls fail: the peer is pinned, or plain SIP is no way out
)

// Problem is a live peer to which TLS is not in use.
type Problem struct {
	Peer   store.Place
	Cause  Cause
	Detail string // the probe's error
	Since  time.Time
}

// Endpoint is the node's SIP endpoint.
type Endpoint interface {
	PingNode(ctx context.Context, node string, addr netip.AddrPort) error
	Probe(ctx context.Context, target string) error
}

// Pins has, by node name, the latest incarnation to which TLS has worked.
type Pins map[string]uint64

// Config is what a Monitor needs. All fields must be set, except Pins.
type Config struct {
	Peers func() []Peer
	// Ping asks a peer by RPC, which proves that the certificates of both nodes are good.
	Ping   func(context.Context, store.Place) error
	Pins   Pins // of the last run
	Save   func(Pins) error
	Clock  clockwork.Clock
	Logger hclog.Logger
}

// Monitor watches TLS to the other nodes. It is safe for concurrent use.
type Monitor struct {
	config Config
	saved  Pins // owned by Run
	turn   int  // likewise: the index of the healthy peer that was probed last

	mu       sync.Mutex
	pins     Pins
	problems map[store.Place]Problem
	failing  map[store.Place]time.Time // since when each probe has found TLS broken
}

// New makes a Monitor; call Run.
func New(c Config) *Monitor {
	m := &Monitor{config: c, saved: c.Pins, pins: Pins{}, problems: map[store.Place]Problem{}, failing: map[store.Place]time.Time{}}
	maps.Copy(m.pins, c.Pins)
	return m
}

// Encrypts reports whether a new call to a node must be encrypted.
func (m *Monitor) Encrypts(node store.Place) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.problems[node].Cause != Blocked
}

// Problems lists the live peers to which TLS is not in use, by name.
func (m *Monitor) Problems() []Problem {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.SortedFunc(maps.Values(m.problems), func(a, b Problem) int {
		return strings.Compare(focus.NodeName(a.Peer), focus.NodeName(b.Peer))
	})
}

// Run checks all peers again and again, until ctx is done.
func (m *Monitor) Run(ctx context.Context, sip Endpoint) error {
	for range pacing.Every(ctx, pacing.Aligned(m.config.Clock), checkEvery) {
		m.checkAll(ctx, sip)
	}
	return nil
}

func (m *Monitor) checkAll(ctx context.Context, sip Endpoint) {
	alive := map[store.Place]bool{}
	peers := m.config.Peers()
	for _, p := range peers {
		alive[p.Place] = p.Alive
	}
	fanout.EachLimited(probesAtOnce, m.due(peers), func(p Peer) { m.check(ctx, sip, p) })
	m.mu.Lock()
	maps.DeleteFunc(m.problems, func(node store.Place, _ Problem) bool { return !alive[node] })
	maps.DeleteFunc(m.failing, func(node store.Place, _ time.Time) bool { return !alive[node] })
	pins := maps.Clone(m.pins)
	m.mu.Unlock()
	if maps.Equal(pins, m.saved) {
		return
	}
	m.saved = pins // a failed write is repeated with the next change
	if err := m.config.Save(pins); err != nil {
		m.config.Logger.Error("cannot save the list of nodes that must be called over TLS", "error", err)
	}
}

// due returns the live peers that are new, have restarted or have a problem, and the next few of the others.
func (m *Monitor) due(peers []Peer) (due []Peer) {
	m.mu.Lock()
	defer m.mu.Unlock()
	var healthy []Peer
	for _, p := range peers {
		_, failing := m.failing[p.Place]
		switch {
		case !p.Alive:
		case failing || m.problems[p.Place].Cause != "" || m.pins[focus.NodeName(p.Place)] != p.Incarnation:
			due = append(due, p)
		default:
			healthy = append(healthy, p)
		}
	}
	for range min(healthyPerCheck, len(healthy)) {
		m.turn = (m.turn + 1) % len(healthy)
		due = append(due, healthy[m.turn])
	}
	return due
}

func (m *Monitor) check(ctx context.Context, sip Endpoint, p Peer) {
	name := focus.NodeName(p.Place)
	m.mu.Lock()
	_, pinned := m.pins[name]
	m.mu.Unlock()
	cause, err := m.probe(ctx, sip, p, pinned && !fault.Planted(fault.TLSUnpinned))
	lasting := m.noteFailure(p, cause == Broken)
	switch {
	case err == nil:
		m.pin(p)
	case cause == Blocked, lasting:
		m.report(p, cause, err.Error())
	}
}

// probe pings the peer over TLS. A failure has a cause only if it happens twice, and the peer answers RPC after each time:
// a cut or a frozen peer must neither turn encryption off nor raise this alarm.
func (m *Monitor) probe(ctx context.Context, sip Endpoint, p Peer, pinned bool) (Cause, error) {
	step := func(do func(context.Context) error) error {
		ctx, cancel := context.WithTimeout(ctx, probeTimeout)
		defer cancel()
		return do(ctx)
	}
	overTLS := func(ctx context.Context) error { return sip.PingNode(ctx, focus.NodeName(p.Place), p.SIP) }
	overRPC := func(ctx context.Context) error { return m.config.Ping(ctx, p.Place) }
	plain := func(ctx context.Context) error {
		err := sip.Probe(ctx, "sip:"+p.SIP.String()+";transport=tcp")
		if _, answered := errors.AsType[*signaling.StatusError](err); answered { // a draining node answers 503
			return nil
		}
		return err
	}
	if err := step(overTLS); err == nil || step(overRPC) != nil {
		return "", err
	}
	canFallBack := !pinned && step(plain) == nil
	switch err := step(overTLS); {
	case err == nil || step(overRPC) != nil || ctx.Err() != nil:
		return "", err
	case canFallBack && !reachedPeer(err):
		return Blocked, err
	default:
		return Broken, err
	}
}

// reachedPeer reports whether the network let the handshake pass. A bad certificate at either end must not turn encryption off;
// in TLS 1.3 the peer refuses ours after the handshake, so that the ping gets no answer.
func reachedPeer(err error) bool {
	_, badCertificate := errors.AsType[*tls.CertificateVerificationError](err)
	return badCertificate || errors.Is(err, signaling.ErrTimeout)
}

// noteFailure records whether a probe found TLS broken, and reports whether that has lasted for brokenAfter.
func (m *Monitor) noteFailure(p Peer, broken bool) (lasting bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !broken {
		delete(m.failing, p.Place)
		return false
	}
	m.failing[p.Place] = cmp.Or(m.failing[p.Place], m.config.Clock.Now())
	return m.config.Clock.Since(m.failing[p.Place]) >= brokenAfter
}

func (m *Monitor) pin(p Peer) {
	name := focus.NodeName(p.Place)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.pins[name] = max(m.pins[name], p.Incarnation)
	if _, had := m.problems[p.Place]; had {
		m.config.Logger.Info("calls to node are encrypted now", "node", name)
		delete(m.problems, p.Place)
	}
}

func (m *Monitor) report(p Peer, cause Cause, detail string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.problems[p.Place].Cause == cause {
		return
	}
	m.problems[p.Place] = Problem{Peer: p.Place, Cause: cause, Detail: detail, Since: m.config.Clock.Now().UTC()}
	name := focus.NodeName(p.Place)
	if cause == Broken {
		m.config.Logger.Error("calls to node fail: TLS is blocked, and they do not fall back to plain SIP", "node", name, "error", detail)
		return
	}
	m.config.Logger.Warn("calls to node are not encrypted", "node", name, "cause", cause, "detail", detail)
}
