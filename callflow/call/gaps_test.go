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

func TestALongTimeWithoutTheServiceAddressIsFree(t *testing.T) {
	lost := time.Unix(1e9, 0)
	for lasts, free := range map[time.Duration]time.Duration{5 * time.Second: 0, 15 * time.Second: 15 * time.Second} {
		var charge Charge
		charge.noteAddress(false, 0, lost)
		for gone := time.Second; gone < lasts; gone += time.Second {
			charge.noteAddress(true, gone, lost.Add(gone))
		}
		if got := charge.AddressLost(); !got.Equal(lost) {
			t.Errorf("the address is missing since %v, want %v", got, lost)
		}
		charge.noteAddress(false, 0, lost.Add(lasts))
		charge.noteAddress(false, 0, lost.Add(time.Hour))
		if got := charge.interruptions.gaps.Total(); got != free || !charge.AddressLost().IsZero() {
			t.Errorf("%v of an outage of %v are free, want %v; it lasts since %v", got, lasts, free, charge.AddressLost())
		}
	}
}
