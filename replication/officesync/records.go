package officesync

import (
	"cmp"
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/replication/feed"
	"github.com/conclave-voice/conclave/replication/officestate"
)

const methodState = "office.state"

const (
	// linkLifetime is how long a node follows another one after that has last chosen to poll it.
	linkLifetime = pollTimeout + 2*retryPause
	// recentChanges are read first on a new link. They include those that the failure of the link before has held up.
	recentChanges = 10_000
)

// stateRequest polls for records.
type stateRequest struct {
	feed.Cursor
	Reader uint64 `json:"Reader,omitzero"` // the id of the sender's run
	// Reverse is set if the sender polls only because the receiver does.
	Reverse bool `json:"Reverse,omitzero"`
}

// stateResponse is its answer.
type stateResponse struct {
	feed.Page[officestate.Record]
	Writer uint64 `json:"Writer,omitzero"` // the id of the sender's run
	// Isolated is set if the sender reaches no other site.
	Isolated bool `json:"Isolated,omitzero"`
}

// records replicates the office state.
type records struct {
	Config
	id uint64 // of this run

	mu       sync.Mutex
	chosen   []certs.Identity
	readers  map[certs.Identity]time.Time // the nodes that have chosen this one, with their last polls
	health   map[certs.Identity]health
	isolated bool
}

func newRecords(c Config) *records {
	r := &records{Config: c, id: rand.Uint64() | 1, readers: map[certs.Identity]time.Time{}, health: map[certs.Identity]health{}}
	rpc.Handle(c.Server, methodState, r.serve)
	return r
}

func (r *records) serve(ctx context.Context, peer certs.Identity, q stateRequest) (stateResponse, error) {
	if !q.Reverse {
		r.mu.Lock()
		r.readers[peer] = r.Clock.Now()
		r.mu.Unlock()
	}
	page := r.State.Changes(ctx, q.Cursor, peer.Site == r.View.Self().Site)
	page.Items = slices.DeleteFunc(page.Items, func(record officestate.Record) bool { return record.Source == q.Reader })
	r.mu.Lock()
	defer r.mu.Unlock()
	return stateResponse{Page: page, Writer: r.id, Isolated: r.isolated}, nil
}

// plan returns the nodes to follow.
func (r *records) plan() map[certs.Identity]bool {
	byAge := r.nodesByAge()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.chosen = chooseLinks(r.View.Self(), byAge, r.health)
	maps.DeleteFunc(r.readers, func(_ certs.Identity, polled time.Time) bool { return r.Clock.Since(polled) > linkLifetime })
	nodes, remote := map[certs.Identity]bool{}, map[health]bool{}
	for _, node := range slices.AppendSeq(slices.Clone(r.chosen), maps.Keys(r.readers)) {
		nodes[node] = true
		if node.Site != r.View.Self().Site {
			remote[r.health[node]] = true
		}
	}
	// Gossip soon reports the nodes as dead that this one cannot reach, and then there is none left to try.
	alone := !slices.ContainsFunc(byAge, func(node certs.Identity) bool { return node.Site != r.View.Self().Site })
	r.isolated = alone || remote[failing] && !remote[working] && !remote[isolated]
	maps.DeleteFunc(r.health, func(node certs.Identity, _ health) bool { return !nodes[node] })
	return nodes
}

// nodesByAge lists the live nodes, the oldest first. An incarnation is the time at which a node has started.
func (r *records) nodesByAge() (nodes []certs.Identity) {
	live := r.View.Live()
	slices.SortStableFunc(live, func(a, b gossip.Member) int { return cmp.Compare(a.Incarnation, b.Incarnation) })
	for _, m := range live {
		nodes = append(nodes, r.View.Identity(m.Site, m.Node))
	}
	return nodes
}

// follow reads a node's records until ctx is done. Millions of them take minutes, so a second goroutine reads the older ones, and new
// changes do not wait for them.
func (r *records) follow(ctx context.Context, node certs.Identity) {
	stopBackfill := func() {}
	defer func() { stopBackfill() }()
	for after := (feed.Cursor{}); ctx.Err() == nil; {
		page := r.read(ctx, node, after)
		if after = page.Next; page.Restart && after.Position+recentChanges < after.Began {
			recent := after.Began - recentChanges
			stopBackfill()
			stopBackfill = start(ctx, func(ctx context.Context) { r.backfill(ctx, node, page.Next, recent) })
			after.Position = recent
		}
	}
}

// backfill reads up to a position, or until the node has restarted.
func (r *records) backfill(ctx context.Context, node certs.Identity, after feed.Cursor, until uint64) {
	for log := after.Log; ctx.Err() == nil && after.Log == log && after.Position < until; {
		after = r.read(ctx, node, after).Next
	}
}

// read polls once, and pauses. After a failure the page is empty, and has the same cursor.
func (r *records) read(ctx context.Context, node certs.Identity, after feed.Cursor) feed.Page[officestate.Record] {
	r.mu.Lock()
	request := stateRequest{Cursor: after, Reader: r.id, Reverse: !slices.Contains(r.chosen, node)}
	r.mu.Unlock()
	response, err := poll[stateRequest, stateResponse](ctx, r.Config, node, methodState, request)
	page, result := response.Page, working
	if err != nil {
		page, result = feed.Page[officestate.Record]{Next: after}, failing
	} else if response.Isolated {
		result = isolated
	}
	if ctx.Err() == nil {
		r.mu.Lock()
		r.health[node] = result
		r.mu.Unlock()
	}
	for i := range page.Items {
		page.Items[i].Source = response.Writer
	}
	r.State.Learn(page.Items)
	pace(ctx, r.Config, after, page, err)
	return page
}
