package api

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/sites/admin"
)

type clusterResource struct {
	losses  Losses
	cluster Cluster
}

func registerCluster(s *server) {
	h := clusterResource{losses: s.Losses, cluster: s.Cluster}
	registerOverviews(s)
	register(s, endpoint{method: http.MethodGet, path: "/nodes", id: "list-nodes", tag: "Cluster",
		summary: "List the nodes", doc: "As seen by the node that serves the request.", access: auth.Operator}, h.listNodes)
	register(s, endpoint{method: http.MethodPut, path: "/nodes/{node}/draining", id: "drain-node", tag: "Cluster",
		summary: "Drain a node, or return it to service", access: auth.Operator, status: http.StatusNoContent,
		doc: "A draining node rejects new calls with 503, moves its conferences to other nodes of its site, and keeps its existing calls. " +
			"The state survives restarts.", errors: []int{http.StatusNotFound}}, h.drainNode)
	register(s, endpoint{method: http.MethodDelete, path: "/nodes/{node}", id: "remove-node", tag: "Cluster",
		summary: "Remove a permanently lost node", access: auth.Operator,
		doc: "The node must have been silent for two minutes. It loses its Raft vote, the other nodes forget it, and its open stays are " +
			"charged as by settle-lost-node. " +
			"If it returns, it only delivers its records, and takes no calls until drain-node returns it to service. " +
			"The operation is idempotent.",
		errors: []int{http.StatusNotFound, http.StatusConflict}}, h.removeNode)
	register(s, endpoint{method: http.MethodGet, path: "/sites", id: "list-sites", tag: "Cluster",
		summary: "List the sites", doc: "With the reachability of each, as seen by the node that serves the request.", access: auth.Operator},
		h.listSites)
	register(s, endpoint{method: http.MethodGet, path: "/sites/{site}", id: "get-site", tag: "Cluster",
		summary: "Show a site",
		doc: "Shows its nodes and their load, its Raft group, drain progress, and its reachability from each node of the other sites. " +
			"All nodes are queried; for one that times out after two seconds, only gossip data is shown.", access: auth.Operator,
		errors: []int{http.StatusNotFound}}, h.getSite)
	register(s, endpoint{method: http.MethodPut, path: "/sites/{site}/draining", id: "drain-site", tag: "Cluster",
		summary: "Drain a site, or return it to service", access: auth.Operator, status: http.StatusNoContent,
		doc: "All nodes of a draining site reject new calls with 503. Another site takes over its rooms: " +
			"each conference moves there with all its participants. Calls that entered through the site continue. The state survives restarts.",
		errors: []int{http.StatusNotFound}}, h.drainSite)
	register(s, endpoint{method: http.MethodPut, path: "/sites/{site}/verdict", id: "force-site", tag: "Cluster",
		summary: "Force a site up or down", access: auth.Operator, status: http.StatusNoContent,
		doc:    "Applies to all nodes in the site of the node that serves the request, until the mode is auto again.",
		errors: []int{http.StatusNotFound}}, h.forceSite)
	register(s, endpoint{method: http.MethodPost, path: "/cluster/rotate-keys", id: "rotate-keys", tag: "Cluster",
		summary: "Rotate the cluster's shared keys",
		doc: "Rotates the keys for gossip and forwarded calls without downtime. Each node stores them in its data directory. " +
			"If a step fails before all nodes have the new keys, the old ones stay in force; " +
			"after a later failure, repeat the request to finish. A stopped node gets the keys when it returns.", access: auth.Operator,
		errors: []int{http.StatusConflict}}, h.rotateKeys)
	register(s, endpoint{method: http.MethodGet, path: "/cluster/trust", id: "get-trust", tag: "Cluster",
		summary: "List revoked nodes", doc: "Also shows when the shared keys were created.", access: auth.Operator}, h.getTrust)
	register(s, endpoint{method: http.MethodPost, path: "/cluster/revoke", id: "revoke-nodes", tag: "Cluster",
		summary: "Distribute certificate revocation lists",
		doc: "Sign the lists with conclave cluster revoke, where the cluster's CA is. " +
			"All live nodes receive them, and then new shared keys that revoked nodes do not get. " +
			"Send the request to a node that is not revoked.",
		access: auth.Operator, errors: []int{http.StatusConflict}}, h.revokeNodes)
}

func (h clusterResource) rotateKeys(ctx context.Context, _ *empty) (*reply[v1.KeysRotated], error) {
	n, err := h.cluster.RotateKeys(ctx)
	return &reply[v1.KeysRotated]{v1.KeysRotated{Nodes: n}}, err
}

func (h clusterResource) getTrust(context.Context, *empty) (*reply[v1.Trust], error) {
	return &reply[v1.Trust]{h.cluster.Trust()}, nil
}

func (h clusterResource) revokeNodes(ctx context.Context, in *struct{ Body v1.Revoking }) (*reply[v1.Revoked], error) {
	done, err := h.cluster.Revoke(ctx, in.Body.Lists)
	return &reply[v1.Revoked]{done}, err
}

func (h clusterResource) listNodes(context.Context, *empty) (*reply[[]v1.Node], error) {
	return &reply[[]v1.Node]{h.cluster.Nodes()}, nil
}

func (h clusterResource) listSites(context.Context, *empty) (*reply[[]v1.Site], error) {
	return &reply[[]v1.Site]{h.cluster.Sites()}, nil
}

func (h clusterResource) getSite(ctx context.Context, in *struct {
	Site string `path:"site" maxLength:"63" doc:"Name"`
}) (*reply[v1.SiteDetail], error) {
	d, err := h.cluster.Site(ctx, in.Site)
	return &reply[v1.SiteDetail]{d}, err
}

func (h clusterResource) drainNode(ctx context.Context, in *struct {
	Node string `path:"node" maxLength:"63" doc:"Name"`
	Body v1.Draining
}) (*empty, error) {
	return nil, h.cluster.Drain(ctx, in.Node, in.Body.Draining)
}

func (h clusterResource) removeNode(ctx context.Context, in *struct {
	Node string `path:"node" maxLength:"63" doc:"Name"`
}) (*reply[v1.RemovedNode], error) {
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
	return &reply[v1.RemovedNode]{v1.RemovedNode{Site: run.Site, Stays: n}}, err
}

func (h clusterResource) drainSite(ctx context.Context, in *struct {
	Site string `path:"site" maxLength:"63" doc:"Name"`
	Body v1.SiteDraining
}) (*empty, error) {
	return nil, h.cluster.DrainSite(ctx, in.Site, in.Body)
}

func (h clusterResource) forceSite(ctx context.Context, in *struct {
	Site string `path:"site" maxLength:"63" doc:"Name"`
	Body v1.Verdict
}) (*empty, error) {
	return nil, h.cluster.Force(ctx, in.Site, in.Body.Mode)
}
