package trust_test

import (
	"cmp"
	"os"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/server/clustering/clustertest"
)

// cannotRead appears in the log when a node meets a key that it does not hold.
const cannotRead = "decrypt"

// sharedKeys reports whether all nodes have the same keys, one of each kind, in force and on disk.
func sharedKeys(n *clustertest.Network) (certs.Secrets, bool) {
	n.Helper()
	var first certs.Secrets
	for _, r := range n.Nodes {
		disk, err := certs.Open(r.Dir)
		n.Must(err)
		s := r.Credentials.Secrets()
		if len(first.Gossip) == 0 {
			first = s
		}
		if len(s.Gossip) != 1 || len(s.Handover) != 1 || !reflect.DeepEqual(s, first) || !reflect.DeepEqual(disk.Secrets(), first) {
			return s, false
		}
	}
	return first, true
}

// A rotation disconnects no node and leaves no old key. A node that is added later with older keys catches up.
func TestKeysAreRotatedWhileRunning(t *testing.T) {
	t.Parallel()
	clustertest.Run(t, func(t *testing.T, n *clustertest.Network) {
		n.StartSite("a", "a1", "a2")
		n.StartSite("b", "b1")
		n.AwaitMembers()
		before, same := sharedKeys(n)
		if !same {
			t.Fatalf("before: %v", before)
		}
		if count, err := n.Nodes["b1"].RotateKeys(t.Context()); count != 3 || err != nil {
			t.Fatalf("%d nodes: %v", count, err)
		}
		after, same := sharedKeys(n)
		if !same || reflect.DeepEqual(after.Gossip, before.Gossip) || reflect.DeepEqual(after.Handover, before.Handover) {
			t.Fatalf("after: %v, before: %v", after, before)
		}
		n.AwaitMembers()
		if n.Logged(cannotRead) {
			t.Error("a node has met a key that it did not hold")
		}
		n.StartSite("c", "c1")
		n.AwaitMembers()
		n.Await("the new node has the keys, too", func() bool { now, same := sharedKeys(n); return same && reflect.DeepEqual(now, after) })
	})
}

// If a node cannot store new keys, all keep the old ones. The next rotation completes an interrupted one.
// Nodes that were down catch up.
func TestInterruptedRotation(t *testing.T) {
	t.Parallel()
	clustertest.Run(t, func(t *testing.T, n *clustertest.Network) {
		n.StartSite("a", "a1", "a2")
		n.StartSite("b", "b1")
		n.AwaitMembers()
		before, _ := sharedKeys(n)
		a1 := n.Nodes["a1"]

		away := n.Nodes["b1"].Dir
		n.Must(os.Rename(away, away+".away"))
		if _, err := a1.RotateKeys(t.Context()); err == nil {
			t.Error("a node whose directory is gone has kept keys")
		}
		n.Must(os.Rename(away+".away", away))
		if now, same := sharedKeys(n); !same || !reflect.DeepEqual(now, before) {
			t.Errorf("%v, and before %v", now, before)
		}

		// The rotation stopped between two steps: all nodes have the new keys, and one uses them.
		var nodes []certs.Identity
		for _, r := range n.Nodes {
			nodes = append(nodes, r.View.Self())
		}
		half, err := a1.Credentials.InterruptRotation(t.Context(), nodes, n.Nodes["a2"].Credentials)
		n.Must(err)
		if _, err := a1.RotateKeys(t.Context()); err != nil {
			t.Fatal(err)
		}
		if now, same := sharedKeys(n); !same || reflect.DeepEqual(now.Gossip, before.Gossip) || slices.Equal(now.Gossip[0], half) {
			t.Errorf("%v, and before %v", now, before)
		}

		// Only one of them leaves gracefully.
		a2, b1 := n.Nodes["a2"], n.Nodes["b1"]
		a2.Stop()
		b1.Stop()
		delete(n.Nodes, "a2")
		delete(n.Nodes, "b1")
		n.Await("a1 knows that it is alone", func() bool { return a1.LiveCount() == 1 })
		if count, err := a1.RotateKeys(t.Context()); count != 1 || err != nil {
			t.Fatalf("without them: %d nodes, %v", count, err)
		}
		after, _ := sharedKeys(n)
		n.Nodes["a2"], n.Nodes["b1"] = a2, b1
		n.Start(b1)
		n.Start(a2)
		n.AwaitMembers()
		n.Await("all have the keys", func() bool { now, same := sharedKeys(n); return same && reflect.DeepEqual(now, after) })
	})
}

// The node was stopped between two steps of one rotation, and has missed the next. Gossip holds only two keys.
func TestANodeWithTwoKeysAdoptsNewOnes(t *testing.T) {
	t.Parallel()
	clustertest.Run(t, func(t *testing.T, n *clustertest.Network) {
		n.StartSite("a", "a1")
		node := n.Nodes["a1"]
		_, err := node.Credentials.InterruptRotation(t.Context(), []certs.Identity{node.View.Self()}, node.Credentials)
		n.Must(err)
		for name, keys := range map[string]func(inUse []byte) [][]byte{
			"a new key":             func([]byte) [][]byte { return [][]byte{certs.NewSecret()} },
			"a new key and its own": func(inUse []byte) [][]byte { return [][]byte{certs.NewSecret(), inUse} },
			"two new keys":          func([]byte) [][]byte { return [][]byte{certs.NewSecret(), certs.NewSecret()} },
		} {
			s := node.Credentials.Secrets()
			s.Gossip, s.Since = [][]byte{certs.NewSecret(), certs.NewSecret()}, cmp.Or(s.Since, time.Now()).Add(time.Second)
			n.Must(node.Credentials.Adopt(s))
			s.Gossip, s.Since = keys(s.Gossip[0]), s.Since.Add(time.Second)
			if err := node.Credentials.Adopt(s); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}
