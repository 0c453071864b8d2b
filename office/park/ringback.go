package park

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/store"
)

// retryPause is the wait for a bridge that is changing its focus when the parker is to be called.
const retryPause = time.Second

// ringBack is a call to the parker. Its methods accept nil.
type ringBack struct {
	until     time.Time // the zero time once it is stopped or answered
	over      call.Latch
	retrieved atomic.Bool
}

func (r *ringBack) stop() {
	if r != nil {
		r.until = time.Time{}
		r.over.Set()
	}
}

// stopAsAnswered keeps the parker's phones from listing a missed call.
func (r *ringBack) stopAsAnswered() {
	if r != nil {
		r.retrieved.Store(true)
		r.stop()
	}
}

// ringBack calls the parker into the bridge. The call stays parked meanwhile, and a phone that answers claims it like any retriever.
func (p *parked) ringBack(now time.Time) {
	c, r := p.call, &ringBack{}
	in := outbound.Invitation{
		Origin: dialplan.FromTransfer, To: dialplan.User(p.state.Parker), By: "call " + string(c.Row.ID) + ", which is parked",
		Over: r.over.Done(), Reason: outbound.CancelReason(c, r.retrieved.Load), Parallel: true, Delivery: outbound.DeliverBack,
	}
	var err error
	if in.Room, err = hairpin.Bridge(c); err != nil {
		p.state.RingsAt = now.Add(retryPause)
		return
	}
	parker := p.state.Parker
	in.Caller = c.Identity()
	in.Caller.Headers = nil
	in.OnOutcome = func(e store.Ending) { c.Do(func() { p.ringEnded(string(e.Cause)) }) }
	in.ClaimBy(c.Row.ID, func() bool { return c.InTurn(func() error { return p.answered(r, in.Room.ID) }) == nil })
	p.ring, r.until = r, now.Add(p.app.settings(c).RingTime)
	c.Step("ring-back", "begun", p.state.Parker)
	c.Flush()
	c.Node.Tasks.Go("park", func() {
		ctx, cancel := c.Node.StoreContext(context.Background())
		defer cancel()
		if user, found := p.app.directory.UserOf(directory.Local(ctx), in.Room.CustomerID, parker); found {
			in.CausedBy(user.Username)
		}
		if _, err := p.app.dialer.Invite(ctx, in); err != nil {
			c.Do(func() { p.ringEnded(err.Error()) })
		}
	})
}

func (p *parked) answered(r *ringBack, room store.RoomID) error {
	if r.over.IsSet() || p.claim("the ring-back", room).Room == nil {
		return hairpin.ErrNoBridge
	}
	r.until = time.Time{}
	return nil
}

// ClaimAfterFailover is outbound.Claimable's.
func (p *parked) ClaimAfterFailover(bridge store.RoomID) bool {
	granted := p.claim("the ring-back", bridge).Room != nil
	if granted {
		p.ring.stopAsAnswered()
	}
	return granted
}

// ringEnded lets the call wait for another park time.
func (p *parked) ringEnded(why string) {
	c := p.call
	p.ring = nil
	if !c.Active() {
		return
	}
	p.state.RingsAt = c.Now().Add(p.app.settings(c).ParkTime)
	c.Step("ring-back", "ended", why)
	c.Failover.Save()
}
