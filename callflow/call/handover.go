package call

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

const (
	// giveTimeout bounds the wait for another node to take a call.
	giveTimeout = 10 * time.Second
	// offerTimeout is how long another node has to reach the endpoint: for an INVITE and two retransmissions.
	offerTimeout = 2500 * time.Millisecond
	// settleTime is how long after its answer a drain leaves a call alone. An offer holds the call's turn, which connects its audio.
	settleTime = time.Second
	// offerInterval is how often a call that could not be moved is offered again, unless its phone has a new flow.
	offerInterval = time.Minute
	// reconnectTime is how long after the close of its connection a phone may still be on its way to another node.
	reconnectTime = 5 * time.Second
)

type handoverMode uint32

const (
	staying  handoverMode = iota
	draining              // calls move if their callers lose nothing by it
	stopping              // all answered calls move
)

// Handovers moves the calls of a node that drains or stops. A call that no other node reaches stays. Any goroutine may use it.
type Handovers struct {
	node    *Node
	current atomic.Uint32
	// round changes whenever the calls have to look at the mode, or at their service addresses.
	round atomic.Uint32
	ended atomic.Uint32
}

// Ended counts the calls that the stop has ended, because no other node reached them.
func (h *Handovers) Ended() uint32 { return h.ended.Load() }

func (h *Handovers) mode() handoverMode { return handoverMode(h.current.Load()) }

// Drain starts or ends moving the calls that are in conferences. It has no effect after Stop.
func (h *Handovers) Drain(on bool) {
	from, to := draining, staying
	if on {
		from, to = to, from
	}
	h.current.CompareAndSwap(uint32(from), uint32(to)) // the calls see it with their next ticks, and so not all at once
}

// Stop starts moving all answered calls.
func (h *Handovers) Stop() {
	h.current.Store(uint32(stopping))
	h.wake()
}

// AddressMoved makes calls follow their service addresses to other nodes. Those that still ring cannot continue, and are ended there.
func (h *Handovers) AddressMoved() {
	n := h.node
	for _, c := range h.wake() {
		if holder := c.Failover.handover.newHolder(); holder != "" && !c.Failover.answered.Load() && n.Tasks.TryAdd() {
			go func() {
				defer n.Tasks.Done()
				ctx, cancel := context.WithTimeout(context.Background(), giveTimeout)
				defer cancel()
				if n.Replication.Custody.Give(ctx, c.Row.ID, holder) {
					n.Lost(c.Row.ID, false)
				}
			}()
		}
	}
}

func (h *Handovers) wake() []*Call {
	h.round.Add(1)
	calls := h.node.Calls.all()
	for _, c := range calls {
		c.Wake()
	}
	return calls
}

// Remaining counts the answered calls of a node that drains or stops.
type Remaining struct {
	Untried int // no handover has been tried since the node began to stop
	Stuck   int // no other node reaches their endpoints, so a stop would end them
}

// Remaining returns the current counts.
func (h *Handovers) Remaining() (r Remaining) {
	for _, c := range h.node.Calls.all() {
		switch f := &c.Failover; {
		case !f.answered.Load() || h.mode() == staying:
		case f.handover.tried.Load() != uint32(h.mode()):
			r.Untried++
		case f.handover.stuck.Load():
			r.Stuck++
		}
	}
	return r
}

// Stuck returns the ids of the calls that Remaining counts so, in order.
func (h *Handovers) Stuck() (ids []store.CallID) {
	for _, c := range h.node.Calls.all() {
		if h.mode() != staying && c.Failover.handover.stuck.Load() {
			ids = append(ids, c.Row.ID)
		}
	}
	slices.Sort(ids)
	return ids
}

// Ringing reports whether a call at a service address has not been answered yet, or waits for the answer of another party.
func (h *Handovers) Ringing(at netip.Addr) bool {
	return h.node.Calls.Find(func(c *Call) bool {
		return c.Leg.ServiceAddress() == at && (!c.Failover.answered.Load() || c.Failover.handover.calling.Load())
	}) != nil
}

// handover moves one call. Except for the atomic fields, the call's turn owns it.
type handover struct {
	call      *Call
	round     uint32        // of Handovers, as last seen
	tried     atomic.Uint32 // the mode of the last offer
	stuck     atomic.Bool   // as in Remaining
	calling   atomic.Bool   // see Calling
	offered   time.Time     // when the last offer ended
	flow      PhoneFlow     // its phone's other flow at that time
	unreached bool          // by that offer
	counted   bool          // as kept, in this drain or stop
	closed    time.Time     // when the stop closed its phone's connection, or zero
}

// ready returns the work after a wake-up by Handovers, or nil.
func (h *handover) ready() func() {
	round := h.call.Node.Handovers.round.Load()
	if round == h.round {
		return nil
	}
	h.round = round
	return func() {
		c := h.call
		if c.Node.Handovers.mode() == stopping && c.Now().Sub(c.AnsweredAt()) < settleTime {
			legEvents{c}.tickParts(c.Now()) // a callee joins its caller first, because an offer holds the turn for seconds
		}
		h.tick(c.Now())
	}
}

// newHolder returns the other node that has taken the call's service address, or "". Any goroutine may call it.
func (h *handover) newHolder() string {
	n, address := h.call.Node, h.call.Leg.ServiceAddress()
	if !address.IsValid() || n.Legs.Ports.Service.Has(address) {
		return ""
	}
	if holder := n.Replication.Holder(address); holder != n.Place.Node {
		return holder
	}
	return ""
}

func (h *handover) tick(now time.Time) {
	c, mode := h.call, h.call.Node.Handovers.mode()
	if holder := h.newHolder(); holder != "" {
		h.give("its service address has moved", holder)
		return
	}
	h.noteCalling()
	address := c.Leg.ServiceAddress()
	switch {
	case mode == staying:
		h.tried.Store(uint32(staying))
		h.stuck.Store(false)
		h.unreached = false
		return
	case !c.Answered() || mode == draining && now.Sub(c.AnsweredAt()) < settleTime:
		return
	case address.IsValid() && !h.leavesSite() && (mode == draining || !c.Node.Legs.Ports.Service.Has(address)): // it follows the address
		if mode == stopping && c.Active() {
			return
		}
	case mode == draining && !c.Emit(CanMove{}):
		h.stuck.Store(h.stuck.Load() || h.leavesSite())
	case h.tried.Load() != uint32(mode) || now.Sub(h.offered) >= offerInterval || h.otherFlow() != h.flow:
		h.offer("this node drains or stops")
	}
	h.tried.Store(uint32(mode))
}

func (h *handover) noteCalling() {
	h.calling.Store(h.call.Leg.ServiceAddress().IsValid() && h.call.Emit(Calling{}))
}

func (h *handover) otherFlow() (flow PhoneFlow) {
	if phone := h.call.Failover.Phone; phone != nil {
		flow, _ = phone.Flow(h.call.Node.Place)
	}
	return flow
}

// Shed hands the call over to another node to reduce the load, if the caller loses nothing by it.
func (f *Failover) Shed() {
	if f.call.Emit(CanMove{}) {
		f.handover.offer("this node is overloaded")
	}
}

func (h *handover) possible() bool {
	c := h.call
	return c.Failover.custody() != nil && c.Active() && c.Answered() && !c.Leg.HungUp() && !c.Failover.forbidden.Load()
}

// offer hands the call over if another node reaches its endpoint by a re-INVITE. It reports whether the call has moved.
func (h *handover) offer(why string) bool {
	c, f := h.call, &h.call.Failover
	if h.possible() && h.leavesSite() {
		return h.evacuate()
	}
	if !h.possible() || f.Recovery != nil {
		return false
	}
	h.flow = h.otherFlow()
	f.Save()
	err := h.untilHangup(offerTimeout, func(ctx context.Context) error { return f.custody().Offer(ctx, c.Row.ID) })
	h.offered = c.Now()
	if err == nil {
		h.depart(why)
	} else if h.unreached = errors.Is(err, custody.ErrNotReached); h.unreached || h.hidden() {
		h.stuck.Store(!h.reconnects())
		h.disconnect()
	}
	return err == nil
}

func (h *handover) leavesSite() bool {
	n := h.call.Node
	return n.Replication.Standby != nil && n.Handovers.mode() != staying && n.Replication.Standby.Evacuates()
}

// evacuate is offer for the standby site. An endpoint that must reconnect there loses its audio meanwhile, so it is asked only once.
func (h *handover) evacuate() bool {
	c, f := h.call, &h.call.Failover
	within, err := offerTimeout, custody.ErrNotReached
	if h.reconnects() || h.unreached {
		h.disconnect()
	}
	if f.Recovery != nil || !h.closed.IsZero() {
		within = reconnectTime
	}
	if f.Recovery == nil || !h.unreached && c.Emit(Migrating{}) {
		err = h.untilHangup(within+offerTimeout, func(ctx context.Context) error { return f.site.offer(ctx, within) })
	}
	h.offered, h.flow, h.unreached = c.Now(), h.otherFlow(), err != nil
	h.stuck.Store(err != nil)
	if err == nil {
		h.depart("this site is evacuated")
	}
	return err == nil
}

// untilHangup runs an offer, which holds the call's turn. A BYE must not wait for that, because the other party pays
// until it is passed on.
func (h *handover) untilHangup(timeout time.Duration, offer func(context.Context) error) error {
	c := h.call
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer cancel()
	if d := c.Leg.Dialog(); d != nil {
		if pacing.IsClosed(d.Done()) { // the leg learns of a BYE a moment after its dialog
			return context.Canceled
		}
		watcher.Go(func() {
			select {
			case <-d.Done():
				cancel()
			case <-ctx.Done():
			}
		})
	}
	return offer(ctx)
}

// disconnect makes a registered phone look for another node while a stopping one still carries its audio. Without an instance id,
// nothing else tells whether it will. One that does not gets no BYE, but hears the announcement at the end.
func (h *handover) disconnect() {
	c, phone := h.call, h.call.Failover.Phone
	if c.Node.Handovers.mode() == stopping && h.closed.IsZero() && phone != nil && phone.Disconnect() {
		h.closed = c.Now()
	}
}

// hidden reports whether other nodes are unlikely to reach the endpoint, for a site that cannot try that without losing the call.
func (h *handover) hidden() bool {
	d := h.call.Leg.Dialog()
	return d != nil && d.State().BehindNAT && h.flow == PhoneFlow{}
}

// reconnects reports whether the call's phone will come to another node by itself when this one has stopped.
func (h *handover) reconnects() bool {
	return h.call.Failover.Phone != nil && h.call.Failover.Phone.Reconnects()
}

// give hands the call over, whether or not the other node will reach its endpoint.
func (h *handover) give(why string, to ...string) bool {
	if !h.possible() {
		return false
	}
	f := &h.call.Failover
	f.Save()
	ctx, cancel := context.WithTimeout(context.Background(), giveTimeout)
	defer cancel()
	if !f.custody().Give(ctx, h.call.Row.ID, to...) {
		return false
	}
	h.depart(why)
	return true
}

func (h *handover) depart(why string) {
	h.call.Node.Outcomes.departed(true)
	h.call.Failover.vanish(why)
}

// last is the handover when the node's time is up. It returns false if the call must be released instead, because only this node
// reaches its endpoint.
func (h *handover) last() bool {
	const why = "this node stops"
	c := h.call
	if h.tried.Load() != uint32(stopping) && h.offer(why) {
		return true
	}
	mayReconnect := !h.closed.IsZero() && (c.Now().Sub(h.closed) < reconnectTime || h.otherFlow() != h.flow)
	if h.stuck.Load() && h.unreached && !mayReconnect && c.Active() {
		c.Node.Handovers.ended.Add(1)
		c.Log().Warn("call ends with this node: no other node reaches its endpoint")
		return false
	}
	return h.give(why)
}
