package distance

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	// near is the longest round trip that calls wait for: a dozen of them are not noticed.
	near = 5 * time.Millisecond
	// The database is distant after so many slow probes in a row, over so long a time.
	slowProbes, slowTime = 3, time.Second
	// probeEvery is the pause between probes, and suspectEvery that after a slow one of a near database.
	probeEvery, suspectEvery = time.Second, 50 * time.Millisecond
	probeTime                = 5 * time.Second
)

// Probe runs one query. blocks reports that the database makes readers wait for writers, so that it counts as distant
// wherever it is.
type Probe func(ctx context.Context) (blocks bool, err error)

// Gauge measures the distance. Make one with NewGauge; call Run. Distant and RoundTrip are safe for concurrent use.
type Gauge struct {
	probe  Probe
	clock  clockwork.Clock
	logger hclog.Logger

	slow      int // probes in a row
	slowSince time.Time
	distant   atomic.Bool
	roundTrip atomic.Int64
}

// NewGauge returns a gauge that initially assumes a near database.
func NewGauge(p Probe, clock clockwork.Clock, logger hclog.Logger) *Gauge {
	return &Gauge{probe: p, clock: clock, logger: logger}
}

// Distant reports whether calls should not wait for the database. An outage does not change it.
func (g *Gauge) Distant() bool { return g.distant.Load() }

// RoundTrip returns the duration of the last successful probe.
func (g *Gauge) RoundTrip() time.Duration { return time.Duration(g.roundTrip.Load()) }

// Calibrate probes until the distance is known, or a probe fails. Call it before Run.
func (g *Gauge) Calibrate(ctx context.Context) {
	for g.measure(ctx) == suspectEvery {
		g.clock.Sleep(suspectEvery)
	}
}

// Run probes until ctx is done.
func (g *Gauge) Run(ctx context.Context) error {
	for {
		if !pacing.Sleep(ctx, g.clock, g.measure(ctx)) {
			return nil
		}
	}
}

// measure probes once, and returns the pause before the next time.
func (g *Gauge) measure(ctx context.Context) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	began := g.clock.Now()
	blocks, err := g.probe(ctx)
	if err != nil {
		g.slow = 0
		return probeEvery
	}
	took := g.clock.Since(began)
	g.roundTrip.Store(int64(took))
	g.slow++
	if took <= near {
		g.slow = 0
	} else if g.slow == 1 {
		g.slowSince = began
	}
	switch {
	case blocks || g.slow >= slowProbes && g.clock.Since(g.slowSince) >= slowTime:
		if !g.distant.Swap(true) {
			g.logger.Info("the database is distant", "round_trip", took)
		}
	case g.slow > 0 && !g.Distant():
		return suspectEvery
	case g.slow == 0 && g.distant.Swap(false):
		g.logger.Info("the database is near", "round_trip", took)
	}
	return probeEvery
}
