package queue

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/hairpin"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/store"
)

const (
	// refusalTime is how long a new offer still holds up the callers behind. An agent without a phone, or whose phone refuses at once,
	// must not cost a caller its turn.
	refusalTime = 300 * time.Millisecond
	// retryPause is the time before an agent is offered the same call again.
	retryPause = 5 * time.Second
	// tracedOffers bounds the steps in the trace of a call that waits for hours.
	tracedOffers = 20
)

// offer is one call to agents.
type offer struct {
	agents  []store.SIPUser
	began   time.Time
	rings   bool      // it has lasted refusalTime
	retryAt time.Time // set if the dialer has refused it. It lasts until then, so that the callers behind are served.
	over    call.Latch
}

// choose returns the agents to ring now. Those who have not missed this call come first.
func (p *proposal) choose(missed map[string]time.Time, now time.Time) []store.SIPUser {
	agents := slices.DeleteFunc(p.idle, func(u store.SIPUser) bool { return now.Sub(missed[u.Username]) < retryPause })
	if p.queue.Strategy == store.RingAll || len(agents) == 0 {
		return agents
	}
	return []store.SIPUser{slices.MinFunc(agents, func(a, b store.SIPUser) int { return missed[a.Username].Compare(missed[b.Username]) })}
}

// offerTo calls agents into the bridge. The caller hears the music until one of them answers.
func (w *waiting) offerTo(p *proposal) {
	c := w.call
	o := &offer{agents: p.choose(w.missed, c.Now())}
	in := outbound.Invitation{
		Origin: dialplan.FromTransfer, To: dialplan.User(string(p.queue.ID)), By: "call " + string(c.Row.ID) + ", which waits in a queue",
		Over: o.over.Done(),
	}
	var err error
	if in.Room, err = hairpin.Bridge(c); err != nil || len(o.agents) == 0 {
		return // the dispatcher proposes again
	}
	in.Caller, in.Room.AccountID = member.Of(c).Identity.Own(), p.queue.AccountID
	in.Room.RecordedQueue = p.queue.RecordCalls
	in.OnOutcome = func(store.Ending) { c.Do(func() { w.offerEnded(o) }) }
	in.OfferTo(o.agents)
	in.ClaimBy(c.Row.ID, func() bool { return c.InTurn(func() error { return w.answered(o, in.Room.ID) }) == nil })
	w.offer, o.began = o, c.Now()
	w.offers++
	if w.offers <= tracedOffers {
		c.Step("offer", "begun", namesOf(o.agents))
		c.Flush()
	}
	c.Node.Tasks.Go("queue", func() {
		ctx, cancel := c.Node.StoreContext(context.Background())
		defer cancel()
		if _, err := w.app.dialer.Invite(ctx, in); err != nil {
			c.Node.Logger.Warn("call to a queue's agents refused", "queue", p.queue.Name, "reason", err)
			c.Do(func() { o.retryAt = c.Now().Add(retryPause) })
		}
	})
}

func namesOf(agents []store.SIPUser) string {
	var names []string
	for _, u := range agents {
		names = append(names, u.Username)
	}
	return strings.Join(names, ", ")
}

func (w *waiting) watchOffer(now time.Time) {
	switch o := w.offer; {
	case !o.rings && now.Sub(o.began) >= refusalTime:
		o.rings = true
		w.publish()
	case !o.retryAt.IsZero() && !now.Before(o.retryAt):
		w.offerEnded(o)
	}
}

// answered grants the caller to the first agent who answers.
func (w *waiting) answered(o *offer, bridge store.RoomID) error {
	if w.offer != o || w.state.IsClaimed() {
		return outbound.ErrAnswered
	}
	if _, err := w.state.Grant(w.call, bridge); err != nil {
		return err
	}
	w.call.Step("offer", call.OK, "answered after "+w.call.Now().Sub(w.state.Since).Round(time.Second).String())
	w.call.Failover.Save()
	w.publish()
	return nil
}

// ClaimAfterFailover is outbound.Claimable's. The agents whom this node has rung meanwhile stop ringing.
func (w *waiting) ClaimAfterFailover(bridge store.RoomID) bool {
	granted := w.state.Overflow == nil && w.answered(w.offer, bridge) == nil
	if granted && w.offer != nil {
		w.offer.over.Set()
	}
	return granted
}

// cancelOffer stops the ringing, if there is any.
func (w *waiting) cancelOffer() {
	if w.offer != nil {
		w.offer.over.Set()
		w.offer = nil
	}
}

// offerEnded gives the caller its turn back.
func (w *waiting) offerEnded(o *offer) {
	if w.offer != o {
		return
	}
	w.offer = nil
	for _, agent := range o.agents {
		w.missed[agent.Username] = w.call.Now()
	}
	w.publish()
	w.app.dispatcher.notice(w.call.Target.CustomerID)
}
