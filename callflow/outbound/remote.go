package outbound

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// talkTimeout is how long a phone may take to begin ringing, and then to respond to the request to answer.
const talkTimeout = 4 * time.Second

var errNoTalk = notNow("this phone cannot be answered remotely; answer at the phone (it would need Allow-Events: talk)")

func notNow(why any) error { return fmt.Errorf("%w: %v", callinfo.ErrNotNow, why) }

// alerting has the remote control that a ringing phone has advertised. Any goroutine may use it.
type alerting struct {
	begun call.Latch
	talk  atomic.Pointer[signaling.Talk]
}

func (a *alerting) set(c *call.Call, talk signaling.Talk) {
	if talk != nil {
		a.talk.Store(&talk)
		c.ShowAnswerable()
	}
	a.begun.Set()
}

// Describe shows the line of a call that rings, which is published before its INVITE is sent.
func (a *attempt) Describe(v *callinfo.Call) {
	v.CallbackOf = a.in.Room.CallbackOf
	if !a.delivered && conference.PolicyOf(a.in.Room).TwoParty { // also between the answer and the joining
		v.Bridge = a.in.Room.ID
	}
	if !a.delivered && a.in.Room.Opener != "" {
		v.Invited = a.in.Room.ID
	}
	v.ForRoom = !a.delivered && a.in.Room.ID != "" && a.in.setting() == rights.InRoom // a failover does not restore the room here
	if v.ForRoom {
		v.CalledBy = a.in.Room.ID
	}
	if b := a.in.forked.branch; b != nil && v.Status == callinfo.Ringing {
		shown := cmp.Or(b.Ringing.Shown, &a.in.shown)
		v.User, v.Remote, v.RemoteName = b.Ringing.Phone.User, cmp.Or(shown.Number, call.Anonymous), shown.Name
		v.Answerable = a.alerting.talk.Load() != nil
	}
}

// ringingPhone returns the attempt of a call to a registered phone.
func ringingPhone(c *call.Call) (*attempt, error) {
	if a, found := call.Find[*attempt](c); found && a.in.forked.branch != nil {
		return a, nil
	}
	return nil, notNow("it still rings, and not at a SIP user's phone")
}

// AnswerPhone asks the phone that a call rings to answer it. Any goroutine may call it.
func AnswerPhone(ctx context.Context, c *call.Call) error {
	a, err := ringingPhone(c)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, talkTimeout)
	defer cancel()
	select {
	case <-a.alerting.begun.Done():
	case <-ctx.Done():
		return notNow("the phone has not begun to ring")
	}
	talk := a.alerting.talk.Load()
	if talk == nil {
		return errNoTalk
	}
	switch err := (*talk)(ctx); {
	case err == nil:
		return nil
	case errors.Is(err, signaling.ErrNotRinging):
		return notNow(err)
	case ctx.Err() != nil:
		return notNow("the phone has not responded to the request to answer")
	default:
		return notNow("the phone has refused to answer: " + call.Readable(err.Error()))
	}
}
