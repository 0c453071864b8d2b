package topology_test

import (
	"fmt"
	"testing"

	"github.com/conclave-voice/conclave/server/clustering/clustertest"
)

// The trusted source addresses change as nodes join and leave.
func TestSIPAddressesFollowTheMembers(t *testing.T) {
	clustertest.Run(t, func(t *testing.T, n *clustertest.Network) {
		n.StartSite("a", "a1")
		first := n.Nodes["a1"]
		if got := first.SIPAddresses(); len(got) != 1 || got[0] != first.SIPAddress.Addr() {
			t.Errorf("alone: %v", got)
		}
		n.StartSite("b", "b1")
		n.AwaitMembers()
		for _, r := range n.Nodes {
			if got := fmt.Sprint(r.SIPAddresses()); got != "[192.0.2.1 192.0.2.2]" {
				t.Errorf("together: %s", got)
			}
		}
		n.Nodes["b1"].Stop()
		n.Await("who has left is forgotten", func() bool { return len(first.SIPAddresses()) == 1 })
	})
}

func TestPartitionedWithoutAMajority(t *testing.T) {
	clustertest.Run(t, func(t *testing.T, n *clustertest.Network) {
		n.StartSite("a", "a1", "a2", "a3")
		n.AwaitMembers()
		n.Unplug(n.Nodes["a3"])
		n.AwaitDead(n.Nodes["a1"], n.Nodes["a3"])
		if n.Nodes["a1"].Partitioned() {
			t.Error("one lost node of three counts as a partition")
		}
		n.Unplug(n.Nodes["a2"], n.Nodes["a3"])
		n.Await("the last node is in a minority", n.Nodes["a1"].Partitioned)
	})
}
