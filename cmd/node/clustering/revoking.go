package clustering

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/store"
)

// A node that was stolen, or removed for good, is named in a revocation list that the cluster's
// authority has signed (package certs). Nodes give each other the newest list: at once when an
// operator brings one, and again and again for those that missed it. Each refuses then whoever is
// revoked. Gossip goes by keys, not certificates, so these are changed, when no node is left that
// would tell a revoked one the new ones.

// revoked is what this node has made of its revocation lists.
type revoked struct {
	sync.Mutex
	heeded string // the lists by which connections were cut
	// out are nodes that gossip may hold for live, by their runs: they have shown a revoked
	// certificate. cleared are those that have shown a good one since the lists came.
	out, cleared runs
}

// runs has an incarnation for each node.
type runs map[store.Place]uint64

func (r runs) has(m gossip.Member) bool {
	run, found := r[store.Place{Site: m.Site, Node: m.Node}]
	return found && run == m.Incarnation
}

func (r *revoked) isOut(m gossip.Member) bool {
	r.Lock()
	defer r.Unlock()
	return r.out.has(m)
}

// inDoubt says whether there are lists, and a node has not shown a good certificate yet.
func (r *revoked) inDoubt(m gossip.Member) bool {
	r.Lock()
	defer r.Unlock()
	return r.heeded != "" && !r.cleared.has(m)
}

// put notes what a node has shown. A good certificate counts only if the lists are still those that it was checked by.
func (r *revoked) put(m gossip.Member, out bool, lists string) (news bool) {
	r.Lock()
	defer r.Unlock()
	news = out != r.out.has(m)
	switch place := (store.Place{Site: m.Site, Node: m.Node}); {
	case out:
		r.out[place] = m.Incarnation
		delete(r.cleared, place)
	case lists == r.heeded:
		r.cleared[place] = m.Incarnation
		delete(r.out, place)
	}
	return news
}

// heed says whether the lists are others than before.
func (r *revoked) heed(lists string) (changed bool) {
	r.Lock()
	defer r.Unlock()
	if changed = lists != r.heeded; changed {
		r.heeded = lists
		clear(r.cleared)
	}
	return changed
}

// members are the nodes that gossip knows. One that is revoked does not live, whatever it says.
func (c *Cluster) members() []gossip.Member {
	list := c.gossip.Members()
	for i, m := range list {
		list[i].Alive = m.Alive && !c.revoked.isOut(m)
	}
	return list
}

// others are the live ones but this node.
func (c *Cluster) others() []certs.Identity {
	var list []certs.Identity
	for _, m := range c.members() {
		if id := c.identity(m.Site, m.Node); m.Alive && !m.Left && id != c.self {
			list = append(list, id)
		}
	}
	return list
}

// heedLists has the revocation lists take effect on what is there already: connections of the Raft
// group, and nodes that gossip holds for live. RPC looks at each request itself. A node that does not
// answer is asked again the next time.
func (c *Cluster) heedLists(ctx context.Context) {
	lists := string(c.bundle.Lists().PEM())
	changed := c.revoked.heed(lists)
	if changed {
		c.group.CutOff(func(s tls.ConnectionState) bool { return c.bundle.Revoked(s.PeerCertificates) != nil })
		c.logger.Info("the revocation list has changed", "revoked", len(c.bundle.Lists().Revocations()))
	}
	ctx, cancel := context.WithTimeout(ctx, learnTime)
	defer cancel()
	var asked errgroup.Group
	asked.SetLimit(showAtOnce)
	for _, m := range c.gossip.Members() {
		if id := c.identity(m.Site, m.Node); id == c.self || !m.Alive || m.Left || !c.revoked.inDoubt(m) {
			continue
		}
		asked.Go(func() error {
			err := c.client.Ping(ctx, c.identity(m.Site, m.Node))
			if err == nil {
				c.revoked.put(m, false, lists)
			} else if errors.Is(err, certs.ErrRevoked) && c.revoked.put(m, true, lists) {
				c.logger.Warn("a node is cut off, for its certificate is revoked", "node", m.Node, "site", m.Site)
			}
			return nil
		})
	}
	_ = asked.Wait()
	if changed {
		c.obey() // the certificate may be this node's own
	}
}

// listsMessage has the revocation lists that a node knows, in PEM.
type listsMessage struct{ Lists []byte }

// exchangeLists gives another node this one's lists and takes over what it has. Without an error the
// other one has them all by now.
func (c *Cluster) exchangeLists(ctx context.Context, client *rpc.Client, node certs.Identity) error {
	own := c.bundle.Lists()
	got, err := rpc.Call[listsMessage, listsMessage](ctx, client, node, methodLists, listsMessage{own.PEM()})
	if err != nil {
		return err
	}
	c.sendsTokens(node)
	theirs, err := c.bundle.ReadLists(got.Lists)
	if err != nil { // of an authority that this node does not know yet, or no longer
		c.logger.Debug("a revocation list of another node is not believed", "node", node, "error", err)
	}
	c.takeLists(ctx, theirs)
	if _, lacks := theirs.Join(own); lacks {
		return errors.New("it does not believe the authority that has signed the list: give it the authority's ca.crt")
	}
	return nil
}

func (c *Cluster) takeLists(ctx context.Context, lists certs.Lists) {
	news, err := c.bundle.Learn(lists)
	if err != nil {
		c.logger.Error("the revocation list is in force, and forgotten at the next start", "error", err)
	}
	if news {
		c.heedLists(ctx)
	}
}

// seekLists exchanges lists with one live node, for those that were away when a new one was spread.
func (c *Cluster) seekLists(ctx context.Context) {
	c.heedLists(ctx)
	others := c.others()
	if len(others) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, learnTime)
	defer cancel()
	node := others[rand.IntN(len(others))]
	if err := c.exchangeLists(ctx, c.client, node); err != nil {
		c.logger.Debug("no revocation lists exchanged", "node", node, "error", err)
	}
}

// spreadLists gives all live nodes this one's lists, and says which have them, and why others do not.
func (c *Cluster) spreadLists(ctx context.Context) (have int, lack []v1.SilentNode) {
	ctx, cancel := context.WithTimeout(ctx, keysTime)
	defer cancel()
	var mu sync.Mutex
	var all errgroup.Group
	all.SetLimit(showAtOnce)
	have = 1
	missed := false // a revoked node did not answer when the lists were heeded
	for _, node := range c.others() {
		all.Go(func() error {
			place, err := v1.Place{Site: node.Site, Node: node.Node}, c.exchangeLists(ctx, c.client, node)
			mu.Lock()
			defer mu.Unlock()
			switch {
			case err == nil:
				have++
			case errors.Is(err, certs.ErrRevoked):
				missed = true
			case errors.Is(err, rpc.ErrNoMethod):
				lack = append(lack, v1.SilentNode{Place: place, Problem: "it runs an earlier version, which knows no revocation: upgrade it"})
			default:
				lack = append(lack, v1.SilentNode{Place: place, Problem: err.Error()})
			}
			return nil
		})
	}
	_ = all.Wait()
	if missed {
		c.heedLists(ctx)
	}
	return have, lack
}

// Trust is whom the nodes trust (api.Cluster).
func (c *Cluster) Trust() v1.Trust {
	lists := c.bundle.Lists()
	t := v1.Trust{Cluster: c.self.Cluster, KeysSince: c.bundle.Secrets().Since, Revoked: []v1.Revocation{}, Lists: string(lists.PEM())}
	for _, r := range lists.Revocations() {
		t.Revoked = append(t.Revoked, v1.Revocation{Site: r.Node.Site, Node: r.Node.Node, Serial: r.Serial, At: r.At})
	}
	return t
}

// Revoke has all nodes refuse whom the lists name, and gives the others new keys.
func (c *Cluster) Revoke(ctx context.Context, text string) (done v1.Revoked, err error) {
	lists, err := c.bundle.ReadLists([]byte(text))
	if err != nil {
		return done, fmt.Errorf("%w: %w", store.ErrInvalid, err)
	}
	if err := c.bundle.SelfRevoked(lists); err != nil {
		return done, fmt.Errorf("%w: the list revokes node %s, which you have asked: give it to another node, with --api", api.ErrNotNow, c.self.Node)
	}
	c.takeLists(ctx, lists)
	done.Nodes, done.Lack = c.spreadLists(ctx)
	if len(done.Lack) > 0 {
		done.Problem = "the keys are as they were, for a revoked node could learn new ones from nodes without the list"
		return done, nil
	}
	if _, err := c.RotateKeys(ctx); err != nil {
		done.Problem = err.Error()
	}
	return done, nil
}

func (c *Cluster) serveLists() {
	rpc.Handle(c.server, methodLists, func(ctx context.Context, from certs.Identity, m listsMessage) (listsMessage, error) {
		lists, err := c.bundle.ReadLists(m.Lists)
		if err != nil {
			c.logger.Debug("a revocation list of another node is not believed", "node", from, "error", err)
		}
		c.takeLists(ctx, lists)
		return listsMessage{c.bundle.Lists().PEM()}, nil
	})
}
