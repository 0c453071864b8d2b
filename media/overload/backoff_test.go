package overload

import (
	"testing"
	"time"
)

func TestBackoffGrowsFromNodeToNode(t *testing.T) {
	now, here := time.Unix(1e9, 0), new(Backoff)
	for _, wait := range []time.Duration{10 * time.Second, time.Minute, 10 * time.Minute, 10 * time.Minute} {
		here.Start(now, here.Attempts()+1)
		next := new(Backoff)
		next.Start(now, here.Attempts())
		now, here = now.Add(wait), next
		if here.Due(now.Add(-time.Millisecond)) || !here.Due(now) {
			t.Errorf("after %d attempts the wait is not %v", here.Attempts(), wait)
		}
	}
}

func TestACallFromACrashedNodeCanBeShedAtOnce(t *testing.T) {
	now, b := time.Unix(1e9, 0), new(Backoff)
	b.Start(now, 0)
	if !b.Due(now) {
		t.Error("a call that has never been shed must wait")
	}
}
