package program

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/store"
)

// core is what all parts of a session share: the call, the replicated state, the goroutines and the clock.
type core struct {
	config       *Config
	line         Line
	confidential atomic.Bool     // see Session.SetConfidential
	ctx          context.Context // done when the call ends
	end          context.CancelCauseFunc
	tasks        sync.WaitGroup

	mu    sync.Mutex // the session's only lock: it guards what follows, and the marked fields of the other parts
	app   store.Program
	state State
}

// spawn runs f in a goroutine of the session. It returns false if the call has ended. The lock is held.
func (c *core) spawn(f func()) bool {
	if c.ctx.Err() != nil {
		return false
	}
	c.tasks.Go(func() {
		if contain.Do("program", c.config.Logger, func() error { f(); return nil }) != nil {
			c.line.End(store.CauseError, 0)
		}
	})
	return true
}

// background is spawn for callers that do not hold the lock.
func (c *core) background(f func()) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.spawn(f)
}

// change updates the state, and has it replicated.
func (c *core) change(f func(*State)) {
	c.mu.Lock()
	f(&c.state)
	c.mu.Unlock()
	c.line.Keep()
}

func (c *core) current() State {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.state
}

// askParent sends a command to the call whose dial has made this one.
func (c *core) askParent(ctx context.Context, what control.Verb, data object) (json.RawMessage, error) {
	me := c.line.Call()
	all := Facts(me)
	maps.Copy(all, data)
	o, err := c.config.Board.Do(ctx, control.Command{Verb: what, Call: me.Parent, From: me.ID, Account: me.Account, Data: encode(all)})
	return o.Data, err
}

func (c *core) now() time.Time { return c.config.Clock.Now() }

// errTimeout is the cause of a context that withTimeout has ended.
var errTimeout = errors.New("timeout")

// withTimeout is context.WithTimeout on the node's clock. 0 means no timeout.
func (c *core) withTimeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	if d == 0 {
		return ctx, func() { cancel(nil) }
	}
	timer := c.config.Clock.AfterFunc(d, func() { cancel(errTimeout) })
	return ctx, func() { timer.Stop(); cancel(nil) }
}

// withDeadline is withTimeout for an instant. The zero time means no deadline.
func (c *core) withDeadline(ctx context.Context, t time.Time) (context.Context, context.CancelFunc) {
	if t.IsZero() {
		return c.withTimeout(ctx, 0)
	}
	return c.withTimeout(ctx, max(t.Sub(c.now()), 1))
}

func (c *core) sleep(ctx context.Context, d time.Duration) {
	ctx, cancel := c.withTimeout(ctx, max(d, 1))
	defer cancel()
	<-ctx.Done()
}
