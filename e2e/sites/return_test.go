package sites

import (
	"net/netip"
	"testing"

	"github.com/conclave-voice/conclave/testenv"
)

// A node returns without its disk. It replaces its former self as a voter and takes calls, and its open stays get records.
func TestNodeLosesItsDisk(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, 3, 1)
	testReturn(w, func(node string) { w.must(w.process(node).Wipe()) })
}

// A node returns with another address, and nodes that knew the old one find it.
func TestNodeHasAnotherAddress(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, 3, 1)
	testReturn(w, func(node string) {
		was := w.process(node).Address.As4()
		was[3] += 100
		w.must(w.Readdress(w.ctx, node, netip.AddrFrom4(was)))
	})
}

// testReturn kills the node that leads its site and has taken a call, and starts it again
// after a change.
func testReturn(w *world, change func(node string)) {
	w.allVote()
	node := w.leader("alpha")
	if node == "alpha-1" { // the seed node must keep its address
		w.must(w.process(node).Stop(w.ctx), w.process(node).Restart(w.ctx))
		w.until("another node leads", func() bool { node = w.leader("alpha"); return node != "" && node != "alpha-1" })
	}
	remote := w.call("beta-1")
	near := w.call(w.nodesOf("alpha", node)[0])
	its := w.call(node)
	w.hear(remote, near, its)
	w.process(node).Kill()
	change(node)
	w.must(w.process(node).Restart(w.ctx))
	w.hear(remote, near)
	back := w.call(node)
	w.hear(remote, near, back)
	w.allVote()
	// The returned node votes: with another of the three down, it completes the quorum.
	other := w.nodesOf("alpha", node, "alpha-1")[0]
	w.process(other).Kill()
	w.until("the site has a leader", func() bool { l := w.leader("alpha"); return l == node || l == "alpha-1" })
	w.must(w.process(other).Restart(w.ctx))
	w.always()
	w.hangUp(remote, near, back)
	w.abandon(its)
	w.over()
}

// allVote waits until all three nodes of alpha vote, and no other.
func (w *world) allVote() {
	w.Helper()
	w.until("all three vote", func() bool {
		for _, n := range w.nodesOf("alpha") {
			if w.metrics(n)["conclave_raft_voters"] != 3 {
				return false
			}
		}
		return true
	})
}
