package call

import (
	"testing"
	"time"
)

func TestAnOpenOutageLastsUntilItsNodeIsLost(t *testing.T) {
	answered := time.Unix(1e9, 0)
	for _, c := range []struct {
		open, stale     bool
		lostAfter, free time.Duration
	}{
		{open: true, lostAfter: 25 * time.Second, free: 25 * time.Second},
		{open: true, lostAfter: time.Hour, free: maxUnserved},
		{open: true, stale: true, lostAfter: 25 * time.Second},
		{lostAfter: 25 * time.Second},
	} {
		charge := Charge{call: &Call{answeredAt: answered}, interruptions: interruptions{orphaned: answered.Add(c.lostAfter)}}
		charge.restoreGaps(&Snapshot{Gaps: []SavedGap{{Until: 2 * time.Second, Open: c.open}}, Migration: Migration{Stale: c.stale}})
		if got := charge.interruptions.gaps.Total(); got != c.free {
			t.Errorf("%v are free, want %+v", got, c)
		}
	}
}
