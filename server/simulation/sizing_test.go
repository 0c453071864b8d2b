//go:build !race

package simulation

import (
	"fmt"
	"math"
	"net/netip"
	"runtime/debug"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/simnet"
)

// figures are rates by name. Traffic is outbound, in kbit/s.
type figures map[string]float64

// claims are the planning values of docs/operator/sizing.md for the busy hour of 100 nodes, and how much each may grow from 30 to 100 nodes.
// A node follows the calls of 4.5 times as many other sites then, so that is linear growth.
var claims = []struct {
	name         string
	most, growth float64
}{
	{"LAN gossip per node", 500, 1.3},
	{"WAN gossip per node", 200, math.Inf(1)}, // it comes in bursts, up to memberlist's 15 packets a second
	{"Raft per site", 45_000, 1.3},
	{"Raft entries per site", 480, 1.3},
	{"Raft log per site", 3000, 1.3},
	{"LAN RPC per node", 16_000, 4.5},
	{"WAN RPC per site", 18_000, 5},
	{"WAN of the busiest site", 40_000, 10}, // it passes the records of all sites on to all others
	{"RPCs per node", 500, 1.3},
	{"RPCs of the busiest node", 1300, 1.5},
}

func TestSizing(t *testing.T) {
	testenv.Long(t)
	defer debug.SetGCPercent(debug.SetGCPercent(200))
	busy := map[int]figures{}
	for _, nodes := range []int{10, 30, 100} {
		t.Run(fmt.Sprint("nodes=", nodes), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := startCluster(t, nodes/nodesPerSite)
				time.Sleep(5 * time.Second) // links from the start expire
				idle := c.measure(2 * time.Second)
				busy[nodes] = c.busyHour()
				for _, claim := range claims {
					got := busy[nodes][claim.name]
					t.Logf("%-25s idle %7.0f, busy %7.0f", claim.name, idle[claim.name], got)
					if got > claim.most {
						t.Errorf("%s: docs/operator/sizing.md plans with %v", claim.name, claim.most)
					}
				}
				c.loseNode()
				if nodes > nodesPerSite {
					c.cutSite()
				}
			})
		})
	}
	for _, claim := range claims {
		if from, to := busy[30][claim.name], busy[100][claim.name]; busy[30] != nil && to > claim.growth*from {
			t.Errorf("%s grows from %.0f to %.0f, more than %v times", claim.name, from, to, claim.growth)
		}
	}
}

// measure counts for a time.
func (c *cluster) measure(window time.Duration) figures {
	f, nodes, sites := figures{}, float64(len(c.nodes)), float64(len(c.nodes)/nodesPerSite)
	rpcs, wan := make([]float64, len(c.nodes)), make([]float64, int(sites))
	addCounters := func(factor float64) {
		for i, n := range c.nodes {
			rpcs[i] += factor * float64(n.RPCsServed())
			f["RPCs per node"] += factor * float64(n.RPCsServed()) / nodes
			f["Raft entries per site"] += factor * float64(n.Raft().Commit) / nodes
			f["Raft log per site"] += factor * float64(n.Raft().AppliedBytes) * 8 / 1000 / nodes
		}
	}
	addCounters(-1 / window.Seconds())
	c.network.TakeCounts()
	time.Sleep(window)
	addCounters(1 / window.Seconds())
	for flow, bytes := range c.network.TakeCounts() {
		rate := float64(bytes) * 8 / 1000 / window.Seconds()
		if flow.WAN {
			wan[simnet.SiteOf(flow.From)] += rate
		}
		switch {
		case flow.WAN && flow.Port == portWideGossip:
			f["WAN gossip per node"] += rate / nodes
		case flow.WAN && flow.Port == portRPC:
			f["WAN RPC per site"] += rate / sites
		case flow.WAN:
			c.Errorf("%v sends to port %d of another site", flow.From, flow.Port)
		case flow.Port == portLocalGossip || flow.Port == portWideGossip:
			f["LAN gossip per node"] += rate / nodes
		case flow.Port == portRaft:
			f["Raft per site"] += rate / sites
		default:
			f["LAN RPC per node"] += rate / nodes
		}
	}
	f["RPCs of the busiest node"], f["WAN of the busiest site"] = slices.Max(rpcs), slices.Max(wan)
	return f
}

// busyHour measures while calls begin and end at the same rate, and checks that every node has learned of all of them.
func (c *cluster) busyHour() figures {
	const warmUp, window = 2, 2
	var calls sync.WaitGroup
	calls.Go(func() { c.makeCalls(warmUp + window) })
	time.Sleep(warmUp * time.Second)
	calls.Go(func() { c.await("a change is at all nodes", time.Second, c.nodes, c.publish(c.nodes[len(c.nodes)-1])) })
	f := c.measure(window * time.Second)
	calls.Wait()
	made := (warmUp + window) * callsPerSecond * len(c.nodes)
	c.await("all nodes agree", 2*time.Second, c.nodes, func(n *node) bool {
		return len(n.board.OfCustomer(customer)) == 1 && len(n.table("last-dialled").List(customer, "")) == made &&
			len(n.View.Peers()) == len(c.nodes)-1
	})
	return f
}

// loseNode silences the oldest node of the cluster, which leads its Raft group and is the gateway to all sites.
func (c *cluster) loseNode() {
	const legs = 1000
	lost, rest, neighbours := c.nodes[0], c.nodes[1:], c.nodes[1:nodesPerSite]
	if !lost.Raft().Leading {
		c.Error("the first site has had an election without a failure")
	}
	for i := range legs {
		lost.Custody().Keep(store.CallID(fmt.Sprint("leg-", i)), make([]byte, checkpointBytes/2))
	}
	time.Sleep(500 * time.Millisecond)
	c.network.Cut(func(a, _ netip.Addr) bool { return a == lost.host.Addr })
	var checks sync.WaitGroup
	checks.Go(func() {
		c.await("node lost: its calls have new owners", 5*time.Second, neighbours, func(*node) bool {
			var taken int64
			for _, n := range neighbours {
				taken += n.takenOver.Load()
			}
			return taken == legs
		})
	})
	checks.Go(func() {
		c.await("node lost: a change of its site is at all nodes", 5*time.Second, rest, c.publish(neighbours[5]))
	})
	c.await("node lost: all nodes know", 30*time.Second, rest, func(n *node) bool { return !n.Alive(lost.place) })
	checks.Wait()
}

// cutSite cuts off the rest of the first site for longer than its dialogs are kept, and heals all.
func (c *cluster) cutSite() {
	inside, outside := c.nodes[1], c.nodes[nodesPerSite:]
	c.network.Cut(func(a, b netip.Addr) bool {
		return a == c.nodes[0].host.Addr || simnet.SiteOf(a) == 0 && simnet.SiteOf(b) != 0
	})
	hidden := c.publish(inside)
	var checks sync.WaitGroup
	checks.Go(func() {
		c.await("site cut: a change is at all other sites", time.Second, outside, c.publish(outside[len(outside)-1]))
	})
	c.await("site cut: all other nodes know", 5*time.Second, outside, func(n *node) bool { return n.Cut(inside.place.Site) })
	checks.Wait()
	time.Sleep(10 * time.Second)
	c.network.Cut(nil)
	c.await("healed: a change from the cut is at all nodes", time.Minute, c.nodes, hidden)
}
