package outbound

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/outbound/gate"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/internal/stack"
	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// attempt rings one callee. After the answer it stays with the call as a call.Part, to report the outcome.
type attempt struct {
	call.NopPart
	dialer          *Dialer
	call            *call.Call
	in              *Invitation
	target          dialplan.Target // the zero value after a failover
	redirects       []string        // the contacts of a phone's 3xx
	diverted        string          // its reason, if it names one
	alerting        alerting
	status, reports int // the last provisional response that was passed on, and their number
	delivered       bool
	mobile          *confirmation    // nil unless a user's mobile is called
	pbx             *store.OwnedUser // nil unless a PBX is called
	carrier         store.CarrierID  // that has answered; empty after a failover
	free            func()           // frees the call's place at a carrier or in Dialer.SIPCalls; may be nil
}

// newAttempt returns a call that has the permit's stay, and is in the node's table.
func (d *Dialer) newAttempt(permit *gate.Permit, in Invitation) (*attempt, error) {
	target := permit.Target()
	if target.Kind == dialplan.SIPUser || target.Kind == dialplan.SIPHost {
		in.Contact = target.Name
	}
	c := d.node.NewCall(store.Call{
		ID: in.id, CustomerID: in.Room.CustomerID, Direction: call.Outbound, From: in.shown.Number, To: target.Label(),
		Withheld: in.Withheld, Node: d.node.Place, StartedAt: d.node.Clock.Now().UTC(), Root: in.root,
	})
	if b := in.forked.branch; b != nil && in.forked.phone != nil {
		c.Row.SIPCallID = b.Ringing.SIPCallID
	}
	a, err := d.prepare(c, permit, &in)
	if err != nil {
		return nil, err
	}
	if in.forked.phone != nil {
		ctx, cancel := d.node.StoreContext(in.shown.Emergency.Context())
		defer cancel()
		if user, customer := d.config.Directory.CurrentUser(ctx, in.Contact); customer != "" {
			user, _ = registrar.LoginOf(user, in.forked.phone.Proof)
			c.SetLogin(user)
			if user.PBX.Enabled {
				a.pbx = &store.OwnedUser{SIPUser: user, CustomerID: customer}
			}
		}
	}
	c.Failover.NoGrace = in.Waiting.answered || in.Waiting.transferee // the next focus calls a transfer's target again
	c.Step("invitation", call.OK, in.By)
	if in.lacksCallerID(target) {
		c.Step("caller-id", call.OK, noCallerID)
	}
	c.Charge.Stay = permit.Stay()
	if c.Charge.Stay == nil {
		c.Charge.Stay = d.node.Billing.Unpaid(d.Participant(in.Room, in.id, in.Role, c.Row.From, c.Row.To))
	}
	a.free = func() {}
	if in.forked.phone != nil && c.Party.Emergency == nil || in.Contact != "" && in.App != nil {
		if a.free, err = d.SIPCalls.Take(in.Room.AccountID, 1); err != nil {
			return nil, ErrSIPCalls
		}
	}
	if !a.list() {
		a.free()
		return nil, errNodeFull
	}
	c.Flush()
	return a, nil
}

func (d *Dialer) prepare(c *call.Call, permit *gate.Permit, in *Invitation) (*attempt, error) {
	in.Role, c.Party.Emergency = cmp.Or(in.Role, in.Room.GuestRole), in.shown.Emergency
	if err := d.config.Prepare(c, in); err != nil {
		return nil, err
	}
	c.Export(d.node.Tracing.Tracer.Call(c.Row))
	a := d.attach(c, in)
	a.target = permit.Target()
	if b := in.forked.mobile; b != nil {
		a.confirmFirst(b)
	}
	return a, nil
}

func (d *Dialer) attach(c *call.Call, in *Invitation) *attempt {
	a := &attempt{dialer: d, call: c, in: in}
	c.Party.ByAddress = in.Contact != ""
	if c.Party.ByAddress && !strings.Contains(in.Contact, ":") {
		c.Party.User, c.Party.Customer = in.Contact, c.Row.CustomerID
	}
	c.Attach(a)
	return a
}

func (a *attempt) Save() any {
	in := &Invitation{By: a.in.By, InviterNumber: a.in.InviterNumber, Contact: a.in.Contact, Back: a.in.Back}
	in.Room.CallbackOf = a.in.Room.CallbackOf
	saved := Saved{Invited: in}
	if a.mobile != nil {
		saved.Mobile = new(a.mobile.state)
	}
	return saved
}

func (a *attempt) Handle(e call.Event) bool {
	if a.mobile != nil && a.mobile.intercept(e) {
		return true
	}
	switch e := e.(type) {
	case call.Progressed:
		a.progress(e.Status)
	case call.Delivered:
		a.delivered = true
		joined := a.in.Joined
		a.in.OnOutcome, a.in.Joined = nil, nil
		if joined != nil {
			joined()
		}
	case call.Settling:
		if a.carrier != "" && e.Quality != nil {
			a.dialer.config.Carriers.CountAudio(a.carrier, e.Quality.Inbound, e.Quality.Outbound)
		}
	case call.Closing:
		if a.free != nil {
			a.free()
		}
	case call.Vanishing:
		if a.call.Failover.EndedElsewhere() { // no other node will report it
			a.call.Row.Cause = store.CauseNodeFailure
			a.reportFailure()
		}
	case call.Completed:
		a.reportFailure()
	}
	return false
}

func (a *attempt) reportFailure() {
	if told := a.in.OnOutcome; told != nil {
		a.in.OnOutcome = nil
		_ = a.call.Contain(func() { told(a.call.Row.Ending()) })
	}
}

// dial rings, and then begins or closes the call. The call must be in the node's table.
func (a *attempt) dial() {
	stack.Reserve()
	c, answered := a.call, false
	if c.Contain(func() { answered = a.ring() }) != nil {
		c.Row.Cause = store.CauseError
	}
	if answered {
		if room := &a.in.Room; conference.PolicyOf(*room).TwoParty && room.Root.Call == "" { // the callee is its first party
			room.Root, room.FirstParty = c.Root(), c.Row.ID
		}
		c.Begin()
		if a.mobile != nil {
			a.mobile.await(a.in.Over)
		}
		return
	}
	c.Abort()
	if !c.Failover.Gone() {
		a.reportFailure()
	}
	c.Close()
}

// ring reports whether the call was answered.
func (a *attempt) ring() (answered bool) {
	c := a.call
	if err := c.Leg.Open(leg.Peer{Codecs: offeranswer.Codecs(a.in.Room.Forward.AudioCodec)}); err != nil {
		c.Log().Error("outbound call failed: no RTP port is free", "error", err)
		c.Row.Cause = store.CauseError
		return false
	}
	ctx, cancel := context.WithCancelCause(context.Background())
	defer cancel(nil)
	if !a.in.Parallel && a.in.Role != store.RoleModerator { // nobody waits for the first party of a bridge
		defer a.dialer.config.EarlyMedia.Play(c, a.in.Room)()
	}
	c.Failover.Awake()
	var watcher sync.WaitGroup
	watching, stop := context.WithCancel(context.Background())
	defer stop()
	watcher.Go(func() {
		a.watch(watching, cancel)
		cancel(nil)
		for range pacing.Every(watching, clockwork.NewRealClock(), call.StallInterval) { // an answer may still wait for its fork
			c.Failover.Awake()
		}
	})
	answered = !pacing.IsClosed(a.in.Over) && a.ringTarget(ctx)
	stop()
	watcher.Wait()
	c.Failover.Awake()
	switch {
	case answered:
		c.Row.Source = c.Leg.Dialog().State().Peer.String()
		c.Failover.Save()
	case c.Stopping.IsSet():
		c.Row.Cause = store.CauseShutdown
	case c.Failover.Superseded.IsSet(): // the site has given this node up, and another one has ended the call
		c.Row.Cause = store.CauseNodeFailure
	case c.Cancelled.IsSet():
		c.Row.Cause = c.Cancelled.Cause()
	case pacing.IsClosed(a.in.Over):
		c.Row.Cause = store.CauseCancelled
		if why := a.in.cancelReason(); why.Protocol == signaling.ProtocolQ850 {
			c.Row.Q850 = store.Q850(why.Cause)
		}
	}
	return answered
}

// watch returns when the ringing is to stop.
func (a *attempt) watch(ctx context.Context, cancel context.CancelCauseFunc) {
	c, tick := a.call, time.NewTicker(call.StallInterval)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			c.Failover.Awake()
			continue
		case <-c.Stopping.Done():
		case <-c.Cancelled.Done():
		case <-c.Failover.Superseded.Done():
		case <-a.in.Over:
			cancel(a.cancellation())
		case <-ctx.Done():
		}
		return
	}
}

func (a *attempt) ringTarget(ctx context.Context) (answered bool) {
	if a.in.shown.IMS != nil {
		return a.ringIMS(ctx)
	}
	switch a.target.Kind {
	case dialplan.Carrier:
		answered = a.ringNumber(ctx)
	case dialplan.OwnNumber, dialplan.OwnRoom, dialplan.Service, dialplan.Group:
		answered = a.ringInside(ctx)
	case dialplan.SIPUser:
		answered = a.ringPhone(ctx)
	case dialplan.SIPHost:
		answered = a.ringHost(ctx)
	}
	return answered
}

// withRingTimeout ends a context after the ring time, with the cause trunk.ErrRung.
func (a *attempt) withRingTimeout(ctx context.Context) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	timer := a.call.Node.Clock.AfterFunc(a.in.Waiting.ringTime(), func() { cancel(trunk.ErrRung) })
	return ctx, func() { timer.Stop(); cancel(nil) }
}

// ringNumber tries one carrier after the other.
func (a *attempt) ringNumber(ctx context.Context) bool {
	c, config := a.call, &a.dialer.config
	c.Row.Cause = store.CauseError
	if edge, behind := a.dialer.edge(); behind {
		a.ringByEdge(ctx, edge)
		return false
	}
	routes := a.chosenRoutes()
	// An emergency call tries them anyway, because it would be lost with the other site.
	if !a.target.IsEmergency() && config.Carriers.AllDown(routes) && (a.reroute() || c.Charge.Stay == nil) {
		return false
	}
	if a.mobile != nil {
		a.mobile.showRinging()
	}
	to := trunk.Call{To: c.Row.To, From: c.Row.From, Caller: a.in.shown, Hops: a.in.hops(), MayCall: a.mayFollowCarrier}
	to.Placed, to.Customer = a.in.Waiting.placed, c.Row.CustomerID
	tries, free := config.Carriers.Dial(ctx, c.Leg, routes, to, a.in.Waiting.ringTime())
	a.free = free
	outcome := trunk.Failed
	for _, t := range tries {
		outcome, c.Row.SIPStatus = t.Outcome, t.Status
		c.Step("carrier", string(t.Outcome), fmt.Sprintf("%s: %d %s", t.Carrier, t.Status, t.Reason))
	}
	if outcome != trunk.Answered {
		c.Row.Cause = CauseOf(outcome)
		if outcome == trunk.Failed && ctx.Err() == nil {
			a.reroute()
		}
		return false
	}
	c.Row.Cause = ""
	a.carrier = tries[len(tries)-1].CarrierID
	by := carriageOf(routes, tries[len(tries)-1].Carrier)
	c.MarkAnswered(c.Leg.Agreement(), func() { c.Charge.Stay.Answered(context.Background(), c.AnsweredAt(), by) })
	return true
}

// carriageOf returns what a carrier charges for the call.
func carriageOf(routes []routing.Route, carrier string) *store.Carriage {
	for _, r := range routes {
		if r.Carrier.Name == carrier {
			return &store.Carriage{Carrier: carrier, Rate: r.Rate, Currency: r.Currency}
		}
	}
	return &store.Carriage{Carrier: carrier}
}
