package component

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/contain"
)

// Component runs as long as its node does.
type Component struct {
	Name string
	Run  func(context.Context) error
	// BeforeStop is called before its context ends. It may be nil.
	BeforeStop func()
}

// List has components in the order of their start. Each may rely on those before it until it has ended.
type List []Component

// Add appends one.
func (l *List) Add(name string, run func(context.Context) error) {
	*l = append(*l, Component{Name: name, Run: run})
}

var errEnded = errors.New("ended unexpectedly")

// Run starts all components. When ctx is done, or one of them ends or panics, it stops them in reverse order, and waits for each. The
// first failure is logged at once, because handing the calls over may take long.
func (l List) Run(ctx context.Context, logger hclog.Logger) error {
	type running struct {
		Component
		stop context.CancelFunc
		done chan error
	}
	ended := make(chan error, len(l))
	var all []running
	for _, p := range l {
		own, stop := context.WithCancel(context.WithoutCancel(ctx))
		r := running{Component: p, stop: stop, done: make(chan error, 1)}
		go func() {
			err := contain.Do(p.Name, logger, func() error { return p.Run(own) })
			if err == nil && own.Err() == nil {
				err = errEnded
			}
			r.done <- err
			ended <- fmt.Errorf("%s: %w", p.Name, err)
		}()
		all = append(all, r)
	}
	select {
	case <-ctx.Done():
	case err := <-ended:
		logger.Error("component failed; stopping the node", "error", err)
	}
	var errs []error
	for _, r := range slices.Backward(all) {
		if r.BeforeStop != nil {
			r.BeforeStop()
		}
		r.stop()
		if err := <-r.done; err != nil && !errors.Is(err, context.Canceled) {
			errs = append(errs, fmt.Errorf("%s: %w", r.Name, err))
		}
	}
	return errors.Join(errs...)
}
