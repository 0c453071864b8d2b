package server

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
)

// sampler feeds symptoms with counters that a test changes.
type sampler struct {
	storeSample
	symptoms symptoms
}

func newSampler() *sampler {
	return &sampler{storeSample: storeSample{at: time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)}}
}

func (s *sampler) after(d time.Duration) (status v1.NodeStatus) {
	s.at = s.at.Add(d)
	s.symptoms.observe(func() storeSample { return s.storeSample })
	s.symptoms.describe(&status)
	return status
}

func TestTimeoutsAndOfflineStaysExpire(t *testing.T) {
	s := newSampler()
	began := s.at
	s.trips, s.offline = 2, 10
	s.after(0)
	s.trips++
	got := s.after(4 * time.Minute)
	if got.StoreTimeouts != (v1.Occurrences{Count: 3, Since: began}) || got.OfflineStays != (v1.Occurrences{Count: 10, Since: began}) {
		t.Errorf("within the window: %+v", got)
	}
	if got = s.after(time.Minute); got.StoreTimeouts != (v1.Occurrences{Count: 1, Since: began}) || got.OfflineStays != (v1.Occurrences{}) {
		t.Errorf("after the first events expired: %+v", got)
	}
	s.trips++
	if got = s.after(4 * time.Minute); got.StoreTimeouts != (v1.Occurrences{Count: 1, Since: s.at}) {
		t.Errorf("a new episode: %+v", got)
	}
	if got = s.after(v1.RecentWindow); got != (v1.NodeStatus{}) {
		t.Errorf("at rest: %+v", got)
	}
}

func TestFrequentSamplesTakeBoundedMemory(t *testing.T) {
	s := newSampler()
	for range 100_000 {
		s.offline++
		s.after(10 * time.Millisecond)
	}
	if n := len(s.symptoms.offline.buckets); n > int(v1.RecentWindow/sampleEvery) {
		t.Errorf("%d buckets", n)
	}
}

func TestDeliveryFailuresCountOnlyWhileStalledAndReachable(t *testing.T) {
	s := newSampler()
	for _, step := range []struct {
		name   string
		lag    time.Duration
		away   bool
		failed uint64
		want   int
	}{
		{"retries that succeed", 2 * time.Second, false, 50, 0},
		{"an outage", time.Minute, true, 5, 0},
		{"the last second of the outage", time.Minute, false, 1, 0},
		{"stalled", time.Minute, false, 2, 2},
		{"a timeout in between", time.Minute, true, 1, 2},
		{"back", time.Minute, false, 0, 2},
		{"still stalled", time.Minute, false, 1, 3},
		{"caught up", time.Second, false, 1, 0},
	} {
		s.oldest, s.away = s.at.Add(time.Second-step.lag), step.away
		s.failed += step.failed
		got := s.after(time.Second)
		if got.JournalFailures.Count != step.want || got.JournalFailures.Since.IsZero() != (step.want == 0) || got.JournalLagSeconds != step.lag.Seconds() {
			t.Errorf("%s: %+v, want %d failures", step.name, got, step.want)
		}
	}
}

func TestStatusRemembersAnOutageAndForgetsIt(t *testing.T) {
	c := startCoast(t)
	c.cut(c.proxy.Cut)
	call := c.joinAlone()
	c.eventually("the status shows the outage", func() bool {
		c.clock.Advance(100 * time.Millisecond)
		s := c.node.status()
		return s.StoreTimeouts.Count > 0 && s.OfflineStays.Count == 1 && s.OfflineCreditStays == 1 && s.JournalLagSeconds > 0
	})
	c.leave(call)
	c.heal()
	if s := c.node.status(); s.StoreTimeouts.Count == 0 || s.OfflineStays.Count != 1 {
		t.Errorf("just after the outage: %+v", s)
	}
	c.eventually("the status is clear", func() bool {
		c.clock.Advance(10 * time.Second)
		s := c.node.status()
		return s.StoreTimeouts.Count == 0 && s.OfflineStays.Count == 0 && s.OfflineCreditStays == 0 && s.JournalLagSeconds == 0
	})
}
