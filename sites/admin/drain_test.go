package admin_test

import (
	"errors"
	"strings"
	"testing"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/server/clustering/clustertest"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/sites/reach"
	"github.com/conclave-voice/conclave/store"
)

// A drain that is requested at another site reaches all sites, including one that joins later, and a node that was down.
// So does its end.
func TestAllSitesLearnOfADrain(t *testing.T) {
	t.Parallel()
	clustertest.Run(t, func(t *testing.T, n *clustertest.Network) {
		n.StartSite("a", "a1", "a2", "a3")
		n.StartSite("b", "b1")
		n.AwaitJoined("a1", "a2", "a3", "b1")
		a3 := n.Nodes["a3"]
		a3.Stop()
		delete(n.Nodes, "a3")
		n.AwaitJoined("a1", "a2", "b1")
		b1 := n.Nodes["b1"]
		if err := b1.DrainSite(t.Context(), "a", v1.SiteDraining{Draining: true, To: "c"}); !errors.Is(err, store.ErrInvalid) {
			t.Errorf("to a site that is not there: %v", err)
		}
		forbidden := rpc.WithToken(t.Context(), clustertest.ForbiddenToken)
		toB := v1.SiteDraining{Draining: true, To: "b"}
		for _, err := range []error{b1.DrainSite(forbidden, "a", toB), b1.Drain(forbidden, "a1", true)} {
			if err == nil || !strings.Contains(err.Error(), clustertest.ErrForbidden.Error()) {
				t.Errorf("by a user who may not: %v", err)
			}
		}
		n.Must(b1.DrainSite(t.Context(), "a", toB))
		if home := b1.Locator().Home("a"); home != "b" {
			t.Errorf("b1 takes the rooms of a to be at %s", home)
		}
		n.Must(errors.Join(b1.Drain(t.Context(), "a2", true), b1.DrainSite(t.Context(), "a", toB)))
		for _, name := range []string{"a1", "a2"} {
			n.Await(name+" drains", n.Nodes[name].Draining)
		}
		n.StartSite("c", "c1")
		n.Start(a3)
		n.Nodes["a3"] = a3
		n.Await("a3 drains, which was off", a3.Draining)
		n.Await("c1 knows where the rooms of a are", func() bool { return n.Nodes["c1"].Locator().Home("a") == "b" })
		n.Must(n.Nodes["c1"].DrainSite(t.Context(), "a", v1.SiteDraining{}))
		n.Await("a1 is in use", func() bool { return !n.Nodes["a1"].Draining() })
		n.Await("a3 is in use", func() bool { return !a3.Draining() })
		for name, r := range n.Nodes {
			n.Await(name+" knows that rooms are at home", func() bool { return r.Locator().Home("a") == "a" })
		}
		if !n.Nodes["a2"].Draining() {
			t.Error("a2 was drained by its own name, and is in use")
		}
	})
}

// The drain of a site that is down reaches a new site, and the drained site itself after it has lost its disks.
// A node cannot forge the drain of another site.
func TestDrainStateIsRelayed(t *testing.T) {
	t.Parallel()
	clustertest.Run(t, func(t *testing.T, n *clustertest.Network) {
		n.StartSite("a", "a1")
		n.StartSite("b", "b1")
		n.StartSite("c", "c1")
		n.AwaitJoined("a1", "b1", "c1")
		a1, b1, c1 := n.Nodes["a1"], n.Nodes["b1"], n.Nodes["c1"]
		n.Must(c1.Admin.PushDrains(t.Context(), a1.View.Self(),
			registry.AdminCommand{Kind: registry.DrainSite, Name: "b", On: true, Standby: "c", Serial: 7},
			registry.AdminCommand{Kind: registry.DrainSite, Name: "a", On: true, Standby: "c", Serial: 7}))
		if home := a1.Locator().Home("b"); home != "b" || a1.Draining() {
			t.Errorf("c1 says that a and b drain, and a1 believes it: b is at %s", home)
		}

		n.Must(b1.DrainSite(t.Context(), "b", v1.SiteDraining{Draining: true, To: "a"}))
		n.Await("a1 knows it", func() bool { return a1.Locator().Home("b") == "a" })
		b1.Stop()
		delete(n.Nodes, "b1")
		n.StartSite("d", "d1")
		n.Await("d1 knows it of others", func() bool { return n.Nodes["d1"].Locator().Home("b") == "a" })
		b1.DataDir = t.TempDir()
		n.Start(b1)
		n.Nodes["b1"] = b1
		n.Await("b1 drains", b1.Draining)
	})
}

// A node that starts without a quorum applies its saved commands. An override then takes effect, but returns an error.
func TestCommandsWithoutAQuorum(t *testing.T) {
	t.Parallel()
	clustertest.Run(t, func(t *testing.T, n *clustertest.Network) {
		n.StartSite("a", "a1", "a2", "a3")
		n.StartSite("b", "b1")
		n.AwaitJoined("a1", "a2", "a3", "b1")
		a1 := n.Nodes["a1"]
		n.Must(errors.Join(a1.Drain(t.Context(), "a1", true), a1.Force(t.Context(), "b", "up")))
		n.Await("a1 drains", a1.Draining)
		n.Await("the three of the site vote", func() bool { return len(a1.Raft().Voters) == 3 })
		for _, name := range []string{"a1", "a2", "a3"} {
			n.Nodes[name].Stop()
		}
		n.Start(a1)
		n.Await("a1 drains again", a1.Draining)
		forced := func(want reach.Mode) func() bool {
			return func() bool {
				for _, s := range a1.Sites() {
					if s.Site == "b" {
						return s.Mode == want.String()
					}
				}
				return false
			}
		}
		n.Await("a1 knows its verdict on b", forced(reach.ForceUp))
		if err := a1.Force(t.Context(), "b", "down"); err == nil {
			t.Error("a verdict was kept without a quorum")
		}
		if !forced(reach.ForceDown)() {
			t.Error("a verdict that could not be kept is not in force")
		}
	})
}

// A stopping node still answers while its callers hear their announcements.
func TestCallersGetALocalConferenceWhileTheHomeSitesOnlyNodeStops(t *testing.T) {
	t.Parallel()
	clustertest.Run(t, func(t *testing.T, n *clustertest.Network) {
		n.StartSite("a", "a1")
		n.StartSite("b", "b1")
		n.AwaitJoined("a1", "b1")
		room, locator := store.Room{ID: "red", HomeSite: "a"}, n.Nodes["b1"].Locator()
		var main sites.Assignment
		n.Await("the room is at its home", func() bool {
			main, _ = locator.Main(t.Context(), room, sites.Assignment{})
			return main.Focus.Node == "a1"
		})
		if n.Nodes["a1"].StepAside() {
			t.Error("a1 expects another node to take over")
		}
		n.Await("the room has a local conference", func() bool {
			where, err := locator.Follow(t.Context(), room, main, main)
			return err == nil && where.Kind == store.KindLocal && where.Focus.Node == "b1"
		})
	})
}
