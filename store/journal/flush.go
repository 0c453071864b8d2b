package journal

import (
	"context"
	"slices"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// flush is a wait for the records up to a sequence number.
type flush struct {
	upTo uint64
	done chan struct{}
}

// Flush has the waiting records delivered at once, and returns when they are. It does not wait for records that are being retried,
// nor while the store fails or lacks records that it had.
func (j *Journal) Flush(ctx context.Context) {
	select {
	case <-j.Hurry():
	case <-ctx.Done():
	}
}

// Hurry begins a flush, and returns a channel that is closed at its end.
// Flushes of the same records share one, which bounds their number.
func (j *Journal) Hurry() <-chan struct{} {
	j.mu.Lock()
	defer j.mu.Unlock()
	if len(j.pending) == 0 {
		done := make(chan struct{})
		close(done)
		return done
	}
	if upTo, n := j.log.Last(), len(j.flushes); n == 0 || j.flushes[n-1].upTo < upTo {
		j.flushes = append(j.flushes, flush{upTo, make(chan struct{})})
		pacing.Wake(j.wake)
	}
	return j.flushes[len(j.flushes)-1].done
}

// endFlushes ends those that have nothing more to wait for, and reports whether others are left.
func (d *delivery) endFlushes() (waiting bool) {
	j := d.journal
	stalled := !j.retention.isCurrent()
	j.mu.Lock()
	defer j.mu.Unlock()
	j.flushes = slices.DeleteFunc(j.flushes, func(f flush) bool {
		unread := d.read < f.upTo && len(j.pending) > 0
		over := stalled || d.schedule.failures > 0 || !unread && !d.schedule.expects(f.upTo)
		if over {
			close(f.done)
		}
		return over
	})
	return len(j.flushes) > 0
}
