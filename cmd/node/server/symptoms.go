package server

import (
	"sync"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
)

const (
	sampleEvery = time.Second
	// stalledAfter is the journal lag from which failed deliveries count. Retries that succeed sooner are normal: a
	// transaction conflicts, or a stay arrives before its conference.
	stalledAfter = 10 * time.Second
)

// storeSample is one reading of the node's counters.
type storeSample struct {
	at       time.Time
	away     bool      // the breaker is open
	trips    uint64    // of the breaker
	oldest   time.Time // of the journal's waiting records; zero if there are none
	failed   uint64    // journal deliveries
	offline  uint64    // stays that drew on offline credit
	onCredit int       // stays that hold offline credit now
}

func (s storeSample) lag() time.Duration {
	if s.oldest.IsZero() {
		return 0
	}
	return max(s.at.Sub(s.oldest), 0)
}

// symptoms remembers recent trouble with the database. An overloaded database answers pings, so the breaker's
// present state does not show it. The zero value is ready, and safe for concurrent use.
type symptoms struct {
	mu       sync.Mutex
	last     storeSample
	timeouts recentCount
	offline  recentCount
	failures v1.Occurrences
}

// observe takes a sample. It calls read under the lock, so that counters never appear to run backwards.
func (s *symptoms) observe(read func() storeSample) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := read()
	s.timeouts.add(now.at, int(now.trips-s.last.trips))
	s.offline.add(now.at, int(now.offline-s.last.offline))
	switch failed := int(now.failed - s.last.failed); {
	case now.lag() <= stalledAfter:
		s.failures = v1.Occurrences{}
	case failed > 0 && !now.away && !s.last.away: // failures during an outage are expected
		if s.failures.Count == 0 {
			s.failures.Since = now.at.UTC()
		}
		s.failures.Count += failed
	}
	s.last = now
}

// describe fills in the status as of the last sample.
func (s *symptoms) describe(status *v1.NodeStatus) {
	s.mu.Lock()
	defer s.mu.Unlock()
	status.JournalOldest, status.JournalLagSeconds, status.JournalFailures = s.last.oldest, s.last.lag().Seconds(), s.failures
	status.StoreTimeouts = s.timeouts.Occurrences
	status.OfflineStays, status.OfflineCreditStays = s.offline.Occurrences, s.last.onCredit
}

// recentCount counts the events of the last v1.RecentWindow. Since is kept until the window is empty.
type recentCount struct {
	v1.Occurrences
	buckets []bucket // oldest first, at most one for each sampleEvery
}

type bucket struct {
	at     time.Time
	events int
}

// add drops expired events and records new ones.
func (r *recentCount) add(now time.Time, events int) {
	for len(r.buckets) > 0 && now.Sub(r.buckets[0].at) >= v1.RecentWindow {
		r.Count -= r.buckets[0].events
		r.buckets = r.buckets[1:]
	}
	if len(r.buckets) == 0 {
		*r = recentCount{}
	}
	if events == 0 {
		return
	}
	if r.Count == 0 {
		r.Since = now.UTC()
	}
	if n := len(r.buckets); n == 0 || now.Sub(r.buckets[n-1].at) >= sampleEvery {
		r.buckets = append(r.buckets, bucket{at: now})
	}
	r.buckets[len(r.buckets)-1].events += events
	r.Count += events
}
