package lease

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

const (
	// idleTime is how long after its last use a lease is returned.
	idleTime = 30 * time.Second
	// validTime is how long a lease is used without a renewal. It is shorter than the silence after which an operator
	// can drop the leases of a node.
	validTime = time.Minute
	// renewEvery is the interval at which an active lease adapts to the account's funds, and the window in which demand is measured.
	renewEvery = 5 * time.Second
	// retryTime is the pause after a renewal that failed or was cut short, and between those that give something back.
	retryTime = time.Second
	// recallPause is how long a node does without a lease after a recall.
	recallPause = 10 * time.Second
	// burst is the minimum number of stays that a lease should cover.
	burst = 32
)

// limits are those of an account under which a lease was granted.
type limits struct {
	seats, calls int
	spend        money.Amount
}

func limitsOf(a store.Account) limits { return limits{a.MaxParticipants, a.Calls.AtOnce, a.Calls.ADay} }

// holding is this node's lease of one account. Its owner passes in the time and the database's responses.
type holding struct {
	free     store.Allowance // may be promised
	promised store.Allowance // to stays, and not yet reserved in the database
	promises map[store.ParticipantID][]promise
	held     store.Allowance // upper bound of the lease in the database
	limits   limits

	largest        store.Allowance // need of one stay
	demand, before store.Allowance // in this window, and in the last one
	window, used   time.Time

	revision  int64     // of the last request; answers to others are ignored
	asked     time.Time // when that was made
	confirmed time.Time // send time of the last answered request
	short     bool      // the last request failed, or got less than it asked for
	paused    time.Time // nothing is leased until then
}

// promise is the part of a lease that raises a stay's reservation to total.
type promise struct {
	total money.Amount
	part  store.Allowance
}

// want notes the need of a stay, by which the next renewals are sized.
func (h *holding) want(now time.Time, a store.Account, need store.Allowance) {
	if l := limitsOf(a); l != h.limits {
		h.limits, h.free, h.revision, h.short = l, store.Allowance{}, 0, false
	}
	h.age(now)
	h.largest, h.demand, h.used = h.largest.Max(need), h.demand.Plus(need), now
}

// age forgets old demand, and releases funds that may no longer be promised.
func (h *holding) age(now time.Time) {
	if since := now.Sub(h.window); since >= 2*renewEvery {
		h.before, h.demand, h.window = store.Allowance{}, store.Allowance{}, now
	} else if since >= renewEvery {
		h.before, h.demand, h.window = h.demand, store.Allowance{}, now
	}
	if !h.active(now) || now.Sub(h.confirmed) >= validTime {
		h.free = store.Allowance{}
	}
}

func (h *holding) active(now time.Time) bool {
	return now.Sub(h.used) < idleTime && !now.Before(h.paused)
}

// take promises need to a stay, raising it to total, if enough is free.
func (h *holding) take(now time.Time, stay store.ParticipantID, total money.Amount, need store.Allowance) bool {
	h.age(now)
	if !h.free.Covers(need) {
		return false
	}
	if h.promises == nil {
		h.promises = map[store.ParticipantID][]promise{}
	}
	h.promises[stay] = append(h.promises[stay], promise{total, need})
	h.free = h.free.Beyond(need)
	if !fault.Planted(fault.LeaseForgetful) {
		h.promised = h.promised.Plus(need)
	}
	return true
}

// end drops the promises of a stay for which over holds. They do not become free: the account has spent them, or may.
func (h *holding) end(stay store.ParticipantID, over func(total money.Amount) bool) {
	left := slices.DeleteFunc(h.promises[stay], func(p promise) bool {
		if over(p.total) {
			h.promised = h.promised.Beyond(p.part)
		}
		return over(p.total)
	})
	if len(left) == 0 {
		delete(h.promises, stay)
	} else {
		h.promises[stay] = left
	}
}

// target returns the desired free allowance.
func (h *holding) target(now time.Time) store.Allowance {
	if !h.active(now) {
		return store.Allowance{}
	}
	return h.largest.Times(burst).Plus(h.demand.Max(h.before).Times(2))
}

// due reports whether the lease is to be renewed now.
func (h *holding) due(now time.Time) bool {
	h.age(now)
	since := now.Sub(h.asked)
	switch {
	case !h.active(now):
		return h.held != h.promised && (since >= retryTime || !h.short)
	case h.short:
		return since >= retryTime
	}
	return since >= renewEvery || !h.free.Times(2).Covers(h.target(now))
}

// request builds the next request, without account and holder.
func (h *holding) request(now time.Time, revision int64) store.LeaseRequest {
	h.age(now)
	target := h.target(now)
	h.free = h.free.Min(target)
	r := store.LeaseRequest{Revision: revision, Keep: h.free.Plus(h.promised), More: target.Beyond(h.free)}
	h.revision, h.asked, h.held = revision, now, h.held.Max(r.Keep.Plus(r.More))
	return r
}

// answered applies the result of a request. l is nil if it failed.
func (h *holding) answered(r store.LeaseRequest, l *store.Lease) {
	if r.Revision != h.revision {
		return
	}
	h.short = l == nil || l.Revision != r.Revision
	if h.short {
		return
	}
	more := l.Held.Beyond(r.Keep)
	h.held, h.confirmed, h.short = l.Held, h.asked, more != r.More
	h.free = h.free.Plus(more).Min(l.Limit.Beyond(h.promised))
}

// yield releases the unpromised part, and returns the request that reports this.
func (h *holding) yield(now time.Time, revision int64) store.LeaseRequest {
	if fault.Planted(fault.LeaseKept) {
		return store.LeaseRequest{Revision: revision, Keep: h.promised}
	}
	h.paused, h.short = now.Add(recallPause), false
	return h.request(now, revision)
}

// over reports whether nothing is left to remember.
func (h *holding) over(now time.Time) bool {
	return now.Sub(h.used) >= idleTime && !now.Before(h.paused) && h.held.IsZero() && len(h.promises) == 0
}
