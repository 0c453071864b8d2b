package transfer

import (
	"context"
	"net/netip"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

var (
	sameCall      = &Refusal{403, "Replaces names the call that is being transferred"}
	emergencyCall = &Refusal{403, "Replaces names an emergency call"}
	anotherPhone  = &Refusal{403, "Replaces names the call of another phone"}
)

// Replacement asks to give up the transferor's other call in an attended transfer. Its JSON is the format between nodes.
type Replacement struct {
	Call    signaling.Replaced `json:"Call"`
	Room    conference.Spec    `json:"Room"` // the bridge of the transferor and the transferee
	Attempt conference.Attempt `json:"Attempt"`
	Peer    netip.AddrPort     `json:"Peer"` // the SIP address of the transferor's phone
}

// Replaced says how the transferee reaches the target. It is the zero value if the target moves to the transferee's bridge. Its field
// names are the format between nodes.
type Replaced struct {
	Refusal *Refusal `json:"Refusal,omitempty"`
	// Next is the bridge for which the target still rings, and Conference is its conference.
	Next       *conference.Spec   `json:"Next,omitempty"`
	Conference store.ConferenceID `json:"Conference,omitempty"`
	// To and Into name a target that must be called, as in conference.Attempt.
	To   string       `json:"To,omitempty"`
	Into store.RoomID `json:"Into,omitempty"`
}

func (r Replaced) found() bool { return r.Refusal == nil || *r.Refusal != *noSuchCall }

// replaceAnywhere runs Replace at the node that has the call. It asks the others in parallel, because one of them may be down.
func (s *Service) replaceAnywhere(r Replacement) Replaced {
	ctx, cancel := context.WithTimeout(context.Background(), 2*focus.RPCTimeout) // that node asks a focus in turn
	defer cancel()
	result := s.Replace(ctx, r)
	if result.found() || s.peers == nil {
		return result
	}
	replace := func(ctx context.Context, node store.Place) (Replaced, error) { return s.peers.Replace(ctx, node, r) }
	for answer, err := range fanout.ByArrival(ctx, s.peers.Others(), replace) {
		result = answer
		if err != nil {
			result = Replaced{Refusal: noSuchCall}
		}
		if result.found() {
			break
		}
	}
	return result
}

// isAtHost makes the target of an attempt the call that a REFER names, if that is at a SIP host which the transferor may reach. A PBX
// names a call of its own like that.
func (s *Service) isAtHost(ctx context.Context, bridge conference.Spec, a *conference.Attempt, to signaling.Contact) bool {
	uri, _, _ := strings.Cut(to.URI, "?")
	atPBX := s.isPBX(a.User)
	if atPBX { // its URI names an extension that only the PBX can reach
		uri = s.directory.AddressOf(a.User)
	}
	a.Replaces = roster.ForeignCall{URI: uri, Dialog: to.Replaces.Header()}
	target, err := s.dialer.Check(ctx, outbound.TransferInvitation(bridge, *a))
	return err == nil && (atPBX || target.Kind == dialplan.SIPHost)
}

// Replace ends a call of this node in favour of a transferee, unless it returns a refusal.
func (s *Service) Replace(ctx context.Context, r Replacement) Replaced {
	c := s.findCall(r.Call)
	if c == nil {
		return Replaced{Refusal: noSuchCall}
	}
	results := make(chan Replaced, 1)
	c.Do(func() {
		if ctx.Err() != nil || !c.Active() {
			results <- Replaced{Refusal: noSuchCall}
			return
		}
		result := s.giveUp(ctx, c, r)
		results <- result
		if result.Refusal == nil {
			c.Step("transfer", call.OK, "replaced in an attended transfer by participant "+string(r.Attempt.Transferor))
			c.RejectStatus = 487
			cause := store.CauseLeft
			if member.HoldsIntercom(c) { // otherwise the colleague would stay behind in the bridge
				cause = store.CauseHangup
			}
			c.Release(cause)
		}
	})
	select {
	case result := <-results:
		return result
	case <-c.Done():
	case <-ctx.Done():
	}
	select {
	case result := <-results:
		return result
	default:
		return Replaced{Refusal: noSuchCall}
	}
}

// giveUp passes the far end of a call on to the transferee. It runs on the call's turn.
func (s *Service) giveUp(ctx context.Context, c *call.Call, r Replacement) Replaced {
	m := member.Of(c)
	// A party stays with the customer that pays for its call.
	bridged := m.Joined() && m.Policy().TwoParty && m.Room().CustomerID == r.Room.CustomerID
	switch {
	case !s.isSamePhone(ctx, c, r):
		return Replaced{Refusal: anotherPhone}
	case c.Party.Emergency.IsCall():
		return Replaced{Refusal: emergencyCall}
	case m.Room().ID == r.Room.ID:
		return Replaced{Refusal: sameCall}
	case member.HoldsIntercom(c): // the colleague is called again, and rings
	case bridged && m.State().Connected:
		return Replaced{Refusal: refusalOf(m.Transfer(conference.Transfer{Next: &r.Room}))}
	case bridged && m.Policy().Dial == conference.DialPeer: // the call of a dial verb ends with its caller, so it is made again
		err := m.Transfer(conference.Transfer{Attempt: &r.Attempt})
		return Replaced{Refusal: refusalOf(err), Next: m.Room(), Conference: m.Conference()}
	}
	a := r.Attempt
	a.To = c.Target.Number
	if m.Policy().Refer == conference.ReferManages {
		a.Into = m.Room().ID // empty before the access code
	}
	if !a.Dials() {
		return Replaced{Refusal: notConnected}
	}
	if _, err := s.dialer.Check(ctx, outbound.TransferInvitation(r.Room, a)); err != nil {
		return Replaced{Refusal: &Refusal{outbound.StatusOf(err), err.Error()}}
	}
	return Replaced{To: a.To, Into: a.Into}
}

// isSamePhone reports whether a call is the transferor's own (RFC 3891 section 8). A phone is not asked for its password if a call rule
// trusts it, so its address counts too.
func (s *Service) isSamePhone(ctx context.Context, c *call.Call, r Replacement) bool {
	if c.Party.User != "" && r.Attempt.User != "" && !c.Peer().Internal {
		return c.Party.User == r.Attempt.User
	}
	return s.actorOf(ctx, c, r.Room.CustomerID).Role != rights.Outsider || !c.Outgoing() && c.Leg.Dialog().State().Peer == r.Peer
}
