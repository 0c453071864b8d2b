package server

import (
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/contain"
)

// part is something of the node that runs as long as the node does.
type part struct {
	name string
	run  func(ctx context.Context) error
	// before is called when the part is to stop, before its context ends; may be nil.
	before func()
}

// errEnded: a part has ended that was not to.
var errEnded = errors.New("ended unexpectedly")

// runParts starts the parts in their order and, when ctx is done or one of them
// ends, stops them in the reverse order, waiting for each before the next: a part
// may rely on those before it until it has ended. The log has which one ended first, for
// the others may take long. One that panics has ended, so that the calls are let go, or given to
// other nodes.
func runParts(ctx context.Context, parts []part, logger hclog.Logger) error {
	type running struct {
		part
		stop context.CancelFunc
		done chan error
	}
	ended := make(chan error, len(parts))
	var all []running
	for _, p := range parts {
		partCtx, stop := context.WithCancel(context.WithoutCancel(ctx))
		r := running{part: p, stop: stop, done: make(chan error, 1)}
		go func() {
			err := contain.Do(p.name, logger, func() error { return p.run(partCtx) })
			if err == nil && partCtx.Err() == nil {
				err = errEnded
			}
			r.done <- err
			ended <- fmt.Errorf("%s: %w", p.name, err)
		}()
		all = append(all, r)
	}
	select {
	case <-ctx.Done():
	case err := <-ended:
		logger.Error("component failed; stopping the node", "error", err)
	}
	var errs []error
	for i := len(all) - 1; i >= 0; i-- {
		r := all[i]
		if r.before != nil {
			r.before()
		}
		r.stop()
		if err := <-r.done; err != nil && !errors.Is(err, context.Canceled) {
			errs = append(errs, fmt.Errorf("%s: %w", r.name, err))
		}
	}
	return errors.Join(errs...)
}
