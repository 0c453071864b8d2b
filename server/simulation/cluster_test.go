//go:build !race

package simulation

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/registrar/phonerpc"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/simnet"
)

const nodesPerSite = 10

const (
	portRPC = 7940 + iota
	portRaft
	portLocalGossip
	portWideGossip
)

type cluster struct {
	*testing.T
	network *simnet.Network
	dir     string
	nodes   []*node // site by site, the oldest first
	running sync.WaitGroup
}

type node struct {
	*clustering.Cluster
	phonerpc.Phones // only Bindings is called

	place     store.Place
	host      simnet.Host
	board     *activity.Board
	state     *officestate.State
	events    *events.Hub
	bindings  registrar.Table
	takenOver atomic.Int64
}

func (n *node) Bindings() *registrar.Table                     { return &n.bindings }
func (n *node) TakeOver(context.Context, store.CallID, []byte) { n.takenOver.Add(1) }
func (n *node) Lost(store.CallID, bool)                        {}
func (n *node) Keeps(store.CallID, bool) bool                  { return false }
func (n *node) Reclaimed(store.CallID)                         {}

func (c *cluster) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

// startCluster returns when all nodes know one another, and each site has three voters.
func startCluster(t *testing.T, sites int) *cluster {
	dir, err := os.MkdirTemp("/dev/shm", "conclave-simulation") // Raft syncs each entry
	c := &cluster{T: t, network: simnet.New(), dir: dir}
	c.must(err)
	t.Cleanup(func() {
		c.running.Wait()
		for _, n := range c.nodes {
			c.running.Go(func() { _ = n.Close() })
		}
		c.running.Wait()
		time.Sleep(time.Minute) // memberlist's goroutines end by timeouts
		c.network.Close()
		time.Sleep(time.Minute)
		c.must(os.RemoveAll(dir))
	})
	c.must(certs.Init(filepath.Join(dir, "authority"), "simulation", time.Now()))
	for i := range sites * nodesPerSite {
		c.start(c.open(i/nodesPerSite, i%nodesPerSite))
		time.Sleep(10 * time.Millisecond)
	}
	c.await("the cluster has formed", 2*time.Minute, c.nodes, func(n *node) bool {
		return len(n.View.Peers()) == len(c.nodes)-1 && n.Joined() == nil && len(n.Raft().Voters) == 3
	})
	return c
}

func (c *cluster) open(site, number int) *node {
	clock, logger := clockwork.NewRealClock(), hclog.NewNullLogger()
	n := &node{place: store.Place{Site: fmt.Sprint("site-", site), Node: fmt.Sprint("node-", number)}, host: c.network.Host(site, number)}
	address := n.host.Addr.String()
	dir := filepath.Join(c.dir, address)
	c.must(certs.Add(filepath.Join(c.dir, "authority"), dir, certs.Identity{Site: n.place.Site, Node: n.place.Node}, time.Now()))
	n.events = events.New(events.Config{Site: n.place.Site, Keep: 1000, Clock: clock, Logger: logger})
	config := clustering.Config{
		Dir: dir, DataDir: dir, Role: "all", Timing: clustering.DefaultTiming(), Version: "1.0.0",
		Address: fmt.Sprint(address, ":", portRPC), SIP: address + ":5060", HTTP: address + ":8080",
		Join:   fmt.Sprint(c.network.Host(0, 0).Addr, ":", portRPC),
		Events: n.events.Applied, Draining: func(clustering.Drain) {},
		Network: &clustering.Network{Dialer: n.host, Listen: n.host.Listen, Gossip: n.host.Gossip},
	}
	if number < 3 {
		config.Founders = "node-0,node-1,node-2"
	}
	var err error
	n.state, err = officestate.Open(officestate.Config{Clock: clock, Logger: logger})
	c.must(err)
	n.Cluster, err = clustering.Open(config, store.NodeRun{Place: n.place, Incarnation: time.Now().UnixMicro()}, nil, clock, logger)
	c.must(err)
	n.board = activity.NewBoard(n.place, clock)
	c.nodes = append(c.nodes, n)
	return n
}

func (c *cluster) start(n *node) {
	n.Serve(nil, nil, struct{ clustering.Users }{}) // no user sends commands
	n.SharePhones(n)
	n.ShareEvents(n.events)
	load := 0 // it always changes, as at a busy node
	for _, run := range []func(context.Context) error{
		n.Office().Replicator(n.board, n.state).Run,
		n.events.Run,
		func(ctx context.Context) error { return n.Run(ctx, func() int { load++; return load }) },
		func(ctx context.Context) error { return n.Custody().Run(ctx, n) },
	} {
		c.running.Go(func() {
			if err := run(c.Context()); err != nil {
				c.Error(err)
			}
		})
	}
}

// await waits until something has been true at each of some nodes, and logs how long that took.
func (c *cluster) await(what string, within time.Duration, nodes []*node, holds func(*node) bool) {
	c.Helper()
	began := time.Now()
	for nodes = slices.Clone(nodes); ; time.Sleep(within / 200) {
		if nodes = slices.DeleteFunc(nodes, holds); len(nodes) == 0 {
			c.Logf("%s after %.2f s", what, time.Since(began).Seconds())
			return
		}
		if time.Since(began) > within {
			c.Errorf("not within %v: %s; %d nodes are missing, such as %v", within, what, len(nodes), nodes[0].place)
			return
		}
	}
}
