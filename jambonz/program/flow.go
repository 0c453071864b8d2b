package program

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/jambonz/verb"
)

const (
	// idleTimeout is how long an application with a WebSocket may leave its caller without verbs.
	idleTimeout = 10 * time.Second
	// More than maxSteps within stepsWindow are a loop.
	maxSteps    = 300
	stepsWindow = 10 * time.Second
)

// step is a verb, or other work that is queued like one. The verbs that it returns replace the remaining ones.
type step func(ctx context.Context) ([]verb.Verb, error)

// performer performs a verb. The verbs that it returns replace the remaining ones.
type performer func(context.Context, verb.Verb) ([]verb.Verb, error)

// flow is the queue of a session's steps. One goroutine takes them in order, and commands replace or extend them.
type flow struct {
	*core
	run     func() // the body of that goroutine
	perform performer
	more    chan struct{} // of size 1; signals new verbs

	// Guarded by core.mu.
	runs      bool
	urgent    step                    // runs before the next verb
	interrupt context.CancelCauseFunc // cancels the running step; nil if there is none
	listed    bool                    // the running step is still the first of State.Verbs
}

// errReplaced is the cause of a verb that a command has interrupted.
var errReplaced = errors.New("a command has replaced the verb")

// start starts the goroutine, or wakes it. The lock is held.
func (f *flow) start() {
	pacing.Wake(f.more)
	if !f.runs {
		f.runs = true
		f.spawn(f.run)
	}
}

// next returns the next step, or nil.
func (f *flow) next() (ctx context.Context, do step) {
	f.mu.Lock()
	defer f.mu.Unlock()
	select {
	case <-f.more:
	default:
	}
	do, f.urgent = f.urgent, nil
	if do == nil {
		if len(f.state.Verbs) == 0 {
			return nil, nil
		}
		v := f.state.Verbs[0]
		f.listed, do = true, func(ctx context.Context) ([]verb.Verb, error) { return f.perform(ctx, v) }
	}
	ctx, f.interrupt = context.WithCancelCause(f.ctx)
	return ctx, do
}

// done records the end of a step. It returns false if a command or the end of the call has interrupted the step.
func (f *flow) done(ctx context.Context, next []verb.Verb) (itself bool) {
	f.change(func(st *State) {
		if itself = ctx.Err() == nil; itself {
			f.drop()
			if len(next) > 0 {
				st.Verbs = next
			}
		}
		f.interrupt(nil)
		f.interrupt, st.Due, st.Consumed, st.Until = nil, nil, nil, time.Time{}
	})
	return itself
}

// drop removes the running verb from the list. The lock is held.
func (f *flow) drop() {
	if f.listed {
		f.listed, f.state.Verbs, f.state.Actor = false, f.state.Verbs[1:], rights.Actor{}
	}
}

// consume keeps the running verb from running again after a failover. The next node calls hook with data instead.
func (f *flow) consume(hook verb.Hook, data object) {
	f.change(func(st *State) {
		if f.listed {
			st.Consumed = consumed(st.Verbs[0])
		}
		f.drop()
		st.Due = &Due{hook, data}
	})
}

// replace interrupts the running verb, and runs first next. verbs replace the remaining ones, unless they are nil. actor is as in
// State.
func (f *flow) replace(first step, verbs []verb.Verb, actor rights.Actor) {
	f.change(func(st *State) {
		f.drop()
		if verbs != nil {
			st.Verbs, st.Actor = verbs, actor
		}
		f.urgent = first
		if f.interrupt != nil {
			f.interrupt(errReplaced)
		}
		st.Begun = true
		f.start()
	})
}

// follow runs next when the running verb has ended.
func (f *flow) follow(next step) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.urgent = next
	f.start()
}

// extend appends verbs.
func (f *flow) extend(verbs []verb.Verb) (err error) {
	f.change(func(st *State) {
		if len(st.Verbs)+len(verbs) > verb.MaxVerbs {
			err = notNow("more than %d verbs would be queued", verb.MaxVerbs)
			return
		}
		st.Verbs, st.Begun = slices.Concat(st.Verbs, verbs), true
		f.start()
	})
	return err
}

func (f *flow) awaitVerbs(ctx context.Context) bool {
	ctx, cancel := f.withTimeout(ctx, idleTimeout)
	defer cancel()
	select {
	case <-f.more:
		return true
	case <-ctx.Done():
		return false
	}
}
