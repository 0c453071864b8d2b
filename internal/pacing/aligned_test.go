package pacing

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jonboulle/clockwork"
)

func TestAlignedLoopsShareWakeUpsAndKeepTheirRates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var loops sync.WaitGroup
		var mu sync.Mutex
		phases := map[int]bool{} // within a second
		intervals := []time.Duration{100 * time.Millisecond, 250 * time.Millisecond, time.Second}
		for i := range 30 {
			time.Sleep(37 * time.Millisecond)
			loops.Go(func() {
				const span = 10 * time.Second
				ctx, cancel := context.WithTimeout(t.Context(), span)
				defer cancel()
				interval, rounds := intervals[i%3], 0
				work := func() {
					mu.Lock()
					phases[time.Now().Nanosecond()] = true
					mu.Unlock()
					rounds++
					time.Sleep(3 * time.Millisecond)
				}
				if i%2 == 0 {
					for range Ticks(ctx, Aligned(Real), interval) {
						work()
					}
				} else {
					for Sleep(ctx, Aligned(Real), interval) {
						work()
					}
				}
				if want := int(span / interval); rounds < want-1 || rounds > want {
					t.Errorf("%d rounds of %v in %v", rounds, interval, span)
				}
			})
		}
		loops.Wait()
		if len(phases) != 12 {
			t.Errorf("%d wake-ups a second, want 12", len(phases))
		}
	})
}

func TestAlignedSleepEndsAtTheNearestMultiple(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for work := time.Duration(0); work < 2*time.Second; work += 99 * time.Millisecond {
			time.Sleep(work)
			began := time.Now()
			Sleep(t.Context(), Aligned(Real), time.Second)
			if slept := time.Since(began); (slept - time.Second).Abs() > time.Second/2 {
				t.Errorf("slept %v after working for %v", slept, work)
			}
		}
	})
}

func TestAlignedTickerStopsAndResets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ticker := Aligned(Real).NewTicker(time.Second)
		defer ticker.Stop()
		ticker.Stop()
		time.Sleep(time.Minute)
		if len(ticker.Chan()) > 0 {
			t.Fatal("a tick after Stop")
		}
		ticker.Reset(time.Hour)
		if first, second := <-ticker.Chan(), <-ticker.Chan(); second.Sub(first) != time.Hour {
			t.Errorf("ticks at %v and %v", first, second)
		}
	})
}

func TestGridFollowsAnotherTicker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const interval = 50 * time.Millisecond
		time.Sleep(time.Until(origin) + time.Second) // before the origin, the grid is fixed
		ticker := Aligned(Real).NewTicker(time.Second)
		defer ticker.Stop()
		<-ticker.Chan()
		time.Sleep(17 * time.Millisecond)
		made := time.Now()
		AlignWith(interval)
		<-ticker.Chan() // this one was set before
		if off := (<-ticker.Chan()).Sub(made) % interval; off != 0 {
			t.Errorf("a tick is %v after the other ticker's", off)
		}
	})
}

func TestInjectedClockIsNotAligned(t *testing.T) {
	if clock := clockwork.NewFakeClock(); Aligned(clock) != clock {
		t.Error("the clock was replaced")
	}
}
