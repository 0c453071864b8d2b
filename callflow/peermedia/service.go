package peermedia

import (
	"bytes"
	"context"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/peermedia/negotiation"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/store"
)

// Peers makes the RPC that Service.OfferFax serves.
type Peers interface {
	OfferFax(ctx context.Context, node store.Place, o FaxOffer) (negotiation.Reply, error)
}

// FaxOffer is an offer of T.38 from one party to the other. Its JSON is the format between nodes.
type FaxOffer struct {
	From store.ParticipantID `json:"From"`
	To   store.ParticipantID `json:"To"`
	T38  offeranswer.T38     `json:"T38"`
	Hops uint8               `json:"Hops,omitempty"` // the hairpins that it has passed
}

// maxHops ends what is under way when transfers join hairpins to a ring.
const maxHops = 16

var (
	refused     = negotiation.Reply{Outcome: negotiation.Refused}
	unavailable = negotiation.Reply{Outcome: negotiation.Unavailable}
)

// Service connects the legs of a node to their other parties. Any goroutine may use it.
type Service struct {
	node    *call.Node
	members *member.Service
	peers   Peers
	links   *link.Hub
}

// route leads from a leg to its other party. The zero value leads nowhere.
type route struct {
	from, to store.ParticipantID
	node     store.Place
}

// New returns the service of a node. peers and links are nil outside a cluster.
func New(node *call.Node, members *member.Service, peers Peers, links *link.Hub) *Service {
	s := &Service{node, members, peers, links}
	if links != nil {
		links.Deliver(s.receive)
	}
	return s
}

// Attach gives a call its member.Bridge, unless it has one.
func (s *Service) Attach(c *call.Call) {
	if partOf(c) != nil {
		return
	}
	p := &part{service: s, call: c}
	p.view.Store(&view{})
	c.Leg.Fax().Connect(p)
	c.Attach(p)
}

// partOf returns nil if the call is nil, or has never been one of two parties.
func partOf(c *call.Call) (p *part) {
	if c != nil {
		p, _ = call.Find[*part](c)
	}
	return p
}

// find returns the part of a participant, or nil unless the sender is its other party.
func (s *Service) find(to, from store.ParticipantID) *part {
	p := partOf(s.members.CallOf(to))
	if p == nil || p.view.Load().route.to != from {
		return nil
	}
	return p
}

// OfferFax passes an offer to a party of this node, and waits for its answer.
func (s *Service) OfferFax(ctx context.Context, o FaxOffer) negotiation.Reply {
	p := s.find(o.To, o.From)
	if p == nil {
		return unavailable
	}
	return p.offerFax(ctx, o)
}

// ask is OfferFax at any node.
func (s *Service) ask(ctx context.Context, r route, t38 offeranswer.T38, hops uint8) negotiation.Reply {
	o := FaxOffer{r.from, r.to, t38, hops}
	switch {
	case r.to == "":
		return unavailable
	case r.node == s.node.Place:
		return s.OfferFax(ctx, o)
	case s.links == nil:
		return refused
	}
	reply, err := s.peers.OfferFax(ctx, r.node, o)
	if err != nil {
		return unavailable
	}
	return reply
}

// send passes a datagram on. Between nodes it follows an octet with the hops, and the ids of receiver and sender, each with a space.
func (s *Service) send(r route, datagram []byte, hops uint8) {
	switch {
	case r.to == "":
	case r.node == s.node.Place:
		s.deliver(r.to, r.from, datagram, hops)
	case s.links != nil:
		s.links.Send(r.node.Site+"/"+r.node.Node, fmt.Appendf(nil, "%c%s %s %s", hops, r.to, r.from, datagram))
	}
}

func (s *Service) receive(_ string, content []byte) {
	if fields := bytes.SplitN(content[1:], []byte(" "), 3); len(fields) == 3 {
		s.deliver(store.ParticipantID(fields[0]), store.ParticipantID(fields[1]), fields[2], content[0])
	}
}

func (s *Service) deliver(to, from store.ParticipantID, datagram []byte, hops uint8) {
	if p := s.find(to, from); p != nil {
		p.sendFax(datagram, hops)
	}
}
