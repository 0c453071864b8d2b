package garbage

import (
	"testing"
	"time"
)

func TestMetronomeBeatsBetweenCollectionsOnlyWhileTheyDelayAudio(t *testing.T) {
	now := time.Date(2027, 1, 4, 9, 0, 0, 0, time.UTC)
	var load congestion
	var delays uint64
	for i, step := range []struct {
		after              time.Duration
		collected, delayed bool
		want               pace
	}{
		{want: calm},
		{delayed: true, want: calm},
		{after: 2 * calmTime, collected: true, want: busy},
		{after: time.Second, delayed: true, want: congested},
		{after: calmTime / 2, collected: true, want: congested},
		{after: calmTime, collected: true, want: busy},
		{after: 2 * calmTime, delayed: true, want: calm},
	} {
		now = now.Add(step.after)
		if step.collected {
			load.collectedAt = now
		}
		if step.delayed {
			delays++
		}
		if got := load.pace(now, delays); got != step.want {
			t.Errorf("step %d: %+v, want %+v", i, got, step.want)
		}
	}
}
