package lockouts_test

import (
	"testing"

	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/server/clustering/clustertest"
	"github.com/conclave-voice/conclave/sip/screening"
)

// A lockout applies at all nodes of all sites, and survives a restart.
func TestLockoutsAreShared(t *testing.T) {
	clustertest.Run(t, func(t *testing.T, n *clustertest.Network) {
		n.StartSite("a", "a1", "a2")
		n.StartSite("b", "b1")
		n.AwaitMembers()
		who := screening.ByNumber(telephone.Country{}.Read("+4989123456")).At("main")
		other := screening.ByNumber(telephone.Country{}.Read("+4989123457")).At("main")
		// Some of the guesses at one node, some at another: none of them has locked it out alone.
		for i, node := range []string{"a1", "b1", "a1", "b1", "a1", "b1", "a1"} {
			if r := n.Nodes[node].Guard.Judge(who, false); r.Ignored || r.Locked > 0 && i < 6 {
				t.Fatalf("guess %d at %s: %+v", i, node, r)
			}
		}
		for name, r := range n.Nodes {
			n.Await("it is locked out at "+name, func() bool { return r.Guard.Locked(who) })
		}
		again := n.Nodes["a2"]
		again.Stop()
		n.Start(again)
		again.Join(t.Context())
		for name, r := range n.Nodes {
			if !r.Guard.Locked(who) || r.Guard.Locked(other) {
				t.Errorf("after a restart, locked out at %s: guesser %v, other caller %v", name, r.Guard.Locked(who), r.Guard.Locked(other))
			}
		}
	})
}
