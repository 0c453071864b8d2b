package callflow

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/callflow/control"
	"github.com/conclave-voice/conclave/callflow/program"
	"github.com/conclave-voice/conclave/store"
)

// How a command gets to a call of this node. Package program carries it out.

var _ control.Here = (*Engine)(nil)

// Board has the calls of all nodes.
func (e *Engine) Board() *control.Board { return e.programs.Board }

// Steers says why programs cannot steer calls in this cluster yet; nil: they can.
func (e *Engine) Steers() error {
	if e.config.Steers == nil {
		return nil
	}
	if err := e.config.Steers(); err != nil {
		return fmt.Errorf("%w: %w", control.ErrNotNow, err)
	}
	return nil
}

// Control carries out a command, if its call is at this node, or was when the same command came before.
func (e *Engine) Control(ctx context.Context, k control.Command) (control.Outcome, error) {
	do := e.commandFor(k)
	if do == nil {
		if o, err := e.done.Recall(k.Key); k.Key == "" || !errors.Is(err, control.ErrUnsure) {
			return o, err
		}
		do = func(context.Context) (control.Outcome, error) { return control.Outcome{}, control.ErrNoCall }
	}
	if err := e.Steers(); err != nil {
		return control.Outcome{}, err
	}
	return e.done.Once(ctx, k.Key, e.config.Clock.Now(), func() (control.Outcome, error) { return do(ctx) })
}

// commandFor is what carries a command out; nil: what it is about is not here.
func (e *Engine) commandFor(k control.Command) func(context.Context) (control.Outcome, error) {
	if k.Verb == control.Attend {
		if conf := e.conferenceFor(k); conf != nil {
			return func(ctx context.Context) (control.Outcome, error) { return e.listenTo(ctx, conf, k) }
		}
		return nil
	}
	if k.Call == "" {
		return nil
	}
	if a := e.queues.absentee(k); a != nil {
		return func(ctx context.Context) (control.Outcome, error) { return e.callAbsentee(ctx, a, k) }
	}
	calls := e.matching(control.Filter{Scope: k.Scope, Account: k.Account, Call: k.Call})
	if len(calls) == 0 {
		return nil
	}
	c := calls[max(0, slices.IndexFunc(calls, func(c *call) bool { return c.live.Load().Status == control.Answered }))]
	return func(ctx context.Context) (control.Outcome, error) { return c.control(ctx, k) }
}

// mayOrder says whether a command of another call's program is for this call.
func mayOrder(k control.Command, c *control.Call) bool {
	switch k.Verb {
	case control.Claim:
		return k.Room != nil && k.Room.Made && k.Room.AccountID == c.Account
	case control.Ask:
		return true
	case control.Enter, control.Open:
		return false
	}
	return k.From != "" && k.From == c.Parent || k.Verb == control.Leave && k.Room != nil && k.Room.ID == c.Room
}

func (c *call) control(ctx context.Context, k control.Command) (o control.Outcome, err error) {
	live := c.live.Load()
	if k.By == "" && !mayOrder(k, live) {
		return o, fmt.Errorf("%w: the call that asks has not made it", control.ErrNotNow)
	}
	if live.Direction == "out" && live.Status == control.Ringing {
		if k.Verb != control.End {
			return o, fmt.Errorf("%w: it still rings", control.ErrNotNow)
		}
		c.recalled.close()
		return control.Outcome{Call: live.Known}, nil
	}
	var d *driver
	err = c.inTurn(func() error {
		if d = c.drive(); k.By != "" {
			d.note("command", ok, string(k.Verb)+" by "+k.By)
		}
		return nil
	})
	if err == nil {
		o, err = d.session.Do(ctx, k)
	}
	switch o.Call = live.Known; {
	case errors.Is(err, program.ErrEnded) && (k.Verb != control.End || c.hasGone()):
		return o, control.ErrNoCall
	case errors.Is(err, program.ErrEnded):
		return o, nil
	case err == nil && k.Key != "":
		c.leg.Do(func() { d.remember(k.Key) })
	}
	return o, err
}

// hasGone says whether another node has gone on with the call.
func (c *call) hasGone() bool {
	return isClosed(c.leg.Closed()) && c.live.Load().Status != control.Ended
}

// inTurn has something done by the call's goroutine, and waits for it. A call that is ending does nothing more.
func (c *call) inTurn(f func() error) error {
	done := make(chan error, 1)
	c.leg.Do(func() {
		if c.phase >= leaving {
			done <- program.ErrEnded
			return
		}
		done <- f()
	})
	select {
	case err := <-done:
		return err
	case <-c.leg.Closed():
	}
	select {
	case err := <-done:
		return err
	default:
		return program.ErrEnded
	}
}

// Made is what has come of a request for a call.
func (e *Engine) Made(_ context.Context, key control.Key) (control.Outcome, error) {
	return e.done.Recall(key)
}

// recollect knows the requests that another node has carried out for a call.
func (e *Engine) recollect(keys []control.Key, call store.CallID) {
	for _, key := range keys {
		if _, err := e.done.Recall(key); errors.Is(err, control.ErrNoCall) {
			_, _ = e.done.Once(context.Background(), key, e.config.Clock.Now(), func() (control.Outcome, error) { return control.Outcome{Call: call}, nil }) // it does not fail
		}
	}
}
