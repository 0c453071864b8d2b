package overload

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/engine"
)

// Callers are refused when audio takes too much of the time, or begins late, for some
// seconds, and taken again after a calm while; not for one bad moment, nor when few have
// left.
func TestAdmissionControl(t *testing.T) {
	s := Detector{Limit: 0.8}
	now := time.Now()
	l := engine.Load{Workers: 2}
	second := func(busy, late float64) (bool, string) {
		now = now.Add(time.Second)
		l.Ticks += 100
		l.Busy += time.Duration(busy * 2 * float64(time.Second))
		l.Late += uint64(late * 100)
		l.Own += uint64(late * 100)
		return s.Observe(now, l, 100)
	}
	is := func(want bool, seconds int, busy, late float64) {
		t.Helper()
		for i := range seconds {
			if got, _ := second(busy, late); got != want {
				t.Fatalf("after %d s with %v busy and %v late: refusing is %v", i+1, busy, late, got)
			}
		}
	}
	is(false, 5, 0.5, 0)
	is(false, 1, 0.99, 0.5)
	is(false, 1, 0.5, 0)
	is(false, 1, 0.9, 0)
	refuse, why := second(0.9, 0)
	if !refuse || !strings.Contains(why, "90 %") {
		t.Errorf("%v, %q", refuse, why)
	}
	is(true, 30, 0.75, 0) // fewer, and not few enough
	is(true, admitAfter-1, 0.6, 0)
	is(true, 1, 0.7, 0)
	is(true, admitAfter-1, 0.6, 0.01)
	is(false, 10, 0.6, 0)

	is(false, 1, 0.1, 0.2)
	is(true, 5, 0.1, 0.2) // one worker has all of it
	is(true, admitAfter-1, 0.1, 0)
	is(false, 1, 0.1, 0)

	for range 10 { // others have the processors: a page of the portal, an import
		l.Late, l.Skipped = l.Late+50, l.Skipped+30
		is(false, 1, 0.01, 0)
	}

	never := Detector{}
	for range 10 {
		now = now.Add(time.Second)
		l.Busy += 2 * time.Second
		if refuse, _ := never.Observe(now, l, 100); refuse {
			t.Fatal("refused without a limit")
		}
	}
}

// A node sheds calls when audio has had gaps for some seconds, and not
// because it is late.
func TestGaps(t *testing.T) {
	s := Detector{Limit: 0.8}
	now := time.Now()
	l := engine.Load{Workers: 2}
	is := func(want bool, late, lost uint64) {
		t.Helper()
		now = now.Add(time.Second)
		l.Ticks, l.Late, l.Skipped = l.Ticks+100-lost, l.Late+late, l.Skipped+lost
		s.Observe(now, l, 100)
		if s.Gaps() != want {
			t.Errorf("after %d late and %d lost in a second: gaps is %v", late, lost, !want)
		}
	}
	is(false, 0, 0)
	for range 5 {
		is(false, 90, 5)
	}
	is(false, 0, 60)
	is(false, 0, 0)
	is(false, 0, 60)
	is(true, 0, 60)
	is(true, 0, 20)
	is(false, 0, 0)
}
