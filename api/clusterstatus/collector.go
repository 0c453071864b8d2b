package clusterstatus

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/sites/reach"
	"github.com/conclave-voice/conclave/store"
)

// collectTimeout is how long all nodes have to respond.
const collectTimeout = 2 * time.Second

// Collector implements the read-only methods of backend.Cluster.
type Collector struct {
	local  Reporter
	client *rpc.Client
}

// NewCollector returns the collector of the node that local reports on.
func NewCollector(local Reporter, client *rpc.Client) *Collector { return &Collector{local, client} }

// Nodes lists the nodes that gossip knows, except those that have left.
func (c *Collector) Nodes() []v1.Node {
	list := []v1.Node{}
	for _, m := range c.local.View.Members() {
		if !m.Left {
			list = append(list, v1.Node{Site: m.Site, Node: m.Node, Alive: m.Alive, Since: m.Since.UTC(), Draining: m.Draining,
				Revoked: c.local.View.Revoked(m), Outdated: c.local.View.CheckPeer(c.local.View.Identity(m.Site, m.Node)) != nil,
				Role: m.Role.String(), Version: m.Version, SIP: m.Addresses.SIP, HTTP: m.Addresses.HTTP,
				Participants: int(m.Load.Participants), Capacity: int(m.Load.Capacity)})
		}
	}
	return list
}

// Sites lists this site first, then the others with this node's verdicts.
func (c *Collector) Sites() []v1.Site {
	name := c.local.View.Self().Site
	own := v1.Site{Site: name, Own: true, Verdict: reach.Up.String(), Mode: reach.Auto.String(), Drain: c.drainOf(name)}
	for _, n := range c.Nodes() {
		if n.Site != name {
			continue
		}
		own.Nodes++
		if n.Alive {
			own.Alive++
		}
	}
	list := []v1.Site{own}
	for _, s := range c.local.Prober.All() {
		list = append(list, v1.Site{Site: s.Site, Verdict: s.Verdict.String(), Since: s.Since.UTC(), Mode: s.Mode.String(), Why: s.Why,
			Nodes: s.Known, Alive: s.Alive, Drain: c.drainOf(s.Site)})
	}
	return list
}

// drainOf returns nil for a site that is not draining.
func (c *Collector) drainOf(site string) *v1.SiteDrain {
	var o registry.AdminCommand
	_ = c.local.Group.View(func(s *registry.State) { o = s.AdminCommand(registry.DrainSite, site) })
	if !o.On {
		return nil
	}
	d := &v1.SiteDrain{To: o.Standby}
	if o.Until > 0 {
		d.Until = time.Unix(int64(o.Until), 0).UTC()
	}
	return d
}

// Site returns the status of a site's nodes, and the other nodes' verdicts on it. For a node that does not respond it
// has what gossip knows.
func (c *Collector) Site(ctx context.Context, site string) (v1.SiteDetail, error) {
	list := c.Sites()
	at := slices.IndexFunc(list, func(s v1.Site) bool { return s.Site == site })
	if at < 0 {
		return v1.SiteDetail{}, fmt.Errorf("site %q: %w", site, store.ErrNotFound)
	}
	d, asked := newDetail(list[at]), fault.Clock().Now()
	collect(ctx, c, methodStatus, statusRequest{Site: site}, c.local.status, func(n v1.Node, r statusResponse, err error) {
		if n.Site == site {
			addMember(&d, n, r, err, asked)
		} else if err == nil {
			d.Views = append(d.Views, r.View)
		}
	})
	sortDetail(&d)
	return d, nil
}

// Overview is Site for all sites, with one RPC to each node.
func (c *Collector) Overview(ctx context.Context) []v1.SiteDetail {
	list, asked := []v1.SiteDetail{}, fault.Clock().Now()
	for _, s := range c.Sites() {
		list = append(list, newDetail(s))
	}
	collect(ctx, c, methodStatus, statusRequest{All: true}, c.local.status, func(n v1.Node, r statusResponse, err error) {
		for i := range list {
			d := &list[i]
			if n.Site == d.Site.Site {
				addMember(d, n, r, err, asked)
			} else if v, known := r.Views[d.Site.Site]; known {
				d.Views = append(d.Views, v)
			}
		}
	})
	for i := range list {
		sortDetail(&list[i])
	}
	return list
}

// History returns the load of each node from a Unix minute on, and the nodes that did not respond.
func (c *Collector) History(ctx context.Context, from int64) (map[v1.Place][]v1.LoadPoint, []v1.SilentNode) {
	points := map[v1.Place][]v1.LoadPoint{}
	var silent []v1.SilentNode
	collect(ctx, c, methodHistory, historyRequest{from}, c.local.history, func(n v1.Node, list []v1.LoadPoint, err error) {
		at := v1.Place{Site: n.Site, Node: n.Node}
		if err != nil {
			silent = append(silent, v1.SilentNode{Place: at, Problem: err.Error()})
			return
		}
		points[at] = list
	})
	return points, silent
}

// collect sends a request to all nodes in parallel, and calls add for one response at a time. local responds for this node.
func collect[Req, Resp any](ctx context.Context, c *Collector, method string, request Req, local func(Req) Resp,
	add func(v1.Node, Resp, error)) {
	ctx, cancel := context.WithTimeout(ctx, collectTimeout)
	defer cancel()
	var mu sync.Mutex
	fanout.EachLimited(membership.FanOut, c.Nodes(), func(n v1.Node) {
		var response Resp
		var err error
		switch id := c.local.View.Identity(n.Site, n.Node); {
		case id == c.local.View.Self():
			response = local(request)
		case n.Outdated:
			err = c.local.View.CheckPeer(id)
		case !n.Alive:
			err = fmt.Errorf("dead by gossip since %s", n.Since.Format(time.RFC3339))
		default:
			response, err = rpc.Call[Req, Resp](ctx, c.client, id, method, request)
		}
		mu.Lock()
		defer mu.Unlock()
		add(n, response, err)
	})
}

func newDetail(s v1.Site) v1.SiteDetail {
	return v1.SiteDetail{Site: s, Members: []v1.NodeDetail{}, Views: []v1.SiteView{}}
}

// addMember adds the response of one of the site's nodes, or its error.
func addMember(d *v1.SiteDetail, n v1.Node, r statusResponse, err error, asked time.Time) {
	if err != nil {
		d.Members = append(d.Members, v1.NodeDetail{Node: n, Problem: err.Error()})
		return
	}
	n.Participants = r.Status.Seats // an overloaded node inflates the number in gossip
	d.Members = append(d.Members, v1.NodeDetail{Node: n, NodeStatus: r.Status, ClockOffsetSeconds: clockOffset(r.Status.Time, asked)})
	d.Conferences += r.Status.Conferences
	d.Calls += r.Status.Calls
	if d.Raft == nil || r.Raft.Term > d.Raft.Term || r.Raft.Term == d.Raft.Term && r.Raft.Commit > d.Raft.Commit {
		d.Raft = &r.Raft
	}
}

// clockOffset returns how far a time in a response is outside the request's round trip, in seconds.
func clockOffset(told, asked time.Time) float64 {
	if told.IsZero() { // a node of an earlier release
		return 0
	}
	return (min(told.Sub(asked), 0) + max(told.Sub(fault.Clock().Now()), 0)).Seconds()
}

func sortDetail(d *v1.SiteDetail) {
	slices.SortFunc(d.Members, func(a, b v1.NodeDetail) int { return cmp.Compare(a.Node.Node, b.Node.Node) })
	slices.SortFunc(d.Views, func(a, b v1.SiteView) int {
		return cmp.Or(cmp.Compare(a.From.Site, b.From.Site), cmp.Compare(a.From.Node, b.From.Node))
	})
}
