package gossip

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/faketime"
)

// The tests here run memberlist in fake time over a network in memory, so that what
// they measure does not depend on the machine.

// cluster starts nodes with the default timings, all seeded with the first, and waits
// until all know all.
func (m *memory) cluster(t *testing.T, sites string, perSite int) []*Gossip {
	var nodes []*Gossip
	for _, site := range sites {
		for i := range perSite {
			bind := netip.AddrPortFrom(netip.AddrFrom4([4]byte{10, byte(site), 0, byte(i)}), 0)
			c := Config{Cluster: "test", Site: string(site), Node: fmt.Sprint(string(site), i),
				Incarnation: runs.Add(1), Keys: [][]byte{firstKey}, Local: PoolConfig{Bind: bind},
				Wide: PoolConfig{Bind: bind}, Logger: hclog.NewNullLogger(), Network: m.listen}
			if len(nodes) > 0 {
				c.Wide.Seeds = []string{wideSeed(nodes[0])}
			}
			nodes = append(nodes, start(t, c))
		}
	}
	for deadline := time.Now().Add(time.Minute); !converged(nodes); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("not all know all after a minute")
		}
	}
	return nodes
}

// converged reports whether all nodes know one another in both pools.
func converged(nodes []*Gossip) bool {
	for _, g := range nodes {
		for _, other := range nodes {
			m := other.self.get()
			if m.ID() == g.self.get().ID() {
				continue
			}
			if g.wide.members.incarnation(m.ID()) == 0 ||
				m.Site == g.self.get().Site && g.local.members.incarnation(m.ID()) == 0 {
				return false
			}
		}
	}
	return true
}

// A site detects a dead node within a second. The probe order is random, so in a large site one failure in a thousand takes a little
// longer.
func TestADeadNodeIsKnownWithinASecond(t *testing.T) {
	for _, size := range []int{2, 3, 5, 10, 40} {
		t.Run(fmt.Sprintf("%d nodes", size), func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				nodes := newMemory(200*time.Microsecond).cluster(t, "a", size)
				var times []time.Duration
				for range min(size-1, 4) {
					died := time.Now()
					if err := nodes[0].Close(); err != nil {
						t.Fatal(err)
					}
					waitDead(nodes[1:], nodes[0].self.get().ID())
					nodes = nodes[1:]
					times = append(times, time.Since(died))
				}
				t.Log(times)
				slices.Sort(times)
				if last := len(times) - 1; times[last] > 1500*time.Millisecond || times[max(last-1, 0)] > time.Second {
					t.Errorf("known after %s", times)
				}
			})
		})
	}
}

// waitDead waits until all nodes consider the node dead.
func waitDead(nodes []*Gossip, id string) {
	for _, g := range nodes {
		for find(g, id).Alive {
			time.Sleep(10 * time.Millisecond)
		}
	}
}

// No live node is declared dead, within a site or in a wide pool over a bad link.
func TestTheLivingStayAlive(t *testing.T) {
	testenv.Long(t)
	for _, test := range []struct {
		sites string
		delay time.Duration
		loss  float64
		span  time.Duration
	}{
		{"a", time.Millisecond, 0.001, 10 * time.Minute},
		{"abc", 200 * time.Millisecond, 0.05, 10 * time.Minute},
	} {
		t.Run(fmt.Sprintf("%s, delay %s, loss %g", test.sites, test.delay, test.loss), func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				m := newMemory(test.delay)
				var nodes []*Gossip
				if test.sites == "a" {
					nodes = m.cluster(t, "a", 5)
				} else {
					nodes = m.cluster(t, test.sites, 1)
				}
				m.cuts.mu.Lock()
				m.loss = test.loss
				m.cuts.mu.Unlock()
				for end := time.Now().Add(test.span); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
					for _, g := range nodes {
						for _, member := range g.Members() {
							if !member.Alive {
								t.Fatalf("%s holds %s for dead", g.self.get().ID(), member.ID())
							}
						}
					}
				}
			})
		})
	}
}

// A constantly changing load is published at most once per interval, and its last value always.
func TestLoadUpdatesAreRateLimited(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		nodes := newMemory(time.Millisecond).cluster(t, "a", 2)
		news, last := 0, uint32(0)
		const span = 10 * time.Second
		for i := range int(span / time.Millisecond) {
			nodes[0].SetLoad(Load{Participants: uint32(i + 1)})
			time.Sleep(time.Millisecond)
			if got := find(nodes[1], "a/a0").Load.Participants; got != last {
				news, last = news+1, got
			}
		}
		if most := int(span/LocalTiming().LoadInterval) + 1; news > most || news < most/2 {
			t.Errorf("told %d times in %s, want at most %d", news, span, most)
		}
		time.Sleep(5 * time.Second)
		if got := find(nodes[1], "a/a0").Load.Participants; got != uint32(span/time.Millisecond) {
			t.Errorf("the last load told is %d", got)
		}
	})
}

// The wide pool eventually detects the loss of a site; it only confirms the probes.
func TestADeadSiteIsKnownToGossip(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		nodes := newMemory(40*time.Millisecond).cluster(t, "ab", 3)
		died := time.Now()
		for _, g := range nodes[:3] {
			if err := g.Close(); err != nil {
				t.Fatal(err)
			}
		}
		for _, dead := range []string{"a/a0", "a/a1", "a/a2"} {
			waitDead(nodes[3:], dead)
		}
		took := time.Since(died)
		t.Logf("%s", took)
		if took > 30*time.Second {
			t.Errorf("known after %s", took)
		}
	})
}

// A node that crashed may be back at another address as soon as it is known to be
// dead, which memberlist by itself does not allow.
func TestACrashedNodeIsSoonBackElsewhere(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		m := newMemory(time.Millisecond)
		nodes := m.cluster(t, "a", 3)
		crashed := nodes[2].self.get()
		if err := nodes[2].Close(); err != nil {
			t.Fatal(err)
		}
		bind := netip.MustParseAddrPort("10.0.0.99:0")
		start(t, Config{Cluster: "test", Site: crashed.Site, Node: crashed.Node, Incarnation: runs.Add(1),
			Keys: [][]byte{firstKey}, Local: PoolConfig{Bind: bind, Seeds: []string{localSeed(nodes[0])}},
			Wide: PoolConfig{Bind: bind}, Logger: hclog.NewNullLogger(), Network: m.listen})
		back := time.Now()
		for _, g := range nodes[:2] {
			for g.local.members.incarnation(crashed.ID()) == crashed.Incarnation {
				if time.Since(back) > time.Second {
					t.Fatalf("%s knows %+v", g.self.get().ID(), g.local.members.list())
				}
				time.Sleep(10 * time.Millisecond)
			}
		}
		t.Logf("back after %s", time.Since(back))
	})
}

// Two sites rejoin soon after a partition so long that memberlist has forgotten the dead members.
func TestALongCutHeals(t *testing.T) {
	testenv.Long(t)
	faketime.Test(t, func(t *testing.T) {
		m := newMemory(40 * time.Millisecond)
		nodes := m.cluster(t, "ab", 3)
		var here, there []netip.Addr
		for _, g := range nodes[:3] {
			here = append(here, g.wide.addr.Addr())
		}
		for _, g := range nodes[3:] {
			there = append(there, g.wide.addr.Addr())
		}
		m.set(true, here, there)
		time.Sleep(3 * time.Minute)
		for _, g := range nodes {
			if alive := len(g.wide.members.addresses()); alive != 2 {
				t.Fatalf("%s has %d others alive during the cut", g.self.get().ID(), alive)
			}
		}
		m.set(false, here, there)
		healed := time.Now()
		for _, g := range nodes {
			for len(g.wide.members.addresses()) != len(nodes)-1 {
				if time.Since(healed) > time.Minute {
					t.Fatalf("a minute after the cut %s knows %+v", g.self.get().ID(), g.Members())
				}
				time.Sleep(10 * time.Millisecond)
			}
		}
		t.Logf("healed after %s", time.Since(healed))
	})
}
