package notifier

import (
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// A phone does not subscribe again when its connection breaks or its NAT changes the port, but it registers again. So a subscription
// whose phone does not answer follows the registration: to its flow, and to its node.

// doubtAfter is how long a phone may be silent before we look for another flow.
const doubtAfter = 2 * time.Second

func (p *phone) inDoubt(now time.Time) bool {
	return p.disconnected || !p.waitingSince.IsZero() && now.Sub(p.waitingSince) > doubtAfter
}

// followAddresses claims the subscriptions at this node's service addresses, because a NAT lets only their holder through. A NOTIFY in
// flight may have left while the address was away, and would hold its subscription up until it times out.
func (s *Service) followAddresses() {
	for _, e := range s.records.List("", "") {
		if flow := e.Value.Dialog.Flow; flow.Network == "UDP" && s.config.Addresses.Has(flow.Local.Addr()) {
			s.claim(e.Key)
		}
	}
}

func (s *Service) claim(key officestate.Key) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r, found := s.records.Get(key); found && r.Owner != s.node.Place.Node {
		s.adopt(key, r)
	} else if sub := s.table.byID[key.ID]; sub != nil && sub.cancel != nil {
		sub.cancel()
	}
}

// instanceOf returns the instance id of the user's phone that has registered by a flow, or "".
func (s *Service) instanceOf(user store.SIPUser, flow signaling.Flow) string {
	for _, b := range s.config.Registrar.Bindings.Of(user.Username, s.node.Clock.Now()) {
		if b.Flow.Remote == flow.Remote && len(b.Path) == 0 {
			return b.Instance
		}
	}
	return ""
}

// reroute moves a phone's subscriptions to its newest registration. The lock is held.
func (s *Service) reroute(p *phone) {
	var b registrar.Binding
	found := false
	for sub := range p.subscriptions {
		if !found {
			if b, found = s.registrationOf(p, &sub.record); !found {
				return
			}
		}
		if sub.ending != "" || !s.stillOwns(sub) {
			continue
		}
		r := sub.record
		r.Dialog.Flow, r.Dialog.Target, r.Dialog.Routes, r.Rerouted = b.Flow, b.URI, b.Path, b.Changed
		if b.Node == s.node.Place {
			s.adopt(sub.key, r)
			continue
		}
		s.table.drop(sub)
		r.Owner = b.Node.Node
		s.logSaving(s.records.Put(sub.key, r, r.Expires))
	}
}

// registrationOf returns a registration of a phone with another flow. Each is tried once, so that two dead flows do not take turns.
func (s *Service) registrationOf(p *phone, r *record) (_ registrar.Binding, found bool) {
	for _, b := range s.config.Registrar.Bindings.Of(r.User, s.node.Clock.Now()) {
		// After a stall, the node that has the connection may be alive again.
		untried := b.Changed.After(r.Rerouted) || b.Node != s.node.Place && b.Flow == p.flow
		switch {
		case b.Proof != r.Proof || !untried || p.flow.Encrypted() && !b.Flow.Encrypted():
		case !p.hasRegistered(b, r.Instance) || s.config.Registrar.NodeOf(b) != b.Node || s.config.Registrar.IsStale(b):
		case b.Node != s.node.Place || b.Flow != p.flow:
			return b, true
		case !p.disconnected:
			return b, false // its newest registration has the flow that we use
		}
	}
	return registrar.Binding{}, false
}

// hasRegistered reports whether a registration is the phone's. One without an instance id may name the port of its new connection.
func (p *phone) hasRegistered(b registrar.Binding, instance string) bool {
	if instance != "" {
		return b.Instance == instance
	}
	contact := withoutParameters(b.URI)
	return contact == p.contact || p.disconnected && b.Flow.Network == p.flow.Network && b.Flow.Remote.Addr() == p.flow.Remote.Addr() &&
		withoutPort(contact) == withoutPort(p.contact)
}

func withoutPort(uri string) string {
	if rest, hasPort := strings.CutSuffix(strings.TrimRight(uri, "0123456789"), ":"); hasPort {
		return rest
	}
	return uri
}
