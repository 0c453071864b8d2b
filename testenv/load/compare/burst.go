package compare

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/conclave-voice/conclave/testenv/load"
)

const (
	// burstTime is the time within which all callers of a burst dial.
	burstTime = 2 * time.Second
	// burstTimeout is the time after the last INVITE by which all must be in their rooms.
	burstTimeout = 10 * time.Second
	// largestTrial bounds the burst to the callers that one CPU can simulate.
	largestTrial = 6400
)

// Search looks for the largest burst in which every caller gets in. It doubles or halves the size until it has a burst that
// passed and one that failed, and then bisects.
type Search struct {
	First, Trials  int
	passed, failed int // the largest and the smallest such size; 0: none yet
}

func (s *Search) next() int {
	switch {
	case s.passed == 0 && s.failed == 0:
		return s.First
	case s.failed == 0:
		return min(2*s.passed, largestTrial)
	case s.passed == 0:
		return max(s.failed/2, 1)
	}
	return int(math.Sqrt(float64(s.passed * s.failed)))
}

func (s *Search) record(callers int, allIn bool) {
	if allIn {
		s.passed = callers
	} else {
		s.failed = callers
	}
}

// errOverload marks a burst that was too large, as opposed to a trial that could not be set up.
var errOverload = errors.New("not all got in")

func (o Options) searchBursts(ctx context.Context, r *Report) {
	searches, problems := [2]Search{o.Burst, o.Burst}, [2]error{}
	for range o.Burst.Trials {
		for build := range searches {
			if problems[build] != nil {
				continue
			}
			callers := searches[build].next()
			_, err := o.on(ctx, build, burstOf(callers))
			if err != nil && !errors.Is(err, errOverload) {
				problems[build] = err
				continue
			}
			searches[build].record(callers, err == nil)
			outcome := "all got in"
			if err != nil {
				outcome = err.Error()
			}
			fmt.Fprintf(o.Progress, "burst of %d callers, %s build: %s\n", callers, buildNames[build], outcome)
		}
	}
	for build, s := range searches {
		r.add(build, []figure{largestBurst}, []float64{float64(s.passed)}, problems[build])
	}
}

func burstOf(callers int) loadFunc {
	return func(ctx context.Context, _ Options, node *load.Target) ([]float64, error) {
		crowd, err := openCrowd(ctx, node, callers, float64(callers)/burstTime.Seconds())
		if err != nil {
			return nil, err
		}
		defer crowd.Close()
		ctx, cancel := context.WithTimeout(ctx, burstTime+burstTimeout)
		defer cancel()
		if err := enter(ctx, crowd); ctx.Err() != nil {
			return nil, fmt.Errorf("%w within %v", errOverload, burstTimeout)
		} else if err != nil {
			return nil, fmt.Errorf("%w: %w", errOverload, err)
		}
		return nil, nil
	}
}
