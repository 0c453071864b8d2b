package admin_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/server/clustering/clustertest"
)

// knows reports whether a node lists another one, alive or not.
func knows(r *clustertest.Node, node string) bool {
	for _, n := range r.Nodes() {
		if n.Node == node {
			return true
		}
	}
	return false
}

// A live node cannot be removed. The only voter of a two-node site is drained, stopped and removed from another site,
// and all nodes forget it. When it comes back, it stays out of service until it is undrained.
func TestRemoveTheVoterOfTwo(t *testing.T) {
	t.Parallel()
	clustertest.Run(t, func(t *testing.T, n *clustertest.Network) {
		n.StartSite("a", "a1", "a2")
		n.StartSite("b", "b1")
		n.AwaitJoined("a1", "a2", "b1")
		a1, a2, b1 := n.Nodes["a1"], n.Nodes["a2"], n.Nodes["b1"]
		err := b1.Remove(t.Context(), a1.Place)
		if !errors.Is(err, membership.ErrNotNow) || !strings.Contains(err.Error(), "conclave nodes drain a1") {
			t.Errorf("a node that lives: %v", err)
		}
		n.Must(b1.Drain(t.Context(), "a1", true))
		n.Await("a1 drains", a1.Draining)
		a1.Stop()
		if voters := a2.Raft().Voters; len(voters) != 1 || voters[0] != "a2" {
			t.Errorf("%v vote after a1 has stopped", voters)
		}
		n.AwaitDead(a2, a1)
		n.AwaitDead(b1, a1)
		for range 2 { // the second time changes nothing
			n.Must(b1.Remove(t.Context(), a1.Place))
		}
		for _, r := range []*clustertest.Node{a2, b1} {
			if knows(r, "a1") {
				t.Errorf("%s still lists a1", r.Place.Node)
			}
		}
		n.Must(a2.Drain(t.Context(), "a1", true)) // it stays removed

		n.Start(a1)
		n.Await("a1 knows that it was removed", a1.Removed)
		n.Await("the others say so", func() bool { return n.Logged("a node that was removed is back") })
		n.Must(b1.Drain(t.Context(), "a1", false))
		n.Await("a1 is in use", func() bool { return !a1.Draining() })
	})
}

// With one of three nodes dead and another drained and stopped, the third still has a quorum.
func TestDrainWhileAnotherIsDead(t *testing.T) {
	t.Parallel()
	clustertest.Run(t, func(t *testing.T, n *clustertest.Network) {
		n.StartSite("a", "a1", "a2", "a3")
		n.AwaitJoined("a1", "a2", "a3")
		a1, a2, a3 := n.Nodes["a1"], n.Nodes["a2"], n.Nodes["a3"]
		n.Await("all vote", func() bool { return len(a1.Raft().Voters) == 3 })
		a3.Stop()
		n.Must(a1.Drain(t.Context(), "a2", true))
		a2.Stop()
		for _, gone := range []*clustertest.Node{a2, a3} {
			n.AwaitDead(a1, gone)
			n.Must(a1.Remove(t.Context(), gone.Place))
		}
	})
}

// Two of three voters are lost. The last node re-creates the site once the operator has tried to remove both.
// One of them comes back with its old Raft log, and takes no calls.
func TestRemoveAfterTheQuorumIsLost(t *testing.T) {
	t.Parallel()
	clustertest.Run(t, func(t *testing.T, n *clustertest.Network) {
		n.StartSite("a", "a1", "a2", "a3")
		n.AwaitJoined("a1", "a2", "a3")
		a1, a2, a3 := n.Nodes["a1"], n.Nodes["a2"], n.Nodes["a3"]
		n.Await("all vote", func() bool { return len(a3.Raft().Voters) == 3 })
		for _, gone := range []*clustertest.Node{a1, a2} {
			gone.Stop()
			n.AwaitDead(a3, gone)
		}
		refused := func(gone *clustertest.Node, want string) {
			t.Helper()
			if err := a3.Remove(t.Context(), gone.Place); !errors.Is(err, membership.ErrNotNow) || !strings.Contains(err.Error(), want) {
				t.Errorf("%v, want %s", err, want)
			}
		}
		refused(a1, "without node a1 and a2")
		refused(a2, "restart it, and then remove a2")
		a3.Stop()
		n.Start(a3)
		n.Await("a3 has the site", func() bool { return a3.Raft().Leader == "a3" })
		for _, gone := range []*clustertest.Node{a1, a2} {
			n.Must(a3.Remove(t.Context(), gone.Place))
		}
		n.Start(a1)
		n.Await("a1 knows that it was removed", a1.Removed)
	})
}

// The other sites forget a site when its last node is removed.
func TestRemoveTheLastNodeOfASite(t *testing.T) {
	t.Parallel()
	clustertest.Run(t, func(t *testing.T, n *clustertest.Network) {
		n.StartSite("a", "a1")
		n.StartSite("b", "b1")
		n.AwaitJoined("a1", "b1")
		a1, b1 := n.Nodes["a1"], n.Nodes["b1"]
		b1.Stop()
		n.AwaitDead(a1, b1)
		n.Must(a1.Remove(t.Context(), b1.Place))
		n.Await("a1 has forgotten site b", func() bool { return len(a1.Sites()) == 1 })
	})
}
