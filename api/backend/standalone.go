package backend

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/store"
)

// Standalone is the Cluster of a node without others.
type Standalone struct {
	node     func() v1.Node
	status   func() v1.NodeStatus
	drain    func(bool)
	past     func(from int64) []v1.LoadPoint
	draining atomic.Bool
}

var _ Cluster = (*Standalone)(nil)

// NewStandalone returns an Standalone. node and status describe the node, drain starts or ends a drain, and past returns its load
// history from a
// Unix minute on.
func NewStandalone(node func() v1.Node, status func() v1.NodeStatus, drain func(bool), past func(from int64) []v1.LoadPoint) *Standalone {
	return &Standalone{node: node, status: status, drain: drain, past: past}
}

// Overview is the node's site.
func (a *Standalone) Overview(ctx context.Context) []v1.SiteDetail {
	own, _ := a.Site(ctx, a.node().Site) // which is known
	return []v1.SiteDetail{own}
}

// History is the node's.
func (a *Standalone) History(_ context.Context, from int64) (map[v1.Place][]v1.LoadPoint, []v1.SilentNode) {
	n := a.node()
	return map[v1.Place][]v1.LoadPoint{{Site: n.Site, Node: n.Node}: a.past(from)}, nil
}

// Nodes is the one node.
func (a *Standalone) Nodes() []v1.Node {
	n := a.node()
	n.Alive, n.Role, n.Draining = true, "all", a.draining.Load()
	return []v1.Node{n}
}

// Sites is the site of the node.
func (a *Standalone) Sites() []v1.Site {
	own := v1.Site{Site: a.node().Site, Own: true, Verdict: "up", Mode: "auto", Nodes: 1, Alive: 1}
	if a.draining.Load() {
		own.Drain = &v1.SiteDrain{}
	}
	return []v1.Site{own}
}

// Site is the node's, which nobody else thinks anything of.
func (a *Standalone) Site(_ context.Context, site string) (v1.SiteDetail, error) {
	own := a.Sites()[0]
	if site != own.Site {
		return v1.SiteDetail{}, fmt.Errorf("site %q: %w", site, store.ErrNotFound)
	}
	status := a.status()
	return v1.SiteDetail{Site: own, Calls: status.Calls, Conferences: status.Conferences,
		Members: []v1.NodeDetail{{Node: a.Nodes()[0], NodeStatus: status}}, Views: []v1.SiteView{}}, nil
}

// Drain is for the node itself.
func (a *Standalone) Drain(_ context.Context, node string, draining bool) error {
	if node != a.node().Node {
		return fmt.Errorf("node %q: %w", node, store.ErrNotFound)
	}
	a.draining.Store(draining)
	a.drain(draining)
	return nil
}

// Remove finds no other node.
func (a *Standalone) Remove(context.Context, store.Place) error {
	return fmt.Errorf("%w: this node is not in a cluster; use conclave billing settle-lost to charge another node's open stays", ErrNotNow)
}

// DrainSite drains the node. There is no other that takes its rooms.
func (a *Standalone) DrainSite(ctx context.Context, site string, d v1.SiteDraining) error {
	own := a.node()
	if site != own.Site {
		return fmt.Errorf("site %q: %w", site, store.ErrNotFound)
	}
	if d.To != "" || d.Within != 0 {
		return fmt.Errorf("%w: a standalone node cannot hand over rooms or end calls by a deadline; omit to and withinSeconds",
			store.ErrInvalid)
	}
	return a.Drain(ctx, own.Node, d.Draining)
}

// Force finds no other site.
func (a *Standalone) Force(_ context.Context, site, _ string) error {
	return fmt.Errorf("site %q: %w", site, store.ErrNotFound)
}

// RotateKeys finds no keys.
func (a *Standalone) RotateKeys(context.Context) (int, error) {
	return 0, fmt.Errorf("%w: this node is not in a cluster, so it has no shared keys", ErrNotNow)
}

// Trust is of nobody.
func (a *Standalone) Trust() v1.Trust { return v1.Trust{Revoked: []v1.Revocation{}} }

// Revoke finds no other node.
func (a *Standalone) Revoke(context.Context, string) (v1.Revoked, error) {
	return v1.Revoked{}, fmt.Errorf("%w: this node is not in a cluster, so there is no node to revoke", ErrNotNow)
}

// Supports knows no other node.
func (a *Standalone) Supports(membership.Feature) error { return nil }

// Older knows no other node.
func (a *Standalone) Older() []gossip.Member { return nil }
