package rollcall

import (
	"context"
	"fmt"
	"net/netip"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/testenv/simnet"
)

// soonest is the least time in which the wide pool gives a node up: a probe, and the suspicion.
var soonest = gossip.WideTiming().ProbeInterval * time.Duration(1+gossip.WideTiming().Suspicion)

// cluster has separate networks for gossip and RPC, with the nodes s0/n1, s1/n1 and s1/n2.
type cluster struct {
	*testing.T
	gossip, rpc             *simnet.Network
	authority               string
	observer, first, second *node
}

type node struct {
	Config
	addr netip.Addr
	kill func()
}

func (c *cluster) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

func (c *cluster) start(site, number int) *node {
	id := certs.Identity{Site: fmt.Sprint("s", site), Node: fmt.Sprint("n", number)}
	host, dir, logger := c.rpc.Host(site, number), filepath.Join(c.TempDir(), "node"), hclog.NewNullLogger()
	c.must(certs.Add(c.authority, dir, id, time.Now()))
	bundle, err := certs.Open(dir)
	c.must(err)
	n, address := &node{addr: host.Addr}, host.Addr.String()+":7940"
	n.Gossip, err = gossip.Start(gossip.Config{Cluster: "test", Site: id.Site, Node: id.Node, Incarnation: uint64(time.Now().UnixMilli()),
		Addresses: gossip.Addresses{RPC: address}, Keys: bundle.GossipKeys(), Network: c.gossip.Host(site, number).Gossip, Logger: logger,
		Local: gossip.PoolConfig{Bind: netip.AddrPortFrom(host.Addr, 7942)},
		Wide:  gossip.PoolConfig{Bind: netip.AddrPortFrom(host.Addr, 7943), Seeds: []string{"10.1.0.1:7943"}}})
	c.must(err)
	n.View, n.Clock, n.Interval = membership.New(bundle.Identity(), n.Gossip), clockwork.NewRealClock(), gossip.WideTiming().ProbeInterval
	n.Client, n.Server = rpc.NewClient(bundle, n.View.RPCAddress, nil, host), rpc.NewServer(nil, logger)
	listener, err := host.Listen("tcp", address)
	c.must(err)
	caller := New(n.Config)
	ctx, cancel := context.WithCancel(c.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = n.Server.Run(ctx, listener, bundle) })
	running.Go(func() { _ = caller.Run(ctx) })
	n.kill = func() {
		cancel()
		_ = n.Gossip.Close()
		running.Wait()
	}
	c.Cleanup(n.kill)
	return n
}

func betweenSites(a, b netip.Addr) bool { return simnet.SiteOf(a) != simnet.SiteOf(b) }

func (c *cluster) expectPeers(n *node, count int) {
	c.Helper()
	if peers := n.View.Peers(); len(peers) != count {
		c.Fatalf("%s has the peers %v, want %d", n.View.Self(), peers, count)
	}
}

func (n *node) vouched() int {
	return len(slices.DeleteFunc(n.View.Members(), func(m gossip.Member) bool { return !m.Vouched }))
}

// withoutGossip runs a test once gossip has lost the other site. No node may miss another on the way there.
func withoutGossip(t *testing.T, test func(*cluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{T: t, gossip: simnet.New(), rpc: simnet.New(), authority: filepath.Join(t.TempDir(), "authority")}
		c.must(certs.Init(c.authority, "test", time.Now()))
		t.Cleanup(func() {
			time.Sleep(time.Minute) // for the last dials and probes
			c.gossip.Close()
			c.rpc.Close()
		})
		c.first, c.second, c.observer = c.start(1, 1), c.start(1, 2), c.start(0, 1)
		time.Sleep(3 * time.Second)
		c.gossip.Cut(betweenSites)
		for cut := time.Now(); c.observer.vouched()+c.first.vouched()+c.second.vouched() < 4; time.Sleep(20 * time.Millisecond) {
			c.expectPeers(c.observer, 2)
			c.expectPeers(c.first, 2)
			if time.Since(cut) > time.Minute {
				t.Fatal("gossip has not noticed the cut")
			}
		}
		test(c)
	})
}

func TestFailuresAreNoticedNoLaterThanByGossip(t *testing.T) {
	withoutGossip(t, func(c *cluster) {
		secondWithoutWAN := func(a, b netip.Addr) bool { return a == c.second.addr && betweenSites(a, b) }
		for left, cut := range []func(a, b netip.Addr) bool{betweenSites, secondWithoutWAN} {
			c.rpc.Cut(cut)
			time.Sleep(soonest)
			for range 4 {
				c.expectPeers(c.observer, left)
				time.Sleep(time.Second)
			}
			c.rpc.Cut(nil)
			time.Sleep(soonest)
			c.expectPeers(c.observer, 2)
		}
		go c.second.kill() // the cleanup waits for it
		time.Sleep(soonest)
		c.expectPeers(c.observer, 1)
	})
}

func TestChangesArriveWithoutGossip(t *testing.T) {
	withoutGossip(t, func(c *cluster) {
		c.first.Gossip.SetDraining(true)
		third := c.start(1, 3)
		time.Sleep(2 * soonest)
		c.expectPeers(c.observer, 3)
		c.expectPeers(third, 3)
		if m, _ := c.observer.View.Find("s1", "n1"); !m.Draining {
			c.Errorf("the drain has not arrived: %+v", m)
		}
		c.gossip.Cut(nil)
		time.Sleep(gossip.WideTiming().SyncInterval)
		c.expectPeers(c.observer, 3)
		if c.observer.vouched() > 0 {
			c.Errorf("gossip has not rejoined: %+v", c.observer.View.Members())
		}
	})
}
