package clustertest

import (
	"context"
	"errors"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/faketime"
	"github.com/conclave-voice/conclave/testenv/simnet"
)

const clusterPort = 7940

// Network is a cluster on a network in memory.
type Network struct {
	*testing.T
	Authority string           // the CA's directory
	Nodes     map[string]*Node // the nodes that AwaitMembers expects
	// Serve, unless it is nil, adds RPC methods to each node before it starts.
	Serve func(*Node)

	network *simnet.Network
	sites   map[string]int // their numbers in network
	hosts   int
	join    string
	log     syncLog
}

type syncLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *syncLog) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *syncLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// Node is a node of a Network.
type Node struct {
	*clustering.Cluster
	Place        store.Place
	Dir, DataDir string
	SIPAddress   netip.AddrPort
	Guard        *screening.Guard
	Stop         func()

	host              simnet.Host
	founders, address string
	drain             atomic.Pointer[clustering.Drain]
}

// ForbiddenToken is the one user token that is refused, with ErrForbidden.
const ForbiddenToken = "forbidden"

// ErrForbidden refuses a command that came with ForbiddenToken.
var ErrForbidden = errors.New("the user is not an operator")

type users struct{ clustering.Users }

func (users) MayRun(ctx context.Context) error {
	if rpc.TokenOf(ctx) == ForbiddenToken {
		return ErrForbidden
	}
	return nil
}

// noEpochs is a database that has seen no conference.
type noEpochs struct{}

func (noEpochs) RoomEpoch(context.Context, store.RoomID) (uint64, error) { return 0, nil }

// Run runs a test in fake time, with a network that has a CA and no nodes yet. The nodes' log is printed if the test fails.
func Run(t *testing.T, test func(*testing.T, *Network)) {
	t.Helper()
	faketime.Test(t, func(t *testing.T) {
		n := &Network{T: t, Authority: filepath.Join(t.TempDir(), "authority"), Nodes: map[string]*Node{},
			network: simnet.New(), sites: map[string]int{}}
		t.Cleanup(func() {
			n.network.Close()
			if t.Failed() {
				t.Log(n.log.String())
			}
		})
		n.Must(certs.Init(n.Authority, "test", time.Now()))
		test(t, n)
	})
}

// Must ends the test on an error.
func (n *Network) Must(err error) {
	n.Helper()
	if err != nil {
		n.Fatal(err)
	}
}

// Logged reports whether any node has logged a text, given in lower case.
func (n *Network) Logged(text string) bool {
	return strings.Contains(strings.ToLower(n.log.String()), text)
}

// StartSite starts the founders of a site.
func (n *Network) StartSite(site string, names ...string) {
	n.Helper()
	if n.sites[site] == 0 {
		n.sites[site] = len(n.sites) + 1
	}
	for _, name := range names {
		n.hosts++
		host := n.network.Host(n.sites[site], n.hosts)
		node := &Node{Place: store.Place{Site: site, Node: name}, Dir: filepath.Join(n.TempDir(), name), DataDir: n.TempDir(),
			SIPAddress: netip.AddrPortFrom(netip.AddrFrom4([4]byte{192, 0, 2, byte(n.hosts)}), 5060),
			founders:   strings.Join(names, ","), host: host, address: netip.AddrPortFrom(host.Addr, clusterPort).String()}
		n.Must(certs.Add(n.Authority, node.Dir, certs.Identity{Site: site, Node: name}, time.Now()))
		n.Start(node)
		if n.join == "" {
			n.join = node.address
		}
		n.Nodes[name] = node
	}
}

// Start starts or restarts a node.
func (n *Network) Start(node *Node) {
	n.Helper()
	time.Sleep(time.Millisecond) // an incarnation is a start time, and must exceed the one before
	clock := clockwork.NewRealClock()
	config := clustering.Config{Dir: node.Dir, DataDir: node.DataDir, Address: node.address, Join: n.join, Founders: node.founders,
		Role: "all", Timing: clustering.DefaultTiming(), SIP: node.SIPAddress.String(),
		Network:  &clustering.Network{Dialer: node.host, Listen: node.host.Listen, Gossip: node.host.Gossip},
		Draining: func(d clustering.Drain) { node.drain.Store(&d) }, Status: func() v1.NodeStatus { return v1.NodeStatus{} }}
	c, err := clustering.Open(config, store.NodeRun{Place: node.Place, Incarnation: time.Now().UnixMicro()}, noEpochs{}, clock,
		hclog.New(&hclog.LoggerOptions{Name: node.Place.Node, Level: hclog.Debug, Output: &n.log}))
	n.Must(err)
	node.Cluster = c
	node.drain.Store(&clustering.Drain{})
	c.Serve(nil, nil, users{})
	node.Guard, err = screening.NewGuard(screening.DefaultGuardConfig(), clock)
	n.Must(err)
	c.ShareGuesses(node.Guard)
	if n.Serve != nil {
		n.Serve(node)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- c.Run(ctx, func() int { return 0 }) }()
	node.Stop = sync.OnceFunc(func() {
		cancel()
		if err := errors.Join(<-done, c.Close()); err != nil {
			n.Error(err)
		}
	})
	n.Cleanup(node.Stop)
}

// Unplug drops all traffic of these nodes, so that they neither answer nor leave.
func (n *Network) Unplug(nodes ...*Node) {
	n.network.Cut(func(a, _ netip.Addr) bool {
		return slices.ContainsFunc(nodes, func(node *Node) bool { return node.host.Addr == a })
	})
}

// Await waits for a condition, far longer than a working cluster needs.
func (n *Network) Await(description string, holds func() bool) {
	n.Helper()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	timeout := time.NewTimer(time.Minute)
	defer timeout.Stop()
	for !holds() {
		select {
		case <-tick.C:
		case <-timeout.C:
			n.Fatal("timeout waiting until " + description)
		}
	}
}

// AwaitMembers waits until all of Nodes see one another alive.
func (n *Network) AwaitMembers() {
	n.Helper()
	for name, node := range n.Nodes {
		n.Await(name+" sees all nodes", func() bool { return node.LiveCount() == len(n.Nodes) })
	}
}

// AwaitJoined waits until nodes accept admin commands: their site has a quorum, and they have a verdict on each other site.
func (n *Network) AwaitJoined(names ...string) {
	n.Helper()
	n.AwaitMembers()
	for _, name := range names {
		n.Await(name+" has joined", func() bool { return n.Nodes[name].Joined() == nil })
	}
}

// AwaitDead waits until one node considers another dead.
func (n *Network) AwaitDead(observer, dead *Node) {
	n.Helper()
	n.Await(observer.Place.Node+" sees "+dead.Place.Node+" dead", func() bool { return !observer.Alive(dead.Place) })
}

// Draining reports whether the node has been told to drain.
func (n *Node) Draining() bool { return n.drain.Load().On }

// Removed reports whether the node knows that it was removed or revoked.
func (n *Node) Removed() bool { return n.drain.Load().Removed }

// LiveCount is the number of nodes that gossip reports alive, revoked or not.
func (n *Node) LiveCount() (count int) {
	for _, m := range n.View.Reported() {
		if m.Alive && !m.Left {
			count++
		}
	}
	return count
}
