package gossip

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"net/netip"
	"regexp"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/memberlist"
)

// Config holds a node's own metadata and its gossip addresses.
type Config struct {
	Cluster string // the same on every node
	Site    string // the same on every node of the site
	Node    string // unique in the site
	// Incarnation must grow with each run of the node, for instance the milliseconds
	// of its start since 1970.
	Incarnation uint64
	Role        Role
	Addresses   Addresses
	Raft        []byte // see [Gossip.SetRaft]
	Version     string

	// Keys are one or two AES keys of 16, 24 or 32 bytes. The first encrypts outgoing messages; both decrypt incoming ones.
	Keys [][]byte

	Local PoolConfig // inside the site
	Wide  PoolConfig // across sites

	// SeedFile stores the learned addresses; if it is empty, they are kept only in memory. Its directory must exist.
	SeedFile string

	Logger hclog.Logger

	// Network is nil for UDP and TCP.
	Network Network
}

// Network opens a pool's sockets, and returns the address to which they are bound.
type Network func(context.Context, netip.AddrPort, *log.Logger) (memberlist.NodeAwareTransport, netip.AddrPort, error)

// PoolConfig holds one pool's socket and its seeds.
type PoolConfig struct {
	Bind netip.AddrPort // TCP and UDP; port 0 takes a free one
	// Advertise is the address at which other nodes reach Bind, if it differs; port 0 means Bind's port. It is required when Bind
	// is unspecified (0.0.0.0).
	Advertise netip.AddrPort
	// Seeds are the "host:port" of any members. A host name stands for all its addresses, and is resolved on each attempt.
	Seeds  []string
	Timing Timing
}

// Timing holds a pool's intervals and timeouts, which trade fast failure detection against false positives. The zero value selects
// the pool's default: [LocalTiming] or [WideTiming].
type Timing struct {
	// ProbeInterval is the time between probes. Each probe goes to one node, in turn.
	ProbeInterval time.Duration
	// ProbeTimeout is the time to wait for an ack before indirect probes are requested from other nodes. It must exceed the round
	// trip, and be under half of the interval: the other nodes send their nack after the same timeout, and if that arrives too
	// late, memberlist considers itself unhealthy and slows down.
	ProbeTimeout time.Duration
	// Suspicion is the number of intervals that a suspect node has to refute, multiplied by log10 of the member count if that is
	// over 1. If too few other nodes confirm the suspicion, the node has SuspicionMax times as long.
	Suspicion, SuspicionMax int
	GossipInterval          time.Duration // between gossip packets
	SyncInterval            time.Duration // between full state exchanges with one member
	StreamTimeout           time.Duration // for connecting, and for a full state exchange
	RejoinInterval          time.Duration // between attempts to rejoin missing nodes
	LoadInterval            time.Duration // minimum time between two load updates; it grows in proportion above 10 members
}

// LocalTiming returns the timing within a site. It detects a dead node within a second, 0.9 s at most in sites of up to 40 nodes:
// 0.1 to 0.3 s until another node probes it, 0.06 s for the probe, 0.3 to 0.5 s to refute, and the time to spread the result.
func LocalTiming() Timing {
	return Timing{
		ProbeInterval: 60 * time.Millisecond, ProbeTimeout: 27 * time.Millisecond,
		Suspicion: 5, SuspicionMax: 2, GossipInterval: 50 * time.Millisecond,
		SyncInterval: 10 * time.Second, StreamTimeout: 2 * time.Second,
		RejoinInterval: 2 * time.Second, LoadInterval: 500 * time.Millisecond,
	}
}

// WideTiming returns the timing across sites. It detects the loss of a site of three nodes within 5 to 10 s, sometimes 15 s, and
// keeps members alive across round trips of 0.4 s with 5 % packet loss.
func WideTiming() Timing {
	return Timing{
		ProbeInterval: time.Second, ProbeTimeout: 400 * time.Millisecond,
		Suspicion: 3, SuspicionMax: 2, GossipInterval: 200 * time.Millisecond,
		SyncInterval: 30 * time.Second, StreamTimeout: 3 * time.Second,
		RejoinInterval: 5 * time.Second, LoadInterval: 2 * time.Second,
	}
}

// name matches valid cluster, site and node names. It excludes the slash, which separates site and node, and which memberlist parses in
// addresses.
var name = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$`)

// Validate returns an error that lists all problems of the configuration.
func (c Config) Validate() error {
	var errs []error
	for _, n := range []struct{ field, value string }{
		{"cluster", c.Cluster}, {"site", c.Site}, {"node", c.Node}} {
		if !name.MatchString(n.value) {
			errs = append(errs, fmt.Errorf("%s name %q: want 1 to 63 letters, digits, dots, dashes, "+
				"underscores, a letter or digit first", n.field, n.value))
		}
	}
	if c.Incarnation == 0 {
		errs = append(errs, errors.New("incarnation 0: want a number that grows with each run"))
	}
	if len(c.Keys) == 0 || len(c.Keys) > maxKeys {
		errs = append(errs, fmt.Errorf("%d gossip keys: want one, or two during a rotation; "+
			"32 random bytes are a good one", len(c.Keys)))
	}
	for _, key := range c.Keys {
		if err := memberlist.ValidateKey(key); err != nil {
			errs = append(errs, fmt.Errorf("gossip %w, not %d", err, len(key)))
		}
	}
	errs = append(errs, c.Addresses.validate(), c.Local.validate("local"), c.Wide.validate("wide"),
		validateRaft(c.Raft))
	if c.Logger == nil {
		errs = append(errs, errors.New("no logger"))
	}
	if n := len(c.largest().encode()); n > memberlist.MetaMaxSize {
		errs = append(errs, fmt.Errorf("the node's metadata may take %d bytes, over %d: shorten the names or the version %q",
			n, memberlist.MetaMaxSize, c.Version))
	}
	return errors.Join(errs...)
}

func (a Addresses) validate() error {
	var errs []error
	for _, s := range []struct{ what, addr string }{{"SIP", a.SIP}, {"RPC", a.RPC}, {"HTTP", a.HTTP}} {
		if s.addr == "" {
			continue
		}
		if _, _, err := net.SplitHostPort(s.addr); err != nil {
			errs = append(errs, fmt.Errorf("%s address for other nodes: want host:port: %w", s.what, err))
		}
	}
	return errors.Join(errs...)
}

func (p PoolConfig) validate(pool string) error {
	if !p.Bind.IsValid() {
		return fmt.Errorf("%s gossip: no address to bind", pool)
	}
	if p.Bind.Addr().IsUnspecified() && (!p.Advertise.IsValid() || p.Advertise.Addr().IsUnspecified()) {
		return fmt.Errorf("%s gossip binds %s: set advertise to the address that other nodes should use",
			pool, p.Bind)
	}
	for _, seed := range p.Seeds {
		if _, _, err := net.SplitHostPort(seed); err != nil {
			return fmt.Errorf("%s gossip, seed %q: want host:port: %w", pool, seed, err)
		}
	}
	return nil
}

// member returns the node's initial metadata.
func (c Config) member() Member {
	return Member{Site: c.Site, Node: c.Node, Incarnation: c.Incarnation, Role: c.Role,
		Addresses: c.Addresses, Raft: c.Raft, Version: c.Version, Level: Level, Alive: true, Since: time.Now()}
}

// largest returns the largest possible metadata.
func (c Config) largest() metadata {
	m := metadata{Member: c.member()}
	m.Load = Load{Participants: 1<<32 - 1, Capacity: 1<<32 - 1}
	m.Draining, m.Left = true, true
	m.Primary = Primary{Database: 1<<32 - 1, Number: 1<<56 - 1}
	m.Raft = make([]byte, maxRaft)
	longest := netip.MustParseAddrPort("[2001:db8::1]:65535")
	m.Addresses.LocalGossip, m.Addresses.WideGossip = longest, longest
	return m
}
