package clustering

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/raftgroup"
	"github.com/conclave-voice/conclave/internal/rawio"
	"github.com/conclave-voice/conclave/internal/tcp"
	"github.com/conclave-voice/conclave/media/addresses"
	"github.com/conclave-voice/conclave/server/flagvalue"
	"github.com/conclave-voice/conclave/sites/admin"
	"github.com/conclave-voice/conclave/sites/discovery"
)

// Drain is a node's drain state.
type Drain = admin.Drain

// Config has a node's cluster settings.
type Config struct {
	Dir      string // the node's certificates and secrets (package certs)
	DataDir  string // for the Raft log and the addresses of other nodes
	Address  string // HOST:PORT; see Ports
	Join     string // HOST:PORT of other nodes, separated by commas
	Founders string // nodes that bootstrap the site's Raft group, separated by commas
	Role     string // all, edge or processing
	Standby  string // the site that gets the rooms in a drain, unless the operator names another
	SIP      string // HOST:PORT that calls are forwarded to
	HTTP     string
	Capacity int // maximum number of participants; 0: not set
	Version  string
	Timing   Timing
	// Draining is called when the node's drain state changes. It must not block.
	Draining func(Drain)
	// Status returns the node's status for operators.
	Status func() v1.NodeStatus
	// History returns the node's load from a Unix minute on. It may be nil.
	History func(from int64) []v1.LoadPoint
	// Events receives the site's events. It may be nil.
	Events raftgroup.Events
	// RunEnded is called for the site's nodes that have failed or stopped. It may be nil.
	RunEnded raftgroup.RunEnded
	// Directory finds other nodes in addition to Join. It may be nil.
	Directory discovery.Directory
	// Service has the service addresses that the node serves. It may be nil.
	Service *addresses.Service
	// Network is nil for the machine's own.
	Network *Network
}

// Network carries RPC, Raft and gossip. A simulation replaces it.
type Network struct {
	Dialer tcp.Dialer
	Listen func(network, address string) (net.Listener, error)
	Gossip gossip.Network
}

// A node's ports, as offsets from that of Config.Address.
const (
	portRPC         = iota // TCP
	portRaft               // TCP
	portLocalGossip        // UDP and TCP
	portWideGossip         // UDP and TCP
	Ports                  // how many there are
)

var roles = map[string]gossip.Role{"all": gossip.RoleAll, "edge": gossip.RoleEdge, "processing": gossip.RoleProcessing}

// checkedConfig is a valid Config with its parsed values.
type checkedConfig struct {
	Config
	address  netip.AddrPort
	seeds    []string
	founders []string
	role     gossip.Role
}

// check parses the configuration. Every error names the flag, the value and the fix.
func (c Config) check(node string) (checkedConfig, error) {
	r := checkedConfig{Config: c, founders: flagvalue.List(c.Founders)}
	var err error
	if r.address, err = netip.ParseAddrPort(c.Address); err != nil || r.address.Addr().IsUnspecified() || r.address.Port() > 65535-Ports {
		return r, fmt.Errorf("--cluster %q: write ADDRESS:PORT, such as 192.0.2.10:7940: "+
			"an address of this machine that other nodes can reach, and the first of %d ports", c.Address, Ports)
	}
	if r.Network == nil {
		r.Network = &Network{Dialer: dialerAt(r.address), Listen: net.Listen}
	}
	for _, seed := range flagvalue.List(c.Join) {
		host, port, err := net.SplitHostPort(seed)
		n, errPort := strconv.ParseUint(port, 10, 16)
		if err := errors.Join(err, errPort); err != nil {
			return r, fmt.Errorf("--join %q: write HOST:PORT of other nodes, as in their --cluster, separated by commas (%w)", seed, err)
		}
		r.seeds = append(r.seeds, net.JoinHostPort(host, strconv.FormatUint(n+portWideGossip, 10)))
	}
	if len(r.founders) > 0 && !slices.Contains(r.founders, node) {
		return r, fmt.Errorf("--founders %q: this node, %s, is not listed; add it, or omit the setting to join a running site",
			c.Founders, node)
	}
	if err := c.Timing.Validate(); err != nil {
		return r, err
	}
	var known bool
	r.role, known = roles[c.Role]
	if !known {
		return r, fmt.Errorf("--role %q: write all, edge (takes calls, hosts no conference) or processing", c.Role)
	}
	return r, nil
}

// Places returns the first of the node's own Ports, and the addresses in Join.
func (c Config) Places(node string) (own netip.AddrPort, others []string, err error) {
	r, err := c.check(node)
	return r.address, flagvalue.List(c.Join), err
}

// at is the address of one of the node's ports.
func (c checkedConfig) at(port uint16) netip.AddrPort { return otherPort(c.address, portRPC, port) }

// otherPort converts the address of one of a node's ports to that of another.
func otherPort(a netip.AddrPort, from, to uint16) netip.AddrPort {
	return netip.AddrPortFrom(a.Addr(), a.Port()-from+to)
}

func (c checkedConfig) listen(purpose string, port uint16) (net.Listener, error) {
	l, err := c.Network.Listen("tcp", c.at(port).String())
	if err != nil {
		return nil, fmt.Errorf("--cluster %s: cannot listen for %s at %s: %w; free that port, or choose the first of %d free ports",
			c.Address, purpose, c.at(port), err, Ports)
	}
	return rawio.Listener{Listener: l}, nil
}

func (c checkedConfig) raftDir() string { return filepath.Join(c.DataDir, "raft") }

func (c checkedConfig) seedFile() string { return filepath.Join(c.DataDir, "seeds") }
