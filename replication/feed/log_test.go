package feed

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/jonboulle/clockwork"
)

// A reader ends with the writer's table, however rarely it polls and however much the log has been compacted.
func TestReadersConverge(t *testing.T) {
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	for seed, pollEvery := range []int{1, 50, 3000, 20000} {
		rng := rand.New(rand.NewPCG(uint64(seed), 1))
		log, table := NewLog[int](clockwork.NewFakeClock()), map[int]int{}
		copied, after, restarts := map[int]int{}, Cursor{}, 0
		poll := func() (more bool) {
			page := log.Next(cancelled, after, 100)
			after = page.Next
			if page.Restart {
				clear(copied)
				restarts++
			}
			for _, key := range page.Items {
				delete(copied, key)
				if table[key] != 0 {
					copied[key] = table[key]
				}
			}
			return page.More
		}
		for i := 1; i <= 60000; i++ {
			if key := rng.IntN(500); rng.IntN(2) == 0 {
				table[key] = i
				log.Touch(key)
			} else {
				delete(table, key)
				log.Delete(key)
			}
			if i%pollEvery == 0 {
				poll()
			}
		}
		for poll() {
		}
		if !maps.Equal(copied, table) {
			t.Errorf("polling every %d changes: the reader has %d keys, the writer %d", pollEvery, len(copied), len(table))
		}
		if pollEvery <= 50 && restarts != 1 {
			t.Errorf("a reader that keeps up has started %d times", restarts)
		}
		if len(log.entries) > 2*len(table)+minCompaction+500 {
			t.Errorf("the log has %d entries for %d keys", len(log.entries), len(table))
		}
	}
}

func TestPollWaitsForAChangeOrItsTimeout(t *testing.T) {
	clock := clockwork.NewFakeClock()
	log := NewLog[string](clock)
	after := log.Next(t.Context(), Cursor{}, 10).Next
	for _, c := range []struct {
		wake func()
		want []string
	}{
		{func() { clock.Advance(Wait) }, nil},
		{func() { log.Touch("a") }, []string{"a"}},
	} {
		pages := make(chan Page[string])
		go func() { pages <- log.Next(t.Context(), after, 10) }()
		if err := clock.BlockUntilContext(t.Context(), 1); err != nil {
			t.Fatal(err)
		}
		c.wake()
		if page := <-pages; !slices.Equal(page.Items, c.want) || page.Restart {
			t.Errorf("got %+v, want the items %v", page, c.want)
		}
	}
}

func TestCursorOfAnotherLogRestarts(t *testing.T) {
	before, log := NewLog[string](clockwork.NewFakeClock()), NewLog[string](clockwork.NewFakeClock())
	before.Touch("old")
	log.Touch("new")
	page := log.Next(t.Context(), before.Next(t.Context(), Cursor{}, 10).Next, 10)
	if !page.Restart || !slices.Equal(page.Items, []string{"new"}) {
		t.Errorf("got %+v", page)
	}
}
