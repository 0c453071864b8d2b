package call

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/contain"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Custody replicates the checkpoints of a node's calls within its site; a custody.Custody.
type Custody interface {
	// Keep replaces the checkpoint of a call. It does not wait.
	Keep(call store.CallID, state []byte)
	// Release deletes the checkpoint of a call that has ended. It does not wait.
	Release(call store.CallID)
	// Give hands a call over to another node of the site, or to one of those named. It returns when that node has reached
	// the caller, or false if none takes the call.
	Give(ctx context.Context, call store.CallID, to ...string) bool
	// Mine reports whether this node still owns a call, as far as the site can be asked.
	Mine(ctx context.Context, call store.CallID) bool
	// Claim makes calls take over another node's call, if its checkpoint is accepted. It returns false if there is no such call.
	Claim(ctx context.Context, calls custody.Calls, call store.CallID, accept func(state []byte) bool) (bool, error)
}

// Recovery reaches an endpoint after a failover, where a re-INVITE cannot.
type Recovery interface {
	// Recover blocks until the leg is connected again. It returns ErrSuperseded if another node has got the call meanwhile.
	Recover(leg.State) error
}

// ErrSuperseded is returned by a Recovery.
var ErrSuperseded = errors.New("the caller has reconnected at another node")

const (
	// ReinviteTimeout bounds the re-INVITE of a failover.
	ReinviteTimeout = 10 * time.Second
	// RecoveryTimeout is how long a Recovery waits for its endpoint.
	RecoveryTimeout = 30 * time.Second
	// giveTimeout bounds the wait for another node to take a call.
	giveTimeout = 10 * time.Second
	// ownerTimeout bounds the query for a call's owner.
	ownerTimeout = 2 * time.Second
)

// Failovers are counts since the node started.
type Failovers struct {
	Reached   uint64 // calls of other nodes that continue here
	Unreached uint64 // calls of other nodes whose callers could not be reached
	Given     uint64 // calls that this node has handed over
	Lost      uint64 // calls that another node has taken from this one
}

type failoverCounts struct{ reached, unreached, given, lost atomic.Uint64 }

// Failovers returns how many calls have changed their node.
func (n *Node) Failovers() Failovers {
	f := &n.failovers
	return Failovers{Reached: f.reached.Load(), Unreached: f.unreached.Load(), Given: f.given.Load(), Lost: f.lost.Load()}
}

// Lost drops a call that another node has taken over.
func (n *Node) Lost(id store.CallID) {
	if c := n.Calls.Get(id); c != nil {
		n.failovers.lost.Add(1)
		c.Failover.Superseded.Set()
		c.Do(func() { c.Failover.Lose("another node has taken it over") })
	}
}

// Failover saves the checkpoints of a call, and moves the call between nodes.
type Failover struct {
	// Recovery replaces the re-INVITE if it is set.
	Recovery Recovery
	// Superseded is set as soon as another node is known to own the call.
	Superseded Latch

	call      *Call
	saved     mark
	ringing   ringing
	gone      bool
	forbidden atomic.Bool // the call is to end rather than fail over
}

// mark is the state that changes without an event.
type mark struct {
	leg      leg.Mark
	reserved money.Amount
	stays    int
}

func (f *Failover) mark(of leg.Mark) mark {
	m := mark{leg: of}
	for stay := range f.call.Charge.stays {
		m.reserved += stay.Reserved()
		m.stays++
	}
	return m
}

func (f *Failover) custody() Custody { return f.call.Node.Replication.Custody }

// Save replicates a checkpoint of an answered call. Call it whenever the result of a Part.Save changes. It does not wait.
func (f *Failover) Save() {
	c := f.call
	if f.custody() == nil || c.Leg.Dialog() == nil || !c.Answered() || f.Superseded.IsSet() {
		return
	}
	f.ringing.checkpoint.stop()
	s := c.snapshot(c.Leg.State())
	f.saved = f.mark(s.Mark())
	data, err := c.checkpoint(s)
	if err != nil {
		c.Log().Error("encoding the call's checkpoint failed; the call cannot fail over", "error", err)
		return
	}
	f.custody().Keep(c.Row.ID, data)
}

// saveChanges saves if the endpoint's address, the negotiated media or the reserved amount has changed.
func (f *Failover) saveChanges() {
	switch {
	case f.custody() == nil || f.call.state == ended:
	case !f.call.Answered():
		f.ringing.saveInbound()
	case f.saved != f.mark(f.call.Leg.Mark()):
		f.Save()
	}
}

func (f *Failover) discard() {
	if f.custody() != nil {
		f.custody().Release(f.call.Row.ID)
	}
}

// Gone reports whether another node continues the call.
func (f *Failover) Gone() bool { return f.gone }

// Disown notes that another node has the call and its stay.
func (f *Failover) Disown() {
	for stay := range f.call.Charge.stays {
		stay.HandedOver()
	}
	f.call.Charge.Stay, f.call.Charge.Conferencing, f.call.Charge.extras, f.gone = nil, nil, nil, true
}

// Shed hands the call over to another node to reduce the load, if a re-INVITE is sure to reach its endpoint. An internal
// leg stays, because its other end does.
func (f *Failover) Shed() {
	if flow := f.call.Leg.Dialog().Flow(); !flow.Encrypted() && !flow.WebSocket() && !flow.Internal() && f.give() {
		f.vanish("this node is overloaded")
	}
}

// give reports whether another node has taken the call.
func (f *Failover) give() bool {
	if f.custody() == nil || !f.call.Active() || !f.call.Answered() {
		return false
	}
	f.Save()
	ctx, cancel := context.WithTimeout(context.Background(), giveTimeout)
	defer cancel()
	if !f.custody().Give(ctx, f.call.Row.ID) {
		return false
	}
	f.call.Node.failovers.given.Add(1)
	return true
}

// confirmOwner drops the call if it failed over while this node was frozen.
func (f *Failover) confirmOwner() {
	if f.custody() == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), ownerTimeout)
	defer cancel()
	if !f.custody().Mine(ctx, f.call.Row.ID) {
		f.Lose("another node took it over while this one was frozen")
	}
}

// watchOwner is for a node that is cut off from its site. The other nodes take its calls over and cannot tell it, so an
// endpoint would get audio from two nodes. Only the endpoint knows.
func (f *Failover) watchOwner() {
	c := f.call
	if leaderless := c.Node.Replication.Leaderless; leaderless != nil && c.Answered() && c.Leg.HasStopped() && leaderless() {
		c.Leg.IfOvertaken(func() {
			c.Node.failovers.lost.Add(1)
			f.Lose("its endpoint talks to another node")
		})
	}
}

// Lose drops a call that another node has taken over without this node's consent.
func (f *Failover) Lose(why string) {
	for stay := range f.call.Charge.stays {
		stay.Disown()
	}
	f.vanish(why)
}

// vanish ends the call here without a BYE and without a settlement.
func (f *Failover) vanish(why string) {
	c := f.call
	c.Log().Info("call failed over to another node", "why", why)
	c.Emit(Vanishing{})
	f.Disown()
	c.state = ended
	if d := c.Leg.Dialog(); d != nil && d.Abandon() {
		c.Emit(Abandoned{})
	}
}

// Resume continues a restored call, or ends it if it was ringing. It returns when the caller has answered the re-INVITE, or will not.
func (f *Failover) Resume(ctx context.Context, cp *Checkpoint) {
	c := f.call
	c.MarkPublished()
	c.Export(c.Node.Tracing.Tracer.Call(c.Row))
	if !c.Node.Calls.adopt(c) {
		return // this node stops, and the next one takes the call
	}
	if cp.Ringing != nil {
		c.Leg.Begin(func() { f.ringing.terminate(&cp.Snapshot) }, c.Close)
		return
	}
	c.restoreActivity(cp)
	var attempted Latch
	c.Leg.Begin(func() { f.resume(&cp.Snapshot, &attempted) }, c.Close)
	select {
	case <-attempted.Done():
	case <-ctx.Done():
	}
}

func (f *Failover) resume(s *Snapshot, attempted *Latch) {
	c, began := f.call, f.call.Now()
	err := contain.Do("failover", c.Node.Logger, func() error { return f.reach(s.State, attempted) })
	if attempted.Set(); errors.Is(err, ErrSuperseded) {
		f.vanish(err.Error())
		return
	}
	// If the caller is gone and its node died before this one started, only the database knows how long the stay lasted.
	// The next run of that node settles it.
	if saved := c.Node.Replication.savedAt(s); s.Stay != nil && (err == nil || !saved.IsZero()) {
		f.resumeStays(s, saved, began)
	}
	if err != nil {
		c.Node.failovers.unreached.Add(1)
		c.Log().Warn("failover failed: the caller cannot be reached", "of", s.Call.Node.Node, "error", err)
		f.unreached(began, err)
		return
	}
	c.Node.failovers.reached.Add(1)
	c.Log().Info("failover: call taken over", "of", s.Call.Node.Node, "took", c.Now().Sub(began))
	c.Step("take-over", OK, "from node "+s.Call.Node.Node)
	c.Flush()
	c.Leg.Attach()
	f.Save()
	if s.Leaving != "" {
		c.Row.Cause = s.Leaving
		c.hangUp()
		return
	}
	if !c.Emit(Resumed{}) && c.Active() {
		c.app.Start()
	}
}

func (f *Failover) reach(st leg.State, attempted *Latch) error {
	if f.Recovery != nil {
		attempted.Set() // nobody else waits for that long
		return f.Recovery.Recover(st)
	}
	ctx, cancel := context.WithTimeout(context.Background(), ReinviteTimeout)
	defer cancel()
	return f.call.Leg.Resume(ctx, st, f.call.Peer().Host)
}

// resumeStays takes the stays over, even if the database is unavailable. began is the start of the failover.
func (f *Failover) resumeStays(s *Snapshot, saved, began time.Time) {
	c := f.call
	if c.Charge.Stay = f.resumeStay(*s.Stay, saved); s.Conferencing != nil {
		c.Charge.Conferencing = f.resumeStay(*s.Conferencing, saved)
	}
	for _, st := range s.Extras {
		c.Charge.addExtra(f.resumeStay(st, saved), began, failoverPause)
	}
	c.Emit(StayResumed{})
}

func (f *Failover) resumeStay(st billing.StayState, saved time.Time) *billing.Stay {
	c := f.call
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	stay, err := c.Node.Billing.Resume(ctx, st, saved, c.Node.Place, c.Node.Incarnation)
	if err != nil {
		c.Log().Error("recording the stay's new node in the database failed; it will be retried", "error", err)
	}
	return stay
}

// unreached ends a call whose caller is gone, as of the start of the attempt.
func (f *Failover) unreached(at time.Time, err error) {
	c := f.call
	c.Step("take-over", Failed, "the caller cannot be reached")
	c.Row.Cause = store.CauseLost
	if refused, is := errors.AsType[*signaling.StatusError](err); is && refused.Status == 481 {
		c.Row.Cause = store.CauseHangup // while its node was gone
	}
	c.Charge.Settle(at, c.Row.Cause)
	c.state = ended
	if c.Leg.Dialog() != nil {
		c.Leg.Hangup(200, "failover failed")
	}
}
