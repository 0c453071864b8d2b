package membership

import (
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
)

func TestAnOlderNodeHoldsBackAFeature(t *testing.T) {
	const feature Feature = "holograms"
	all := members{
		{Node: "new", Level: MinLevel + 1, Alive: true},
		{Site: "munich", Node: "old", Level: MinLevel, Alive: true},
	}
	v := New(certs.Identity{}, all)
	if err := v.Supports(feature); err == nil || !strings.Contains(err.Error(), "has no gossip level") {
		t.Errorf("before it is in the table: %v", err)
	}
	featureLevels[feature] = MinLevel + 1
	defer delete(featureLevels, feature)
	if err := v.Supports(feature); err == nil || !strings.Contains(err.Error(), "node old at site munich runs a release without holograms") {
		t.Errorf("beside an older node: %v", err)
	}
	all[1].Level++
	if err := v.Supports(feature); err != nil {
		t.Errorf("after the upgrade: %v", err)
	}
}

func TestAbsentNodesHoldBackAFeature(t *testing.T) {
	for _, absent := range (members{{Node: "dead", Level: MinLevel}, {Node: "left", Level: MinLevel, Left: true}}) {
		all := members{{Node: "new", Level: gossip.Level, Alive: true}, absent}
		v := New(certs.Identity{}, all)
		before := v.Supports(PackedTraces)
		all[1].Level = gossip.Level
		if after := v.Supports(PackedTraces); before == nil || !strings.Contains(before.Error(), "nodes remove "+absent.Node) || after != nil {
			t.Errorf("%s: %v before its upgrade, and %v after it", absent.Node, before, after)
		}
	}
}

func TestRecordedNodesCountUntilGossipKnowsALaterRun(t *testing.T) {
	v := New(certs.Identity{}, members{{Node: "a1", Incarnation: 2, Level: gossip.Level}})
	for name, c := range map[string]struct {
		recorded members
		holds    bool
	}{
		"gossip has forgotten it":          {members{{Node: "a2", Incarnation: 1}}, true},
		"it was removed":                   {nil, false},
		"it was upgraded in an outage":     {members{{Node: "a1", Incarnation: 1}}, false},
		"it was downgraded in a partition": {members{{Node: "a1", Incarnation: 3}}, true},
	} {
		v.SetRecorded(c.recorded)
		if err := v.Supports(Protection); (err != nil) != c.holds {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestLiveSupportIgnoresAbsentNodes(t *testing.T) {
	for _, alive := range []bool{false, true} {
		v := New(certs.Identity{}, members{{Node: "new", Level: gossip.Level, Alive: true}, {Node: "old", Level: MinLevel, Alive: alive}})
		v.SetRecorded(members{{Node: "stopped"}})
		if got := v.LiveSupport(StandbySubscriptions); got == alive {
			t.Errorf("the older node is alive: %t: got %t", alive, got)
		}
	}
}

func TestLevelsAreInRange(t *testing.T) {
	if MinLevel > gossip.Level {
		t.Errorf("MinLevel %d excludes this release, which has level %d", MinLevel, gossip.Level)
	}
	for feature, level := range featureLevels {
		if level <= MinLevel || level > gossip.Level {
			t.Errorf("%s has level %d: delete the feature if all nodes have it, or raise gossip.Level", feature, level)
		}
	}
}

func TestOutdatedNodeCountsAsDead(t *testing.T) {
	all := members{{Site: "a", Node: "a2", Level: MinLevel - 1, Alive: true, Addresses: gossip.Addresses{RPC: "192.0.2.2:7940"}}}
	v := New(certs.Identity{Site: "a", Node: "a1"}, all)
	peer := v.Identity("a", "a2")
	found, _ := v.Find("a", "a2")
	if _, reachable := v.RPCAddress(peer); reachable || found.Alive || v.Members()[0].Alive || len(v.Peers())+len(v.SitePeers()) != 0 {
		t.Errorf("it is used: address %t, members %v, peers %v", reachable, v.Members(), v.Peers())
	}
	if err := v.CheckPeer(peer); err == nil || !strings.Contains(err.Error(), "node a2") || !strings.Contains(err.Error(), MinRelease) {
		t.Errorf("while it runs: %v", err)
	}
	all[0].Alive = false // after its upgrade it may have to fetch rotated keys by RPC, before gossip can report it
	if err := v.CheckPeer(peer); err != nil {
		t.Errorf("once it has stopped: %v", err)
	}
	all[0].Alive, all[0].Level = true, MinLevel
	if _, reachable := v.RPCAddress(peer); !reachable || len(v.Peers()) != 1 || v.CheckPeer(peer) != nil {
		t.Errorf("after its upgrade: address %t, peers %v", reachable, v.Peers())
	}
}
