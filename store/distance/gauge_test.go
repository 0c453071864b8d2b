package distance

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
)

func TestGauge(t *testing.T) {
	const ms, failure, blocking = time.Millisecond, -1, -2
	far := slices.Repeat([]time.Duration{80 * ms}, 9)
	for _, c := range []struct {
		name    string
		probes  []time.Duration
		distant bool
	}{
		{"near", []time.Duration{ms, ms, ms}, false},
		{"80 ms away", far, true},
		{"300 ms away", []time.Duration{300 * ms, 300 * ms, 300 * ms}, true},
		{"a busy machine", slices.Repeat([]time.Duration{40 * ms, 90 * ms, 20 * ms, 60 * ms, ms}, 9), false},
		{"one stall", []time.Duration{3 * time.Second}, false},
		{"near again", slices.Concat(far, []time.Duration{ms}), false},
		{"an outage of a distant one", slices.Concat(far, []time.Duration{failure, failure}), true},
		{"an outage of a near one", []time.Duration{ms, failure, failure, failure, failure}, false},
		{"readers wait for writers", []time.Duration{blocking}, true},
	} {
		clock := clockwork.NewFakeClock()
		var next time.Duration
		g := NewGauge(func(context.Context) (bool, error) {
			if next == failure {
				clock.Advance(probeTime)
				return false, errors.New("timeout")
			}
			clock.Advance(max(next, 0))
			return next == blocking, nil
		}, clock, hclog.NewNullLogger())
		for _, next = range c.probes {
			clock.Advance(g.measure(t.Context()))
		}
		if g.Distant() != c.distant {
			t.Errorf("%s: distant is %v", c.name, g.Distant())
		}
	}
}
