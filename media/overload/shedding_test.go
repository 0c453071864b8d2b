package overload

import (
	"testing"
	"time"
)

func TestSheddingWaitsForTheEffectOfEachBatch(t *testing.T) {
	var s Shedder
	start := time.Now()
	for _, step := range []struct {
		after       time.Duration
		calls, want int
	}{{0, 80, 14}, {shedInterval - 1, 69, 0}, {shedInterval, 3, 4}} {
		if got := s.Batch(start.Add(step.after), step.calls); got != step.want {
			t.Errorf("%+v: %d calls", step, got)
		}
	}
}
