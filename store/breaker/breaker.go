package breaker

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// ErrOpen means that the query was not sent, because the breaker is open.
var ErrOpen = errors.New("the database is unavailable")

// Config has the breaker's timings.
type Config struct {
	// Budget is the timeout of a read or a ping.
	Budget time.Duration
	// Probe is the pause before each probe. It doubles, up to ProbeMost, whenever the breaker reopens before it has been closed for
	// Stable.
	Probe, ProbeMost, Stable time.Duration
}

// DefaultConfig has a query timeout and a probe interval of half a second.
func DefaultConfig() Config {
	return Config{Budget: 500 * time.Millisecond, Probe: 500 * time.Millisecond, ProbeMost: 15 * time.Second, Stable: 30 * time.Second}
}

// Validate returns an error if the configuration is invalid.
func (c Config) Validate() error {
	switch {
	case c.Budget <= 0:
		return fmt.Errorf("database timeout %v; it must be above 0", c.Budget)
	case c.Probe <= 0 || c.ProbeMost < c.Probe:
		return fmt.Errorf("database probe interval %v to %v; the first must be above 0, the second not below the first", c.Probe, c.ProbeMost)
	case c.Stable < 0:
		return fmt.Errorf("database stability period %v; it must be 0 or more", c.Stable)
	}
	return nil
}

// contentionFactor times the budget bounds a write that waits for an account's row. Queries that time out for so long open the breaker.
const contentionFactor = 3

// Breaker is the circuit breaker for one store. It is safe for concurrent use.
type Breaker struct {
	// Ping must not wait behind other queries. It may be set before the breaker is used; by default it is the probe.
	Ping func(context.Context) error

	probe  func(context.Context) error
	clock  clockwork.Clock
	logger hclog.Logger
	wake   chan struct{} // of size 1: the breaker has opened, or a query is slow

	mu           sync.Mutex
	state        state
	closedCtx    context.Context // ends when the breaker opens
	cancelClosed context.CancelFunc
	trips        uint64
}

// New returns a closed breaker; call Run. probe checks whether the store is usable again. c must be valid.
func New(c Config, probe func(context.Context) error, clock clockwork.Clock, logger hclog.Logger) *Breaker {
	b := &Breaker{Ping: probe, probe: probe, clock: clock, logger: logger, wake: make(chan struct{}, 1), state: state{config: c}}
	b.closedCtx, b.cancelClosed = context.WithCancel(context.Background())
	return b
}

// Do runs query within the budget, or returns ErrOpen at once if the breaker is open. Definite errors (store.Answered) are returned
// unchanged and count as success, as does the end of the caller's ctx.
func (b *Breaker) Do(ctx context.Context, query func(context.Context) error) error {
	return b.query(ctx, b.state.config.Budget, "", query)
}

// Contend is Do for a write that competes for the row of an account. It may take longer, as long as the store answers pings.
func (b *Breaker) Contend(ctx context.Context, account store.AccountID, query func(context.Context) error) error {
	return b.query(ctx, contentionFactor*b.state.config.Budget, account, query)
}

func (b *Breaker) query(ctx context.Context, timeout time.Duration, account store.AccountID, query func(context.Context) error) error {
	b.mu.Lock()
	closedCtx := b.closedCtx
	b.mu.Unlock()
	if closedCtx.Err() != nil {
		return ErrOpen
	}
	began := time.Now()
	within, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	defer context.AfterFunc(closedCtx, cancel)()
	defer time.AfterFunc(b.state.config.Budget/4, b.alert).Stop()
	err := query(within)
	switch {
	case store.Answered(err):
		b.mu.Lock()
		defer b.mu.Unlock()
		b.state.answered()
	case ctx.Err() != nil || closedCtx.Err() != nil:
	case within.Err() == nil || b.timedOut(began, account):
		b.failed(err)
	}
	return err
}

func (b *Breaker) timedOut(began time.Time, account store.AccountID) (stalled bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.state.timedOut(began, time.Now(), account)
}

// alert wakes Run to check the store.
func (b *Breaker) alert() {
	pacing.Wake(b.wake)
}

// Check opens the breaker if the store does not answer a ping. A timeout that is noticed late shows that this node has stalled, so
// the store gets a second one.
func (b *Breaker) Check(ctx context.Context) {
	budget := b.state.config.Budget
	for second := false; !b.Open(); second = true {
		began := time.Now()
		within, cancel := context.WithTimeout(ctx, budget)
		err := b.Ping(within)
		cancel()
		if err == nil || ctx.Err() != nil {
			return
		}
		if second || time.Since(began) < budget+budget/4 {
			b.failed(err)
		}
	}
}

func (b *Breaker) failed(err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.state.failed(b.clock.Now()) {
		return
	}
	b.trips++
	b.logger.Error("database unavailable (query failed or timeout); continuing without it", "error", err)
	b.cancelClosed()
	b.alert()
}

// Open reports whether the store counts as unavailable.
func (b *Breaker) Open() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.state.open
}

// Trips returns how often the breaker has opened.
func (b *Breaker) Trips() uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.trips
}

// Run checks the store after slow queries, and probes while the breaker is open, until ctx is done.
func (b *Breaker) Run(ctx context.Context) error {
	for {
		select {
		case <-b.wake:
			b.Check(ctx)
			b.awaitStore(ctx)
		case <-ctx.Done():
			return nil
		}
	}
}

// awaitStore probes until the breaker is closed or ctx is done.
func (b *Breaker) awaitStore(ctx context.Context) {
	for {
		b.mu.Lock()
		wait, open := b.state.next.Sub(b.clock.Now()), b.state.open
		b.mu.Unlock()
		if !open {
			return
		}
		if !pacing.Sleep(ctx, b.clock, wait) {
			return
		}
		within, cancel := context.WithTimeout(ctx, b.state.config.Budget)
		err := b.probe(within)
		cancel()
		b.probed(err)
	}
}

func (b *Breaker) probed(err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.state.probed(b.clock.Now(), err == nil) {
		b.logger.Debug("database probe failed; still unavailable", "error", err)
		return
	}
	b.closedCtx, b.cancelClosed = context.WithCancel(context.Background())
	b.logger.Info("database available again")
}
