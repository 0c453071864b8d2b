package hairpin

import (
	"cmp"
	"context"
	"crypto/rand"
	"net/netip"
	"net/url"
	"strings"
	"sync"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Service makes and admits the internal calls of a node. It is an outbound.Inside. Any goroutine may use it.
type Service struct {
	realm string
	calls custody.Calls

	mu      sync.Mutex
	ringing map[string]*invitation // by SIP Call-ID, for as long as Dial runs
}

// invitation is the data that an outbound call passes to its inbound call, besides the SDP.
type invitation struct {
	from     store.CallID
	root     store.Root
	payer    store.AccountID
	customer store.CustomerID
	to       dialplan.Target
	caller   store.CallerIdentity
	hops     int
	codecs   offeranswer.Codecs
	invites  bool // to a conference

	admitted store.CallID // guarded by Service.mu
}

// New returns the service of a node. realm is that of the SIP users, and calls takes over the calls that the node claims.
func New(realm string, calls custody.Calls) *Service {
	return &Service{realm: realm, calls: calls, ringing: map[string]*invitation{}}
}

// Dial connects an outbound call to one of our own numbers or rooms, and returns as leg.Leg.Dial does.
func (s *Service) Dial(ctx context.Context, c *call.Call, to dialplan.Target, caller store.CallerIdentity, hops int) error {
	r := signaling.DialRequest{
		Target: "sip:" + url.PathEscape(cmp.Or(to.Handler.Number, "room")) + "@internal.invalid",
		Flow:   &signaling.Flow{Network: signaling.Internal, Remote: c.Leg.Media().Addr()},
		From:   signaling.Party{User: caller.Number}, CallID: rand.Text(),
	}
	c.Row.Transport = strings.ToLower(signaling.Internal)
	e := s.attach(c)
	in := &invitation{from: c.Row.ID, payer: c.Charge.Stay.Participant.AccountID, customer: c.Row.CustomerID, to: to, caller: caller, hops: hops}
	in.root, in.codecs = c.Root(), offeranswer.Codecs(member.Of(c).Room().Forward.AudioCodec)
	e.callerCodecs, in.invites = in.codecs, conference.InvitesToConference(*member.Of(c).Room())
	if to.Handler.Application != store.ApplicationForward { // only a phone is likely to take the caller's codec
		c.Leg.Codecs().Prefer("")
	}
	s.mu.Lock()
	s.ringing[r.CallID] = in
	s.mu.Unlock()
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.ringing, r.CallID)
		if in.admitted != "" {
			e.peer = in.admitted
			c.Step("internal", call.OK, "to call "+string(e.peer))
		}
	}()
	return c.Leg.Dial(ctx, r, nil)
}

// Admit takes the place of the call rules for an INVITE on the internal flow. It sets the call's party and number.
func (s *Service) Admit(c *call.Call, invite *signaling.Invite) *call.Rejection {
	in := s.take(invite.CallID(), c.Row.ID)
	if in == nil {
		return &call.Rejection{Status: 487, Cause: store.CauseCancelled, Step: "internal", Detail: "the outbound call has ended"}
	}
	c.Inherit(in.root)
	c.Step("internal", call.OK, "from call "+string(in.from))
	e := s.attach(c)
	e.peer, e.callerCodecs = in.from, in.codecs
	e.hasDialog.Set()
	s.identify(c, in)
	c.Target, c.Row.To = in.to.Handler, in.to.Name
	c.Target.EarlyMedia = false // a room that has called passes no DTMF on before the answer
	c.Step("number", call.OK, string(c.Target.Application))
	return nil
}

func (s *Service) take(sipCallID string, by store.CallID) *invitation {
	s.mu.Lock()
	defer s.mu.Unlock()
	in := s.ringing[sipCallID]
	if in != nil {
		in.admitted = by
	}
	return in
}

func (s *Service) identify(c *call.Call, in *invitation) {
	id := in.caller
	from := cmp.Or(id.Number, store.LocalName(id.User))
	c.Row.From, c.Row.Withheld = cmp.Or(from, call.Anonymous), id.Withheld || from == ""
	c.Party = call.Party{
		Name: id.Name, Asserted: id.Asserted, User: id.User, Customer: id.Customer, Outside: id.Outside, Verstat: id.Verstat,
		Diversions: id.Diversions, Headers: id.Headers, Hops: in.hops / 2, Local: in.customer == in.to.Handler.CustomerID,
	}
	c.Party.FromConference = in.invites && c.Party.Local
	switch number := c.Node.Country.Read(from); {
	case id.User != "":
		c.Party.Guesser = screening.ByUser(s.realm, id.User, netip.Addr{})
	case id.Asserted && len(id.Diversions) > 0 && number.Known(): // a forwarded caller gains no guesses by the detour
		c.Party.Guesser = screening.ByNumber(number)
	default: // the account may have chosen the caller ID
		c.Party.Guesser = screening.ByAccount(string(in.payer), number)
	}
}
