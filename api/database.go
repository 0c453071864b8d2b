package api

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
	// errUnavailable means that a query has failed because the database does not respond.
	errUnavailable = errors.New("the database does not answer")
	// errLost wraps errUnavailable. The query was sent, and may have taken effect.
	errLost = fmt.Errorf("%w any more", errUnavailable)
)

const (
	// pingEvery is the interval of database pings, and pingTimeout bounds each. Operators can wait longer than callers, and a slow
	// database is not an unavailable one.
	pingEvery   = time.Second
	pingTimeout = 2 * time.Second
)

// Database tracks the database's availability, so that requests fail fast in an outage. Create one with NewDatabase, and call Run.
type Database struct {
	// ConfirmEdit returns an error if a replay could undo an edit. It may be nil; set it before the first request.
	ConfirmEdit func(context.Context) error

	ping  func(context.Context) error
	clock clockwork.Clock
	// Requests of customers and checks of tokens take turns, so that a flood leaves connections to calls and to other customers.
	queries *quota.Turns[store.CustomerID]
	logins  *quota.Turns[string] // by the hash of the token

	mu sync.Mutex
	// available is cancelled by lost when the database fails, and replaced when it recovers.
	available context.Context
	lost      context.CancelFunc
}

// NewDatabase returns a Database that starts as available. ping checks that it responds.
func NewDatabase(ping func(context.Context) error, clock clockwork.Clock) *Database {
	d := &Database{ping: ping, clock: clock}
	d.available, d.lost = context.WithCancel(context.Background())
	d.SetShares(defaultConnections, nil)
	return d
}

const defaultConnections = 32

// SetShares gives each customer half of the database's connections, and a share of the node's processors for its queries.
// Call it before the first request.
func (d *Database) SetShares(connections int, processor quota.ProcessorShare) {
	const many = 1 << 16 // the number of HTTP connections is the bound
	half := max(connections/2, 1)
	d.queries = quota.NewTurns[store.CustomerID](quota.Limits{Running: many, RunningEach: half, WaitingEach: many, Processor: processor})
	d.logins = quota.NewTurns[string](quota.Limits{Running: half, RunningEach: half, WaitingEach: many})
}

// hasTurn marks the context of a request that need not wait for another turn.
type hasTurn struct{}

// withTurn marks a request that has waited in another queue.
func withTurn(ctx context.Context) context.Context { return context.WithValue(ctx, hasTurn{}, true) }

// turn waits until the caller's customer may use a connection. The operator, and people who sign in, do not wait.
func (d *Database) turn(ctx context.Context) (_ context.Context, done func(), err error) {
	who := auth.CallerOf(ctx)
	if who.Role == "" || who.Role == store.TokenOperator || ctx.Value(hasTurn{}) != nil {
		return ctx, func() {}, nil
	}
	done, err = d.queries.Wait(ctx, who.Scope.CustomerID)
	return withTurn(ctx), done, err
}

// tokensInTurn is a store whose lookups of tokens take turns.
type tokensInTurn struct {
	Store
	turns *quota.Turns[string]
}

// queueLogins returns s with lookups of tokens that take turns.
func (d *Database) queueLogins(s Store) Store { return tokensInTurn{s, d.logins} }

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
	for range pacing.Ticks(ctx, pacing.Aligned(d.clock), pingEvery) {
		d.answers(ctx)
	}
	return nil
}

// answers pings the database, and records the result.
func (d *Database) answers(ctx context.Context) bool {
	within, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	err := d.ping(within)
	if ctx.Err() != nil {
		return true // a cancelled request says nothing about the database
	}
	d.setAvailable(err == nil)
	return err == nil
}

// setAvailable records the result of a ping. A failure cancels the queries in progress.
func (d *Database) setAvailable(is bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch was := d.available.Err() == nil; {
	case was && !is:
		d.lost()
	case !was && is:
		d.available, d.lost = context.WithCancel(context.Background())
	}
}

// while derives a context that is cancelled with errUnavailable when the database fails. The caller must call stop.
func (d *Database) while(ctx context.Context) (_ context.Context, stop func()) {
	d.mu.Lock()
	there := d.available
	d.mu.Unlock()
	ctx, cancel := context.WithCancelCause(ctx)
	if there.Err() != nil {
		cancel(errUnavailable)
	}
	unwatch := context.AfterFunc(there, func() { cancel(errUnavailable) })
	return ctx, func() { unwatch(); cancel(nil) }
}

// queryDatabase runs a query. It returns errUnavailable as soon as the database is known to be unavailable.
func queryDatabase[T any](ctx context.Context, d *Database, query func(context.Context) (T, error)) (answer T, err error) {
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
	if err != nil && errors.Is(context.Cause(within), errUnavailable) {
		return answer, errLost
	}
	return answer, d.explain(ctx, err)
}

// query is queryDatabase for a function without a result.
func (d *Database) query(ctx context.Context, do func(context.Context) error) error {
	_, err := queryDatabase(ctx, d, func(ctx context.Context) (struct{}, error) { return struct{}{}, do(ctx) })
	return err
}

// explain replaces an error caused by a database outage with errLost.
func (d *Database) explain(ctx context.Context, err error) error {
	if err == nil {
		return nil
	}
	if errors.Is(err, journal.ErrReplaying) || errors.Is(err, store.ErrCheckpoint) {
		return errUnavailable
	}
	if _, unforeseen := asProblem(err); !unforeseen || errors.Is(ctx.Err(), context.Canceled) || d.answers(context.WithoutCancel(ctx)) {
		return err
	}
	return errLost
}
