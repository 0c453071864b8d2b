package clusterstatus

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
)

// sampler feeds symptoms with counters that a test changes.
type sampler struct {
	StoreSample
	symptoms Symptoms
}

func newSampler() *sampler {
	return &sampler{StoreSample: StoreSample{At: time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)}}
}

func (s *sampler) after(d time.Duration) (status v1.NodeStatus) {
	s.At = s.At.Add(d)
	s.symptoms.Observe(func() StoreSample { return s.StoreSample })
	s.symptoms.Describe(&status)
	return status
}

func TestTimeoutsAndOfflineStaysExpire(t *testing.T) {
	s := newSampler()
	began := s.At
	s.Trips, s.Offline = 2, 10
	s.after(0)
	s.Trips++
	got := s.after(4 * time.Minute)
	if got.StoreTimeouts != (v1.Occurrences{Count: 3, Since: began}) || got.OfflineStays != (v1.Occurrences{Count: 10, Since: began}) {
		t.Errorf("within the window: %+v", got)
	}
	got = s.after(time.Minute)
	if got.StoreTimeouts != (v1.Occurrences{Count: 1, Since: began}) || got.OfflineStays != (v1.Occurrences{}) {
		t.Errorf("after the first events expired: %+v", got)
	}
	s.Trips++
	if got = s.after(4 * time.Minute); got.StoreTimeouts != (v1.Occurrences{Count: 1, Since: s.At}) {
		t.Errorf("a new episode: %+v", got)
	}
	if got = s.after(v1.RecentWindow); got != (v1.NodeStatus{}) {
		t.Errorf("at rest: %+v", got)
	}
}

func TestFrequentSamplesTakeBoundedMemory(t *testing.T) {
	s := newSampler()
	for range 100_000 {
		s.Offline++
		s.after(10 * time.Millisecond)
	}
	if n := len(s.symptoms.offline.buckets); n > int(v1.RecentWindow/SampleInterval) {
		t.Errorf("%d buckets", n)
	}
}

func TestDeliveryFailuresCountOnlyWhileStalledAndReachable(t *testing.T) {
	s := newSampler()
	for _, step := range []struct {
		name        string
		lag         time.Duration
		unavailable bool
		failed      uint64
		want        int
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
		s.Oldest, s.Unavailable = s.At.Add(time.Second-step.lag), step.unavailable
		s.Failed += step.failed
		got := s.after(time.Second)
		if got.JournalFailures.Count != step.want || got.JournalFailures.Since.IsZero() != (step.want == 0) ||
			got.JournalLagSeconds != step.lag.Seconds() {
			t.Errorf("%s: %+v, want %d failures", step.name, got, step.want)
		}
	}
}
