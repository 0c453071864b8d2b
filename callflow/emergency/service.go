package emergency

import (
	"context"
	"math"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/pbx"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const step = "emergency"

// Desk is the office's side of emergency calls. Any goroutine may use it.
type Desk interface {
	// Notify tells the front desk, and may block.
	Notify(ctx context.Context, caller store.SIPUser, e events.Emergency)
	// Remember has a number lead to a caller for a while from now, and may block.
	Remember(Caller)
	// Expects reports from memory whether a number leads to a caller.
	Expects(number string) bool
	// CallerAt returns the last one. The customer is empty if there is none.
	CallerAt(ctx context.Context, number string) (store.SIPUser, store.CustomerID)
}

// Caller is a user who has made an emergency call.
type Caller struct {
	Customer store.CustomerID
	User     string // its store.SIPUser.Key
	Number   string // that the call has presented
	Dialled  time.Time
}

// Config is what a Service depends on.
type Config struct {
	// Caller returns the Username that a request claims, from memory.
	Caller    func(signaling.Origin) string
	Directory directory.Directory
	Dialer    *outbound.Dialer
	Registrar *registrar.Service
}

// Service admits the emergency calls of a node. Any goroutine may use it.
type Service struct {
	// Desk may be nil. Set it before the first call.
	Desk Desk

	node            *call.Node
	config          Config
	early, lockouts *quota.RateLimiter[string]
	users, pbxs     *quota.Pool[share]
	customers       *quota.Pool[share]
}

// New returns the service of a node.
func New(node *call.Node, c Config) *Service {
	return &Service{
		node: node, config: c,
		early: quota.NewRateLimiter[string](earlyInterval, earlyBurst), lockouts: quota.NewRateLimiter[string](lockoutInterval, lockoutBurst),
		users: quota.NewPool[share](math.MaxInt, maxOfUser), customers: quota.NewPool[share](math.MaxInt, maxOfCustomer),
		pbxs: quota.NewPool[share](math.MaxInt, maxOfPBX),
	}
}

// Admit makes the phone's call an emergency call. Without a route, or beyond the user's share, it leads to the Announcement instead.
func (p *Phone) Admit(c *call.Call, number string, routed bool) {
	s, user := p.service, p.user
	c.Party.Customer = p.customer
	c.Row.From, c.Row.To, c.Row.CustomerID, c.Row.Withheld = user.LocalName(), number, p.customer, false
	c.Target = dialplan.Handler{Number: number, Application: Unavailable}
	part := s.attach(c)
	p.invite.SetNotes(failingNotes)
	if !part.takeShares(p.customer, user, false) { // the front desk knows by now
		c.Step(step, call.Refused, "the user has too many emergency calls at once")
		return
	}
	e := p.emergency(pbx.Presented(c))
	part.invite, part.notice = p.invite, &notice{service: s, caller: user, event: events.Emergency{
		CallID: c.Row.ID, CustomerID: p.customer, AccountID: user.AccountID, Username: user.Username, To: number, Location: p.describe(),
		Refused: !routed,
	}}
	if e.Number != "" {
		part.notice.event.From = "+" + e.Number
	}
	part.notice.send()
	if !routed {
		c.Step(step, call.Refused, dialplan.NoEmergencyRoute{Number: number}.Error())
		c.Log().Error("emergency call refused: no route", "number", number, "fix", "conclave routes add CARRIER --kind emergency")
		return
	}
	p.invite.SetNotes(callingNotes)
	c.Party.Emergency = e
	part.caller = callerOf(c)
	c.Target.Application, c.Target.Forwarding = store.ApplicationForward, store.ForwardingTo(user.AccountID, number)
	c.Step(step, call.OK, "")
	c.Log().Warn("emergency call", "number", number, "located", e.Location+e.LocationURI != "", "callable", e.Number != "")
}

func (s *Service) background(f func()) {
	if tasks := &s.node.Tasks; tasks.TryAdd() {
		defer tasks.Done()
		tasks.Go(step, f)
	}
}

// AdmitCallback takes the call of a trusted network, and reports whether that now leads to the phones of a recent emergency caller. It
// ignores "Priority: psap-callback" (RFC 7090), which many services do not send, and anybody could.
func (s *Service) AdmitCallback(ctx context.Context, c *call.Call, in *signaling.Invite) bool {
	number := s.expected(s.node.Called(in))
	if _, replaces := in.Replaces(); number == "" || replaces || c.Party.IMS != nil || s.IsRegistered(in) {
		return false
	}
	user, customer := s.Desk.CallerAt(ctx, number)
	if customer == "" || s.config.Dialer.OwnNumber(ctx, number, customer) == "" {
		return false
	}
	// Without a phone, the number's usual target is the better chance.
	reachable := len(user.PBX.Addresses()) > 0 || len(s.config.Registrar.Phones(ctx, []store.SIPUser{user})[user.Username]) > 0
	if !reachable || !s.attach(c).takeShares(customer, user, true) {
		return false
	}
	c.Party.Emergency, c.Party.Outside = &store.Emergency{Callback: true}, number
	c.Target = dialplan.Handler{
		Number: number, Application: store.ApplicationForward, CustomerID: customer,
		Forwarding: store.Forwarding{AccountID: user.AccountID, Contact: s.config.Directory.AddressOf(user.Username)},
	}
	c.Step(step, call.OK, "callback")
	return true
}

// Restore keeps the callback number of an emergency call that fails over.
func (s *Service) Restore(c *call.Call, _ *call.Checkpoint) error {
	if c.Party.Emergency.IsCall() && !c.Outgoing() {
		p := s.attach(c)
		p.caller = callerOf(c)
		p.placed.Store(c.Answered())
	}
	return nil
}
