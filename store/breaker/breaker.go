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

// ErrOpen: the store was not asked, because it has not answered before.
var ErrOpen = errors.New("the database is unavailable")

// Config is how long things take.
type Config struct {
	// Budget bounds a read, and a ping.
	Budget time.Duration
	// Probe is the pause before the store is asked how it is, and between such
	// questions. It doubles, up to ProbeMost, each time that the breaker opens again
	// before it has been closed for Stable.
	Probe, ProbeMost, Stable time.Duration
}

// DefaultConfig gives a question half a second, and looks twice a second.
func DefaultConfig() Config {
	return Config{Budget: 500 * time.Millisecond, Probe: 500 * time.Millisecond, ProbeMost: 15 * time.Second, Stable: 30 * time.Second}
}

// Validate says what is wrong with the configuration, or nil.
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

// patience times the budget bounds a write that waits for an account's row. Queries that time out for so long open the breaker.
const patience = 3

// Breaker guards questions to one store. It is safe for concurrent use.
type Breaker struct {
	// Ping must not wait behind other queries. It may be set before the breaker is used; by default it is the probe.
	Ping func(context.Context) error

	probe  func(context.Context) error
	clock  clockwork.Clock
	logger hclog.Logger
	wake   chan struct{} // of size 1: the breaker has opened, or a query is slow

	mu     sync.Mutex
	state  state
	closed chan struct{}   // closed while the breaker is
	trust  context.Context // ends when the breaker opens
	lose   context.CancelFunc
	trips  uint64
}

// New makes a closed breaker; call Run. probe tells whether the store may be used again. The configuration is one that Validate
// accepts.
func New(c Config, probe func(context.Context) error, clock clockwork.Clock, logger hclog.Logger) *Breaker {
	b := &Breaker{Ping: probe, probe: probe, clock: clock, logger: logger, wake: make(chan struct{}, 1), state: state{config: c},
		closed: make(chan struct{})}
	close(b.closed)
	b.trust, b.lose = context.WithCancel(context.Background())
	return b
}

// Do asks, if the breaker is closed, within the budget; otherwise the error is ErrOpen at
// once. Errors that are answers (store.Answered) come back as they are and count as
// success. So does that ctx is done: it is the caller's doing.
func (b *Breaker) Do(ctx context.Context, ask func(context.Context) error) error {
	return b.ask(ctx, b.state.config.Budget, "", ask)
}

// Contend is Do for a write that competes for the row of an account. It may take longer, as long as the store answers pings.
func (b *Breaker) Contend(ctx context.Context, account store.AccountID, ask func(context.Context) error) error {
	return b.ask(ctx, patience*b.state.config.Budget, account, ask)
}

func (b *Breaker) ask(ctx context.Context, timeout time.Duration, account store.AccountID, ask func(context.Context) error) error {
	b.mu.Lock()
	trust := b.trust
	b.mu.Unlock()
	if trust.Err() != nil {
		return ErrOpen
	}
	began := time.Now()
	within, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	defer context.AfterFunc(trust, cancel)()
	defer time.AfterFunc(b.state.config.Budget/4, b.alert).Stop()
	err := ask(within)
	switch {
	case store.Answered(err):
		b.mu.Lock()
		defer b.mu.Unlock()
		b.state.answered()
	case ctx.Err() != nil || trust.Err() != nil:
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

// alert has Run look at the store.
func (b *Breaker) alert() {
	select {
	case b.wake <- struct{}{}:
	default: // Run has not looked since the last time, and will
	}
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
	b.closed = make(chan struct{})
	b.logger.Error("database unavailable (query failed or timeout); continuing without it", "error", err)
	b.lose()
	b.alert()
}

// Open says whether the store counts as away.
func (b *Breaker) Open() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.state.open
}

// Trips is how often the breaker has opened.
func (b *Breaker) Trips() uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.trips
}

// WaitClosed waits until the store counts as there, or ctx is done.
func (b *Breaker) WaitClosed(ctx context.Context) error {
	b.mu.Lock()
	closed := b.closed
	b.mu.Unlock()
	select {
	case <-closed:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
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
	close(b.closed)
	b.trust, b.lose = context.WithCancel(context.Background())
	b.logger.Info("database available again")
}
