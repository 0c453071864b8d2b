package pacing

import (
	"context"
	"iter"
	"math"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jonboulle/clockwork"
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
		first, second := Sleep(ctx, Real, 2*time.Second), Sleep(ctx, Real, time.Hour)
		if !first || second || time.Since(began) != 3*time.Second {
			t.Errorf("%t and %t after %v", first, second, time.Since(began))
		}
	})
}

func TestTicks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for want, loop := range map[int]func(context.Context, clockwork.Clock, time.Duration) iter.Seq[time.Time]{2: Ticks, 3: Every} {
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			if got := slices.Collect(loop(ctx, Real, 2*time.Second)); len(got) != want || time.Since(got[want-1]) != time.Second {
				t.Errorf("%v, want %d ticks", got, want)
			}
			cancel()
		}
	})
}
