package callflow

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/callflow/ladder"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/contain"
	"github.com/conclave-voice/conclave/store"
)

// How a call survives the loss of its ingress. From the answer on, the site's Raft group has what
// another node needs to go on with the call. When the ingress is gone, or stops, another node
// sends the caller's telephone a re-INVITE in the same dialog, from its own address. Then it
// brings the caller back into the conference as the same participant, with the same stay, role
// and mutes. If the first node was only frozen, it drops the call without a BYE when it wakes
// up: caller and stay belong to the other node.

// Custody keeps what the site needs to go on with this node's calls; a custody.Custody.
type Custody interface {
	// Keep keeps the state of a call, in place of what was kept before. It does not wait.
	Keep(call store.CallID, state []byte)
	// Release forgets a call that has ended. It does not wait.
	Release(call store.CallID)
	// Give gives a call to another node of the site, and returns when that has the caller;
	// false: there is none. Those that are named are the only ones asked.
	Give(ctx context.Context, call store.CallID, to ...string) bool
	// Mine says whether a call is still this node's, as far as the site can be asked.
	Mine(ctx context.Context, call store.CallID) bool
	// Claim has calls take over a call of another node, if its state is rightful; false: the site has no such call.
	Claim(ctx context.Context, calls custody.Calls, call store.CallID, rightful func(state []byte) bool) (bool, error)
}

const (
	// reachTime bounds how long a caller is called who is taken over.
	reachTime = 10 * time.Second
	// giveTime bounds how long a node that stops waits for another to take a call.
	giveTime = 10 * time.Second
	// mineTime bounds the question whose a call is.
	mineTime = 2 * time.Second
)

// latch tells that another node has a call. The zero value never does.
type latch struct {
	closed chan struct{}
	once   func()
}

func newLatch() latch {
	closed := make(chan struct{})
	return latch{closed, sync.OnceFunc(func() { close(closed) })}
}

func (l latch) close() {
	if l.once != nil {
		l.once()
	}
}

// takeovers are counts since the node started.
type takeovers struct {
	reached, unreached, given, lost atomic.Uint64
}

// TakeOvers are counts since the node started.
type TakeOvers struct {
	Reached   uint64 // calls of other nodes that go on here
	Unreached uint64 // calls of other nodes whose callers could not be reached any more
	Given     uint64 // calls given to another node because this one stopped
	Lost      uint64 // calls that another node has taken over from this one
}

// TakeOvers tells how many calls have changed their node.
func (e *Engine) TakeOvers() TakeOvers {
	return TakeOvers{Reached: e.taken.reached.Load(), Unreached: e.taken.unreached.Load(), Given: e.taken.given.Load(), Lost: e.taken.lost.Load()}
}

// give gives the call to another node; false if none takes it.
func (c *call) give() bool {
	keeper := c.engine.config.Custody
	if keeper == nil || c.phase >= leaving {
		return false
	}
	c.keep()
	ctx, cancel := context.WithTimeout(context.Background(), giveTime)
	defer cancel()
	if !keeper.Give(ctx, c.row.ID) {
		return false
	}
	c.engine.taken.given.Add(1)
	return true
}

// restTime is for how long a caller is not given to another node again: a crowd that is too large for any does not wander among
// them.
const restTime = 10 * time.Minute

// HandOver gives some callers in conferences to other nodes of the site, as far as these take them. It does not wait, and
// says how many it has begun with.
func (e *Engine) HandOver(most int) (begun int) {
	for _, c := range e.movable(most) {
		if !e.enlist() {
			break
		}
		begun++
		go func() {
			defer e.gone.Done()
			c.leg.Do(c.handOver)
		}()
	}
	return begun
}

// movable are some callers who have not just come from another node.
func (e *Engine) movable(most int) (list []*call) {
	e.hosting.mu.Lock()
	defer e.hosting.mu.Unlock()
	now := e.config.Clock.Now().UnixNano()
	for _, c := range e.hosting.own {
		if len(list) < most && now-c.handed.Load() >= int64(restTime) {
			c.handed.Store(now)
			list = append(list, c)
		}
	}
	return list
}

// handOver gives the caller to another node, if that can reach its telephone for sure.
func (c *call) handOver() {
	if f := c.leg.Dialog().Flow(); c.phase == inConference && !f.Encrypted() && !f.WebSocket() && c.give() {
		c.vanish("this node is too busy, and another goes on")
	}
}

// isOurs asks whose the call is, after a time in which this node did nothing.
func (c *call) isOurs() bool {
	keeper := c.engine.config.Custody
	if keeper == nil {
		return true
	}
	ctx, cancel := context.WithTimeout(context.Background(), mineTime)
	defer cancel()
	return keeper.Mine(ctx, c.row.ID)
}

// watchOwner is for a node that is cut off from the others of its site. They take its calls over and cannot
// tell it, so a telephone would get the audio of two nodes. The telephone knows.
func (c *call) watchOwner() {
	if alone := c.engine.config.Leaderless; alone != nil && c.isAnswered() && c.leg.HasStopped() && alone() {
		c.leg.IfOvertaken(func() {
			c.engine.taken.lost.Add(1)
			c.lose("its telephone talks to another node")
		})
	}
}

// lose lets go of a call that another node has taken over while it could not be seen.
func (c *call) lose(why string) {
	if c.stay != nil {
		c.stay.Disown()
	}
	c.vanish(why)
}

// vanish ends the call here and nowhere else: another node has the caller, and the stay.
func (c *call) vanish(why string) {
	c.log().Info("call left to another node, which has taken it over", "why", why)
	if c.seat != nil {
		if _, elsewhere := c.seat.(*focusLeg); elsewhere {
			c.leaveFocus()
		} else {
			c.seat.Leave(store.CauseMoved)
			<-c.release
		}
		c.standUp()
	}
	c.rise()
	if c.stay != nil {
		c.engine.unhold(c, c.stay.Participant.ID)
	}
	c.stay, c.gone, c.phase = nil, true, ended
	if d := c.leg.Dialog(); d != nil && d.Abandon() && c.browser != nil {
		d.Disconnect()
	}
}

// Lost: another node has taken a call of this one over.
func (e *Engine) Lost(id store.CallID) {
	e.dropAbsentee(id, false)
	e.mu.Lock()
	c := e.calls[id]
	e.mu.Unlock()
	if c != nil {
		e.taken.lost.Add(1)
		c.overtaken.close()
		c.leg.Do(func() { c.lose("another node has taken it over") })
	}
}

// TakeOver goes on with a call of another node, as that has kept it. It returns when the
// caller has answered, or will not.
func (e *Engine) TakeOver(ctx context.Context, id store.CallID, state []byte) {
	var k keptCall
	var c *call
	err := contain.Do("take-over", e.config.Logger, func() (err error) {
		if k, err = readKept(state); err == nil && k.Absentee == nil {
			c = e.revive(k)
		}
		return err
	})
	if err != nil || k.Call.ID != id {
		e.config.Logger.Error("a call cannot be taken over: its copy cannot be read", "call", id, "error", err)
		e.config.Custody.Release(id)
		return
	}
	if k.Absentee != nil {
		e.keepAbsentee(k.Absentee)
		return
	}
	if !e.adopt(c) {
		return // the node stops: the next one takes it
	}
	answered := make(chan struct{})
	c.leg.Begin(func() { c.goOn(k, answered) }, func() { defer e.end(c); c.finish() })
	select {
	case <-answered:
	case <-ctx.Done():
	}
}

// revive makes a call of what was kept of it.
func (e *Engine) revive(k keptCall) *call {
	c := makeCall(e, k.Call)
	c.seq, c.number, c.hops, c.has = k.Steps, k.Number, k.Hops, k.Standing
	if k.Found != nil {
		c.room, c.role = &k.Found.Room, k.Found.Role
	}
	if k.Guesser != nil {
		c.guesser = *k.Guesser
	}
	if c.phone, c.overtaken = k.Phone, newLatch(); k.Browser != nil {
		c.browser = newBrowser(*k.Browser)
	}
	if k.Invited != nil {
		c.invitation, c.talk = k.Invited, talkWith(*c.room)
	}
	c.answeredAt = k.Call.AnsweredAt
	if kept := e.keptAt(k); !kept.IsZero() {
		c.answeredAt = kept.Add(-k.Answered)
	}
	c.where, c.stranger, c.asserted, c.user = k.Where, k.Stranger, k.Asserted, k.User
	c.row.Node = e.config.Place
	if k.Call.SIPCallID == "" { // somebody was called
		c.messages.Follow(k.State.Dialog.CallID, ladder.Peer{Kind: ladder.Telephone})
	}
	c.steerBy(k.Steering)
	c.live.Store(c.view()) // the node before has told how far it has come
	c.follow(e.config.Tracer.Call(c.row))
	return c
}

// adopt counts a call in that is taken over, however many there are; false if the node stops.
func (e *Engine) adopt(c *call) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.stopping || e.calls[c.row.ID] != nil {
		return false
	}
	e.calls[c.row.ID] = c
	e.gone.Add(1)
	return true
}

// goOn is how a call begins that is taken over. It closes answered when the caller has
// answered, or will not.
func (c *call) goOn(k keptCall, answered chan<- struct{}) {
	began := c.now()
	hasAnswered := sync.OnceFunc(func() { close(answered) })
	err := contain.Do("take-over", c.engine.config.Logger, func() error {
		switch {
		case c.browser != nil:
			hasAnswered() // nobody else waits for so long
			return c.awaitBrowser()
		case c.phone != nil:
			hasAnswered()
			return c.awaitFlow(k.State)
		}
		ctx, cancel := context.WithTimeout(context.Background(), reachTime)
		defer cancel()
		return c.leg.Resume(ctx, k.State, c.signalsFrom())
	})
	if hasAnswered(); errors.Is(err, errOvertaken) {
		c.vanish(err.Error())
		return
	}
	kept := c.engine.keptAt(k)
	// Of a caller who is gone, and whose node was gone before this one began, nobody here knows for
	// how long. The store does, and has the next run of that node settle the stay.
	if k.Stay != nil && (err == nil || !kept.IsZero()) {
		c.resume(*k.Stay, kept)
	}
	if err != nil {
		c.engine.taken.unreached.Add(1)
		c.unreached(began, k, err)
		return
	}
	c.engine.taken.reached.Add(1)
	c.handed.Store(c.now().UnixNano())
	c.log().Info("call taken over", "of", k.Call.Node.Node, "took", c.now().Sub(began))
	c.step("take-over", ok, "from node "+k.Call.Node.Node)
	c.flush()
	c.comeHome()
	c.keep()
	if k.Leaving != "" {
		c.row.Cause = k.Leaving
		c.hangUp()
		return
	}
	switch c.resumeSteering(); {
	case c.phase >= leaving:
	case c.hasBeenIn():
		c.setOut()
	default:
		c.do(c.opening())
	}
}

// resume goes on with the stay, whether or not the store can be told.
func (c *call) resume(st billing.StayState, kept time.Time) {
	ctx, cancel := c.within()
	defer cancel()
	var err error
	if c.stay, err = c.engine.config.Billing.Resume(ctx, st, kept, c.engine.config.Place, c.engine.config.Incarnation); err != nil {
		c.log().Error("the store could not be told yet which node settles the stay", "error", err)
	}
	c.engine.hold(c, c.stay.Participant)
}

// unreached ends a call whose caller is gone, as of when that was found.
func (c *call) unreached(at time.Time, k keptCall, err error) {
	c.log().Warn("call not taken over: the caller cannot be reached", "of", k.Call.Node.Node, "error", err)
	c.step("take-over", failed, "the caller cannot be reached")
	c.row.Cause = store.CauseLost
	var refused *signaling.StatusError
	if errors.As(err, &refused) && refused.Status == 481 {
		c.row.Cause = store.CauseHangup // it did so while the node was gone
	}
	c.settle(at, c.row.Cause)
	c.phase = ended
	if c.leg.Dialog() != nil {
		c.leg.Hangup(200, "the call cannot go on")
	}
}
