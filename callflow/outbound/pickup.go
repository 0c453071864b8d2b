package outbound

import (
	"cmp"
	"context"
	"errors"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// ErrAnswered refuses a pickup that comes too late.
var ErrAnswered = errors.New("the call has been answered, or has ended")

// Branch is one call of a fork. Its JSON is the format between nodes.
type Branch struct {
	Fork    store.Place `json:"Fork"` // the node that decides between the answers
	Ringing Ringing     `json:"Ringing"`
}

// Pickup lets an inbound call answer a fork in place of a phone that rings.
type Pickup struct{ Dialer *Dialer }

// Branch returns a call that this node makes to a phone, or nil.
func (p Pickup) Branch(id store.CallID) *Branch {
	if c := p.Dialer.node.Calls.Get(id); c != nil {
		if a, found := call.Find[*attempt](c); found {
			return a.in.forked.branch
		}
	}
	return nil
}

// Answer makes a SIP user's unanswered call the winner of a branch's fork, or returns ErrAnswered. The call gets the room, the
// application and, with its answer, the stay that the branch would have got.
func (p Pickup) Answer(c *call.Call, b *Branch) (call.Connected, error) {
	d, r := p.Dialer, b.Ringing
	if err := p.authorize(c.Party.User, r); err != nil {
		return call.Connected{}, err
	}
	free, err := d.SIPCalls.Take(r.Room.AccountID, 1)
	if err != nil {
		return call.Connected{}, ErrSIPCalls
	}
	r.Call, r.Phone = c.Row.ID, nil
	in := d.branchInvitation(b.Fork, r, func(report *Rung) { report.Picks, report.Picker = b.Ringing.Call, d.node.Place })
	if in.forked.refusal(nil) != nil {
		in.OnOutcome(store.Ending{Cause: store.CauseError}) // in case it has won, and only the reply is lost
		free()
		return call.Connected{}, ErrAnswered
	}
	c.ConnectTo(r.Root)
	c.Step("pickup", call.OK, "call "+string(b.Ringing.Call)+" to "+b.Ringing.Phone.User)
	in.Contact, in.Role = c.Party.User, cmp.Or(in.Role, in.Room.GuestRole)
	d.attach(c, &in).free = free
	err = d.config.Prepare(c, &in)
	c.Attach(picker{dialer: d, call: c, in: &in})
	return call.Connected{Name: in.shown.Name, Number: in.shown.Number, Realm: d.config.Directory.Realm}, err
}

func (p Pickup) authorize(picker string, r Ringing) error {
	ctx, cancel := p.Dialer.node.StoreContext(context.Background())
	defer cancel()
	user, _ := p.Dialer.config.Directory.User(ctx, picker)
	ringing := rights.Call{Account: r.Room.AccountID, Moved: rights.Party{Private: conference.InvitesToConference(r.Room), With: r.Phone.User}}
	_, err := rights.Decide(rights.Request{Actor: rights.OfUser(user), Action: rights.PickUp, Call: ringing})
	return err
}

// picker is the call.Part that begins the stay of a call that has picked another one up.
type picker struct {
	call.NopPart
	dialer *Dialer
	call   *call.Call
	in     *Invitation
}

func (p picker) Handle(e call.Event) bool {
	if _, answered := e.(call.Answered); answered {
		c, in := p.call, p.in
		c.Charge.Stay = c.Node.Billing.Unpaid(p.dialer.Participant(in.Room, c.Row.ID, in.Role, in.shown.Number, c.Party.LocalName()))
		in.forked.beginStay(context.Background(), c)
	}
	return false
}
