package clustering

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
)

// revoke has the authority revoke a node, and returns the list. The time is earlier, so that a
// certificate is good that is made at once.
func (n *network) revoke(r *running) string {
	n.Helper()
	lists, err := certs.Revoke(n.authority, nil, certs.Revocation{Node: r.self, At: time.Now().Add(-time.Minute)})
	n.must(err)
	return string(lists.PEM())
}

// The revoked node gives no answer just when the list comes. It is cut off as soon as it answers.
func TestARevokedNodeThatAnswersLate(t *testing.T) {
	t.Parallel()
	n := newNetwork(t)
	n.start("a", "a1")
	n.start("b", "b1")
	n.together()
	a1, stolen := n.nodes["a1"], n.nodes["b1"]
	lists, err := a1.bundle.ReadLists([]byte(n.revoke(stolen)))
	n.must(err)
	over, cancel := context.WithCancel(t.Context())
	cancel()
	a1.takeLists(over, lists)
	n.until("its calls are not trusted", func() bool {
		a1.seekLists(t.Context())
		return len(a1.SIPAddresses()) == 1
	})
}

// A node is revoked while it runs: the others have new keys, which it does not get, and do nothing
// for it. It knows that, and takes no calls. A node that was off meanwhile has the list and the keys
// when it is back. The revoked one is let in when it has another certificate.
func TestARevokedNodeIsOut(t *testing.T) {
	t.Parallel()
	n := newNetwork(t)
	n.start("a", "a1", "a2")
	n.start("b", "b1")
	n.start("c", "c1")
	n.agreed("a1", "a2", "b1", "c1")
	n.together()
	a1, stolen, b1, away := n.nodes["a1"], n.nodes["a2"], n.nodes["b1"], n.nodes["c1"]
	away.stop()
	n.awaitEnd(b1, away)
	before := stolen.bundle.Secrets()

	list := n.revoke(stolen)
	if _, err := stolen.Revoke(t.Context(), list); !errors.Is(err, api.ErrNotNow) {
		t.Errorf("the revoked node is to tell the others: %v", err)
	}
	done, err := b1.Revoke(t.Context(), list)
	if err != nil || done.Nodes != 2 || len(done.Lack) > 0 || done.Problem != "" {
		t.Fatalf("%+v, %v", done, err)
	}
	if a1.Alive(stolen.place()) || b1.Alive(stolen.place()) {
		t.Error("it counts as live")
	}
	if got := a1.SIPAddresses(); len(got) > 2 {
		t.Errorf("its calls are trusted: %v", got)
	}
	if _, err := rpc.Call[struct{}, certs.Secrets](t.Context(), stolen.client, a1.self, methodSecrets, struct{}{}); !errors.Is(err, rpc.ErrRefused) {
		t.Errorf("it is told the keys: %v", err)
	}
	n.until("it knows that it is revoked", func() bool { return stolen.drain.Load().Removed })
	if now := stolen.bundle.Secrets(); !reflect.DeepEqual(now, before) {
		t.Error("it has new keys")
	}
	delete(n.nodes, "a2")
	n.run(away)
	n.until("all others have other keys, and the list", func() bool {
		now, same := n.hold()
		return same && !reflect.DeepEqual(now.Gossip, before.Gossip) && len(away.Trust().Revoked) == 1
	})
	n.until("the others know one another alone", func() bool { return a1.alive() == 3 && b1.alive() == 3 && away.alive() == 3 })

	out := filepath.Join(t.TempDir(), "anew")
	n.must(certs.Add(n.authority, out, stolen.self, time.Now()))
	for _, file := range []string{"node.crt", "node.key"} {
		text, err := os.ReadFile(filepath.Join(out, file))
		n.must(err)
		n.must(os.WriteFile(filepath.Join(stolen.dir, file), text, 0o600))
	}
	n.nodes["a2"] = stolen
	n.together()
	n.until("it is in use", func() bool { return !stolen.drains() })
}
