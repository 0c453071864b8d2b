package officesync

import (
	"context"
	"fmt"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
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
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/replication/feed"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/simnet"
)

// cluster has nodes that are always reported alive, so the replicators must find the failures themselves.
type cluster struct {
	*testing.T
	network *simnet.Network
	members []gossip.Member
	nodes   []*node // the oldest first
	rounds  int
}

type node struct {
	Config
	host  simnet.Host
	notes officestate.Table[string]
}

func (c *cluster) Members() []gossip.Member { return c.members }

func (c *cluster) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

// simulate runs a test with sites of some sizes. The nodes with the indexes in earlier speak the protocol of an earlier release.
func simulate(t *testing.T, sizes []int, test func(*cluster)) {
	synctest.Test(t, func(t *testing.T) {
		c, authority := &cluster{T: t, network: simnet.New()}, filepath.Join(t.TempDir(), "authority")
		c.must(certs.Init(authority, "test", time.Now()))
		for site, size := range sizes {
			for i := range size {
				host := c.network.Host(site, i)
				c.nodes = append(c.nodes, &node{host: host})
				c.members = append(c.members, gossip.Member{Site: fmt.Sprint("s", site), Node: fmt.Sprint("n", i), Alive: true,
					Level: gossip.Level, Incarnation: uint64(len(c.nodes)), Addresses: gossip.Addresses{RPC: host.Addr.String() + ":7940"}})
			}
		}
		var running sync.WaitGroup
		t.Cleanup(func() {
			running.Wait()
			time.Sleep(pollTimeout) // for the last dials
			c.network.Close()
		})
		for i, n := range c.nodes {
			bundle := c.open(n, c.members[i], authority)
			r := New(n.Config)
			running.Go(func() { _ = r.Run(t.Context()) })
			listener, err := n.host.Listen("tcp", c.members[i].Addresses.RPC)
			c.must(err)
			running.Go(func() { _ = n.Server.Run(t.Context(), listener, bundle) })
		}
		time.Sleep(2 * relayTimeout)
		test(c)
	})
}

func (c *cluster) open(n *node, m gossip.Member, authority string) *certs.Bundle {
	dir, logger := filepath.Join(c.TempDir(), "node"), hclog.NewNullLogger()
	c.must(certs.Add(authority, dir, certs.Identity{Site: m.Site, Node: m.Node}, time.Now()))
	bundle, err := certs.Open(dir)
	c.must(err)
	n.Clock, n.View = clockwork.NewRealClock(), membership.New(bundle.Identity(), c)
	n.Client, n.Server = rpc.NewClient(bundle, n.View.RPCAddress, nil, n.host), rpc.NewServer(nil, logger)
	n.Board = activity.NewBoard(store.Place{Site: m.Site, Node: m.Node}, n.Clock)
	n.State, err = officestate.Open(officestate.Config{Clock: n.Clock, Logger: logger})
	c.must(err)
	n.notes = officestate.NewTable[string](n.State, "note", officestate.Cluster)
	return bundle
}

func (n *node) party() activity.Party {
	return activity.Party{Customer: "acme", Name: n.host.Addr.String()}
}
func (n *node) key() officestate.Key {
	return officestate.Key{Customer: "acme", Owner: n.host.Addr.String()}
}

// exchange has some nodes replace their dialog and their record, and expects that they have one another's after a time.
func (c *cluster) exchange(nodes []*node, within time.Duration) {
	c.Helper()
	c.rounds++
	round := fmt.Sprint(c.rounds)
	for _, n := range nodes {
		for _, d := range n.Board.Of(n.party()) {
			n.Board.Remove(d.Call)
		}
		n.Board.Set(activity.Dialog{Party: n.party(), Call: store.CallID(n.party().Name + "/" + round), Remote: round})
		c.must(n.notes.Put(n.key(), round, time.Time{}))
	}
	time.Sleep(within)
	for _, at := range nodes {
		for _, of := range nodes {
			note, _ := at.notes.Get(of.key())
			if d := at.Board.Of(of.party()); note != round || len(d) != 1 || d[0].Remote != round {
				c.Fatalf("round %s: of %s, %s has the record %q and the dialogs %+v", round, of.host.Addr, at.host.Addr, note, d)
			}
		}
	}
}

func (c *cluster) wanBytes(during func()) (sum int) {
	c.network.TakeCounts()
	during()
	for flow, bytes := range c.network.TakeCounts() {
		if flow.WAN {
			sum += bytes
		}
	}
	return sum
}

const soon = 500 * time.Millisecond

// expectOneCopy checks that changes cross the WAN between two sites once.
func (c *cluster) expectOneCopy() {
	c.Helper()
	const count, size = 50, 4 * 256
	n, text := c.nodes[1], strings.Repeat("x", size/4)
	bytes := c.wanBytes(func() {
		for i := range count {
			id := fmt.Sprint(c.rounds, "/", i)
			n.Board.Set(activity.Dialog{Party: activity.Party{Customer: "acme", Name: id}, Call: store.CallID(id),
				SIPCallID: text, LocalTag: text, RemoteTag: text, Remote: text})
			c.must(n.notes.Put(officestate.Key{Customer: "acme", Owner: id}, strings.Repeat(text, 4), time.Time{}))
		}
		time.Sleep(soon)
	})
	if copies := float64(bytes) / (2 * count * size); copies < 1 || copies > 1.5 {
		c.Errorf("the WAN has carried %.1f times the size of the changes", copies)
	}
}

func TestNeighboursReplaceANodeWithoutWAN(t *testing.T) {
	simulate(t, []int{3, 3}, func(c *cluster) {
		c.exchange(c.nodes, soon)
		c.expectOneCopy()
		for i, lost := range c.nodes[:3] { // the gateway and the relay are among them
			c.network.Cut(func(a, b netip.Addr) bool { return a == lost.host.Addr && simnet.SiteOf(b) == 1 })
			c.exchange(slices.Concat(c.nodes[:i], c.nodes[i+1:]), activity.Lease-feed.Wait)
			c.network.Cut(nil)
			c.exchange(c.nodes, 3*linkLifetime)
			c.expectOneCopy()
		}
	})
}

func TestDialogsOfACutSiteExpireAndReturn(t *testing.T) {
	simulate(t, []int{2, 1, 1, 1}, func(c *cluster) {
		c.exchange(c.nodes, soon)
		c.network.Cut(func(a, b netip.Addr) bool { return simnet.SiteOf(a) == 0 && simnet.SiteOf(b) != 0 })
		c.exchange(c.nodes[:2], soon)
		c.exchange(c.nodes[2:], soon)
		time.Sleep(activity.Lease)
		for _, n := range c.nodes[:2] {
			if got := n.Board.OfCustomer("acme"); len(got) != 2 {
				c.Errorf("%s still has %+v", n.host.Addr, got)
			}
		}
		c.network.Cut(nil)
		c.exchange(c.nodes, 2*pollTimeout)
	})
}

func TestBothOldestFail(t *testing.T) {
	for name, sizes := range map[string][]int{"nodes": {4, 1}, "sites": {1, 1, 1, 1, 1}} {
		t.Run(name, func(t *testing.T) {
			simulate(t, sizes, func(c *cluster) {
				c.network.Cut(func(a, _ netip.Addr) bool { return a == c.nodes[0].host.Addr || a == c.nodes[1].host.Addr })
				c.exchange(c.nodes[2:], 2*pollTimeout)
			})
		})
	}
}

func TestNewChangesOvertakeTheBackfill(t *testing.T) {
	testenv.Long(t)
	simulate(t, []int{1, 1}, func(c *cluster) {
		const count = 5 * recentChanges
		from := c.nodes[0]
		for i := range count {
			c.must(from.notes.Put(officestate.Key{Customer: "bulk", Owner: fmt.Sprint(i)}, "old", time.Time{}))
		}
		restarted := c.nodes[1].Config
		var err error
		restarted.Server = rpc.NewServer(nil, nil)
		restarted.State, err = officestate.Open(officestate.Config{Clock: restarted.Clock})
		c.must(err)
		notes := officestate.NewTable[string](restarted.State, "note", officestate.Cluster)
		defer start(c.Context(), func(ctx context.Context) { newRecords(restarted).follow(ctx, from.View.Self()) })()
		c.must(from.notes.Put(from.key(), "new", time.Time{}))
		time.Sleep(2 * time.Second)
		if _, found := notes.Get(from.key()); !found || len(notes.List("bulk", "")) == count {
			c.Errorf("the new record has not come before the old ones; found: %v", found)
		}
		time.Sleep(10 * time.Second)
		if got := len(notes.List("bulk", "")); got != count {
			c.Errorf("%d of %d records have arrived", got, count)
		}
	})
}
