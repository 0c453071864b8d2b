package clusterstatus

import (
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/engine"
)

// historySpan is how far back a History reaches.
const historySpan = 8 * time.Hour

// History has a node's peak load of each minute, and the time of its last status change. The zero value is ready, and safe
// for concurrent use.
type History struct {
	mu     sync.Mutex
	points []v1.LoadPoint // the last is of this minute
	status string
	since  time.Time // of status
}

// AudioPercent is the share of its workers' time that the media engine used between two samples.
func AudioPercent(before, now engine.Load, since time.Duration) int {
	if since <= 0 {
		return 0
	}
	return int(100 * (now.Busy - before.Busy) / since / time.Duration(max(now.Workers, 1)))
}

// Add records a sample.
func (h *History) Add(p v1.LoadPoint) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if n := len(h.points); n > 0 && h.points[n-1].Minute >= p.Minute { // the clock may have been set back
		last := &h.points[n-1]
		last.Calls, last.Participants = max(last.Calls, p.Calls), max(last.Participants, p.Participants)
		last.Conferences, last.Audio = max(last.Conferences, p.Conferences), max(last.Audio, p.Audio)
		return
	}
	if len(h.points) == int(historySpan/time.Minute) {
		h.points = slices.Delete(h.points, 0, 1)
	}
	h.points = append(h.points, p)
}

// From returns the points from a Unix minute on.
func (h *History) From(minute int64) []v1.LoadPoint {
	h.mu.Lock()
	defer h.mu.Unlock()
	list := []v1.LoadPoint{}
	for _, p := range h.points {
		if p.Minute >= minute {
			list = append(list, p)
		}
	}
	return list
}

// StatusSince records the node's present status, and returns when it began.
func (h *History) StatusSince(status string, now time.Time) time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.status != status {
		h.status, h.since = status, now.UTC()
	}
	return h.since
}
