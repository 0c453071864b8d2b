package events

import (
	"cmp"
	"context"
	"encoding/json"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

const (
	// maxUnpublished events wait for the site's Raft group. A customer's event is dropped when as many of that customer's
	// wait as there is room left. So one customer fills half of it at most, and the others always find room.
	maxUnpublished = 65_536
	// urgentReserve is further room for urgent events.
	urgentReserve = 4096
	// batchPause lets events gather: each batch costs every node of the site a write to its disk.
	batchPause = 10 * time.Millisecond
	retryPause = 200 * time.Millisecond
	// lastTime is how long a node that stops tries to publish what is left.
	lastTime = 2 * time.Second
)

// outbox holds this node's events that the site has not sequenced yet.
type outbox struct {
	more               chan struct{} // of size 1
	published, dropped atomic.Uint64

	mu      sync.Mutex
	waiting []pendingEvent
	held    map[store.CustomerID]int  // how many of them each customer has
	lost    map[store.CustomerID]bool // customers whose events were dropped after those that wait
}

func newOutbox() outbox {
	return outbox{more: make(chan struct{}, 1), held: map[store.CustomerID]int{}, lost: map[store.CustomerID]bool{}}
}

// put queues an event if its customer has room. The lock is held.
func (o *outbox) put(e *Event, data any) bool {
	room := maxUnpublished - len(o.waiting)
	if e.Type.Urgent() {
		room += urgentReserve
	}
	if o.held[e.Customer] >= room {
		return false
	}
	o.held[e.Customer]++
	o.waiting = append(o.waiting, pendingEvent{e, data})
	return true
}

// take removes the oldest events. The lock is held.
func (o *outbox) take(most int) []pendingEvent {
	taken := o.waiting[:min(len(o.waiting), most)]
	o.waiting = o.waiting[len(taken):]
	for _, t := range taken {
		o.held[t.event.Customer]--
		if o.held[t.event.Customer] == 0 {
			delete(o.held, t.event.Customer)
		}
	}
	return taken
}

// pendingEvent is an event whose data is not encoded yet, to keep that work outside the emitter's locks.
type pendingEvent struct {
	event *Event
	data  any
}

// Emit queues an event. It does not block.
func (h *Hub) Emit(t store.EventType, about About, data any) {
	if h != nil {
		h.enqueue(t, about, data)
	}
}

// enqueue reports whether the outbox had room for the event.
func (h *Hub) enqueue(t store.EventType, about About, data any) bool {
	o := &h.outbox
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.put(&Event{Type: t, At: h.config.Clock.Now().UTC(), About: about}, data) {
		o.lost[cmp.Or(about.Customer, noCustomer)] = true
		o.dropped.Add(1)
		return false
	}
	pacing.Wake(o.more)
	return true
}

// batch takes the next events out of the outbox.
func (h *Hub) batch() []*Event {
	o := &h.outbox
	o.mu.Lock()
	taken, now := o.take(pageSize), h.config.Clock.Now().UTC()
	for customer := range o.lost {
		if o.put(&Event{Type: TypeLost, At: now, About: About{Customer: customer}}, Lost{Site: h.config.Site, Until: now}) {
			delete(o.lost, customer)
		}
	}
	o.mu.Unlock()
	batch := make([]*Event, len(taken))
	for i, t := range taken {
		batch[i] = t.event
		t.event.ID = store.NewEventID()
		t.event.Data, _ = json.Marshal(t.data) // none of data.go can fail
	}
	return batch
}

// publish hands one batch after the other to the site, until ctx is done and nothing is left.
func (h *Hub) publish(ctx context.Context) {
	trying, giveUp := context.WithCancel(context.WithoutCancel(ctx))
	defer giveUp()
	defer context.AfterFunc(ctx, func() { h.config.Clock.AfterFunc(lastTime, giveUp) })()
	for serial := uint64(1); trying.Err() == nil; serial++ {
		batch := h.batch()
		switch {
		case len(batch) > 0:
			h.order(trying, serial, batch)
			if len(batch) < pageSize {
				h.gather(ctx)
			}
		case ctx.Err() != nil:
			h.markStop(trying, serial)
			return
		default:
			select {
			case <-h.outbox.more:
			case <-ctx.Done():
			}
		}
	}
}

// order appends a batch to the site's event sequence.
func (h *Hub) order(ctx context.Context, serial uint64, batch []*Event) {
	if h.cluster == nil {
		h.own.add(h.own.end(), batch, time.Time{})
		h.outbox.published.Add(uint64(len(batch)))
		h.wake()
		return
	}
	data, _ := json.Marshal(batch) // no field can fail
	for ctx.Err() == nil {
		err := h.cluster.Ready()
		if err == nil {
			err = h.cluster.Publish(ctx, serial, len(batch), data)
		}
		if err == nil {
			h.outbox.published.Add(uint64(len(batch)))
			return
		}
		h.config.Logger.Debug("publishing events to the site's Raft log failed; retrying", "error", err)
		pacing.Sleep(ctx, h.config.Clock, retryPause)
	}
}
