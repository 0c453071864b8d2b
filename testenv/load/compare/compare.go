package compare

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/conclave-voice/conclave/testenv/load"
)

// Options are the builds, and the sizes of the loads.
type Options struct {
	Builds   [2]load.TargetOptions // the old and the new one
	Rounds   int                   // of all loads but the burst
	Callers  int                   // at the same time
	Hold     time.Duration         // of their audio, while it is measured
	Idle     time.Duration         // between a node's start and the reading of its memory
	Phones   int                   // that register
	Burst    Search
	Progress io.Writer
}

// DefaultOptions take about seven minutes.
func DefaultOptions() Options {
	return Options{Rounds: 3, Callers: 200, Hold: 6 * time.Second, Idle: 2 * time.Second, Phones: 5000,
		Burst: Search{First: 400, Trials: 7}, Progress: io.Discard}
}

var buildNames = [2]string{"old", "new"}

// Run measures both builds. A load that fails on a build is part of the report; the error is that of ctx.
func Run(ctx context.Context, o Options) (*Report, error) {
	r := newReport()
	for round := range o.Rounds {
		for _, l := range loads {
			for turn := range o.Builds {
				build := (turn + round) % 2 // neither is always first
				fmt.Fprintf(o.Progress, "round %d of %d: %s, %s build\n", round+1, o.Rounds, l.name, buildNames[build])
				values, err := o.on(ctx, build, l.run)
				if ctx.Err() != nil {
					return nil, ctx.Err()
				}
				r.add(build, l.figures, values, err)
			}
		}
	}
	o.searchBursts(ctx, r)
	return r, ctx.Err()
}

// loadFunc puts a load on a new node, and returns one value for each of the load's figures.
type loadFunc func(context.Context, Options, *load.Target) ([]float64, error)

func (o Options) on(ctx context.Context, build int, run loadFunc) ([]float64, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	settings := o.Builds[build]
	settings.Defaults = true
	node, err := load.StartTarget(ctx, settings)
	if err != nil {
		return nil, err
	}
	defer node.Kill()
	return run(ctx, o, node)
}
