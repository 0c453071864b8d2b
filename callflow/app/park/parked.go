package park

import (
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"time"

	"github.com/conclave-voice/conclave/callflow/activity"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

const (
	// claimTime is how long a claim keeps other retrievers out. By then the focus has given the transfer up.
	claimTime = conference.ArrivalTimeout + 2*time.Second
	// joinTime is how soon after its claim a retriever must begin to join.
	joinTime = conference.ArrivalTimeout / 2
)

var errNoBridge = errors.New("the parked call is not in its bridge just now")

// saved is the application's share of a checkpoint. Its field names are the format between nodes.
type saved struct {
	Parked *state `json:",omitempty"`
}

type state struct {
	Parker string `json:",omitempty"` // the SIP user, if any
	// Number and Name are the parked party as phones are shown it.
	Number, Name string `json:",omitempty"`
	Since        time.Time
	RingsAt      time.Time
	// ClaimedIn is the conference whose transfer waits for a retriever until ClaimedUntil, or empty.
	ClaimedIn    store.ConferenceID `json:",omitempty"`
	ClaimedUntil time.Time          `json:",omitzero"`
}

// Claim asks for a parked call. Its field names are the format between nodes.
type Claim struct {
	Call store.CallID
	By   store.CallID // the retriever's, for the trace
}

// Claimed is the outcome of a Claim. Its field names are the format between nodes.
type Claimed struct {
	// Room is the bridge that the retriever must join now, or nil.
	Room *store.Room `json:",omitempty"`
	// Taken is set if another retriever was first. Without either, the call has ended, or is changing its node or its focus.
	Taken bool `json:",omitzero"`
}

// music is the call.App of a parked call.
type music struct {
	call.NopPart
	call *call.Call
}

func (m music) Start() {
	m.call.Audio.Fetch(m.call.Payer.Customer)
	m.play()
}

func (m music) play() { m.call.Audio.Play(call.NoTag, m.call.Audio.Library().MusicRecording()) }

func (m music) Handle(e call.Event) bool {
	if _, over := e.(call.Played); over && m.call.Active() {
		m.play()
	}
	return false
}

// parked is the call.Part of a call in a slot.
type parked struct {
	call.NopPart
	app   *Application
	call  *call.Call
	state state
	ring  *ringBack // nil unless the parker's phones ring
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

func (p *parked) Save() any { return saved{&p.state} }

func (p *parked) Due() time.Time {
	switch {
	case p.ring != nil:
		return p.ring.until
	case p.isClaimed() || p.state.Parker == "":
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
	if p.isClaimed() {
		p.watchClaim(now)
	}
	switch due := p.Due(); {
	case due.IsZero() || now.Before(due):
	case p.ring != nil:
		p.ring.stop()
	default:
		p.ringBack(now)
	}
}

func (p *parked) isClaimed() bool { return p.state.ClaimedIn != "" }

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
			if got = p.claim("call "+string(k.By), ""); got.Room != nil {
				p.ring.stopAsAnswered()
			}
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

// claim makes the bridge wait for a retriever. If expected is not empty, the retriever can join only that room.
func (p *parked) claim(by string, expected store.RoomID) Claimed {
	if p.isClaimed() {
		return Claimed{Taken: true}
	}
	var room store.Room
	err := p.inBridge(func(m *member.Member) error {
		if room = *m.Room(); expected != "" && room.ID != expected {
			return errNoBridge
		}
		return p.beginTransfer(m)
	})
	if err != nil {
		p.call.Log().Debug("the parked call cannot be retrieved just now", "error", err)
		return Claimed{}
	}
	p.call.Step("retrieve", call.OK, "by "+by)
	p.call.Failover.Save()
	return Claimed{Room: &room}
}

// inBridge runs f on the turn of the hairpin's outbound call, while this call's turn waits.
func (p *parked) inBridge(f func(*member.Member) error) error {
	other := hairpin.Other(p.call)
	if other == nil {
		return errNoBridge
	}
	return other.InTurn(func() error {
		if m := member.Of(other); m.Joined() {
			return f(m)
		}
		return errNoBridge
	})
}

// beginTransfer has the next party that joins the bridge replace the hairpin.
func (p *parked) beginTransfer(m *member.Member) error {
	attempt := conference.Attempt{ID: 1 + rand.Uint32N(math.MaxUint32), Transferor: m.Participant(), Account: m.Room().AccountID}
	err := m.Transfer(conference.Transfer{Attempt: &attempt})
	if err == nil {
		p.state.ClaimedIn, p.state.ClaimedUntil = m.Conference(), p.call.Now().Add(claimTime)
	}
	return err
}

// watchClaim ends a claim whose retriever has not come. A new focus knows nothing of the transfer, and would keep the hairpin beside the
// retriever, so it is told again.
func (p *parked) watchClaim(now time.Time) {
	before := p.state.ClaimedIn
	err := p.inBridge(func(m *member.Member) error {
		if m.Conference() == before {
			return nil
		}
		return p.beginTransfer(m)
	})
	if err == nil && !now.Before(p.state.ClaimedUntil) {
		p.state.ClaimedIn, p.state.ClaimedUntil = "", time.Time{}
		p.call.Step("retrieve", call.Failed, "the retriever has not joined")
	}
	if p.state.ClaimedIn != before {
		p.call.Failover.Save()
	}
}
