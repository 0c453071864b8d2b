package park

import (
	"context"
	"strconv"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

// joinTime is how soon after its claim a retriever must begin to join.
const joinTime = conference.ArrivalTimeout / 2

// Saved is the application's share of a checkpoint. Its JSON is the format between nodes.
type Saved struct {
	Parked *state `json:"Parked,omitempty"`
}

type state struct {
	Parker string `json:"Parker,omitempty"` // the SIP user, if any
	// Number and Name are the parked party as phones are shown it.
	Number        string    `json:"Number,omitempty"`
	Name          string    `json:"Name,omitempty"`
	Since         time.Time `json:"Since"`
	RingsAt       time.Time `json:"RingsAt"`
	hairpin.Claim           // of a retriever
}

// Claim asks for a parked call. Its JSON is the format between nodes.
type Claim struct {
	Call store.CallID `json:"Call"`
	By   store.CallID `json:"By"` // the retriever's
}

// Claimed is the outcome of a Claim. Its JSON is the format between nodes.
type Claimed struct {
	// Room is the bridge that the retriever must join now, or nil.
	Room *conference.Spec `json:"Room,omitempty"`
	// Taken is set if another retriever was first. Without either, the call has ended, or is changing its node or its focus.
	Taken bool `json:"Taken,omitzero"`
}

// parked is the call.Part of a call in a slot.
type parked struct {
	call.NopPart
	app   *Application
	call  *call.Call
	state state
	ring  *ringBack // nil unless the parker's phones ring
	last  grant
}

// grant is a retriever's successful claim. The retriever asks again if the response is lost.
type grant struct {
	to   store.CallID
	at   time.Time
	room conference.Spec
}

func (a *Application) attach(c *call.Call, s state) *parked {
	p := &parked{app: a, call: c, state: s}
	c.Attach(p)
	return p
}

// publish lights the slot's lamp. No phone has this dialog, so its tags need only be fit for a Replaces.
func (p *parked) publish() {
	c := p.call
	c.Node.Activity.Set(activity.Dialog{
		Party: slotOf(c), Call: c.Row.ID, Called: true, Answered: true, Since: p.state.Since,
		SIPCallID: c.Row.SIPCallID, LocalTag: "slot", RemoteTag: "parked", Remote: p.state.Number, RemoteName: p.state.Name,
	})
}

func (p *parked) Describe(v *callinfo.Call) {
	v.Slot, _ = strconv.Atoi(p.call.Target.Feature.Argument) // the dial plan allows one digit
	v.Remote, v.RemoteName = p.state.Number, p.state.Name
	if other := hairpin.Other(p.call); other != nil && other.Live() != nil {
		v.Bridge = callinfo.BridgeOf(*other.Live())
	}
}

func (p *parked) Save() any { return Saved{&p.state} }

func (p *parked) Due() time.Time {
	return call.Earliest(p.ringingDue(), p.state.NextWatch(p.call.Now()))
}

// ringingDue is when the parker's phones begin or stop to ring.
func (p *parked) ringingDue() time.Time {
	switch {
	case p.ring != nil:
		return p.ring.until
	case p.state.IsClaimed() || p.state.Parker == "":
		return time.Time{}
	}
	return p.state.RingsAt
}

func (p *parked) Handle(e call.Event) bool {
	switch e := e.(type) {
	case call.Tick:
		p.tick(e.Now)
	case call.Closing:
		p.ring.stop()
		p.call.Node.Activity.Remove(p.call.Row.ID)
	}
	return false
}

func (p *parked) tick(now time.Time) {
	if p.state.IsClaimed() && p.state.Watch(p.call, now) {
		p.call.Step("retrieve", call.Failed, "the retriever has not joined")
	}
	switch due := p.ringingDue(); {
	case due.IsZero() || now.Before(due):
	case p.ring != nil:
		p.ring.stop()
	default:
		p.ringBack(now)
	}
}

// Claim grants a parked call of this node to one retriever.
func (a *Application) Claim(ctx context.Context, k Claim) Claimed {
	c := a.node.Calls.Get(k.Call)
	if c == nil {
		return Claimed{}
	}
	p, found := call.Find[*parked](c)
	if !found {
		return Claimed{}
	}
	outcome := make(chan Claimed, 1)
	c.Do(func() {
		var got Claimed
		if ctx.Err() == nil && c.Active() {
			got = p.claimFor(k.By)
		}
		outcome <- got
	})
	select {
	case got := <-outcome:
		return got
	case <-ctx.Done(): // the call's turn is blocked while it fails over
	case <-c.Done():
	}
	return Claimed{}
}

// claimFor repeats a retriever's grant while there is time to join. After that, the retriever must wait for the claim to expire.
func (p *parked) claimFor(retriever store.CallID) Claimed {
	now := p.call.Now()
	if p.state.IsClaimed() && p.last.to == retriever {
		if now.Sub(p.last.at) < joinTime/2 {
			return Claimed{Room: new(p.last.room)}
		}
		return Claimed{}
	}
	got := p.claim("call "+string(retriever), "")
	if got.Room != nil {
		p.last = grant{retriever, now, *got.Room}
		p.ring.stopAsAnswered()
	}
	return got
}

// claim makes the bridge wait for a retriever. If expected is not empty, the retriever can join only that room.
func (p *parked) claim(by string, expected store.RoomID) Claimed {
	if p.state.IsClaimed() {
		return Claimed{Taken: true}
	}
	room, err := p.state.Grant(p.call, expected)
	if err != nil {
		p.call.Log().Debug("the parked call cannot be retrieved just now", "error", err)
		return Claimed{}
	}
	p.call.Step("retrieve", call.OK, "by "+by)
	p.call.Failover.Save()
	return Claimed{Room: &room}
}
