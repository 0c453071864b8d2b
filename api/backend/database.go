package backend

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal"
)

var (
	// ErrUnavailable means that a query has failed because the database does not respond.
	ErrUnavailable = errors.New("the database does not answer")
	// ErrLost wraps ErrUnavailable. The query was sent, and may have taken effect.
	ErrLost = fmt.Errorf("%w any more", ErrUnavailable)
)

const (
	// PingEvery is the interval of database pings, and PingTimeout bounds each. Operators can wait longer than callers, and a slow
	// database is not an unavailable one.
	PingEvery   = time.Second
	PingTimeout = 2 * time.Second
)

// Database tracks the database's availability, so that requests fail fast in an outage. Create one with NewDatabase, and call Run.
type Database struct {
	// ConfirmEdit returns an error if a replay could undo an edit. It may be nil; set it before the first request.
	ConfirmEdit func(context.Context) error

	ping  func(context.Context) error
	clock clockwork.Clock
	// Requests of customers and checks of tokens take turns, so that a flood leaves connections to calls and to other customers.
	Queries *quota.Turns[store.CustomerID]
	Logins  *quota.Turns[string] // by the hash of the token

	mu sync.Mutex
	// available is cancelled by lost when the database fails, and replaced when it recovers.
	available context.Context
	lost      context.CancelFunc
}

// NewDatabase returns a Database that starts as available. ping checks that it responds.
func NewDatabase(ping func(context.Context) error, clock clockwork.Clock) *Database {
	d := &Database{ping: ping, clock: clock}
	d.available, d.lost = context.WithCancel(context.Background())
	d.SetShares(DefaultConnections, nil)
	return d
}

// DefaultConnections is the assumed size of the database's connection pool, unless one is configured.
const DefaultConnections = 32

// SetShares gives each customer half of the database's connections, and a share of the node's processors for its queries.
// Call it before the first request.
func (d *Database) SetShares(connections int, processor quota.ProcessorShare) {
	const many = 1 << 16 // the number of HTTP connections is the bound
	half := max(connections/2, 1)
	d.Queries = quota.NewTurns[store.CustomerID](quota.Limits{Running: many, RunningEach: half, WaitingEach: many, Processor: processor})
	d.Logins = quota.NewTurns[string](quota.Limits{Running: half, RunningEach: half, WaitingEach: many})
}

// hasTurn marks the context of a request that need not wait for another turn.
type hasTurn struct{}

// WithTurn marks a request that has waited in another queue.
func WithTurn(ctx context.Context) context.Context { return context.WithValue(ctx, hasTurn{}, true) }

// turn waits until the caller's customer may use a connection. The operator, and people who sign in, do not wait.
func (d *Database) turn(ctx context.Context) (_ context.Context, done func(), err error) {
	who := auth.CallerOf(ctx)
	if who.Role == "" || who.Role == store.TokenOperator || ctx.Value(hasTurn{}) != nil {
		return ctx, func() {}, nil
	}
	done, err = d.Queries.Wait(ctx, who.Scope.CustomerID)
	return WithTurn(ctx), done, err
}

// tokensInTurn is a store whose lookups of tokens take turns.
type tokensInTurn struct {
	Store
	turns *quota.Turns[string]
}

// QueueLogins returns s with lookups of tokens that take turns.
func (d *Database) QueueLogins(s Store) Store { return tokensInTurn{s, d.Logins} }

func (t tokensInTurn) TokenByHash(ctx context.Context, hash string) (store.APIToken, error) {
	done, err := t.turns.Wait(ctx, hash)
	if err != nil {
		return store.APIToken{}, fmt.Errorf("wait to check the token: %w", err)
	}
	defer done()
	return t.Store.TokenByHash(ctx, hash)
}

// Run monitors the database until ctx is done.
func (d *Database) Run(ctx context.Context) error {
	for range pacing.Ticks(ctx, pacing.Aligned(d.clock), PingEvery) {
		d.answers(ctx)
	}
	return nil
}

// answers pings the database, and records the result.
func (d *Database) answers(ctx context.Context) bool {
	within, cancel := context.WithTimeout(ctx, PingTimeout)
	defer cancel()
	err := d.ping(within)
	if ctx.Err() != nil {
		return true // a cancelled request says nothing about the database
	}
	d.SetAvailable(err == nil)
	return err == nil
}

// SetAvailable records the result of a ping. A failure cancels the queries in progress.
func (d *Database) SetAvailable(is bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch was := d.available.Err() == nil; {
	case was && !is:
		d.lost()
	case !was && is:
		d.available, d.lost = context.WithCancel(context.Background())
	}
}

// while derives a context that is cancelled with ErrUnavailable when the database fails. The caller must call stop.
func (d *Database) while(ctx context.Context) (_ context.Context, stop func()) {
	d.mu.Lock()
	there := d.available
	d.mu.Unlock()
	ctx, cancel := context.WithCancelCause(ctx)
	if there.Err() != nil {
		cancel(ErrUnavailable)
	}
	unwatch := context.AfterFunc(there, func() { cancel(ErrUnavailable) })
	return ctx, func() { unwatch(); cancel(nil) }
}

// Query runs a query. It returns ErrUnavailable as soon as the database is known to be unavailable.
func Query[T any](ctx context.Context, d *Database, query func(context.Context) (T, error)) (answer T, err error) {
	within, stop := d.while(ctx)
	defer stop()
	if within.Err() != nil {
		return answer, context.Cause(within)
	}
	within, done, err := d.turn(within)
	if err != nil {
		return answer, err
	}
	defer done()
	answer, err = query(within)
	if err != nil && errors.Is(context.Cause(within), ErrUnavailable) {
		return answer, ErrLost
	}
	return answer, d.Explain(ctx, err)
}

// Do is Query for a function without a result.
func (d *Database) Do(ctx context.Context, do func(context.Context) error) error {
	_, err := Query(ctx, d, func(ctx context.Context) (struct{}, error) { return struct{}{}, do(ctx) })
	return err
}

// Explain replaces an error caused by a database outage with ErrLost.
func (d *Database) Explain(ctx context.Context, err error) error {
	if err == nil {
		return nil
	}
	if errors.Is(err, journal.ErrReplaying) || errors.Is(err, store.ErrWatermark) {
		return ErrUnavailable
	}
	if _, unforeseen := AsProblem(err); !unforeseen || errors.Is(ctx.Err(), context.Canceled) {
		return err
	}
	// After a switchover, the new primary may already answer the ping.
	failedOver := errors.Is(err, store.ErrUnreached) || errors.Is(err, store.ErrReadOnly) || errors.Is(err, store.ErrSuperseded)
	if d.answers(context.WithoutCancel(ctx)) && !failedOver {
		return err
	}
	return ErrLost
}
