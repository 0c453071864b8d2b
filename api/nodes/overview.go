package nodes

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net/http"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/api/alarms"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

type overviewResource struct {
	nodes   backend.Nodes
	cluster backend.Cluster
	rewinds backend.Rewinds
	replay  backend.Replay
	now     func() time.Time
}

func registerOverviews(s *rest.Server) {
	h := overviewResource{nodes: s.Nodes, cluster: s.Cluster, rewinds: s.Rewinds, replay: s.Replay, now: s.Now}
	alarms.Rewinds{Store: s.Rewinds, Now: s.Now}.Register(s)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/cluster", ID: "get-cluster", Tag: "Cluster",
		Summary: "Show the cluster's status and alarms", Access: auth.Operator,
		Doc: "All nodes are queried; for one that times out after two seconds, only gossip data is shown."}, h.getOverview)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/cluster/load", ID: "get-load", Tag: "Cluster",
		Summary: "Show the load history", Access: auth.Operator,
		Doc: "Each node keeps its own history since startup, up to 8 hours."}, h.getLoad)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/nodes/{node}/draining", ID: "preview-drain-node", Tag: "Cluster",
		Summary: "Preview the drain of a node", Access: auth.Operator,
		Doc: "Based on the current calls; new ones can change the result.", Errors: []int{http.StatusNotFound}}, h.previewNode)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/sites/{site}/draining", ID: "preview-drain-site", Tag: "Cluster",
		Summary: "Preview the drain of a site", Access: auth.Operator,
		Doc: "Based on the current calls; new ones can change the result.", Errors: []int{http.StatusNotFound}}, h.previewSite)
}

func (h overviewResource) getOverview(ctx context.Context, _ *rest.Empty) (*rest.Reply[v1.Overview], error) {
	list := h.cluster.Overview(ctx)
	others := slices.Concat(alarms.Rewinds{Store: h.rewinds, Now: h.now}.Read(ctx, list), replayResource{h.replay}.alarms(),
		alarms.OfUpgrade(h.cluster.Older()))
	return &rest.Reply[v1.Overview]{Body: v1.Overview{Sites: list, Alarms: alarms.Of(list, others...)}}, nil
}

func (h overviewResource) getLoad(ctx context.Context, in *struct {
	Hours int `query:"hours" minimum:"1" maximum:"8" default:"8" doc:"Length of the history in hours"`
}) (*rest.Reply[v1.LoadHistory], error) {
	last := h.now().Unix() / 60
	first := last - int64(in.Hours)*60 + 1
	points, silent := h.cluster.History(ctx, first)
	return &rest.Reply[v1.LoadHistory]{Body: historyOf(points, silent, first, last)}, nil
}

// historyOf sums the load of each site's nodes.
func historyOf(points map[v1.Place][]v1.LoadPoint, silent []v1.SilentNode, first, last int64) v1.LoadHistory {
	h := v1.LoadHistory{From: time.Unix(first*60, 0).UTC(), Sites: []v1.SiteLoad{}, Silent: silent}
	for node, list := range points {
		i := slices.IndexFunc(h.Sites, func(l v1.SiteLoad) bool { return l.Site == node.Site })
		if i < 0 {
			n := last - first + 1
			i, h.Sites = len(h.Sites), append(h.Sites, v1.SiteLoad{Site: node.Site, Calls: make([]int, n), Participants: make([]int, n),
				Conferences: make([]int, n), Audio: make([]int, n)})
		}
		l := h.Sites[i]
		if n := len(list); n > 0 && list[n-1].Minute == last-1 { // the node has no sample for the current minute yet
			now := list[n-1]
			now.Minute = last
			list = append(slices.Clip(list), now)
		}
		for _, p := range list {
			if at := p.Minute - first; at >= 0 && p.Minute <= last {
				l.Calls[at] += p.Calls
				l.Participants[at] += p.Participants
				l.Conferences[at] += p.Conferences
				l.Audio[at] = max(l.Audio[at], p.Audio)
			}
		}
	}
	slices.SortFunc(h.Sites, func(a, b v1.SiteLoad) int { return cmp.Compare(a.Site, b.Site) })
	return h
}

func (h overviewResource) previewNode(ctx context.Context, in *struct {
	Node string `path:"node" maxLength:"63" doc:"Name"`
}) (*rest.Reply[v1.DrainPreview], error) {
	list := h.cluster.Overview(ctx)
	for _, d := range list {
		for _, n := range d.Members {
			if n.Node.Node == in.Node {
				return &rest.Reply[v1.DrainPreview]{Body: h.preview(ctx, list, func(p store.Place) bool {
					return p.Node == in.Node &&
						p.Site == d.Site.Site
				},
					d.Site.Site)}, nil
			}
		}
	}
	return nil, fmt.Errorf("node %q: %w", in.Node, store.ErrNotFound)
}

func (h overviewResource) previewSite(ctx context.Context, in *struct {
	Site string `path:"site" maxLength:"63" doc:"Name"`
	To   string `query:"to" maxLength:"63" doc:"Site that takes over its rooms. Default: its standby site, or the largest"`
}) (*rest.Reply[v1.DrainPreview], error) {
	list := h.cluster.Overview(ctx)
	if !slices.ContainsFunc(list, func(d v1.SiteDetail) bool { return d.Site.Site == in.Site }) {
		return nil, fmt.Errorf("site %q: %w", in.Site, store.ErrNotFound)
	}
	return &rest.Reply[v1.DrainPreview]{Body: h.preview(ctx, list, func(p store.Place) bool { return p.Site == in.Site },
		cmp.Or(in.To, standbyOf(list, in.Site)))}, nil
}

// standbyOf returns the site that takes over a draining site's rooms, or "".
func standbyOf(list []v1.SiteDetail, site string) (deputy string) {
	most, preferred := 0, ""
	for _, d := range list {
		if s := d.Standby(); d.Site.Site == site && s != nil {
			preferred = s.Site
		}
	}
	for _, d := range list {
		takes := 0
		for _, n := range d.Members {
			if n.Alive && !n.Draining && n.Role != "edge" {
				takes++
			}
		}
		if d.Site.Site == preferred && takes > 0 {
			takes = math.MaxInt
		}
		if d.Site.Site != site && d.Drain == nil && d.Verdict != "down" && takes > most {
			deputy, most = d.Site.Site, takes
		}
	}
	return deputy
}

// maxUnmovable bounds the list of conferences that no node can take.
const maxUnmovable = 100

// preview predicts where in a site the conferences of some nodes would move.
func (h overviewResource) preview(ctx context.Context, list []v1.SiteDetail, leaves func(store.Place) bool, to string) v1.DrainPreview {
	v := v1.DrainPreview{Moves: []v1.DrainMove{}, Stays: []v1.DrainStay{}}
	var others []sites.Node
	for _, d := range list {
		for _, n := range d.Members {
			at := store.Place{Site: n.Site, Node: n.Node.Node}
			if leaves(at) {
				v.Calls += n.Calls
				continue
			}
			others = append(others,
				sites.Node{Place: at, Alive: n.Alive, Draining: n.Draining, Hosts: n.Role != "edge", Seats: n.Participants, Capacity: n.Capacity})
		}
	}
	running, silent := h.nodes.Running(ctx, conference.Query{})
	for _, n := range silent {
		if leaves(n.Node) {
			v.Silent = append(v.Silent, v1.SilentNode{Place: rest.PlaceView(n.Node), Problem: n.Why})
		}
	}
	running = slices.DeleteFunc(running, func(r conference.Running) bool { return !leaves(r.Row.Focus) })
	moving := make([]sites.Moving, len(running))
	for i, r := range running {
		moving[i] = sites.Moving{Room: r.Row.RoomID, Seats: r.Seats}
	}
	for i, at := range sites.Preview(others, to, moving) {
		r := running[i]
		why := ""
		switch {
		case r.Row.Kind == store.KindLocal && r.Row.Focus.Site != to:
			why = "it is a local conference, cut off from its home site"
		case at == (store.Place{}):
			why = "no other node has capacity for it"
		}
		if why != "" {
			v.Stays = append(v.Stays, v1.DrainStay{Room: r.Row.RoomName, Participants: r.Seats, Why: why})
			continue
		}
		m := slices.IndexFunc(v.Moves, func(m v1.DrainMove) bool { return m.To == rest.PlaceView(at) })
		if m < 0 {
			m, v.Moves = len(v.Moves), append(v.Moves, v1.DrainMove{To: rest.PlaceView(at)})
		}
		v.Moves[m].Conferences++
		v.Moves[m].Participants += r.Seats
	}
	slices.SortFunc(v.Moves, func(a, b v1.DrainMove) int {
		return cmp.Or(b.Participants-a.Participants, cmp.Compare(a.To.Node, b.To.Node))
	})
	slices.SortStableFunc(v.Stays, func(a, b v1.DrainStay) int { return b.Participants - a.Participants })
	v.Stays = v.Stays[:min(len(v.Stays), maxUnmovable)]
	return v
}
