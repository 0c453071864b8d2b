package coherence

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/store"
)

const (
	// announceTimeout is above any round trip between sites.
	announceTimeout = time.Second
	// collectTimeout allows for that, and for two deliveries of a journal to a database 300 ms away.
	collectTimeout = 2 * time.Second

	methodAnnounce = "coherence.announce"
	methodCollect  = "coherence.collect"
)

// Store is the database. sqlstore.Store has the contracts.
type Store interface {
	OwnEdits() uint64
	OwnEditsSince(count uint64) []store.Edit
	Learn([]store.Edit)
	RunningNodes(ctx context.Context) ([]string, error)
}

// Cluster reaches the other nodes.
type Cluster struct {
	View   *membership.View
	Client *rpc.Client
	Server *rpc.Server
	// Reachable lists the other nodes that are worth an RPC.
	Reachable func() []certs.Identity
}

// Coordinator is one node's side. Set its fields, call Join on a node of a cluster, and call Survey regularly. It is then safe for
// concurrent use.
type Coordinator struct {
	Node  string
	Store Store
	// Flush returns when the database has what this node's calls have recorded so far, or cannot get it now.
	Flush  func(context.Context)
	Logger hclog.Logger

	cluster   *Cluster      // nil on a standalone node
	exclusive atomic.Bool   // no node outside the cluster uses the database
	announced atomic.Uint64 // Store.OwnEdits up to which Announce has told all
	overdue   overdue
}

// Join serves the other nodes. Call it before the RPC server runs.
func (c *Coordinator) Join(cluster Cluster) {
	c.cluster, c.overdue.until = &cluster, map[certs.Identity]time.Time{}
	rpc.Receive(cluster.Server, methodAnnounce, func(_ context.Context, _ certs.Identity, edits []store.Edit) error {
		c.Store.Learn(edits)
		return nil
	})
	rpc.Receive(cluster.Server, methodCollect, func(ctx context.Context, _ certs.Identity, _ struct{}) error {
		ctx, cancel := context.WithTimeout(ctx, collectTimeout)
		defer cancel()
		c.Flush(ctx)
		return nil
	})
}

// Survey finds out which nodes use the database. If that fails, the last result stands.
func (c *Coordinator) Survey(ctx context.Context) error {
	running, err := c.Store.RunningNodes(ctx)
	if err != nil {
		return err
	}
	var members []gossip.Member
	if c.cluster != nil {
		members = c.cluster.View.Reported()
	}
	c.exclusive.Store(!slices.ContainsFunc(running, func(node string) bool {
		return node != c.Node && !slices.ContainsFunc(members, func(m gossip.Member) bool { return m.Node == node })
	}))
	return nil
}

// Informed reports whether all nodes that use the database announce their changes to this one.
func (c *Coordinator) Informed() bool { return c.exclusive.Load() }

// Watch is called before a write. The function that it returns announces the changes that this node has made since.
func (c *Coordinator) Watch() (announce func(context.Context)) {
	before := c.Store.OwnEdits()
	return func(ctx context.Context) { c.announce(ctx, max(before, c.announced.Load()))() }
}

// Announce begins to announce this node's changes, for a write that has something else to wait for before it is acknowledged.
func (c *Coordinator) Announce(ctx context.Context) (wait func()) {
	from, until := c.announced.Load(), c.Store.OwnEdits()
	told := c.announce(ctx, from)
	return func() {
		told()
		c.announced.CompareAndSwap(from, until) // if another write was quicker, these are announced twice
	}
}

func (c *Coordinator) announce(ctx context.Context, since uint64) (wait func()) {
	edits := c.Store.OwnEditsSince(since)
	if len(edits) == 0 {
		return func() {}
	}
	// The rows have changed, even if the client has gone.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), announceTimeout)
	asked := c.forAll(func(node certs.Identity) { _ = ask(ctx, c, node, methodAnnounce, edits) })
	return func() {
		defer cancel()
		asked()
	}
}

// Collect waits until the database has what the calls of all reachable nodes have recorded so far.
func (c *Coordinator) Collect(ctx context.Context) {
	wait := c.forAll(func(node certs.Identity) {
		asked := time.Now()
		ctx, cancel := context.WithTimeout(ctx, c.overdue.timeout(node, asked))
		defer cancel()
		err := ask(ctx, c, node, methodCollect, struct{}{})
		c.overdue.note(node, asked, time.Now(), err)
	})
	defer wait()
	own, cancel := context.WithTimeout(ctx, collectTimeout)
	defer cancel()
	c.Flush(own)
}

// forAll runs do for all reachable nodes at once.
func (c *Coordinator) forAll(do func(certs.Identity)) (wait func()) {
	if c.cluster == nil {
		return func() {}
	}
	return fanout.Start(c.cluster.Reachable(), do)
}

// ask logs its error.
func ask[Request any](ctx context.Context, c *Coordinator, node certs.Identity, method string, request Request) error {
	_, err := rpc.Ask[Request, struct{}](ctx, c.cluster.Client, node, method, request)
	if err != nil {
		c.Logger.Debug("answering without a node", "node", node.Node, "method", method, "error", err)
	}
	return err
}
