package notifier

import (
	"cmp"
	"hash/maphash"
	"maps"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/replication/feed"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

const (
	// bulkSize subscriptions are inherited or fenced in each sweepInterval, which leaves the CPU to the calls that fail over meanwhile.
	bulkSize = 1000
	// maxOutranked is how many failures end an inherited subscription whose CSeq is refused. A single 500 may have another cause.
	maxOutranked = 3
)

func recordsIn(state *officestate.State) officestate.Table[record] {
	return officestate.NewTable[record](state, "subscription", officestate.Site)
}

// Changes returns the site's records for its standby site, as officestate.Table.Changes does.
func (s *Service) Changes(after feed.Cursor, maxBytes int) feed.Page[officestate.Record] {
	return s.records.Changes(after, maxBytes)
}

// Inherit divides the subscriptions of a lost site among some nodes of this one. copied has learned that site's Changes. With
// passFence, they continue above a fence of that site. It returns when all have an owner, or the node stops.
func (s *Service) Inherit(site string, copied *officestate.State, nodes []string, passFence bool) {
	for entries := range slices.Chunk(recordsIn(copied).List("", ""), bulkSize) {
		for _, e := range entries {
			r := e.Value
			r.Home = cmp.Or(r.Home, site)
			if passFence {
				r.Ceiling += 2 * reserved
			}
			s.inherit(e.Key, r, nodes)
		}
		if len(entries) < bulkSize {
			return
		}
		select {
		case <-s.node.Clock.After(sweepInterval):
		case <-s.node.Tasks.Closing():
			return
		}
	}
}

// inherit writes a record, which its owner then follows. This site may have the subscription from an earlier takeover in either direction.
func (s *Service) inherit(key officestate.Key, r record, nodes []string) {
	node := nodes[maphash.String(documentSeed, r.User)%uint64(len(nodes))]
	at := registrar.Binding{Node: store.Place{Site: s.node.Place.Site, Node: node}, Flow: r.Dialog.Flow}
	r.Owner = s.config.Registrar.NodeOf(at).Node // the holder of its service address comes first
	r.Inherited, r.Rerouted = true, time.Time{}
	returns := r.Home == s.node.Place.Site
	s.mu.Lock()
	defer s.mu.Unlock()
	if known, found := s.records.Get(key); found {
		r.Ceiling = max(r.Ceiling, known.Ceiling)
		if returns || known.Expires.After(r.Expires) { // the phone has last subscribed here
			known.Ceiling = r.Ceiling
			r = known
		}
	}
	if returns {
		r.Home, r.Inherited = "", false
	}
	r.First = r.Ceiling
	s.logSaving(s.records.Put(key, r, r.Expires))
}

// fencing is the progress of the fences in one time without contact to the standby site.
type fencing struct {
	lapse uint64 // as in ownership.SiteOutcome
	left  []*subscription
}

// fence makes the phones that this node still reaches refuse the standby site, which does not see the calls of this one.
//
// After a stall it may be too late for that: the phones may have refreshed at the standby site, and both sites would overtake each other.
// So this node gives up its precedence. It does not write the records, which another node of this site may own by now.
func (s *Service) fence() {
	standby := s.node.Replication.Standby
	if standby == nil {
		return
	}
	contact := standby.Outcome("", 0)
	s.mu.Lock()
	defer s.mu.Unlock()
	f := &s.fencing
	switch begins := contact.Lapse != 0 && contact.Lapse != f.lapse; {
	case begins && contact.Early:
		f.lapse, f.left = contact.Lapse, slices.Collect(maps.Values(s.table.byID))
	case begins, contact.Pending && !contact.Early:
		f.lapse, f.left = contact.Lapse, nil
		for _, sub := range s.table.byID {
			sub.Inherited = true
		}
	}
	rest := max(0, len(f.left)-bulkSize)
	for _, sub := range f.left[rest:] {
		sub.outOfOrder = true
		s.resend(sub)
	}
	f.left = slices.Delete(f.left, rest, len(f.left))
}
