package outbound

import (
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	// earlyCancellationTime is how long the request for a call may arrive after its cancellation. TCP retransmits at least that often.
	earlyCancellationTime = 2 * time.Minute
	// maxEarlyCancellations bounds their memory.
	maxEarlyCancellations = 10_000
)

// ringingCalls are the calls that this node makes for others, until their answer.
type ringingCalls struct {
	mu      sync.Mutex
	cancels map[store.CallID]context.CancelCauseFunc
	unknown map[store.CallID]earlyCancellation
}

// earlyCancellation is for a call that this node does not have. The request for it may still wait for the network or the database.
type earlyCancellation struct {
	why   signaling.Reason
	until time.Time
}

// add lets stop and Unring end the ringing of an invitation.
func (r *ringingCalls) add(id store.CallID, in *Invitation) {
	wanted, cancel := context.WithCancelCause(context.Background())
	in.Over, in.Reason = wanted.Done(), func() signaling.Reason {
		why, _ := errors.AsType[signaling.Cancellation](context.Cause(wanted))
		return why.Reason
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.cancels[id] = cancel
	if early, found := r.unknown[id]; found {
		r.stopLocked(id, early.why)
	}
}

func (r *ringingCalls) has(id store.CallID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.cancels[id] != nil
}

// stop cancels a call, if it still rings.
func (r *ringingCalls) stop(id store.CallID, why signaling.Reason) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stopLocked(id, why)
}

func (r *ringingCalls) stopLocked(id store.CallID, why signaling.Reason) (found bool) {
	cancel, found := r.cancels[id]
	if found {
		delete(r.cancels, id)
		cancel(signaling.Cancellation{Reason: why})
	}
	return found
}

func (r *ringingCalls) expire(now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.unknown, func(_ store.CallID, c earlyCancellation) bool { return now.After(c.until) })
}

// Unring cancels a call that this node makes for another one, also if the request for it has yet to arrive.
func (d *Dialer) Unring(id store.CallID, why signaling.Reason) {
	r := &d.ringing
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.stopLocked(id, why) && len(r.unknown) < maxEarlyCancellations {
		r.unknown[id] = earlyCancellation{why, d.node.Clock.Now().Add(earlyCancellationTime)}
	}
}
