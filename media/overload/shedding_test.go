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
	}{{0, 80, 11}, {shedInterval - 1, 69, 0}, {shedInterval, 69, 12}} {
		if got := s.Batch(start.Add(step.after), step.calls); got != step.want {
			t.Errorf("%+v: %d calls", step, got)
		}
	}
}

func TestSheddingTriesMoreCallsWhileTheGapsLast(t *testing.T) {
	var s Shedder
	start := time.Now()
	for _, step := range []struct{ round, calls, want int }{{0, 9, 2}, {1, 7, 4}, {2, 7, 8}, {3, 7, 8}, {9, 7, 1}} {
		if got := s.Batch(start.Add(time.Duration(step.round)*shedInterval), step.calls); got != step.want {
			t.Errorf("%+v: %d calls", step, got)
		}
	}
}
