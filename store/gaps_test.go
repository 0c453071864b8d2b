package store

import (
	"testing"
	"time"

	"pgregory.net/rapid"
)

func TestGapsKeepTheirSum(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		start := time.Unix(1e9, 0)
		seconds := func(name string, most int) time.Duration {
			return time.Duration(rapid.IntRange(0, most).Draw(t, name)) * time.Second
		}
		var gaps Gaps
		var elapsed, talked time.Duration
		for range rapid.IntRange(0, 3*maxGaps).Draw(t, "gaps") {
			talk, outage := seconds("talk", 60), seconds("outage", 60)
			g := Gap{start.Add(elapsed + talk), start.Add(elapsed + talk + outage)}
			gaps, elapsed, talked = gaps.With(g).With(g), elapsed+talk+outage, talked+talk
			for _, end := range []time.Duration{elapsed - outage, elapsed - outage/2, elapsed} {
				if got := gaps.Served(start, end); got != talked || len(gaps) > maxGaps {
					t.Fatalf("%v of %v are served, want %v: %v", got, end, talked, gaps)
				}
			}
		}
		paid := seconds("paid", 600)
		if end := gaps.Elapsed(start, paid); gaps.Served(start, end) != paid || gaps.Served(start, end+1) == paid {
			t.Fatalf("%v last for %v: %v", paid, end, gaps)
		}
	})
}

func TestGapsAreAUnionInAnyOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var gaps Gaps
		free := map[int64]bool{}
		for range maxGaps {
			from, length := rapid.Int64Range(0, 60).Draw(t, "from"), rapid.Int64Range(0, 40).Draw(t, "length")
			gaps = gaps.With(Gap{time.Unix(from, 0), time.Unix(from+length, 0)})
			for second := range length {
				free[from+second] = true
			}
		}
		if gaps.Total() != time.Duration(len(free))*time.Second {
			t.Fatalf("want %d s: %v", len(free), gaps)
		}
	})
}
