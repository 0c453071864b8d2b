package custody

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/sip/signaling"
)

// scoutAt returns the scout of node a, in a site where a trunk answers some nodes after a delay.
func scoutAt(delays map[string]time.Duration, probes *atomic.Int32) *Scout {
	ask := func(ctx context.Context, node string, _ signaling.NextHop) bool {
		probes.Add(1)
		var answer <-chan time.Time
		if d, allowed := delays[node]; allowed {
			answer = time.After(d)
		}
		select {
		case <-answer:
			return true
		case <-ctx.Done():
			return false
		}
	}
	return &Scout{Ask: ask, Others: func() []string { return []string{"b", "c"} }, Clock: clockwork.NewRealClock(),
		Probe: func(ctx context.Context, hop signaling.NextHop) error {
			if ask(ctx, "a", hop) {
				return nil
			}
			return ctx.Err()
		}}
}

func TestScout(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		delays map[string]time.Duration
		want   string
	}{
		"only another node is allowed":   {map[string]time.Duration{"c": 40 * ms}, "c"},
		"the faster of two others":       {map[string]time.Duration{"b": 90 * ms, "c": 40 * ms}, "c"},
		"this node is a little slower":   {map[string]time.Duration{"a": 150 * ms, "b": 40 * ms}, ""},
		"the trunk answers no node here": {nil, ""},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var probes atomic.Int32
				s, found := scoutAt(c.delays, &probes), make([]string, 100)
				for i := range found {
					go func() { found[i] = s.Find(t.Context(), signaling.NextHop{Target: "sip:192.0.2.1:5060"}) }()
				}
				time.Sleep(scoutTimeout)
				synctest.Wait()
				if got := slices.Compact(found); !slices.Equal(got, []string{c.want}) || probes.Load() != 3 {
					t.Errorf("100 calls find %q by %d probes, want %q by 3", got, probes.Load(), c.want)
				}
			})
		})
	}
}

func TestScoutBoundsItsSearches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var probes atomic.Int32
		s := scoutAt(map[string]time.Duration{"b": 0}, &probes)
		for i := range 2 * maxSearches {
			go s.Find(t.Context(), signaling.NextHop{Target: fmt.Sprint(i)})
		}
		time.Sleep(scoutLifetime + time.Second)
		if probes.Load() != 3*maxSearches || s.Find(t.Context(), signaling.NextHop{Target: "later"}) != "b" {
			t.Errorf("%d probes", probes.Load())
		}
	})
}
