package officesync

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/gossip"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/rendezvous"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/replication/feed"
	"github.com/conclave-voice/conclave/store"
)

const (
	methodActivity = "office.activity"
	methodRelay    = "office.relay"
)

// relayTimeout is how long no relay may cover a node before it is followed directly. A new relay usually takes over sooner.
const relayTimeout = 2500 * time.Millisecond

type relayRequest struct {
	Site  string      `json:"Site"`
	After feed.Cursor `json:"After"`
}

// dialogFeed is the dialogs of a node, or those that it relays from a site.
type dialogFeed struct {
	node certs.Identity
	site string // empty for its own
}

// dialogs replicates the activity boards.
type dialogs struct {
	Config

	mu      sync.Mutex
	covered map[certs.Identity]time.Time // when a relay has last covered each node of another site, or when that node has appeared
}

func newDialogs(c Config) *dialogs {
	rpc.Handle(c.Server, methodActivity, func(ctx context.Context, _ certs.Identity, after feed.Cursor) (feed.Page[activity.Dialog], error) {
		return c.Board.Changes(ctx, after), nil
	})
	rpc.Handle(c.Server, methodRelay, func(ctx context.Context, _ certs.Identity, r relayRequest) (activity.RelayPage, error) {
		if !slices.ContainsFunc(c.View.Reported(), func(m gossip.Member) bool { return m.Site == r.Site }) {
			return activity.RelayPage{}, fmt.Errorf("relay the dialogs of site %.64q: %w", r.Site, store.ErrNotFound)
		}
		return c.Board.Relay(ctx, r.Site, r.After), nil
	})
	return &dialogs{Config: c, covered: map[certs.Identity]time.Time{}}
}

// plan drops the dialogs of silent nodes, and returns the feeds to follow.
func (d *dialogs) plan() map[dialogFeed]bool {
	d.Board.Expire()
	self, now := d.View.Self(), d.Clock.Now()
	local, sites := append(d.View.SitePeers(), self), map[string][]certs.Identity{}
	for _, node := range d.View.Peers() {
		sites[node.Site] = append(sites[node.Site], node)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	feeds, before := map[dialogFeed]bool{}, d.covered
	d.covered = make(map[certs.Identity]time.Time, len(before))
	for site, nodes := range sites {
		relay := relayOf(site, local)
		direct := site == self.Site || relay == self
		if !direct {
			feeds[dialogFeed{relay, site}] = true
		}
		for _, node := range nodes {
			d.covered[node] = before[node]
			if direct || before[node].IsZero() {
				d.covered[node] = now
			}
			if direct || now.Sub(d.covered[node]) > relayTimeout {
				feeds[dialogFeed{node: node}] = true
			}
		}
	}
	return feeds
}

// relayOf selects the relay for a site by rendezvous hashing, so that a node which comes or goes changes few relays.
func relayOf(site string, local []certs.Identity) (relay certs.Identity) {
	var best uint64
	for _, node := range local {
		if score := rendezvous.ScoreSHA(site + "/" + node.Node); score > best {
			relay, best = node, score
		}
	}
	return relay
}

func (d *dialogs) follow(ctx context.Context, f dialogFeed) {
	read := d.readNode
	if f.site != "" {
		read = d.readRelay
	}
	for after := (feed.Cursor{}); ctx.Err() == nil; {
		page, applied, err := read(ctx, f, after)
		pace(ctx, d.Config, after, page, err)
		switch {
		case applied:
			after = page.Next
		case err == nil:
			after = feed.Cursor{}
		}
	}
}

func (d *dialogs) readNode(ctx context.Context, f dialogFeed, after feed.Cursor) (_ feed.Page[activity.Dialog], applied bool, _ error) {
	page, err := poll[feed.Cursor, feed.Page[activity.Dialog]](ctx, d.Config, f.node, methodActivity, after)
	return page, err == nil && d.Board.Learn(store.Place{Site: f.node.Site, Node: f.node.Node}, page), err
}

func (d *dialogs) readRelay(ctx context.Context, f dialogFeed, after feed.Cursor) (_ feed.Page[activity.Dialog], applied bool, _ error) {
	page, err := poll[relayRequest, activity.RelayPage](ctx, d.Config, f.node, methodRelay, relayRequest{f.site, after})
	if err != nil {
		return page.Page, false, err
	}
	d.mu.Lock()
	for name := range page.Silence {
		d.covered[d.View.Identity(f.site, name)] = d.Clock.Now()
	}
	d.mu.Unlock()
	return page.Page, d.Board.LearnRelayed(f.site, page), nil
}
