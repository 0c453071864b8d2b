package activity

import (
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/replication/feed"
	"github.com/conclave-voice/conclave/store"
)

// maxSilence is how long a relay offers the dialogs of a node that does not answer it. The rest of the Lease is for its readers to try
// that node themselves.
const maxSilence = 3 * feed.Wait

// RelayPage has the changes at the nodes of one site. Its JSON is the format between nodes.
type RelayPage struct {
	feed.Page[Dialog]
	// Silence has the nodes that the relay covers, by name, with the time since it has heard from each.
	Silence map[string]time.Duration `json:"Silence"`
}

// report is one node's report of a call.
type report struct {
	node store.Place
	call store.CallID
}

// Relay is Changes for the nodes of another site that this one follows directly. officesync/dialogs.go serves and polls it.
func (b *Board) Relay(ctx context.Context, site string, after feed.Cursor) RelayPage {
	reports := b.relayLog(site).Next(ctx, after, dialogsPerPage)
	b.mu.RLock()
	defer b.mu.RUnlock()
	page := RelayPage{Silence: map[string]time.Duration{}}
	for node, s := range b.nodes {
		if node.Site == site && s.route == direct && s.stale == nil && b.clock.Since(s.heard) < maxSilence {
			page.Silence[node.Node] = b.clock.Since(s.heard)
		}
	}
	page.Page = feed.Map(reports, func(r report) (Dialog, bool) {
		if _, covered := page.Silence[r.node.Node]; !covered {
			return Dialog{}, false
		}
		d := b.nodes[r.node].dialogs[r.call]
		d.Node, d.Call = r.node, r.call
		return d, true
	})
	return page
}

func (b *Board) relayLog(site string) *feed.Log[report] {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.relays[site] == nil {
		b.relays[site] = feed.NewLog[report](b.clock)
		for node, s := range b.nodes {
			if node.Site != site {
				continue
			}
			for id := range s.dialogs {
				b.relays[site].Touch(report{node, id})
			}
		}
	}
	return b.relays[site]
}

// LearnRelayed applies a page of another node's Relay. It returns false if the page covers a node whose earlier changes have not all
// come this way, or is out of date; the relay must then be followed from the beginning.
func (b *Board) LearnRelayed(site string, page RelayPage) (applied bool) {
	b.change(func(c *changes) {
		for node, s := range b.nodes {
			if _, covered := page.Silence[node.Node]; node.Site == site && !covered && s.route == viaRelay {
				s.route = interrupted
			}
		}
		applied = true
		for name, silence := range page.Silence {
			node := store.Place{Site: site, Node: name}
			if !page.Restart && (b.nodes[node] == nil || b.nodes[node].route != viaRelay) {
				applied = false
				continue
			}
			// A relay that has stalled would take back what another has reported since.
			if s := b.nodes[node]; page.Restart && s != nil && silence > feed.Wait && b.clock.Since(s.heard) < silence {
				applied = false
				continue
			}
			s, part := b.sourceOf(node), page.Page
			s.heard, s.route = b.clock.Now().Add(-silence), viaRelay
			part.Items = slices.DeleteFunc(slices.Clone(page.Items), func(d Dialog) bool { return d.Node != node })
			b.apply(node, part, c)
		}
	})
	return applied
}
