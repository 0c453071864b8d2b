package raftgroup

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/internal/tcp"
)

// Config configures a Group. Fields without a default must be set.
type Config struct {
	// Node and Incarnation name this run of the node. The incarnation is 1 or
	// higher, and higher with each start.
	Node        string
	Incarnation uint64
	// Addresses are stored in the registry for the other nodes.
	Addresses []string

	// Dir holds the log and the snapshots. It belongs to one node at a time.
	Dir string

	// Listener accepts connections from the other nodes; Start takes ownership of it. Advertise is the host:port at which they
	// reach it, by default its own address.
	Listener  net.Listener
	Advertise string
	// ServerTLS and ClientTLS must accept only nodes of this site. The group sets their NextProtos, and sets an empty ServerName to
	// the peer's host.
	ServerTLS *tls.Config
	ClientTLS *tls.Config

	// Dialer connects to other nodes; by default a plain one. With a LocalAddr it
	// keeps Raft on one of the node's addresses.
	Dialer tcp.Dialer

	// Seeds are the ids of the nodes that bootstrap the group together, the same list on each; see the package comment. A node that
	// joins a running site has none.
	Seeds []string
	// MaxVoters is 1, 3 or 5; 3 by default. More voters survive more failures and
	// make each change slower.
	MaxVoters int

	// Forwarder sends requests to the leader.
	Forwarder Forwarder
	// Live returns the site's live nodes, which may include this one. It is called often, from several goroutines, and must not
	// block.
	Live func() []Member
	// Announce publishes this node's Member, which Live must then return at the other nodes. One goroutine calls it, at the start
	// and after each change. It must not block.
	Announce func(Member)

	Events   Events   // nil: events are not delivered
	RunEnded RunEnded // may be nil

	Timing Timing
	// SnapshotEntries is the number of log entries that triggers a snapshot, and the number kept after one for lagging nodes; 4096
	// by default.
	SnapshotEntries uint64

	Logger hclog.Logger
}

// Timing holds the group's timeouts and intervals. Zero fields have defaults.
type Timing struct {
	// Election is the election timeout: how long followers wait for the leader before they elect another; 500 ms by default. A
	// leader without contact to a quorum steps down after about half of it. An exchange with a peer times out after all of it; a peer
	// with a slow disk is then sent the same entries again, and has them by that time.
	Election time.Duration
	// RequestTimeout is the request timeout, which covers finding a leader and waiting for its response. The default is six times
	// Election, which outlasts an election with one split vote.
	RequestTimeout time.Duration
	// Gone is how long a node that Raft cannot reach must also be missing from Live before its run is declared over; 200 ms by
	// default. If Raft does reach it, the time is fifty times as long, because gossip is then more likely wrong than the node dead.
	Gone time.Duration
	// Stable is how long a non-voter must be live before it may become a voter;
	// 5 s by default.
	Stable time.Duration
	// Dead is how long a voter must be missing before it is replaced; 10 s by default. If it is too short, every restart of a node
	// changes the voters.
	Dead time.Duration
	// Found is how long a node looks for an existing group before it bootstraps one; 3 s by default. Gossip must have found the
	// other nodes by then.
	Found time.Duration
	// Snapshot is the interval at which the log's length is checked, randomly stretched up to twofold; 30 s by default.
	Snapshot time.Duration
}

// Forwarder sends a request to another node of the site.
type Forwarder interface {
	// Forward passes request to Group.Serve at the node, and returns its result. It returns when ctx ends. After an error the
	// request may or may not have been served.
	Forward(ctx context.Context, node string, request []byte) ([]byte, error)
}

func (t Timing) withDefaults() Timing {
	t.Election = cmp.Or(t.Election, 500*time.Millisecond)
	t.RequestTimeout = cmp.Or(t.RequestTimeout, 6*t.Election)
	t.Gone = cmp.Or(t.Gone, 200*time.Millisecond)
	t.Stable = cmp.Or(t.Stable, 5*time.Second)
	t.Dead = cmp.Or(t.Dead, 10*time.Second)
	t.Found = cmp.Or(t.Found, 3*time.Second)
	t.Snapshot = cmp.Or(t.Snapshot, 30*time.Second)
	return t
}

func (c Config) withDefaults() Config {
	c.Timing = c.Timing.withDefaults()
	c.MaxVoters = cmp.Or(c.MaxVoters, 3)
	c.SnapshotEntries = cmp.Or(c.SnapshotEntries, 4096)
	if c.Advertise == "" && c.Listener != nil {
		c.Advertise = c.Listener.Addr().String()
	}
	if c.Dialer == nil {
		c.Dialer = &net.Dialer{}
	}
	if c.Announce == nil {
		c.Announce = func(Member) {}
	}
	if c.Logger == nil {
		c.Logger = hclog.NewNullLogger()
	}
	return c
}

// maxNode leaves room for the disk's id in an ALPN name, which has 255 bytes.
const maxNode = 128

func (c Config) validate() error {
	switch {
	case c.Node == "" || len(c.Node) > maxNode || strings.ContainsAny(c.Node, "/@"):
		return fmt.Errorf("node id %q must be 1 to %d bytes without / and @", c.Node, maxNode)
	case c.Incarnation == 0:
		return fmt.Errorf("incarnation is 0; it must be 1 or higher, and grow with each start")
	case c.Dir == "":
		return fmt.Errorf("no directory for the log and the snapshots")
	case c.Listener == nil || c.ServerTLS == nil || c.ClientTLS == nil:
		return fmt.Errorf("listener, server TLS and client TLS must be set")
	case c.Forwarder == nil || c.Live == nil:
		return fmt.Errorf("forwarder and live nodes must be set")
	case c.MaxVoters != 1 && c.MaxVoters != 3 && c.MaxVoters != 5:
		return fmt.Errorf("%d voters at most; it must be 1, 3 or 5", c.MaxVoters)
	}
	host, _, err := net.SplitHostPort(c.Advertise)
	if err != nil {
		return fmt.Errorf("advertised address %q: %w", c.Advertise, err)
	}
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		return fmt.Errorf("advertised address %q cannot be reached; set one that other nodes can", c.Advertise)
	}
	up := registry.NodeUp{Instance: c.instance(), Addresses: c.Addresses}
	if err := (registry.Command{Op: up}).Validate(); err != nil {
		return fmt.Errorf("addresses: %w", err)
	}
	return nil
}

func (c Config) instance() registry.Instance {
	return registry.Instance{Node: c.Node, Incarnation: c.Incarnation}
}
