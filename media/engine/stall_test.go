package engine

import (
	"testing"
	"time"
)

func TestAStallIsKnownBeforeAndAfterItsNextTick(t *testing.T) {
	var s stalls
	expect := func(now time.Duration, want Stall) {
		t.Helper()
		if got := s.latest(now); got != want {
			t.Errorf("at %v: %v, want %v", now, got, want)
		}
	}
	s.tick(5 * time.Second)
	expect(5*time.Second+FrameTime, Stall{})
	stall := Stall{5 * time.Second, 7 * time.Second}
	expect(stall.Until, stall)
	s.tick(stall.Until)
	expect(stall.Until+FrameTime, stall)
	s.rest()
	expect(time.Minute, stall)
	s.tick(time.Minute)
	expect(time.Minute, stall)
}
