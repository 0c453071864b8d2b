package outbound

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Invitation asks to call somebody into a room. The fields that encode as JSON are part of the call's checkpoint.
type Invitation struct {
	Room conference.Spec `json:"Room,omitzero"`
	Role store.Role      `json:"Role,omitzero"` // empty means the room's guest role
	// Origin and To are for the dial plan. Room.Forward has the trusted hosts and the hops.
	Origin dialplan.Origin      `json:"-"`
	To     dialplan.Destination `json:"-"`
	// Actor asks for the call. User names the SIP user that it is or acts for, unless the actor has a key or no user.
	Actor rights.Actor `json:"-"`
	User  string       `json:"-"`
	// Caller is the party on whose behalf the call is made, if any.
	Caller store.CallerIdentity `json:"-"`
	// By names the originator in the trace.
	By string `json:"By"`
	// Inviter is the recorded name that the callee hears. Without one it hears the digits of InviterNumber, if any.
	Inviter       mixer.Sound `json:"-"`
	InviterNumber string      `json:"InviterNumber"`
	// OnOutcome is called if the call does not reach its destination, and Joined if it does. Both may be nil.
	OnOutcome func(store.Ending) `json:"-"`
	Joined    func()             `json:"-"`
	// Contact is the SIP URI or user that is called, and empty for a number. The Dialer sets it.
	Contact string `json:"Contact,omitempty"`
	// Back is the participant state of a callee whose call to the conference was lost.
	Back *roster.ParticipantState `json:"Back,omitempty"`
	// Over stops the ringing when it is closed. It may be nil.
	Over <-chan struct{} `json:"-"`
	// Reason returns that of the CANCEL, once Over is closed; see CancelReason. It may be nil.
	Reason func() signaling.Reason `json:"-"`
	// Shown replaces the usual caller ID, if it is a number of the customer.
	Shown string `json:"-"`
	// Withheld hides the callee's number from other participants and from customer applications.
	Withheld bool `json:"-"`
	// Parallel is set if other calls ring for the same party, who then does not hear this one's early media.
	Parallel bool `json:"-"`
	// Delivery says whether a called user's forwarding, do not disturb and mailbox apply.
	Delivery Delivery `json:"-"`

	// Waiting is the zero value unless a caller waits for this call.
	Waiting Waiting `json:"-"`

	// App is the call-control state of a call that a customer application makes, or nil. It names the call's id.
	App *AppState `json:"-"`

	id     store.CallID
	root   store.Root
	shown  identity.Presentation
	passed history
	forked forkedCall
	// explained is set if no call is made, so that this node's load does not matter.
	explained bool
}

// Waiting has the data of a caller who waits for the callee.
type Waiting struct {
	// RingTime replaces RingTimeout, unless it is 0.
	RingTime time.Duration
	// Progress takes the callee's responses from 180 to 183. It may be nil, and must not block.
	Progress func(status int)

	covered  bool // as in gate.Request
	dialled  bool // as in dialplan.Target
	intercom bool // as in rights.Marks
	// asNew is set if the call is charged as if the caller had dialled it.
	asNew bool
	// transferee is set if the caller is answered, and so outlives this node.
	transferee bool
	// answered is set if the caller fails over without this call. A callee who answered after that would hear nobody.
	answered bool
	// cutOff is called if a partition hides the callee's response. It may be nil.
	cutOff func()
	// placed is called when the call goes to a carrier, or to the node that calls one instead. It may be nil.
	placed func()
}

func (w Waiting) ringTime() time.Duration { return cmp.Or(w.RingTime, RingTimeout) }

func (w Waiting) report(status int) {
	if w.Progress != nil {
		w.Progress(status)
	}
}

// Delivery is the way in which a call reaches a SIP user.
type Delivery uint8

const (
	// DeliverAsSet follows the user's settings.
	DeliverAsSet Delivery = iota
	// DeliverBack rings only the user's own phones, even during do not disturb. It returns a call that the user has parked or transferred.
	DeliverBack
	// DeliverToAgent rings only the phones of agents who have no other call; see OfferTo.
	DeliverToAgent
)

// history is where a call has been before.
type history struct {
	users  []string // and groups that have redirected or forwarded it
	sites  []string // that could not make it
	causer string   // see Invitation.CausedBy
}

// forkedCall is the state of one call of a fork. It is the zero value for any other call.
type forkedCall struct {
	phone *registrar.Binding // that is called for the user in Invitation.Contact
	// refusal reports the answer. It returns why the call must end, as when another phone has been first, or nil.
	// During a partition it blocks while waits is true; that may be nil.
	refusal func(waits func() bool) *signaling.Reason
	// takeStay moves the stay of a fork to the call that has been answered. It may be nil, or return nil.
	takeStay func(ctx context.Context, by store.Participant, at time.Time) *billing.Stay
	branch   *Branch         // for a pickup; nil unless a phone or a mobile is called
	mobile   *Branch         // nil unless a user's mobile is called
	claim    func() bool     // of the invitation that begins the fork; see Invitation.ClaimBy
	waiting  store.CallID    // likewise
	agents   []store.SIPUser // likewise; see Invitation.OfferTo
}

// beginStay begins the stay of a call that has been answered, or replaces it by that of the fork.
func (f *forkedCall) beginStay(ctx context.Context, c *call.Call) {
	if f.takeStay != nil {
		by := c.Charge.Stay.Participant
		by.User = c.Charge.User()
		if stay := f.takeStay(ctx, by, c.AnsweredAt()); stay != nil {
			c.Charge.Stay = stay
			return
		}
	}
	c.Charge.Stay.Answered(ctx, c.AnsweredAt(), nil)
}

// Report has the outcome reported exactly once. The empty cause means that the call has reached its destination.
func (in *Invitation) Report(outcome func(store.Ending)) {
	var once sync.Once
	in.OnOutcome = func(e store.Ending) { once.Do(func() { outcome(e) }) }
	told := in.OnOutcome
	in.Joined = func() { told(store.Ending{}) }
}

// notifyOutcome reports an outcome. The empty cause means that the call has reached its destination.
func (in *Invitation) notifyOutcome(e store.Ending) {
	switch {
	case e.Cause != "" && in.OnOutcome != nil:
		in.OnOutcome(e)
	case e.Cause == "" && in.Joined != nil:
		in.Joined()
	}
}

// CancelReason returns an Invitation.Reason for the call of a caller. elsewhere reports whether a parallel call was answered. Either
// may be nil.
func CancelReason(caller conference.Waiter, elsewhere func() bool) func() signaling.Reason {
	return func() signaling.Reason {
		switch {
		case elsewhere != nil && elsewhere():
			return answeredElsewhere
		case caller != nil && caller.Unreachable():
			return signaling.NodeLost
		case caller != nil && caller.HangupCause() != 0:
			return signaling.Reason{Protocol: signaling.ProtocolQ850, Cause: int(caller.HangupCause())}
		}
		return signaling.Reason{}
	}
}

func (in *Invitation) cancelReason() signaling.Reason {
	if in.Reason == nil {
		return signaling.Reason{}
	}
	return in.Reason()
}

func (in *Invitation) newCallID() store.CallID {
	if b := in.forked.mobile; b != nil {
		return b.Ringing.Call
	}
	if in.App != nil && in.id == "" { // a redirected call has had that id already
		return in.App.Known
	}
	return store.NewCallID()
}

// initialHops is the Max-Forwards of a call that forwards no other (RFC 3261 section 8.1.1.6).
const initialHops = 70

// hops returns the call's Max-Forwards.
func (in *Invitation) hops() int {
	return cmp.Or(in.Room.Forward.Hops, initialHops) - len(in.passed.users)
}

// Saved is an outbound call's share of its checkpoint. Its JSON is the format between nodes.
type Saved struct {
	Invited *Invitation  `json:"Invited,omitempty"`
	Mobile  *SavedMobile `json:"Mobile,omitempty"`
}

// Greeter is an application that takes outbound calls.
type Greeter interface {
	// Greet returns the App for a call whose member has its room, or nil if the room is another application's. It is also
	// called after a failover, with the saved fields of the invitation.
	Greet(c *call.Call, in *Invitation) call.App
}
