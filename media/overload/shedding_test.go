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
	}{{0, 80, 11}, {shedInterval - 1, 69, 0}, {shedInterval, 3, 1}} {
		if got := s.Batch(start.Add(step.after), step.calls); got != step.want {
			t.Errorf("%+v: %d calls", step, got)
		}
	}
}

func TestSheddingTriesMoreCallsWhileNoneMoves(t *testing.T) {
	var s Shedder
	start := time.Now()
	for _, step := range []struct{ round, calls, want int }{{0, 9, 2}, {1, 9, 3}, {2, 9, 5}, {3, 9, 9}, {4, 9, 9}, {5, 7, 1}, {9, 7, 1}} {
		if got := s.Batch(start.Add(time.Duration(step.round)*shedInterval), step.calls); got != step.want {
			t.Errorf("%+v: %d calls", step, got)
		}
	}
}
