package overload

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/engine"
)

// ramp is a node at which a call usually takes a thousandth of the CPU time.
type ramp struct {
	Detector
	now     time.Time
	load    engine.Load
	calls   int
	refuses bool
}

func newRamp() *ramp {
	r := &ramp{Detector: Detector{Limit: 0.8}, now: time.Now()}
	r.run(1, 0, 1)
	return r
}

// run offers calls for some seconds, in which audio costs a multiple of the usual.
func (r *ramp) run(seconds, perSecond int, cost float64) {
	for range seconds {
		before := r.calls
		for range perSecond {
			if !r.refuses && (r.Capacity() == 0 || r.calls < r.Capacity()) {
				r.calls++
			}
		}
		r.now = r.now.Add(time.Second)
		r.load.Busy += time.Duration(cost * float64(before+r.calls) / 2 * float64(time.Millisecond))
		r.refuses, _ = r.Observe(r.now, r.load, r.calls)
	}
}

func TestARampEndsAtTheLimit(t *testing.T) {
	for _, perSecond := range []int{5, 40, 100, 150} {
		r := newRamp()
		r.run(200, perSecond, 1)
		if r.calls < 800 || r.calls > 801 || !r.refuses {
			t.Errorf("at %d a second, %d calls were admitted, and refusing is %v; want 800", perSecond, r.calls, r.refuses)
		}
	}
}

func TestCheapSecondsAdmitNoMoreCalls(t *testing.T) {
	r := newRamp()
	r.run(14, 50, 1)
	r.run(4, 50, 0.7)
	if r.calls > 801 {
		t.Errorf("%d calls were admitted; want 800", r.calls)
	}
	r.run(60, 50, 0.5)
	if r.calls < 1600 || r.calls > 1601 {
		t.Errorf("at half the cost for good, %d calls were admitted; want 1600", r.calls)
	}
}

func TestABurstAfterADipEndsAtTheLimit(t *testing.T) {
	r := newRamp()
	r.run(9, 50, 1)
	r.run(9, 0, 1)
	r.run(2, 0, 0.7)
	r.run(2, 500, 1)
	if r.calls < 800 || r.calls > 801 {
		t.Errorf("%d calls were admitted; want 800", r.calls)
	}
}

func TestAStallDoesNotLimitABurst(t *testing.T) {
	r := newRamp()
	r.run(5, 2, 10) // few calls bear all fixed costs
	r.run(1, 0, 90)
	r.run(1, 500, 1)
	if r.calls != 510 || r.refuses {
		t.Errorf("%d of 510 calls were admitted, and refusing is %v", r.calls, r.refuses)
	}
}
