package events

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// unreadPause replaces batchPause while the site has no readers.
const unreadPause = time.Second

// demand tracks whether anybody reads this node's events.
type demand struct {
	first   sync.Once
	renewed chan struct{} // of size 1; ends an unreadPause

	mu    sync.Mutex
	until time.Time
}

func (d *demand) extend(until time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.until = until
	pacing.Wake(d.renewed)
}

func (d *demand) holds(now time.Time) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	select {
	case <-d.renewed: // the answer covers it
	default:
	}
	return now.Before(d.until)
}

// noteReader records that a reader, a webhook or another site wants events.
func (h *Hub) noteReader() {
	h.demand.first.Do(func() { h.own.setKeep(cmp.Or(h.config.Keep, DefaultKeep)) })
	h.demand.extend(h.config.Clock.Now().Add(subscriptionLifetime))
}

// gather waits between two batches. Without readers it waits longer, unless one arrives.
func (h *Hub) gather(ctx context.Context) {
	pacing.Sleep(ctx, h.config.Clock, batchPause)
	if h.cluster == nil || h.demand.holds(h.config.Clock.Now()) {
		return
	}
	timer := h.config.Clock.NewTimer(unreadPause)
	defer timer.Stop()
	select {
	case <-timer.Chan():
	case <-h.demand.renewed:
	case <-ctx.Done():
	}
}
