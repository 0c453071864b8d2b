package retention

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
)

// world is nodes on one database, whose jobs note their batches.
type world struct {
	*testing.T
	store   store.Retention
	clock   *clockwork.FakeClock
	batches []string
}

func newWorld(t *testing.T) *world {
	return &world{T: t, store: sqltest.SQLite(t).Retention(), clock: clockwork.NewFakeClock()}
}

func (w *world) node(name string, jobs ...Job) *Pruner {
	return New(Config{Store: w.store, Node: name, Jobs: jobs, Confirm: func(context.Context) error { return nil }, Clock: w.clock,
		Logger: hclog.NewNullLogger()})
}

// job has a batch for each result.
func (w *world) job(name string, results ...error) Job {
	return Job{Kind: store.Expirable(name), Interval: time.Hour, Begin: func() store.Sweep {
		n := 0
		return func(_ context.Context, e store.Expiry) (int, bool, error) {
			w.batches = append(w.batches, name+strings.Repeat("-", int(w.clock.Since(e.Now).Hours())))
			n++
			return 1, n == len(results), results[n-1]
		}
	}}
}

// after lets time pass, gives each node a round, and checks the batches.
func (w *world) after(d time.Duration, want string, nodes ...*Pruner) {
	w.Helper()
	w.clock.Advance(d)
	w.batches = nil
	var errs error
	for _, p := range nodes {
		errs = errors.Join(errs, p.round(w.Context(), w.clock.Now().Add(roundTime)))
	}
	if got := strings.Join(w.batches, " "); got != want {
		w.Errorf("batches %q, want %q; errors: %v", got, want, errs)
	}
}

func TestOneNodePrunesAtATime(t *testing.T) {
	w := newWorld(t)
	a, b := w.node("a", w.job("a", nil)), w.node("b", w.job("b", nil))
	w.after(0, "a", a, b)
	w.after(time.Minute, "", a, b)
	w.after(time.Hour, "a", a, b)
	w.after(leaseTime-time.Second, "", b)
	w.after(time.Second, "b", b, a)
	w.after(time.Hour, "b", b, a)
	if a.Stats().Leading || !b.Stats().Leading || b.Stats().Pruned["b"] != 2 {
		t.Errorf("a: %+v; b: %+v", a.Stats(), b.Stats())
	}
}

func TestOtherNodesPruneLocalDataLater(t *testing.T) {
	w := newWorld(t)
	mail := w.job("mail", nil)
	mail.Local = true
	w.after(0, "mail mail--", w.node("a", mail), w.node("b", mail))
}

func TestKindsTakeTurnsAndFailAlone(t *testing.T) {
	w := newWorld(t)
	p := w.node("a", w.job("x", nil, nil, nil), w.job("y", errors.New("timeout"), nil), w.job("z", nil, nil))
	w.after(0, "x y", p)
	w.after(roundTime, "z x z x", p)
	if s := p.Stats(); s.Failures != 1 || s.LongestPass != roundTime {
		t.Errorf("%+v", s)
	}
	w.after(retryPause, "y", p)
}

func TestANewPeriodAppliesOnceTheDatabaseIsConfirmed(t *testing.T) {
	w := newWorld(t)
	p := w.node("a", w.job("x", nil))
	w.after(0, "x", p)
	if _, err := w.store.EditPeriods(t.Context(), "", func(p *store.Periods) { p.Traces = 1 }); err != nil {
		t.Fatal(err)
	}
	doubt := errors.New("replaying")
	p.config.Confirm = func(context.Context) error { return doubt }
	w.after(roundTime, "", p)
	doubt = nil
	w.after(roundTime, "x", p)
}
