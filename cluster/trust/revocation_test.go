package trust_test

import (
	"context"
	"errors"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/server/clustering/clustertest"
)

// revoke returns a list that revokes a node. It is backdated, so that a certificate issued right after it is valid.
func revoke(n *clustertest.Network, r *clustertest.Node) string {
	n.Helper()
	lists, err := certs.Revoke(n.Authority, nil, certs.Revocation{Node: r.View.Self(), At: time.Now().Add(-time.Minute)})
	n.Must(err)
	return string(lists.PEM())
}

// A revoked node that misses the first ping is disconnected as soon as it responds.
func TestARevokedNodeThatAnswersLate(t *testing.T) {
	t.Parallel()
	clustertest.Run(t, func(t *testing.T, n *clustertest.Network) {
		n.StartSite("a", "a1")
		n.StartSite("b", "b1")
		n.AwaitMembers()
		a1, stolen := n.Nodes["a1"], n.Nodes["b1"]
		over, cancel := context.WithCancel(t.Context())
		cancel()
		n.Must(a1.Credentials.MergeLists(over, revoke(n, stolen)))
		n.Await("its calls are not trusted", func() bool {
			a1.Credentials.SyncLists(t.Context())
			return len(a1.SIPAddresses()) == 1
		})
	})
}

// A node that is unplugged cannot be pinged. Its address is no longer trusted all the same, while those of other dead nodes are.
func TestARevokedNodeThatIsDown(t *testing.T) {
	t.Parallel()
	clustertest.Run(t, func(t *testing.T, n *clustertest.Network) {
		n.StartSite("a", "a1")
		n.StartSite("b", "b1", "b2")
		n.AwaitMembers()
		a1, stolen, failed := n.Nodes["a1"], n.Nodes["b1"], n.Nodes["b2"]
		n.Unplug(stolen, failed)
		n.AwaitDead(a1, stolen)
		n.AwaitDead(a1, failed)
		_, err := a1.Revoke(t.Context(), revoke(n, stolen))
		n.Must(err)
		want := []netip.Addr{a1.SIPAddress.Addr(), failed.SIPAddress.Addr()}
		if got := a1.SIPAddresses(); !slices.Equal(got, want) {
			t.Errorf("calls are trusted from %v, want %v", got, want)
		}
	})
}

// A running node that is revoked gets neither the new keys nor any RPC response, and drains. A node that was down
// gets the list and the keys later. With a new certificate, the revoked node rejoins.
func TestARevokedNodeIsOut(t *testing.T) {
	t.Parallel()
	clustertest.Run(t, func(t *testing.T, n *clustertest.Network) {
		n.StartSite("a", "a1", "a2")
		n.StartSite("b", "b1")
		n.StartSite("c", "c1")
		n.AwaitJoined("a1", "a2", "b1", "c1")
		n.AwaitMembers()
		a1, stolen, b1, away := n.Nodes["a1"], n.Nodes["a2"], n.Nodes["b1"], n.Nodes["c1"]
		away.Stop()
		n.AwaitDead(b1, away)
		before := stolen.Credentials.Secrets()

		list := revoke(n, stolen)
		if _, err := stolen.Revoke(t.Context(), list); !errors.Is(err, membership.ErrNotNow) {
			t.Errorf("the revoked node is to tell the others: %v", err)
		}
		done, err := b1.Revoke(t.Context(), list)
		if err != nil || done.Nodes != 2 || len(done.Lack) > 0 || done.Problem != "" {
			t.Fatalf("%+v, %v", done, err)
		}
		if a1.Alive(stolen.Place) || b1.Alive(stolen.Place) {
			t.Error("it counts as live")
		}
		for _, other := range []*clustertest.Node{a1, b1} {
			if got := other.SIPAddresses(); slices.Contains(got, stolen.SIPAddress.Addr()) {
				t.Errorf("%s trusts calls from %v, want none from %v", other.Place.Node, got, stolen.SIPAddress.Addr())
			}
		}
		if err := stolen.Credentials.FetchSecrets(t.Context(), a1.View.Self()); !errors.Is(err, rpc.ErrRefused) {
			t.Errorf("it is told the keys: %v", err)
		}
		n.Await("it knows that it is revoked", stolen.Removed)
		if now := stolen.Credentials.Secrets(); !reflect.DeepEqual(now, before) {
			t.Error("it has new keys")
		}
		delete(n.Nodes, "a2")
		n.Start(away)
		n.Await("all others have other keys, and the list", func() bool {
			now, same := sharedKeys(n)
			return same && !reflect.DeepEqual(now.Gossip, before.Gossip) && len(away.Trust().Revoked) == 1
		})
		n.Await("only the others are members", func() bool { return a1.LiveCount() == 3 && b1.LiveCount() == 3 && away.LiveCount() == 3 })

		out := filepath.Join(t.TempDir(), "anew")
		n.Must(certs.Add(n.Authority, out, stolen.View.Self(), time.Now()))
		for _, file := range []string{"node.crt", "node.key"} {
			text, err := os.ReadFile(filepath.Join(out, file))
			n.Must(err)
			n.Must(os.WriteFile(filepath.Join(stolen.Dir, file), text, 0o600))
		}
		n.Nodes["a2"] = stolen
		n.AwaitMembers()
		n.Await("it is in use", func() bool { return !stolen.Draining() })
	})
}
