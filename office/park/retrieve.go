package park

import (
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/outbound/gate"
	"github.com/conclave-voice/conclave/callflow/transfer"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

const (
	// claimPause is between two attempts to claim a call that is changing its node or its focus.
	claimPause = 100 * time.Millisecond
	// retrieveTimeout bounds those attempts. By then the call has failed over, or is off the activity board.
	retrieveTimeout = activity.Lease + 2*time.Second
	// transferTimeout is how long an empty slot waits for an attended transfer.
	transferTimeout = 20 * time.Second
)

func (a *Application) retrieve(ctx context.Context, c *call.Call) (call.Acceptance, *call.Rejection) {
	ctx, cancel := a.node.StoreContext(ctx)
	defer cancel()
	if err := a.node.Billing.MayCallFree(ctx, c.Payer.Account); err != nil {
		return call.Acceptance{}, reject(outbound.StatusOf(err), err.Error())
	}
	if len(a.node.Activity.Of(slotOf(c))) > 0 {
		r := &retriever{app: a, call: c}
		return call.Acceptance{App: r, Confirm: r.claim}, nil
	}
	own := a.node.Activity.Of(activity.Party{Customer: c.Target.CustomerID, Name: c.Party.User})
	if slices.ContainsFunc(own, func(d activity.Dialog) bool { return d.Holds }) {
		return call.Acceptance{App: consultation{call: c}}, nil
	}
	return call.Acceptance{}, reject(404, "the slot is empty").WithWarning("No call is parked there.")
}

// consultation is the call.App of a user who has a call on hold and dials an empty slot. The attended transfer that may follow
// ends it, and dials the slot again for the held party.
type consultation struct {
	call.NopPart
	call *call.Call
}

func (k consultation) Start() {
	k.call.Step("park", call.OK, "the slot is empty, and waits for an attended transfer")
	k.call.Audio.Say(call.NoTag, prompt.ToneBeep)
}

func (k consultation) Handle(e call.Event) bool {
	if tick, is := e.(call.Tick); is && tick.Now.Sub(k.call.AnsweredAt()) >= transferTimeout {
		k.call.Release(store.CauseNoInput)
	}
	return false
}

// retriever is the call.App of a phone that takes a parked call.
type retriever struct {
	call.NopPart
	app    *Application
	call   *call.Call
	joinBy time.Time // the zero time after a failover
	parked store.CallID
}

// claim takes one of the calls in the slot.
func (r *retriever) claim(ctx context.Context) (call.Connected, *call.Rejection) {
	c := r.call
	for end := c.Now().Add(retrieveTimeout); ; {
		pending := false
		for _, d := range r.candidates() {
			asked := c.Now()
			got := r.app.claimAt(ctx, d.Node, Claim{Call: d.Call, By: c.Row.ID})
			if got.Room != nil {
				c.Step("retrieve", call.OK, "call "+string(d.Call))
				got.Room.AccountID, r.joinBy, r.parked = c.Payer.Account, asked.Add(joinTime), d.Call
				member.Of(c).SetRoom(got.Room, got.Room.GuestRole)
				return call.Connected{Name: d.RemoteName, Number: d.Remote, Realm: r.app.directory.Realm}, nil
			}
			pending = pending || !got.Taken
		}
		if !pending {
			return call.Connected{}, reject(486, "the call has been retrieved, or has ended")
		}
		if ctx.Err() != nil || c.Now().After(end) || !c.Pause(claimPause) {
			return call.Connected{}, reject(480, "the parked call cannot be reached")
		}
	}
}

// Reclaim implements member.Claimant.
func (r *retriever) Reclaim() bool {
	for _, d := range r.app.node.Activity.Of(slotOf(r.call)) {
		if d.Call == r.parked {
			return r.app.claimAt(context.Background(), d.Node, Claim{Call: d.Call, By: r.call.Row.ID}).Room != nil
		}
	}
	return false
}

// candidates returns the calls in the slot: those of this site first, and then the oldest. There are several only after a partition.
func (r *retriever) candidates() []activity.Dialog {
	var near, remote []activity.Dialog
	for _, d := range transfer.NarrowToReplaced(r.call, r.app.node.Activity.Of(slotOf(r.call))) {
		if d.Node.Site == r.app.node.Place.Site {
			near = append(near, d)
		} else {
			remote = append(remote, d)
		}
	}
	return append(near, remote...)
}

func (r *retriever) Start() {
	c, m := r.call, member.Of(r.call)
	if err := r.authorize(); err != nil {
		m.Refuse("authorize", err)
		return
	}
	if c.Now().After(r.joinBy) { // the call may be another retriever's by the time that this one arrives
		c.Step("retrieve", call.Failed, "the claim has expired")
		c.Release(store.CauseError)
		return
	}
	m.Join()
}

// authorize begins a stay like that of a transfer's target: free, and with a usage record.
func (r *retriever) authorize() error {
	c, dialer, room := r.call, r.app.dialer, member.Of(r.call).Room()
	if r.joinBy.IsZero() {
		return nil
	}
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	stay := dialer.Participant(*room, c.Row.ID, room.GuestRole, c.Party.LocalName(), c.Row.To)
	stay.User = c.Charge.User()
	permit, err := dialer.Gate.Authorize(ctx, gate.Request{
		Target: dialplan.Target{Kind: dialplan.Service, Name: c.Row.To}, Label: room.Name, Hops: 1, TwoParty: true, Stay: stay,
	})
	if err != nil {
		return err
	}
	c.Charge.Stay = permit.Stay()
	if c.Charge.Stay == nil {
		c.Charge.Stay = c.Node.Billing.Unpaid(c.Charge.Participant(store.NewParticipantID()))
	}
	c.Charge.Stay.Answered(ctx, c.AnsweredAt(), nil)
	return nil
}
