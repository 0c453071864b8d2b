package journalcopies

import (
	"cmp"
	"context"
	"crypto/sha256"
	"slices"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/sites/coherence"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal/mirror"
)

const (
	methodShare = "journal.share"
	methodShip  = "journal.charges"
)

// Transport implements mirror.Transport. It has no peers until the node has a cluster.
type Transport struct{ Cluster coherence.Cluster }

// Peers begins with the other sites.
func (t *Transport) Peers() (peers []mirror.Peer) {
	if t.Cluster.View == nil {
		return nil
	}
	view, reachable := t.Cluster.View, t.Cluster.Reachable()
	self := view.Self()
	for _, m := range view.Members() {
		if node := view.Identity(m.Site, m.Node); node != self && !view.Revoked(m) {
			peers = append(peers, mirror.Peer{Place: store.Place{Site: m.Site, Node: m.Node}, Remote: m.Site != self.Site,
				Reachable: slices.Contains(reachable, node)})
		}
	}
	// Hashes of the pairs spread the mirrors, and a node that comes or goes changes few of them.
	slices.SortFunc(peers, func(a, b mirror.Peer) int {
		switch {
		case a.Remote && !b.Remote:
			return -1
		case b.Remote && !a.Remote:
			return 1
		}
		return cmp.Compare(pairHash(self.Node, a.Node), pairHash(self.Node, b.Node))
	})
	return peers
}

func pairHash(a, b string) string {
	sum := sha256.Sum256([]byte(a + "/" + b))
	return string(sum[:])
}

func (t *Transport) Share(ctx context.Context, to store.Place, p mirror.Piece) error {
	_, err := rpc.Ask[mirror.Piece, struct{}](ctx, t.Cluster.Client, t.Cluster.View.Identity(to.Site, to.Node), methodShare, p)
	return err
}

func (t *Transport) Ship(ctx context.Context, to store.Place, c mirror.Charges) error {
	_, err := rpc.Ask[mirror.Charges, struct{}](ctx, t.Cluster.Client, t.Cluster.View.Identity(to.Site, to.Node), methodShip, c)
	return err
}

// Serve registers the RPC methods by which other nodes give copies to this one.
func Serve(s *rpc.Server, inbox *mirror.Inbox, vault *mirror.Vault) {
	rpc.Receive(s, methodShare, func(_ context.Context, from certs.Identity, p mirror.Piece) error {
		return inbox.Take(from.Node, p)
	})
	rpc.Receive(s, methodShip, func(_ context.Context, from certs.Identity, c mirror.Charges) error {
		c.Node = from.Node
		return vault.Take(c)
	})
}
