package quota

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestPoolKeepsRoomForOtherOwners(t *testing.T) {
	p := NewPool[string](10, 6)
	release, err := p.Take("a", 6)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.Take("a", 1); !errors.Is(err, ErrShare) {
		t.Errorf("beyond its share, a gets %v", err)
	}
	if _, err := p.Take("b", 4); err != nil {
		t.Errorf("b gets %v", err)
	}
	if _, err := p.Take("c", 1); !errors.Is(err, ErrFull) {
		t.Errorf("beyond the total, c gets %v", err)
	}
	release()
	release()
	if p.Used() != 4 || len(p.held) != 1 {
		t.Errorf("after a's release, %d units are held by %v", p.Used(), p.held)
	}
}

func TestTurnsGoToOwnersInRotation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		turns := NewTurns[string](Limits{Running: 1, RunningEach: 1, WaitingEach: 3})
		first, _ := turns.Wait(t.Context(), "a")
		var order []string
		for _, owner := range []string{"a", "a", "a", "b", "b", "c"} {
			go func() {
				done, err := turns.Wait(t.Context(), owner)
				if err != nil {
					t.Error(err)
					return
				}
				order = append(order, owner)
				done()
			}()
			synctest.Wait()
		}
		if _, err := turns.Wait(t.Context(), "a"); !errors.Is(err, ErrShare) {
			t.Errorf("the fourth waiting job of a gets %v", err)
		}
		first()
		synctest.Wait()
		if want := []string{"a", "b", "c", "a", "b", "a"}; !slices.Equal(order, want) {
			t.Errorf("the order is %v, want %v", order, want)
		}
		if turns.running != 0 || len(turns.owners) != 0 || len(turns.rotation) != 0 {
			t.Errorf("left over: %+v", turns)
		}
	})
}

func TestOneOwnerLeavesATurnFree(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		turns := NewTurns[string](Limits{Running: 2, RunningEach: 1, WaitingEach: 1})
		first, _ := turns.Wait(t.Context(), "a")
		ctx, cancel := context.WithCancel(t.Context())
		second := make(chan error)
		go func() { _, err := turns.Wait(ctx, "a"); second <- err }()
		synctest.Wait()
		other, err := turns.Wait(t.Context(), "b")
		if err != nil {
			t.Fatal(err)
		}
		cancel()
		if err := <-second; !errors.Is(err, context.Canceled) {
			t.Errorf("the cancelled job gets %v", err)
		}
		first()
		first()
		other()
		if turns.running != 0 || len(turns.owners) != 0 || len(turns.rotation) != 0 {
			t.Errorf("left over: %+v", turns)
		}
	})
}

func TestOwnerBeyondItsProcessorShareWaitsAndOthersDoNot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// A millisecond of work takes a second of this share.
		share := 0.001 / float64(runtime.NumCPU())
		turns := NewTurns[string](Limits{Running: 1, RunningEach: 1, WaitingEach: 1, Processor: func() float64 { return share }})
		job := func(owner string, work time.Duration) (waited time.Duration) {
			asked := time.Now()
			done, err := turns.Wait(t.Context(), owner)
			if err != nil {
				t.Fatal(err)
			}
			defer done()
			for began := threadTime(); threadTime()-began < work; {
			}
			return time.Since(asked)
		}
		if waited := job("a", 20*time.Millisecond) + job("b", 0); waited != 0 {
			t.Errorf("the first jobs of a and b have waited for %v", waited)
		}
		if waited := job("a", 0); waited != maxPause {
			t.Errorf("after a long job, a has waited for %v", waited)
		}
		share = 0
		if waited := job("a", 20*time.Millisecond) + job("a", 0); waited != 0 {
			t.Errorf("without a limit, a has waited for %v", waited)
		}
		time.Sleep(grace + maxPause)
		synctest.Wait()
		turns.mu.Lock()
		if len(turns.owners) != 0 {
			t.Errorf("owners without a debt are remembered: %v", turns.owners)
		}
		turns.mu.Unlock()
	})
}

func TestJobsOfOneOwnerBeginOneAfterTheOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		turns := NewTurns[string](Limits{Running: 3, RunningEach: 3, WaitingEach: 3, Processor: func() float64 { return 1 }})
		asked := time.Now()
		began := make(chan time.Duration)
		for range 3 {
			go func() {
				done, _ := turns.Wait(t.Context(), "a")
				defer done()
				began <- time.Since(asked)
				time.Sleep(time.Second)
			}()
		}
		for i, want := range []time.Duration{0, spacing, 2 * spacing} {
			if at := <-began; at != want {
				t.Errorf("job %d began after %v, want %v", i, at, want)
			}
		}
		time.Sleep(time.Minute)
	})
}
