package pacing

import (
	"context"
	"math"
	"testing"
	"testing/synctest"
	"time"
)

func TestBackoff(t *testing.T) {
	for n, want := range map[int]time.Duration{0: 1, 1: 1, 2: 2, 4: 8, 5: 10, math.MaxInt: 10} {
		if got := Backoff(time.Second, 10*time.Second, n); got != want*time.Second {
			t.Errorf("after %d failures: %v, want %d s", n, got, want)
		}
	}
}

func TestSleepEndsWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		first, second := SleepReal(ctx, 2*time.Second), SleepReal(ctx, time.Hour)
		if !first || second || time.Since(began) != 3*time.Second {
			t.Errorf("%t and %t after %v", first, second, time.Since(began))
		}
	})
}
