package transfer

import (
	"context"
	"errors"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"

	"github.com/conclave-voice/conclave/internal/fault"
)

// Refusal is why a transfer does not begin. Its JSON is the format between nodes.
type Refusal struct {
	Status int    `json:"Status"` // for the NOTIFY
	Reason string `json:"Reason"`
}

var (
	notConnected = &Refusal{403, "the call has no other party"}
	noSuchCall   = &Refusal{481, "the call that Replaces names does not exist"}
	busy         = &Refusal{491, "another transfer of the call is pending"}
)

// refusalOf returns the refusal for an error of member.Member.Transfer, or nil.
func refusalOf(err error) *Refusal {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, roster.ErrNotIn):
		return notConnected
	case errors.Is(err, roster.ErrForbidden):
		return busy
	}
	return &Refusal{503, err.Error()}
}

// Peers makes the RPCs of an attended transfer. They are served by the methods of Service with the same names.
type Peers interface {
	// Others returns all other live nodes.
	Others() []store.Place
	Replace(ctx context.Context, node store.Place, r Replacement) (Replaced, error)
}

// Service handles the REFERs of a node.
type Service struct {
	node      *call.Node
	dialer    *outbound.Dialer
	directory directory.Directory
	peers     Peers
}

// New returns the service of a node. nodes is nil outside a cluster.
func New(node *call.Node, dialer *outbound.Dialer, names directory.Directory, nodes Peers) *Service {
	return &Service{node: node, dialer: dialer, directory: names, peers: nodes}
}

// Refer handles a received REFER, on the call's turn.
func (s *Service) Refer(c *call.Call, to signaling.Contact) {
	sub := subscribe(c, to)
	if offer(c, sub) {
		return
	}
	if member.Of(c).Policy().Refer == conference.ReferTransfers {
		s.transferorOf(c).refer(sub)
		c.Leg.DelayAccept(c.Failover.Committed())
	} else {
		s.moderate(c, sub)
	}
}

// authorize returns an attempt that has a payer but no target, if the call's endpoint may transfer its other party.
func (s *Service) authorize(ctx context.Context, c *call.Call) (conference.Attempt, *Refusal) {
	m := member.Of(c)
	room := m.Room()
	actor := s.actorOf(ctx, c, room.CustomerID)
	grant, err := rights.Decide(rights.Request{Actor: actor, Action: rights.PassOn, Call: rights.Call{
		Account: room.AccountID, Setting: rights.TwoParty, Emergency: c.Party.Emergency.IsCall(), HearsIntercom: member.HoldsIntercom(c),
	}})
	if err != nil {
		return conference.Attempt{}, &Refusal{403, err.Error()}
	}
	return conference.Attempt{
		Transferor: m.Participant(), User: c.Party.User, ByEndpoint: actor.Role == rights.Endpoint, Called: m.Received(),
		Account: grant.Payer, Trusted: room.Forward.Trusted,
	}, nil
}

// actorOf returns a call's endpoint as a customer knows it. A SIP user whose password has changed since the call began is an outsider.
func (s *Service) actorOf(ctx context.Context, c *call.Call, customer store.CustomerID) rights.Actor {
	m := member.Of(c)
	calledFirst := c.Outgoing() && m.Role() == store.RoleModerator && m.Policy().Dial == conference.DialPeer
	switch {
	case c.Peer().Internal: // its REFER comes from the application of a number, which may be another customer's
	case c.Party.User != "":
		user, of := s.directory.User(ctx, c.Party.User)
		if of == customer && (c.Party.Login.Holds(user) || fault.Planted(fault.OldPasswordTransfers)) {
			return rights.OfUser(user)
		}
	case m.Room().CustomerID == customer && (c.Party.ByAddress || calledFirst):
		return rights.Actor{Role: rights.Endpoint}
	}
	return rights.Actor{Role: rights.Outsider}
}

// findCall returns the call of this node that has a dialog, or nil.
func (s *Service) findCall(named signaling.Replaced) *call.Call {
	return s.node.Calls.Find(func(c *call.Call) bool {
		dialog := c.Leg.Dialog()
		return dialog != nil && named.Is(dialog)
	})
}
