package registrar

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/registrar/history"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Sites gives access to the registrations at other nodes.
type Sites interface {
	// Elsewhere returns the bindings that users have at other sites, as Table.WithRemovedApps does.
	Elsewhere(ctx context.Context, users []string) []Binding
	// NodeOf returns the node that calls the phone of a binding. has is false if that only stands in for a dead node, and so does not
	// have the binding's flow.
	NodeOf(b Binding) (node store.Place, has bool)
}

// Service handles REGISTER, and finds the phones of SIP users.
type Service struct {
	// Bindings are those of this node's site.
	Bindings Table
	// History has the requests that this node has answered.
	History *history.Log
	// Endpoint is for Send. It is set before the first request.
	Endpoint *signaling.Endpoint
	// PushProviders is for signaling.Register.AcceptPush. It is set before the first request, and may be nil.
	PushProviders func(signaling.Push) []string

	node     *call.Node
	realm    string
	sites    Sites
	watchers []func(Registration)
}

// NewService returns the registrar of a node. sites is nil outside a cluster.
func NewService(node *call.Node, realm string, sites Sites) *Service {
	return &Service{History: history.NewLog(node.Place, node.Clock), node: node, realm: realm, sites: sites}
}

// Register applies the REGISTER of an authenticated user, and returns all of the user's bindings.
func (s *Service) Register(
	r *signaling.Register, user store.SIPUser, customer store.CustomerID,
) ([]signaling.Registered, *signaling.Rejection) {
	owner, proof := history.Owner{Customer: customer, Key: user.Key()}, ProofOf(user)
	if s.PushProviders != nil {
		if rejection := r.AcceptPush(s.PushProviders); rejection != nil {
			s.LogRefusal(r, owner, history.Push)
			return nil, rejection
		}
	}
	now := s.node.Clock.Now().UTC()
	before := s.Bindings.copyOf(make([]Binding, 0, 2), user.Username, now)
	r.Agent = call.Readable(r.Agent)
	switch err := s.Bindings.Register(r, r.Flow(), user, s.node.Place, now); {
	case errors.Is(err, ErrOvertaken):
		s.LogRefusal(r, owner, history.OutOfOrder)
		return nil, &signaling.Rejection{Status: 500, RetryAfter: time.Second}
	case err != nil:
		s.node.Logger.Error("registration failed", "user", user.Username, "error", err)
		s.LogRefusal(r, owner, history.Unavailable)
		return nil, &signaling.Rejection{Status: 503, RetryAfter: time.Minute}
	}
	if s.node.Logger.IsDebug() {
		s.node.Logger.Debug("registered", "user", user.Username, "source", r.Source(), "transport", r.Transport())
	}
	after := s.Bindings.copyOf(make([]Binding, 0, 2), user.Username, now)
	registration := registrationOf(user, customer, before, after)
	s.logRemovals(r, owner, user, before, after)
	for _, b := range registration.Phones {
		s.History.Add(owner, b.historyEntry(history.Registered))
	}
	if r.Transport() != "UDP" && len(r.Path) == 0 { // a proxy's connection says nothing about the phone
		r.WatchConnection(disconnectLogger{s.History, owner})
	}
	r.Answered = func() {
		for _, watch := range s.watchers {
			watch(registration)
		}
	}
	var all []signaling.Registered
	for _, b := range after {
		if b.Proof == proof || Holds(user, b.Proof) {
			all = append(all, signaling.Registered{URI: b.URI, Instance: b.Instance, RegID: b.RegID, Lasts: max(b.Until.Sub(now), time.Second)})
		}
	}
	return all, nil
}

// Phones returns the registered phones of users by user name, from all sites that answer.
func (s *Service) Phones(ctx context.Context, users []store.SIPUser) map[string][]Binding {
	users = slices.DeleteFunc(slices.Clone(users), func(u store.SIPUser) bool { return u.Realm != s.realm })
	var names []string
	found := map[string][]Binding{}
	for _, u := range users {
		names, found[u.Username] = append(names, u.Username), s.Bindings.WithRemovedApps(u.Username, s.node.Clock.Now())
	}
	if s.sites != nil {
		for _, b := range s.sites.Elsewhere(ctx, names) {
			found[b.User] = append(found[b.User], b)
		}
	}
	for _, u := range users {
		found[u.Username] = Phones(u, s.Bindings.applyRemovals(found[u.Username], s.node.Clock.Now()))
	}
	return found
}

// IsPhoneOf reports whether a request comes from a phone that has registered as a user at this site. A phone may open another
// connection for a call, so only for UDP must the port be the same.
func (s *Service) IsPhoneOf(user string, from signaling.Flow) bool {
	return slices.ContainsFunc(s.Bindings.Of(user, s.node.Clock.Now()), func(b Binding) bool {
		if s.IsStale(b) {
			return false
		}
		return b.Flow.Remote == from.Remote || from.Network != "UDP" && b.Flow.Remote.Addr() == from.Remote.Addr()
	})
}

// NodeOf returns the node that must call a phone. Only that one gets through the phone's NAT.
func (s *Service) NodeOf(b Binding) store.Place {
	if s.sites == nil {
		return b.Node
	}
	node, _ := s.sites.NodeOf(b)
	return node
}
