package browser

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func TestReactionsAreLimited(t *testing.T) {
	limiter, now := newReactionLimiter(), time.Now()
	passed := func(in store.ConferenceID, pages, each int) (n int) {
		for range pages {
			from := store.NewCallID()
			for range each {
				if limiter.allow(from, in, now) {
					n++
				}
			}
		}
		return n
	}
	if n := passed("large", 1, 1000); n != reactionBurst {
		t.Errorf("%d reactions of one page passed", n)
	}
	if n := passed("large", 1000, 1); n != crowdBurst-reactionBurst {
		t.Errorf("%d reactions of a crowd passed", n)
	}
	if n := passed("other", 3, 1); n != 3 {
		t.Errorf("%d of 3 reactions passed in another conference", n)
	}
	now = now.Add(10 * crowdInterval)
	if n := passed("large", 1000, 1); n != 10 {
		t.Errorf("%d reactions passed after 10 intervals", n)
	}
}
