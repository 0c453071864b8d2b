package notifier

import (
	"net/netip"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// reserved is how many versions one write of a record reserves. The next write comes when half of them are used, so that it has
// reached the other nodes before the rest are.
const reserved = 1000

// record is a subscription as the nodes of a site share it. Its id is our tag. Its JSON is the format between nodes.
type record struct {
	Dialog signaling.EventDialog `json:"Dialog"`
	// User and Proof are as in registrar.Binding.
	User     string    `json:"User"`
	Proof    string    `json:"Proof"`
	Resource string    `json:"Resource"`
	Expires  time.Time `json:"Expires"`

	Owner string `json:"Owner"` // a node of the site
	// The owner has begun at the version First, and stays below Ceiling.
	First   uint32 `json:"First,omitzero"`
	Ceiling uint32 `json:"Ceiling,omitzero"`

	// Instance is that of the phone's registration, if it has one.
	Instance string `json:"Instance,omitempty"`
	// Rerouted is the time of the registration from which Dialog.Flow was taken, if it was.
	Rerouted time.Time `json:"Rerouted,omitzero"`
	// Inherited is set while another site may serve the phone too: from a takeover of that site, or a possible one by it, until the phone
	// refreshes here or that site hands it back. Such a subscription never overtakes, and is given up if its CSeq is refused.
	Inherited bool `json:"Inherited,omitempty"`
	// Home is the site at which the phone has last subscribed, unless that is this one.
	Home string `json:"Home,omitempty"`
}

// changedKeys are the records that have changed since the service has looked. Its bound is the number of records.
type changedKeys struct {
	wake chan struct{}

	mu   sync.Mutex
	keys map[officestate.Key]struct{}
}

func (c *changedKeys) add(key officestate.Key) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.keys[key] = struct{}{}
	pacing.Wake(c.wake)
}

func (c *changedKeys) take() map[officestate.Key]struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	keys := c.keys
	c.keys = map[officestate.Key]struct{}{}
	return keys
}

// own makes this node the owner of a record, or updates a subscription that it owns. It sends nothing. The subscription is in the
// table even after an error. The lock is held.
func (s *Service) own(key officestate.Key, r record) (*subscription, error) {
	sub := s.table.byID[key.ID]
	if sub == nil {
		sub = &subscription{key: key, pkg: s.packages[r.Dialog.Package()]}
		if p, polled := sub.pkg.(PolledPackage); polled {
			sub.poller = p.NewPoller(r.Resource, r.Dialog.Entity)
		}
	}
	if sub.phone == nil || sub.First != r.First { // another owner may have used all that it had reserved
		sub.next = max(sub.next, r.Ceiling)
		r.First = sub.next
	}
	r.Owner, r.Ceiling, sub.ending = s.node.Place.Node, sub.next+reserved, ""
	now := s.node.Clock.Now()
	s.table.put(sub, r, now)
	if !now.Before(r.Expires) {
		return sub, nil // it ends with its next NOTIFY
	}
	return sub, s.records.Put(key, r, r.Expires)
}

// adopt continues a subscription of another node, or of this node's last run, and sends the full state. The lock is held.
func (s *Service) adopt(key officestate.Key, r record) {
	if s.packages[r.Dialog.Package()] == nil { // of a later release
		return
	}
	sub, err := s.own(key, r)
	s.logSaving(err)
	s.resend(sub)
}

// reserve makes sure that a subscription's next version is below its ceiling, and above any that another node has sent. The lock
// is held.
func (s *Service) reserve(sub *subscription) {
	leaderless := s.node.Replication.Leaderless
	overtake := sub.outOfOrder && !sub.Inherited && (leaderless == nil || !leaderless())
	sub.outOfOrder = false
	if !overtake && sub.next+reserved/2 < sub.Ceiling {
		return
	}
	if !s.stillOwns(sub) {
		return
	}
	if overtake { // a node that is cut off has begun at our ceiling
		sub.next = sub.Ceiling + reserved
		sub.First = sub.next
	}
	sub.Ceiling = sub.next + reserved
	s.logSaving(s.records.Put(sub.key, sub.record, sub.Expires))
}

// stillOwns reports whether a subscription's record is as this node has written it. If not, follow is about to see it, and a write
// would undo that change. The lock is held.
func (s *Service) stillOwns(sub *subscription) bool {
	r, found := s.records.Get(sub.key)
	return found && r.Owner == sub.Owner && r.First == sub.First
}

func (s *Service) logSaving(err error) {
	if err != nil {
		s.node.Logger.Warn("replicating a subscription failed", "error", err)
	}
}

// follow acts on a record that has changed.
func (s *Service) follow(key officestate.Key) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r, found := s.records.Get(key)
	switch sub := s.table.byID[key.ID]; {
	case !found && (sub == nil || sub.ending != ""):
	case !found && !s.node.Clock.Now().Before(sub.Expires):
		s.end(sub, reasonTimeout)
	case !found: // another node has ended it
		s.table.drop(sub)
	case r.Owner != s.node.Place.Node:
		s.owners[r.Owner] = true
		if sub != nil {
			s.yield(sub, r)
		}
	case sub == nil || sub.First != r.First:
		s.adopt(key, r)
	}
}

// yield leaves a subscription to the owner that its record names. If both have sent NOTIFYs, that owner must continue above ours. The
// lock is held.
func (s *Service) yield(sub *subscription, r record) {
	s.table.drop(sub)
	if sub.next <= r.First {
		return
	}
	r.First, r.Ceiling = sub.next, max(r.Ceiling, sub.next)
	if sub.Expires.After(r.Expires) {
		r.Expires = sub.Expires
	}
	s.logSaving(s.records.Put(sub.key, r, r.Expires))
}

// adoptOrphans takes over the subscriptions of the dead nodes for which this one stands in.
func (s *Service) adoptOrphans() {
	dead := s.deadOwners()
	if len(dead) == 0 {
		return
	}
	adopted := 0
	for _, e := range s.records.List("", "") {
		if dead[e.Value.Owner] {
			s.adoptFrom(e.Key, e.Value.Owner)
			adopted++
		}
	}
	if adopted > 0 {
		s.node.Logger.Info("failover: subscriptions taken over", "count", adopted)
	}
}

func (s *Service) adoptFrom(key officestate.Key, owner string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r, found := s.records.Get(key); found && r.Owner == owner {
		s.adopt(key, r)
	}
}

// deadOwners returns each owner once, until another of its records arrives.
func (s *Service) deadOwners() map[string]bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	dead := map[string]bool{}
	for owner := range s.owners {
		if s.config.Registrar.NodeOf(registrar.Binding{Node: store.Place{Site: s.node.Place.Site, Node: owner}}) == s.node.Place {
			dead[owner] = true
			delete(s.owners, owner)
		}
	}
	return dead
}

// Subscribes reports whether a registered phone has a subscription to an event package, at any node of the site.
func (s *Service) Subscribes(event string, customer store.CustomerID, user store.SIPUser, phone registrar.Binding) bool {
	for _, e := range s.records.List(customer, user.Key()) {
		d := &e.Value.Dialog
		if d.Package() == event && withoutParameters(d.Target) == withoutParameters(phone.URI) {
			return true
		}
	}
	return false
}

// CallerSubscribes reports whether the phone that has made a user's call subscribes to a resource, at any node of the site.
func (s *Service) CallerSubscribes(c *call.Call, user store.SIPUser, event string, r Resource) bool {
	source, _ := netip.ParseAddrPort(c.Row.Source)
	for _, e := range s.records.List(r.Customer, user.Key()) {
		if d := &e.Value.Dialog; d.Package() == event && e.Value.Resource == r.Name && d.IsWith(source, c.Party.Contact) {
			return true
		}
	}
	return false
}
