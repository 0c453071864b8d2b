package alarms

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
)

func TestAlarms(t *testing.T) {
	since := time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)
	node := func(name string, change func(*v1.NodeDetail)) v1.NodeDetail {
		n := v1.NodeDetail{Node: v1.Node{Site: "munich", Node: name, Alive: true, Participants: 10, Capacity: 100}, NodeStatus: v1.NodeStatus{Ready: "ready", ReadySince: since, Store: "ok"}}
		if change != nil {
			change(&n)
		}
		return n
	}
	site := func(change func(*v1.SiteDetail), nodes ...v1.NodeDetail) []v1.SiteDetail {
		s := v1.SiteDetail{Site: v1.Site{Site: "munich", Mode: "auto"}, Raft: &v1.SiteRaft{Leader: "m1", Voters: []string{"m1", "m2", "m3"}}, Members: nodes}
		if change != nil {
			change(&s)
		}
		return []v1.SiteDetail{s}
	}
	away := func(n *v1.NodeDetail) { n.Store, n.Ready = "away", "store away" }
	down := func(n *v1.NodeDetail) { n.Alive, n.Since, n.Problem = false, since, "dead" }
	took := func(f v1.Failover) func(*v1.NodeDetail) {
		f.Node, f.Since, f.Latest = "m2", since, since
		return func(n *v1.NodeDetail) { n.Time, n.Continuity = since, &v1.Continuity{Failovers: []v1.Failover{f}} }
	}
	address := func(served bool) func(*v1.NodeDetail) {
		return func(n *v1.NodeDetail) {
			n.Continuity = &v1.Continuity{ServiceAddresses: []v1.ServiceAddress{{Address: "192.0.2.1", Served: served}}}
		}
	}
	view := v1.SiteView{From: v1.Place{Site: "berlin", Node: "b1"}, Verdict: "down", Mode: "auto", Since: since}
	onlyVoterLost := &v1.SiteRaft{Voters: []string{"m1"}}
	for want, list := range map[string][]v1.SiteDetail{
		"": site(nil, node("m1", nil), node("m2", func(n *v1.NodeDetail) { n.Ready, n.Draining = "draining", true })),
		"!Node m2 of site munich is down. No calls have": site(nil, node("m1", nil), node("m2", down)),
		"!Node m2 of site munich is down. Its call legs moved to other nodes: 3, not reached yet: 1, lost: 2.": site(nil,
			node("m1", took(v1.Failover{Moved: 2, Lost: 2})), node("m3", took(v1.Failover{Moved: 1, Pending: 1})), node("m2", down)),
		"!Node m2 of site munich does not answer, nor does any other there": site(nil, node("m2", down)),
		"Node m2 failed or stopped recently. Its call legs moved to other nodes: 0, stayed: 4, lost: 1.": site(nil,
			node("m1", took(v1.Failover{Kept: 4, Lost: 1})), node("m2", nil)),
		"Node m2 failed or stopped recently. Its call legs moved to other nodes: 0, stayed: 3, lost: 2.": site(nil,
			node("m1", took(v1.Failover{Lost: 4})), node("m2", took(v1.Failover{Kept: 3, Revived: 2}))),
		"Site munich has taken over from node b1. Its call legs moved to other nodes: 6, lost: 4.": site(nil,
			node("m1", func(n *v1.NodeDetail) { took(v1.Failover{Moved: 6, Lost: 4})(n); n.Continuity.Failovers[0].Node = "b1" })),
		"Node m1 is draining, and no other node can reach 2 of its 5 calls": site(nil,
			node("m1", func(n *v1.NodeDetail) { n.Calls, n.StuckCalls = 5, 2 })),
		"!Service address 192.0.2.1 does not work at node m1: no permission": site(nil, node("m1", func(n *v1.NodeDetail) {
			n.Continuity = &v1.Continuity{ServiceAddresses: []v1.ServiceAddress{{Address: "192.0.2.1", Problem: "no permission"}}}
		})),
		"!No node serves the service address 192.0.2.1":        site(nil, node("m1", address(false))),
		"Site munich has service addresses and only two nodes": site(nil, node("m1", address(false)), node("m2", address(true))),
		"Clocks differ from the queried node's: m2 by -7 s": site(nil, node("m1", func(n *v1.NodeDetail) { n.ClockOffsetSeconds = 0.5 }),
			node("m2", func(n *v1.NodeDetail) { n.ClockOffsetSeconds = -7 })),
		"!Node m1 is overloaded and rejects new calls":   site(nil, node("m1", func(n *v1.NodeDetail) { n.Ready = "overloaded" })),
		"!The database is unavailable":                   site(nil, node("m1", away), node("m2", away)),
		"!Node m2 cannot reach the database":             site(nil, node("m1", nil), node("m2", away)),
		"The database has permanently rejected 3":        site(nil, node("m1", func(n *v1.NodeDetail) { n.DeadLetters = 3 })),
		"Site munich is nearly full: 95 of 100":          site(nil, node("m1", func(n *v1.NodeDetail) { n.Participants = 95 })),
		"!Site berlin cannot reach site munich":          site(func(s *v1.SiteDetail) { s.Views = []v1.SiteView{view, view} }, node("m1", nil)),
		"!Site munich has no Raft leader: a majority":    site(func(s *v1.SiteDetail) { s.Raft.Leader = "" }, node("m1", nil)),
		"!Site munich has no Raft leader: a majority of": site(func(s *v1.SiteDetail) { s.Raft = onlyVoterLost }, node("m2", nil)),
		"!Site munich has no Raft leader: its founders":  site(func(s *v1.SiteDetail) { s.Raft = &v1.SiteRaft{} }, node("m1", nil)),
		"!An operator has forced site munich down":       site(func(s *v1.SiteDetail) { s.Mode = "down" }, node("m1", nil)),
	} {
		got := Of(list)
		text, severe := strings.CutPrefix(want, "!")
		switch {
		case want == "" && len(got) > 0, want != "" && len(got) != 1:
			t.Errorf("%q: %+v", want, got)
		case want != "" && (!strings.HasPrefix(got[0].What, text) || got[0].Severe != severe || got[0].Do == ""):
			t.Errorf("%q: %+v", want, got[0])
		}
	}
}
