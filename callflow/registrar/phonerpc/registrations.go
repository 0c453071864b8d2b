package phonerpc

import (
	"cmp"
	"context"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/registrar/history"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/sites/topology"
	"github.com/conclave-voice/conclave/store"
)

const (
	methodChanges   = "phones.changes"
	methodBindings  = "phones.of"
	methodHistory   = "phones.history"
	methodRing      = "phones.ring"
	methodUnring    = "phones.unring"
	methodUnringWhy = "phones.cancel"
	methodRung      = "phones.rung"
	methodDeflect   = "phones.deflect"
)

const (
	// replicateInterval is also the span of registrations that are lost when a node dies.
	replicateInterval = 500 * time.Millisecond
	// usersPerLookup keeps a response within the size limit of an RPC.
	usersPerLookup = 50
	lookupTimeout  = time.Second
)

// Phones is a node's side of calls to registered phones. PhonesOf returns that of an engine.
type Phones interface {
	Bindings() *registrar.Table
	History(history.Query) history.Page
	Ring(from store.Place, r outbound.Ringing) error
	Unring(call store.CallID, why signaling.Reason)
	Rung(r outbound.Rung) bool
	Deflect(ctx context.Context, d outbound.Deflection) error
}

// PhonesOf combines the services of an engine.
func PhonesOf(e *callflow.Engine) Phones {
	return enginePhones{e.Dialer, outbound.Deflector{Dialer: e.Dialer}, e.Registrar}
}

type enginePhones struct {
	*outbound.Dialer
	outbound.Deflector
	registrar *registrar.Service
}

func (p enginePhones) Bindings() *registrar.Table { return &p.registrar.Bindings }

func (p enginePhones) History(q history.Query) history.Page { return p.registrar.History.Read(q) }

type unringRequest struct {
	Call   store.CallID     `json:"Call"`
	Reason signaling.Reason `json:"Reason"`
}

// Registrars implements callflow.Registrars. Other sites are queried when a user is called.
type Registrars struct {
	Topology topology.Map
	Client   *rpc.Client
	Role     gossip.Role // of this node
	// Holder returns the node that serves a service address, or "".
	Holder func(netip.Addr) string
	Clock  clockwork.Clock
	Logger hclog.Logger
}

// Serve lets other nodes look up and ring this node's phones.
func (r Registrars) Serve(s *rpc.Server, phones Phones) {
	table := phones.Bindings()
	rpc.Handle(s, methodBindings, func(_ context.Context, _ certs.Identity, users []string) (all []registrar.Binding, err error) {
		for _, user := range users {
			for _, b := range table.WithRemovedApps(user, r.Clock.Now()) {
				b.Node, _ = r.NodeOf(b)
				all = append(all, b)
			}
		}
		return all, nil
	})
	rpc.Handle(s, methodHistory, func(_ context.Context, _ certs.Identity, q history.Query) (history.Page, error) {
		return phones.History(q), nil
	})
	rpc.Receive(s, methodRing, func(_ context.Context, peer certs.Identity, want outbound.Ringing) error {
		return phones.Ring(topology.PlaceOf(peer), want)
	})
	rpc.Receive(s, methodUnring, func(_ context.Context, _ certs.Identity, call store.CallID) error {
		phones.Unring(call, signaling.Reason{})
		return nil
	})
	rpc.Receive(s, methodUnringWhy, func(_ context.Context, _ certs.Identity, r unringRequest) error {
		phones.Unring(r.Call, r.Reason)
		return nil
	})
	rpc.Handle(s, methodRung, func(_ context.Context, _ certs.Identity, result outbound.Rung) (bool, error) {
		return phones.Rung(result), nil
	})
	rpc.Receive(s, methodDeflect, func(ctx context.Context, _ certs.Identity, d outbound.Deflection) error {
		return phones.Deflect(ctx, d)
	})
}

// Elsewhere returns the users' bindings at the other reachable sites.
func (r Registrars) Elsewhere(ctx context.Context, users []string) []registrar.Binding {
	sites := map[string][]certs.Identity{}
	for _, node := range r.Topology.Reachable() {
		if node.Site != r.Topology.View.Self().Site {
			sites[node.Site] = append(sites[node.Site], node)
		}
	}
	bySite := fanout.All(slices.Collect(maps.Values(sites)), func(nodes []certs.Identity) (found []registrar.Binding) {
		rand.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] }) // spreads the load
		for batch := range slices.Chunk(users, usersPerLookup) {
			bindings, ok := r.lookUp(ctx, nodes, batch)
			if !ok {
				break
			}
			found = append(found, bindings...)
		}
		return found
	})
	return slices.Concat(bySite...)
}

// lookUp tries twice, because the first node may have just died, or a firewall have forgotten the connection to the only one.
func (r Registrars) lookUp(ctx context.Context, nodes []certs.Identity, users []string) (_ []registrar.Binding, ok bool) {
	for _, node := range []certs.Identity{nodes[0], nodes[len(nodes)-1]} {
		attempt, cancel := context.WithTimeout(ctx, lookupTimeout)
		bindings, err := rpc.Call[[]string, []registrar.Binding](attempt, r.Client, node, methodBindings, users)
		cancel()
		if err == nil {
			return bindings, true
		}
		r.Logger.Debug("registration lookup failed", "node", node.Node, "error", err)
	}
	return nil, false
}

// NodeOf returns the node that calls the phone of a binding: the one that has its service address, or else the one at which it has
// registered. If that is a dead one of this site, another stands in.
func (r Registrars) NodeOf(b registrar.Binding) (node store.Place, has bool) {
	self, node := r.Topology.View.Self(), b.Node
	if node.Site != self.Site {
		return node, true
	}
	node.Node = cmp.Or(r.Holder(b.Flow.Local.Addr()), node.Node)
	if node.Node == self.Node || slices.Contains(r.Topology.Others(), node) {
		return node, true
	}
	if targets := r.Topology.FailoverTargets(); len(targets) > 0 {
		node.Node = slices.Min(targets)
	}
	return node, false
}

// Edge returns an edge that places this node's outbound calls, if it does not place them itself.
func (r Registrars) Edge() (store.Place, bool) {
	site := r.Topology.View.Self().Site
	edges := r.Topology.Edges(site, r.Role)
	if len(edges) == 0 {
		return store.Place{}, false
	}
	return store.Place{Site: site, Node: edges[rand.N(len(edges))]}, true
}

// Ring has a node call a phone that is registered there.
func (r Registrars) Ring(ctx context.Context, node store.Place, want outbound.Ringing) error {
	return rpc.Send(ctx, r.Client, r.Topology.Identity(node), methodRing, want)
}

// Unring cancels such a call.
func (r Registrars) Unring(ctx context.Context, node store.Place, call store.CallID, why signaling.Reason) (err error) {
	if why == (signaling.Reason{}) {
		_, err = rpc.Ask[store.CallID, struct{}](ctx, r.Client, r.Topology.Identity(node), methodUnring, call)
	} else {
		_, err = rpc.Ask[unringRequest, struct{}](ctx, r.Client, r.Topology.Identity(node), methodUnringWhy, unringRequest{call, why})
	}
	return err
}

// Rung reports the result of such a call to the node that requested it.
func (r Registrars) Rung(ctx context.Context, node store.Place, result outbound.Rung) (bool, error) {
	return rpc.Ask[outbound.Rung, bool](ctx, r.Client, r.Topology.Identity(node), methodRung, result)
}

// Deflect asks the node that requested such a call to send its caller elsewhere.
func (r Registrars) Deflect(ctx context.Context, node store.Place, d outbound.Deflection) error {
	_, err := callinfo.FromRPC(rpc.Call[outbound.Deflection, struct{}](ctx, r.Client, r.Topology.Identity(node), methodDeflect, d))
	return err
}

// BindingReplicator keeps the registration tables of a site's nodes in sync. Each node polls the others for changes.
type BindingReplicator struct {
	Table       *registrar.Table
	Incarnation uint64 // of this node
	Topology    topology.Map
	Client      *rpc.Client
	Clock       clockwork.Clock
}

// Serve lets the nodes of the bundle's site poll this one.
func (b BindingReplicator) Serve(s *rpc.Server, bundle *certs.Bundle) {
	rpc.Handle(s, methodChanges, func(_ context.Context, peer certs.Identity, p registrar.Poll) (registrar.Page, error) {
		return b.Table.Answer(p, b.Incarnation), bundle.SameSite()(peer)
	})
}

// Run polls until ctx is done.
func (b BindingReplicator) Run(ctx context.Context) error {
	follower := registrar.Follower[certs.Identity]{Table: b.Table, Incarnation: b.Incarnation}
	follower.Ask = func(node certs.Identity, p registrar.Poll) (registrar.Page, error) {
		attempt, cancel := context.WithTimeout(ctx, lookupTimeout)
		defer cancel()
		return rpc.Call[registrar.Poll, registrar.Page](attempt, b.Client, node, methodChanges, p)
	}
	for range pacing.Every(ctx, pacing.Aligned(b.Clock), replicateInterval) {
		follower.Round(b.Topology.View.SitePeers(), b.Clock.Now())
	}
	return nil
}
