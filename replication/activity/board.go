package activity

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/replication/feed"
	"github.com/conclave-voice/conclave/store"
)

// Lease is how long the dialogs of a silent node are kept. It is longer than a failover takes, so that lamps do not flicker.
const Lease = 10 * time.Second

// handoverOverlap is how long two nodes report a call that has moved.
const handoverOverlap = 500 * time.Millisecond

// dialogsPerPage and maxText keep a page within the size limit of an RPC, whatever phones send.
const dialogsPerPage, maxText = 100, 256

// Board has the dialogs of all reachable nodes. Any goroutine may use it.
type Board struct {
	place store.Place
	clock clockwork.Clock
	own   *feed.Log[store.CallID]

	mu       sync.RWMutex
	calls    map[store.CallID]Dialog
	parties  map[store.CustomerID]map[string][]store.CallID
	nodes    map[store.Place]*source
	relays   map[string]*feed.Log[report] // by the sites for which this node has been asked to relay
	watchers []func(Party)
	thaw     thaw
}

// source is the dialogs that one node has published.
type source struct {
	dialogs map[store.CallID]Dialog
	heard   time.Time
	stale   map[store.CallID]bool // from before a snapshot that is still being read
	route   route
	log     uint64 // of its run, if it is followed directly
	// inherited are the answered dialogs of its last run. They are about to fail over, and are kept as long as those of a silent node.
	// This node's own are those that it has handed over.
	inherited map[store.CallID]time.Time
}

// route is the way by which a node's changes arrive. A new one must begin with a snapshot.
type route uint8

const (
	direct route = iota
	viaRelay
	interrupted // the relay has stopped covering the node
)

// NewBoard returns the board of a node. In a cluster, call Expire about once a second.
func NewBoard(node store.Place, clock clockwork.Clock) *Board {
	b := &Board{
		place: node, clock: clock, own: feed.NewLog[store.CallID](clock), calls: map[store.CallID]Dialog{},
		parties: map[store.CustomerID]map[string][]store.CallID{}, nodes: map[store.Place]*source{},
		relays: map[string]*feed.Log[report]{},
	}
	b.sourceOf(node)
	return b
}

// Watch has f called after a party's dialogs have changed. It runs on the goroutine of the change, and must not block.
func (b *Board) Watch(f func(Party)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.watchers = append(b.watchers, f)
}

// Set publishes a call of this node, or its new state.
func (b *Board) Set(d Dialog) {
	d.Node = b.place
	for _, text := range []*string{&d.SIPCallID, &d.LocalTag, &d.RemoteTag, &d.Remote, &d.RemoteName} {
		if len(*text) > maxText {
			*text = strings.ToValidUTF8((*text)[:maxText], "")
		}
	}
	b.change(func(c *changes) {
		if own := b.nodes[b.place]; own.dialogs[d.Call] != d {
			b.put(own, d, c)
			b.own.Touch(d.Call)
			delete(b.thaw.unconfirmed, d.Call)
		}
		delete(b.nodes[b.place].inherited, d.Call)
	})
}

// HandOver withdraws a call that another node continues. It does so after a moment, in which that node's report reaches all others.
func (b *Board) HandOver(id store.CallID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if own := b.nodes[b.place]; own.dialogs[id].Call == id {
		own.inherited[id] = b.clock.Now().Add(handoverOverlap)
	}
}

// Remove withdraws a call of this node, if it was published.
func (b *Board) Remove(id store.CallID) {
	b.change(func(c *changes) {
		own := b.nodes[b.place]
		if _, published := own.dialogs[id]; published {
			b.drop(own, id, c)
			b.own.Delete(id)
		}
	})
}

// Of returns a party's dialogs, the oldest first.
func (b *Board) Of(p Party) []Dialog {
	b.mu.RLock()
	defer b.mu.RUnlock()
	return b.dialogs(b.parties[p.Customer][p.Name])
}

// Visit calls f with a party's dialogs, in no order and under the lock. It leaves out the nodes that have fallen silent, and reports
// whether there are none.
func (b *Board) Visit(p Party, f func(Dialog)) (whole bool) {
	b.mu.RLock()
	defer b.mu.RUnlock()
	silent := map[store.Place]bool{}
	for node, s := range b.nodes {
		if node != b.place && b.clock.Since(s.heard) >= maxSilence {
			silent[node] = true
		}
	}
	for _, id := range b.parties[p.Customer][p.Name] {
		if d := b.calls[id]; !silent[d.Node] {
			f(d)
		}
	}
	return len(silent) == 0
}

// VisitOwn is Visit for this node's dialogs, including those that another node has published too.
func (b *Board) VisitOwn(p Party, f func(Dialog)) {
	b.mu.RLock()
	defer b.mu.RUnlock()
	own := b.nodes[b.place].dialogs
	for _, id := range b.parties[p.Customer][p.Name] {
		if d, has := own[id]; has {
			f(d)
		}
	}
}

// NodeOf returns the node that has published a call last.
func (b *Board) NodeOf(id store.CallID) (_ store.Place, found bool) {
	b.mu.RLock()
	defer b.mu.RUnlock()
	d, found := b.calls[id]
	return d.Node, found
}

// OfCustomer returns the dialogs of all of a customer's parties, the oldest first.
func (b *Board) OfCustomer(c store.CustomerID) []Dialog {
	b.mu.RLock()
	defer b.mu.RUnlock()
	var ids []store.CallID
	for _, calls := range b.parties[c] {
		ids = append(ids, calls...)
	}
	return b.dialogs(ids)
}

func (b *Board) dialogs(ids []store.CallID) (list []Dialog) {
	for _, id := range ids {
		list = append(list, b.calls[id])
	}
	slices.SortFunc(list, func(x, y Dialog) int { return cmp.Or(x.Since.Compare(y.Since), cmp.Compare(x.Call, y.Call)) })
	return list
}

// Changes returns this node's dialogs that have changed after a cursor, as feed.Log.Next does. An ended one has no party.
func (b *Board) Changes(ctx context.Context, after feed.Cursor) feed.Page[Dialog] {
	ids := b.own.Next(ctx, after, dialogsPerPage)
	b.mu.RLock()
	defer b.mu.RUnlock()
	return feed.Map(ids, func(id store.CallID) (Dialog, bool) {
		d := b.nodes[b.place].dialogs[id]
		d.Call, d.Unconfirmed = id, b.thaw.doubts(d, b.clock.Now())
		return d, true
	})
}

// Learn applies a page of another node's Changes, and renews that node's lease. It returns false if the lease has ended, or if the
// last page came from a relay; the node must then be followed from the beginning.
func (b *Board) Learn(node store.Place, page feed.Page[Dialog]) (applied bool) {
	b.change(func(c *changes) {
		if applied = page.Restart || b.nodes[node] != nil && b.nodes[node].route == direct; applied {
			s := b.sourceOf(node)
			if s.route == direct && s.log != page.Next.Log {
				s.inherit()
			}
			s.heard, s.route, s.log = b.clock.Now(), direct, page.Next.Log
			b.apply(node, page, c)
		}
	})
	return applied
}

func (s *source) inherit() {
	for id, d := range s.dialogs {
		if d.Answered {
			s.inherited[id] = cmp.Or(s.inherited[id], s.heard.Add(Lease))
		}
	}
}

func (b *Board) apply(node store.Place, page feed.Page[Dialog], c *changes) {
	s := b.nodes[node]
	if page.Restart {
		s.stale = map[store.CallID]bool{}
		for id := range s.dialogs {
			if _, kept := s.inherited[id]; !kept {
				s.stale[id] = true
			}
		}
	}
	for _, d := range page.Items {
		delete(s.stale, d.Call)
		delete(s.inherited, d.Call)
		d.Node = node
		switch _, shown := b.calls[d.Call]; {
		case d.Party == (Party{}), d.Unconfirmed && !shown:
			b.drop(s, d.Call, c)
		case !d.Unconfirmed:
			b.put(s, d, c)
		}
	}
	if !page.More {
		for id := range s.stale {
			b.drop(s, id, c)
		}
		s.stale = nil
	}
}

// Expire drops the dialogs of the nodes whose lease has ended.
func (b *Board) Expire() {
	b.change(func(c *changes) {
		b.watchStalls()
		for node, s := range b.nodes {
			for id, until := range s.inherited {
				if b.clock.Now().Before(until) && (node == b.place || b.calls[id].Node == node) {
					continue
				}
				delete(s.inherited, id)
				b.drop(s, id, c)
				if node == b.place {
					b.own.Delete(id)
				}
			}
			if node == b.place || b.clock.Since(s.heard) < Lease {
				continue
			}
			for id := range s.dialogs {
				b.drop(s, id, c)
			}
			delete(b.nodes, node)
		}
	})
}

// changes are the parties whose watchers are to be told.
type changes []Party

// change runs f under the lock, and then notifies the watchers.
func (b *Board) change(f func(*changes)) {
	var c changes
	b.mu.Lock()
	f(&c)
	watchers := b.watchers
	b.mu.Unlock()
	for _, p := range slices.Compact(c) {
		for _, watch := range watchers {
			watch(p)
		}
	}
}

func (b *Board) sourceOf(node store.Place) *source {
	if b.nodes[node] == nil {
		b.nodes[node] = &source{dialogs: map[store.CallID]Dialog{}, inherited: map[store.CallID]time.Time{}}
	}
	return b.nodes[node]
}

// put shows a dialog. After a failover two nodes have published it, and the later report counts.
func (b *Board) put(s *source, d Dialog, c *changes) {
	if log := b.relays[d.Node.Site]; log != nil && s.dialogs[d.Call] != d {
		log.Touch(report{d.Node, d.Call})
	}
	s.dialogs[d.Call] = d
	if b.calls[d.Call] == d {
		return
	}
	b.hide(d.Call, c)
	if b.parties[d.Customer] == nil {
		b.parties[d.Customer] = map[string][]store.CallID{}
	}
	b.calls[d.Call] = d
	b.parties[d.Customer][d.Name] = append(b.parties[d.Customer][d.Name], d.Call)
	*c = append(*c, d.Party)
}

// drop removes a node's report of a dialog. The report of another node that still answers takes its place.
func (b *Board) drop(s *source, id store.CallID, c *changes) {
	d, had := s.dialogs[id]
	if log := b.relays[d.Node.Site]; log != nil && had {
		log.Delete(report{d.Node, id})
	}
	delete(s.dialogs, id)
	if !had || b.calls[id].Node != d.Node {
		return
	}
	b.hide(id, c)
	for node, other := range b.nodes {
		if d, has := other.dialogs[id]; has && other.inherited[id].IsZero() && (node == b.place || b.clock.Since(other.heard) < 2*feed.Wait) {
			b.put(other, d, c)
		}
	}
}

func (b *Board) hide(id store.CallID, c *changes) {
	d, shown := b.calls[id]
	if !shown {
		return
	}
	delete(b.calls, id)
	names := b.parties[d.Customer]
	names[d.Name] = slices.DeleteFunc(names[d.Name], func(other store.CallID) bool { return other == id })
	if len(names[d.Name]) == 0 {
		delete(names, d.Name)
	}
	if len(names) == 0 {
		delete(b.parties, d.Customer)
	}
	*c = append(*c, d.Party)
}
