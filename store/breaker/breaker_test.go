package breaker

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/store"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var errUnavailable = errors.New("away")

// Only one caller waits for a ping, and none waits for probes.
func TestOneCallerWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var unavailable atomic.Bool
		var probes atomic.Int64
		hang := func(ctx context.Context) error {
			if !unavailable.Load() {
				return nil
			}
			<-ctx.Done()
			return ctx.Err()
		}
		b := New(DefaultConfig(), func(ctx context.Context) error { probes.Add(1); return hang(ctx) }, clockwork.NewRealClock(), hclog.NewNullLogger())
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- b.Run(ctx) }()
		took := func(want error) time.Duration {
			t.Helper()
			start := time.Now()
			if err := b.Do(ctx, hang); !errors.Is(err, want) {
				t.Errorf("%v, want %v", err, want)
			}
			return time.Since(start)
		}
		took(nil)
		unavailable.Store(true)
		began := time.Now()
		if err := b.Contend(ctx, "account", hang); err == nil || time.Since(began) != DefaultConfig().Budget*5/4 {
			t.Errorf("the first waited %v: %v", time.Since(began), err)
		}
		for range 100 {
			if d := took(ErrOpen); d != 0 {
				t.Fatalf("another waited %v", d)
			}
			time.Sleep(100 * time.Millisecond)
		}
		if n := probes.Load(); n < 5 || n > 20 {
			t.Errorf("%d probes in 10 s", n)
		}
		unavailable.Store(false)
		start := time.Now()
		for b.Open() {
			time.Sleep(10 * time.Millisecond)
			if d := time.Since(start); d > time.Second {
				t.Fatalf("open for %v", d)
			}
		}
		took(nil)
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
}

// Definite errors and cancellations do not count as failures.
func TestAnswersAreNoFailures(t *testing.T) {
	b := New(DefaultConfig(), nil, clockwork.NewFakeClock(), hclog.NewNullLogger())
	for _, answer := range []error{store.ErrNotFound, store.ErrInsufficientFunds, fmt.Errorf("x: %w", store.ErrStaleEpoch)} {
		if err := b.Do(t.Context(), func(context.Context) error { return answer }); !errors.Is(err, answer) || b.Open() {
			t.Errorf("%v: %v, open %v", answer, err, b.Open())
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := b.Do(ctx, func(ctx context.Context) error { return ctx.Err() }); !errors.Is(err, context.Canceled) || b.Open() {
		t.Errorf("%v, open %v", err, b.Open())
	}
	for _, failure := range []error{errUnavailable, store.ErrSchema} {
		b := New(DefaultConfig(), nil, clockwork.NewFakeClock(), hclog.NewNullLogger())
		if err := b.Do(t.Context(), func(context.Context) error { return failure }); !errors.Is(err, failure) || !b.Open() || b.Trips() != 1 {
			t.Errorf("%v: %v, open %v", failure, err, b.Open())
		}
	}
}

// A store that answers only probes is queried less and less often.
func TestFlapping(t *testing.T) {
	c := Config{Probe: time.Second, ProbeMost: 8 * time.Second, Stable: time.Minute}
	s := state{config: c}
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, want := range []int{1, 2, 4, 8, 8} {
		if !s.failed(now) || s.failed(now) || s.next.Sub(now) != time.Duration(want)*time.Second {
			t.Fatalf("probe after %v, want %d s", s.next.Sub(now), want)
		}
		now = s.next
		if s.probed(now, false) || !s.probed(s.next, true) || s.probed(now, true) {
			t.Fatal("not closed by the answer")
		}
	}
	now = now.Add(2 * time.Minute)
	s.failed(now)
	if s.next.Sub(now) != time.Second {
		t.Errorf("after a stable time: probe after %v", s.next.Sub(now))
	}
}

// While the store answers pings, a slow query is no outage: it may wait for a connection, or for one account. Queries about
// different things that keep timing out are one.
func TestSlowQueries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := New(DefaultConfig(), func(context.Context) error { return nil }, clockwork.NewRealClock(), hclog.NewNullLogger())
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go func() { _ = b.Run(ctx) }()
		hang := func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }
		quick := func(context.Context) error { return nil }
		trips := func(want uint64, after string) {
			t.Helper()
			if b.Trips() != want {
				t.Errorf("%d trips after %s", b.Trips(), after)
			}
		}
		for range 10 {
			_, _ = b.Do(ctx, hang), b.Do(ctx, quick)
		}
		trips(0, "single slow reads")
		if err := b.Contend(ctx, "a", func(context.Context) error { time.Sleep(2 * DefaultConfig().Budget); return nil }); err != nil {
			t.Error(err)
		}
		for range 10 {
			if err := b.Contend(ctx, "a", hang); !errors.Is(err, context.DeadlineExceeded) {
				t.Error(err)
			}
		}
		trips(0, "timeouts of one account")
		time.Sleep(time.Minute)
		_ = b.Contend(ctx, "b", hang)
		trips(0, "one of another account, much later")
		_ = b.Contend(ctx, "a", hang)
		trips(1, "timeouts of two accounts")
	})
}

// A node that stalled during a ping blames the store only if a second one fails too.
func TestAStallOfTheNodeIsNoOutage(t *testing.T) {
	for _, second := range []error{nil, errUnavailable} {
		synctest.Test(t, func(t *testing.T) {
			pings := 0
			b := New(DefaultConfig(), func(ctx context.Context) error {
				pings++
				if pings > 1 {
					return second
				}
				time.Sleep(5 * time.Second)
				return ctx.Err()
			}, clockwork.NewRealClock(), hclog.NewNullLogger())
			b.Check(t.Context())
			if b.Open() != (second != nil) {
				t.Errorf("open: %v; the second ping: %v", b.Open(), second)
			}
		})
	}
}
