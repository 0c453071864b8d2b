package call

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/internal/intern"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// giveTimeout bounds the wait for another node to take a call.
const giveTimeout = 10 * time.Second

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

func (h *Handovers) mode() ownership.Mode { return ownership.Mode(h.current.Load()) }

// Drain starts or ends moving the calls that are in conferences. It has no effect after Stop.
func (h *Handovers) Drain(on bool) {
	from, to := ownership.Draining, ownership.Staying
	if on {
		from, to = to, from
	}
	h.current.CompareAndSwap(uint32(from), uint32(to)) // the calls see it with their next ticks, and so not all at once
}

// Stop starts moving all answered calls.
func (h *Handovers) Stop() {
	h.current.Store(uint32(ownership.Leaving))
	h.wake()
}

// AddressMoved makes calls follow their service addresses to other nodes. Those that still ring cannot continue, and are ended there.
func (h *Handovers) AddressMoved() {
	n := h.node
	for _, c := range h.wake() {
		if holder := c.Failover.address().Holder; holder != "" && !c.Failover.owner().Answered() && n.Tasks.TryAdd() {
			go func() {
				defer n.Tasks.Done()
				if c.Failover.give(holder) {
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
		switch owner := c.Failover.owner(); {
		case !owner.Answered() || h.mode() == ownership.Staying:
		case !owner.Tried(h.mode()):
			r.Untried++
		case owner.Stuck():
			r.Stuck++
		}
	}
	return r
}

// Stuck returns the ids of the calls that Remaining counts so, in order.
func (h *Handovers) Stuck() (ids []store.CallID) {
	for _, c := range h.node.Calls.all() {
		if h.mode() != ownership.Staying && c.Failover.owner().Stuck() {
			ids = append(ids, c.Row.ID)
		}
	}
	slices.Sort(ids)
	return ids
}

// Ringing reports whether a call at a service address has not been answered yet, or waits for the answer of another party.
func (h *Handovers) Ringing(at netip.Addr) bool {
	return h.node.Calls.Find(func(c *Call) bool {
		return c.Leg.ServiceAddress() == at && (!c.Failover.owner().Answered() || c.Failover.handover.calling.Load())
	}) != nil
}

// Uses reports whether a call uses a service address.
func (h *Handovers) Uses(at netip.Addr) bool {
	return h.node.Calls.Find(func(c *Call) bool { return c.Leg.ServiceAddress() == at }) != nil
}

// handover carries out the offers of one call.
type handover struct {
	call    *Call
	round   uint32                  // of Handovers, as last seen
	calling atomic.Bool             // see Calling
	flow    intern.Value[PhoneFlow] // its phone's other flow at the last offer
	// unreached is the reason of an offer that has not reached the endpoint, until the call has been counted as kept.
	unreached ownership.Reason
	// takenBack is set from the end of such an offer until the terms of the call's stays are raised.
	takenBack bool
}

func (h *handover) reason() ownership.Reason {
	return h.call.Failover.owner().Reason(h.call.Node.Handovers.mode())
}

// step passes an event that may start a handover. If the call stays, its checkpoint loses the reason, so that a failover counts as one.
func (h *handover) step(e ownership.Event) {
	f := &h.call.Failover
	if f.step(e); f.saved.Get().handover != "" {
		f.saveChanges()
	}
}

// goesOn reports whether a node keeps running after a handover for a reason. Such a handover is part of no Incident.
func goesOn(r ownership.Reason) bool { return r != "" && r != ownership.ForStop }

// origin describes for the trace where a call comes from. Only that of a handover has a comma, by which a call's story tells them apart.
func (s *Snapshot) origin() string {
	from := "from node " + s.Call.Node.Node
	switch s.Handover {
	case "":
		return from
	case ownership.ForOverload:
		return from + ", which was overloaded"
	case ownership.ForDrain:
		return from + ", which was draining"
	case ownership.ForStop:
		return from + ", which was stopping"
	case ownership.ForAddress:
		return from + ", with its service address"
	}
	return from + ", which handed it over"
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
		if c.Node.Handovers.mode() == ownership.Leaving && c.Now().Sub(c.AnsweredAt()) < ownership.SettleTime {
			legEvents{c}.tickParts(c.Now()) // a callee joins its caller first, because an offer holds the turn for seconds
		}
		h.tick()
	}
}

func (h *handover) tick() {
	c := h.call
	h.noteCalling()
	h.step(ownership.HandoverTick{CanMove: c.Node.Handovers.mode() == ownership.Draining && c.Emit(CanMove{})})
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

func (h *handover) exit() ownership.Exit {
	f, d, flow := &h.call.Failover, h.call.Leg.Dialog(), h.otherFlow()
	return ownership.Exit{
		Evacuates: f.site.standby() != nil && f.site.standby().Evacuates(), Reconnects: f.Phone != nil && f.Phone.Reconnects(),
		Hidden: d != nil && d.State().BehindNAT && flow == PhoneFlow{}, NewFlow: flow != h.flow.Get(),
	}
}

// Shed hands the call over to another node to reduce the load, if the caller loses nothing by it.
func (f *Failover) Shed() {
	if f.call.Emit(CanMove{}) {
		f.handover.step(ownership.Overloaded{})
	}
}

func (h *handover) offer(e ownership.Offer) ownership.OfferResult {
	c, f, err := h.call, &h.call.Failover, custody.ErrNotReached
	h.flow.Set(h.otherFlow())
	if !e.ToStandby {
		err = h.untilHangup(e.Within, func(ctx context.Context) error { return f.custody().Offer(ctx, c.Row.ID) })
	} else if f.Recovery == nil || c.Emit(Migrating{}) {
		err = h.untilHangup(e.Within+ownership.OfferTime, func(ctx context.Context) error { return f.site.offer(ctx, e.Within) })
	}
	switch {
	case err == nil:
		return ownership.Moved
	case errors.Is(err, custody.ErrNotReached):
		h.unreached, h.takenBack = h.reason(), h.takenBack || errors.Is(err, custody.ErrTakenBack)
		return ownership.NotReached
	}
	return ownership.NoTaker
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

// give reports whether a node has taken the call's checkpoint: the named one, or else any. Any goroutine may call it.
func (f *Failover) give(node string) bool {
	ctx, cancel := context.WithTimeout(context.Background(), giveTimeout)
	defer cancel()
	if node == "" {
		return f.custody().Give(ctx, f.call.Row.ID)
	}
	return f.custody().Give(ctx, f.call.Row.ID, node)
}
