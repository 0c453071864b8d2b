package clusterstatus

import (
	"sync"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
)

const (
	// SampleInterval is how often a node should call Symptoms.Observe.
	SampleInterval = time.Second
	// stalledAfter is the journal lag from which failed deliveries count. Retries that succeed sooner are normal: a
	// transaction conflicts, or a stay arrives before its conference.
	stalledAfter = 10 * time.Second
)

// StoreSample is one reading of the node's counters.
type StoreSample struct {
	At          time.Time
	Unavailable bool      // the breaker is open
	Trips       uint64    // of the breaker
	Oldest      time.Time // of the journal's waiting records; zero if there are none
	Failed      uint64    // journal deliveries
	Offline     uint64    // stays that drew on offline credit
	OnCredit    int       // stays that hold offline credit now
	Refused     uint64    // new calls, for overload
}

func (s StoreSample) lag() time.Duration {
	if s.Oldest.IsZero() {
		return 0
	}
	return max(s.At.Sub(s.Oldest), 0)
}

// Symptoms remembers recent overload of the node and trouble with the database. An overloaded database answers pings, so the breaker's
// present state does not show it. The zero value is ready, and safe for concurrent use.
type Symptoms struct {
	mu       sync.Mutex
	last     StoreSample
	timeouts recentCount
	offline  recentCount
	refused  recentCount
	failures v1.Occurrences
}

// Observe takes a sample. It calls read under the lock, so that counters never appear to run backwards.
func (s *Symptoms) Observe(read func() StoreSample) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := read()
	s.timeouts.add(now.At, int(now.Trips-s.last.Trips))
	s.offline.add(now.At, int(now.Offline-s.last.Offline))
	s.refused.add(now.At, int(now.Refused-s.last.Refused))
	switch failed := int(now.Failed - s.last.Failed); {
	case now.lag() <= stalledAfter:
		s.failures = v1.Occurrences{}
	case failed > 0 && !now.Unavailable && !s.last.Unavailable: // failures during an outage are expected
		if s.failures.Count == 0 {
			s.failures.Since = now.At.UTC()
		}
		s.failures.Count += failed
	}
	s.last = now
}

// Describe fills in the status as of the last sample.
func (s *Symptoms) Describe(status *v1.NodeStatus) {
	s.mu.Lock()
	defer s.mu.Unlock()
	status.JournalOldest, status.JournalLagSeconds, status.JournalFailures = s.last.Oldest, s.last.lag().Seconds(), s.failures
	status.StoreTimeouts, status.OverloadRefusals = s.timeouts.Occurrences, s.refused.Occurrences
	status.OfflineStays, status.OfflineCreditStays = s.offline.Occurrences, s.last.OnCredit
}

// recentCount counts the events of the last v1.RecentWindow. Since is kept until the window is empty.
type recentCount struct {
	v1.Occurrences
	buckets []bucket // oldest first, at most one for each SampleInterval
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
	if n := len(r.buckets); n == 0 || now.Sub(r.buckets[n-1].at) >= SampleInterval {
		r.buckets = append(r.buckets, bucket{at: now})
	}
	r.buckets[len(r.buckets)-1].events += events
	r.Count += events
}
