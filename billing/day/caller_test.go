package day

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/store"
)

// caller makes one call, and knows the ground truth.
type caller struct {
	history
	day     *day
	name    string
	account *account
	node    *node // where the call arrives
	dials   time.Time
	rings   time.Duration // time to enter the code, in a call that is charged itself
	talks   time.Duration
	unheard time.Duration // failover delay

	run     *run // owns the call; nil: ended
	parting *parting
	stay    *billing.Stay
	call    store.CallID
	first   string // the node where the stay began

	truth
}

// late is how long a node may take at most to release a caller, while the database is slow.
const late = 30 * time.Second

// live simulates the whole call.
func (c *caller) live() {
	time.Sleep(time.Until(c.dials))
	c.ending = noStay
	r := c.node.run.Load()
	if r == nil {
		r = c.node.site.other(c.node)
	}
	if r == nil {
		c.note("nobody answers")
		return
	}
	answered := r.clock.Now()
	time.Sleep(c.rings)
	if r.run.Load() != r {
		c.note("%s is gone before the code is keyed in", r.place.Node)
		return
	}
	c.join(r, answered)
	for c.run != nil {
		select {
		case <-time.After(min(c.stay.Deadline().Sub(c.run.clock.Now()), c.left())):
			c.tick()
		case <-c.run.dead:
			c.nodeCrashed()
		case <-c.run.stopping:
			c.handOver()
		case <-c.parting.begins:
			c.part()
		}
	}
}

// at assigns the call to a run.
func (c *caller) at(r *run) { c.run, c.parting = r, r.parting.Load() }

// join requests a stay and, like callflow, retries if the conference has ended.
func (c *caller) join(r *run, answered time.Time) {
	var stay *billing.Stay
	err := store.ErrClosed
	c.at(r)
	lived := true
	for lived && errors.Is(err, store.ErrClosed) {
		lived = r.do(func() {
			p := c.participant(r, answered)
			if stay, err = r.service.AuthorizeStay(context.Background(), p, billing.Dialled{Number: c.account.number.Number}, c.account.room.Name); errors.Is(err, store.ErrClosed) {
				c.account.end(p.ConferenceID)
			}
		})
	}
	if lived {
		if why := c.account.unjust(err, r); why != "" {
			c.day.wrong("caller %s of account %s: %s", c.name, c.account.Name, why)
		}
	}
	switch {
	case !lived:
		c.die(unsure)
	case err != nil:
		c.note("%s refuses: %v", r.place.Node, err)
		c.run = nil
	default:
		c.stay, c.leg = stay, stay.Participant.Leg.ID
		c.note("stay %s begins at %s, whose clock shows %s, with %s reserved of account %s", c.id, r.place.Node, c.shown.Format(time.DateTime), stay.Reserved(), c.account.Name)
		r.site.keep(r, c.call, stay)
		if c.talks == 0 {
			c.reject()
		}
	}
}

func (c *caller) participant(r *run, answered time.Time) store.Participant {
	conference := r.conference(c.account)
	joined := r.clock.Now()
	c.began, c.shown, c.before = time.Now(), joined.Round(0).UTC(), joined.Sub(answered)
	c.first = r.Node
	c.price, c.voice = c.account.priceAt(c.shown), c.account.voice
	c.id, c.call = store.NewParticipantID(), store.NewCallID()
	p := store.Participant{ID: c.id, RoomID: c.account.room.ID, CustomerID: c.account.CustomerID, AccountID: c.account.ID, CallID: c.call,
		Role: store.RoleSpeaker, Caller: c.name, Called: c.account.number.Number, Ingress: r.place, Focus: conference.Focus,
		Incarnation: r.Incarnation, Epoch: conference.Epoch, JoinedAt: joined, Leg: store.Leg{Since: answered}}
	conference.Seat(&p)
	return p
}

// reject: the conference is full.
func (c *caller) reject() {
	if c.run.do(func() { c.stay.Void(c.run.clock.Now(), store.CauseLimit) }) {
		c.over(full, 0)
	}
}

// left is how long the caller still wants to talk.
func (c *caller) left() time.Duration { return time.Until(c.began.Add(c.talks)) }

// tick does what is due.
func (c *caller) tick() {
	r, end := c.run, false
	if !r.do(func() { end = r.tick(c.stay) }) {
		return
	}
	r.site.keep(r, c.call, c.stay)
	switch {
	case end:
		c.leave(released, store.CauseFunds)
	case c.left() <= 0:
		c.leave(hungUp, store.CauseHangup)
	}
}

// tick reports whether the stay must end.
func (r *run) tick(s *billing.Stay) (end bool) {
	for {
		switch s.Tick(context.Background(), r.clock.Now()).Kind {
		case billing.Nothing:
			return false
		case billing.End:
			return true
		}
	}
}

// leave ends the stay, as of when the caller hung up, though the node may notice it later.
func (c *caller) leave(how ending, cause store.ReleaseCause) {
	r, ago := c.run, max(-c.left(), 0)
	var x store.XDR
	if !r.do(func() { x = c.stay.Settle(r.clock.Now().Add(-ago), cause, nil) }) {
		return
	}
	c.note("%s says %v and %s", r.place.Node, x.Duration, store.TotalOf(x))
	c.over(how, time.Since(c.began)-ago)
	if how == released {
		c.slack = late
	}
}

// over records that no node owns the call any more.
func (c *caller) over(how ending, lasted time.Duration) {
	c.note("the stay is %s after %v", how, lasted)
	c.run.site.release(c.call)
	c.ending, c.lasted, c.run = how, lasted, nil
}
