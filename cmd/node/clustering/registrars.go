package clustering

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/sites/reach"
	"github.com/conclave-voice/conclave/store"
)

// How nodes share registered telephones. Each asks the others of its site what has changed, and other sites when somebody is called.

const (
	// copyEvery is the time between two questions what has changed. A node that dies takes the registrations of this time with it.
	copyEvery = 500 * time.Millisecond
	// copyAtOnce bindings fit an answer, however long they are.
	copyAtOnce = 250
	// lookupTime is how long a caller waits for another site to tell of a user's telephones.
	lookupTime = time.Second
)

// Phones is what a node does for registered telephones; a callflow.Engine.
type Phones interface {
	Bindings() *registrar.Table
	Ring(from store.Place, r callflow.Ringing) error
	Unring(call store.CallID)
	Rung(r callflow.Rung) bool
}

// changesSince is how far a node has been told by one run of another.
type changesSince struct {
	Run   uint64
	Place uint64
}

type changes struct {
	Bindings []registrar.Binding
	Next     changesSince
}

// SharePhones has the node share registrations with the others; before Run.
func (c *Cluster) SharePhones(p Phones) {
	c.bindings = p.Bindings()
	rpc.Handle(c.server, methodChanges, func(_ context.Context, peer certs.Identity, since changesSince) (told changes, err error) {
		if told.Next.Run = c.incarnation; since.Run != c.incarnation {
			since.Place = 0
		}
		told.Bindings, told.Next.Place = c.bindings.Since(since.Place, copyAtOnce)
		return told, c.bundle.SameSite()(peer)
	})
	rpc.Handle(c.server, methodBindings, func(_ context.Context, _ certs.Identity, users []string) (all []registrar.Binding, err error) {
		for _, user := range users {
			for _, b := range c.bindings.Of(user, c.clock.Now()) {
				b.Node = c.Registrars().StandIn(b.Node)
				all = append(all, b)
			}
		}
		return all, nil
	})
	rpc.Handle(c.server, methodRing, func(_ context.Context, peer certs.Identity, r callflow.Ringing) (struct{}, error) {
		return struct{}{}, p.Ring(store.Place{Site: peer.Site, Node: peer.Node}, r)
	})
	rpc.Handle(c.server, methodUnring, func(_ context.Context, _ certs.Identity, call store.CallID) (struct{}, error) {
		p.Unring(call)
		return struct{}{}, nil
	})
	rpc.Handle(c.server, methodRung, func(_ context.Context, _ certs.Identity, r callflow.Rung) (bool, error) { return p.Rung(r), nil })
}

// copyBindings keeps this node's table like those of the site's others, until ctx is done.
func (c *Cluster) copyBindings(ctx context.Context) error {
	known := map[certs.Identity]changesSince{}
	tick := c.clock.NewTicker(copyEvery)
	defer tick.Stop()
	for {
		for _, node := range c.others() {
			if node.Site == c.self.Site {
				known[node] = c.copyFrom(ctx, node, known[node])
			}
		}
		select {
		case <-tick.Chan():
		case <-ctx.Done():
			return nil
		}
	}
}

// copyFrom takes all that is new at a node. One that does not answer, or is of an earlier release, is asked again the next time.
func (c *Cluster) copyFrom(ctx context.Context, node certs.Identity, since changesSince) changesSince {
	for {
		within, cancel := context.WithTimeout(ctx, lookupTime)
		told, err := rpc.Call[changesSince, changes](within, c.client, node, methodChanges, since)
		cancel()
		if err != nil {
			return since
		}
		c.bindings.Learn(told.Bindings, c.clock.Now())
		if since = told.Next; len(told.Bindings) < copyAtOnce {
			return since
		}
	}
}

// Registrars is for the call engine.
func (c *Cluster) Registrars() callflow.Registrars { return registrars{c} }

type registrars struct{ *Cluster }

// usersAtOnce is about how many one question may be, so that the answer fits.
const usersAtOnce = 50

func (r registrars) Elsewhere(ctx context.Context, users []string) (all []registrar.Binding) {
	sites := map[string][]certs.Identity{}
	for _, node := range r.others() {
		if node.Site != r.self.Site && r.prober.Verdict(node.Site) != reach.Down {
			sites[node.Site] = append(sites[node.Site], node)
		}
	}
	var mu sync.Mutex
	var asked sync.WaitGroup
	for _, nodes := range sites {
		asked.Go(func() {
			for some := range slices.Chunk(users, usersAtOnce) {
				told, answered := r.askSite(ctx, nodes, some)
				if !answered {
					return
				}
				mu.Lock()
				all = append(all, told...)
				mu.Unlock()
			}
		})
	}
	asked.Wait()
	return all
}

// askSite asks two nodes of a site at most: one may have died a moment ago.
func (r registrars) askSite(ctx context.Context, nodes []certs.Identity, users []string) (told []registrar.Binding, answered bool) {
	for _, node := range nodes[:min(len(nodes), 2)] {
		within, cancel := context.WithTimeout(ctx, lookupTime)
		told, err := rpc.Call[[]string, []registrar.Binding](within, r.client, node, methodBindings, users)
		cancel()
		if err == nil {
			return told, true
		}
		r.logger.Debug("a node does not tell of registered telephones", "node", node.Node, "error", err)
	}
	return nil, false
}

func (r registrars) StandIn(node store.Place) store.Place {
	if node.Site != r.self.Site || node.Node == r.self.Node || slices.Contains(r.others(), r.identity(node.Site, node.Node)) {
		return node
	}
	if takers := r.takers(); len(takers) > 0 {
		node.Node = slices.Min(takers)
	}
	return node
}

func (r registrars) Edge() (store.Place, bool) {
	edges := r.edgesOf(r.self.Site, r.config.role)
	if len(edges) == 0 {
		return store.Place{}, false
	}
	return store.Place{Site: r.self.Site, Node: edges[rand.N(len(edges))]}, true
}

// edgesOf are the edges that make the calls of a node with a role; none: it makes them itself.
func (c *Cluster) edgesOf(site string, role gossip.Role) (edges []string) {
	if role != gossip.RoleProcessing || c.Modern() != nil {
		return nil
	}
	for _, m := range c.members() {
		if m.Site == site && m.Role == gossip.RoleEdge && m.Alive && !m.Left && !m.Draining {
			edges = append(edges, m.Node)
		}
	}
	return edges
}

func (r registrars) Ring(ctx context.Context, node store.Place, want callflow.Ringing) error {
	_, err := rpc.Call[callflow.Ringing, struct{}](ctx, r.client, r.identity(node.Site, node.Node), methodRing, want)
	return err
}

func (r registrars) Unring(ctx context.Context, node store.Place, call store.CallID) error {
	_, err := rpc.Ask[store.CallID, struct{}](ctx, r.client, r.identity(node.Site, node.Node), methodUnring, call)
	return err
}

func (r registrars) Rung(ctx context.Context, node store.Place, news callflow.Rung) (bool, error) {
	return rpc.Ask[callflow.Rung, bool](ctx, r.client, r.identity(node.Site, node.Node), methodRung, news)
}
