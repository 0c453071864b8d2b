package nodes

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/sites/admin"
)

type clusterResource struct {
	losses  backend.Losses
	cluster backend.Cluster
}

func registerCluster(s *rest.Server) {
	h := clusterResource{losses: s.Losses, cluster: s.Cluster}
	registerOverviews(s)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/nodes", ID: "list-nodes", Tag: "Cluster",
		Summary: "List the nodes", Doc: "As seen by the node that serves the request.", Access: auth.Operator}, h.listNodes)
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: "/nodes/{node}/draining", ID: "drain-node", Tag: "Cluster",
		Summary: "Drain a node, or return it to service", Access: auth.Operator, Status: http.StatusNoContent,
		Doc: "A draining node rejects new calls with 503, moves its conferences to other nodes of its site, and keeps its existing calls. " +
			"The state survives restarts.", Errors: []int{http.StatusNotFound}}, h.drainNode)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/nodes/{node}", ID: "remove-node", Tag: "Cluster",
		Summary: "Remove a permanently lost node", Access: auth.Operator,
		Doc: "The node must have been silent for two minutes. It loses its Raft vote, the other nodes forget it, and its open stays are " +
			"charged as by settle-lost-node. " +
			"If it returns, it only delivers its records, and takes no calls until drain-node returns it to service. " +
			"The operation is idempotent.",
		Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.removeNode)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/sites", ID: "list-sites", Tag: "Cluster",
		Summary: "List the sites", Doc: "With the reachability of each, as seen by the node that serves the request.", Access: auth.Operator},
		h.listSites)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/sites/{site}", ID: "get-site", Tag: "Cluster",
		Summary: "Show a site",
		Doc: "Shows its nodes and their load, its Raft group, drain progress, and its reachability from each node of the other sites. " +
			"All nodes are queried; for one that times out after two seconds, only gossip data is shown.", Access: auth.Operator,
		Errors: []int{http.StatusNotFound}}, h.getSite)
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: "/sites/{site}/draining", ID: "drain-site", Tag: "Cluster",
		Summary: "Drain a site, or return it to service", Access: auth.Operator, Status: http.StatusNoContent,
		Doc: "All nodes of a draining site reject new calls with 503. Another site takes over its rooms: " +
			"each conference moves there with all its participants. Calls that entered through the site continue. The state survives restarts.",
		Errors: []int{http.StatusNotFound}}, h.drainSite)
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: "/sites/{site}/verdict", ID: "force-site", Tag: "Cluster",
		Summary: "Force a site up or down", Access: auth.Operator, Status: http.StatusNoContent,
		Doc:    "Applies to all nodes in the site of the node that serves the request, until the mode is auto again.",
		Errors: []int{http.StatusNotFound}}, h.forceSite)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/cluster/rotate-keys", ID: "rotate-keys", Tag: "Cluster",
		Summary: "Rotate the cluster's shared keys",
		Doc: "Rotates the keys for gossip and forwarded calls without downtime. Each node stores them in its data directory. " +
			"If a step fails before all nodes have the new keys, the old ones stay in force; " +
			"after a later failure, repeat the request to finish. A stopped node gets the keys when it returns.", Access: auth.Operator,
		Errors: []int{http.StatusConflict}}, h.rotateKeys)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/cluster/trust", ID: "get-trust", Tag: "Cluster",
		Summary: "List revoked nodes", Doc: "Also shows when the shared keys were created.", Access: auth.Operator}, h.getTrust)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/cluster/revoke", ID: "revoke-nodes", Tag: "Cluster",
		Summary: "Distribute certificate revocation lists",
		Doc: "Sign the lists with conclave cluster revoke, where the cluster's CA is. " +
			"All live nodes receive them, and then new shared keys that revoked nodes do not get. " +
			"Send the request to a node that is not revoked.",
		Access: auth.Operator, Errors: []int{http.StatusConflict}}, h.revokeNodes)
}

func (h clusterResource) rotateKeys(ctx context.Context, _ *rest.Empty) (*rest.Reply[v1.KeysRotated], error) {
	n, err := h.cluster.RotateKeys(ctx)
	return &rest.Reply[v1.KeysRotated]{Body: v1.KeysRotated{Nodes: n}}, err
}

func (h clusterResource) getTrust(context.Context, *rest.Empty) (*rest.Reply[v1.Trust], error) {
	return &rest.Reply[v1.Trust]{Body: h.cluster.Trust()}, nil
}

func (h clusterResource) revokeNodes(ctx context.Context, in *struct{ Body v1.Revoking }) (*rest.Reply[v1.Revoked], error) {
	done, err := h.cluster.Revoke(ctx, in.Body.Lists)
	return &rest.Reply[v1.Revoked]{Body: done}, err
}

func (h clusterResource) listNodes(context.Context, *rest.Empty) (*rest.Reply[[]v1.Node], error) {
	return &rest.Reply[[]v1.Node]{Body: h.cluster.Nodes()}, nil
}

func (h clusterResource) listSites(context.Context, *rest.Empty) (*rest.Reply[[]v1.Site], error) {
	return &rest.Reply[[]v1.Site]{Body: h.cluster.Sites()}, nil
}

func (h clusterResource) getSite(ctx context.Context, in *struct {
	Site string `path:"site" maxLength:"63" doc:"Name"`
}) (*rest.Reply[v1.SiteDetail], error) {
	d, err := h.cluster.Site(ctx, in.Site)
	return &rest.Reply[v1.SiteDetail]{Body: d}, err
}

func (h clusterResource) drainNode(ctx context.Context, in *struct {
	Node string `path:"node" maxLength:"63" doc:"Name"`
	Body v1.Draining
}) (*rest.Empty, error) {
	return nil, h.cluster.Drain(ctx, in.Node, in.Body.Draining)
}

func (h clusterResource) removeNode(ctx context.Context, in *struct {
	Node string `path:"node" maxLength:"63" doc:"Name"`
}) (*rest.Reply[v1.RemovedNode], error) {
	run, err := h.losses.Silent(ctx, in.Node)
	if slices.ContainsFunc(h.cluster.Nodes(), func(n v1.Node) bool { return n.Alive && n.Site == run.Site && n.Node == run.Node }) {
		return nil, admin.StillRunning(in.Node)
	}
	if err != nil {
		return nil, fmt.Errorf("remove node %s: %w", in.Node, err)
	}
	if err := h.cluster.Remove(ctx, run.Place); err != nil {
		return nil, err
	}
	n, err := h.losses.Settle(ctx, in.Node)
	return &rest.Reply[v1.RemovedNode]{Body: v1.RemovedNode{Site: run.Site, Stays: n}}, err
}

func (h clusterResource) drainSite(ctx context.Context, in *struct {
	Site string `path:"site" maxLength:"63" doc:"Name"`
	Body v1.SiteDraining
}) (*rest.Empty, error) {
	return nil, h.cluster.DrainSite(ctx, in.Site, in.Body)
}

func (h clusterResource) forceSite(ctx context.Context, in *struct {
	Site string `path:"site" maxLength:"63" doc:"Name"`
	Body v1.Verdict
}) (*rest.Empty, error) {
	return nil, h.cluster.Force(ctx, in.Site, in.Body.Mode)
}
