package ondemand

import (
	"context"
	"slices"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/store"
)

const (
	methodApply = "captures.apply"
	methodRead  = "captures.read"
)

// node is a Recorder, here or elsewhere.
type node interface {
	place() store.Place
	// apply carries out a command, and returns the node's parts of all captures. It is idempotent.
	apply(context.Context, command) ([]part, error)
	read(context.Context, cursor) (page, error)
}

// command has at most one field set. The zero value changes nothing.
type command struct {
	Start  *Spec `json:"start,omitempty"`
	Stop   ID    `json:"stop,omitempty"`
	Remove ID    `json:"remove,omitempty"`
}

type cursor struct {
	Capture ID  `json:"capture"`
	After   int `json:"after"` // a message's Seq
}

type page struct {
	Messages []message `json:"messages"`
	More     bool      `json:"more"`
}

// Cluster connects a Coordinator to the other nodes.
type Cluster struct {
	View      *membership.View
	Reachable func() []certs.Identity
	Client    *rpc.Client
	Server    *rpc.Server
}

// Join extends captures to a cluster. Call it before the cluster's server runs.
func (c *Coordinator) Join(cluster Cluster) {
	c.others = cluster.others
	rpc.Handle(cluster.Server, methodApply, func(ctx context.Context, _ certs.Identity, k command) ([]part, error) {
		return c.Recorder.apply(ctx, k)
	})
	rpc.Handle(cluster.Server, methodRead, func(ctx context.Context, _ certs.Identity, at cursor) (page, error) {
		return c.Recorder.read(ctx, at)
	})
}

func (c Cluster) others() (nodes []node) {
	reachable := c.Reachable()
	for _, m := range c.View.Members() {
		if id := c.View.Identity(m.Site, m.Node); !m.Left && id != c.View.Self() {
			nodes = append(nodes, remote{c.Client, id, slices.Contains(reachable, id)})
		}
	}
	return nodes
}

type remote struct {
	client    *rpc.Client
	id        certs.Identity
	reachable bool
}

func (r remote) place() store.Place { return store.Place{Site: r.id.Site, Node: r.id.Node} }

func (r remote) apply(ctx context.Context, k command) ([]part, error) {
	if !r.reachable {
		return nil, rpc.ErrUnreachable
	}
	return rpc.Ask[command, []part](ctx, r.client, r.id, methodApply, k)
}

func (r remote) read(ctx context.Context, at cursor) (page, error) {
	return rpc.Ask[cursor, page](ctx, r.client, r.id, methodRead, at)
}
