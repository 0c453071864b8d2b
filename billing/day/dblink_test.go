package day

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// trouble is a fault between a node and the database.
type trouble struct {
	unavailable bool          // queries fail with an error
	silent      bool          // queries hang
	slow        time.Duration // added latency
	tardy       bool          // queries that time out still take effect
	deaf        bool          // queries take effect, but responses are lost
}

// mostSilent is the store's own query timeout.
const mostSilent = 10 * time.Second

var errLine = errors.New("the line to the database is broken")

// dbLink connects a process to the database. It passes nothing once the process is dead.
type dbLink struct {
	*sqlstore.Store
	trouble *atomic.Pointer[trouble]
	dead    <-chan struct{}
	day     *day
}

// pass waits until a query has got through.
func (l *dbLink) pass(ctx context.Context) error {
	wrong := *l.trouble.Load()
	wait := wrong.slow
	if wrong.silent {
		wait = mostSilent
	}
	if wait > 0 {
		select {
		case <-time.After(wait):
		case <-ctx.Done():
			return ctx.Err()
		case <-l.dead:
		}
	}
	if l.isDead() || wrong.unavailable || wrong.silent {
		return errLine
	}
	return nil
}

func (l *dbLink) isDead() bool {
	select {
	case <-l.dead:
		return true
	default:
		return false
	}
}

// read runs a query over the link.
func read[T any](ctx context.Context, l *dbLink, ask func(context.Context) (T, error)) (answer T, err error) {
	wrong := *l.trouble.Load()
	if err = l.pass(ctx); err == nil {
		answer, err = ask(ctx)
	} else if wrong.tardy && ctx.Err() != nil {
		l.day.all.Go(func() {
			time.Sleep(wrong.slow)
			_, _ = ask(context.WithoutCancel(ctx))
		})
	}
	if l.trouble.Load().deaf {
		err = errLine
	}
	return answer, err
}

func (l *dbLink) write(ctx context.Context, ask func(context.Context) error) error {
	_, err := read(ctx, l, func(ctx context.Context) (struct{}, error) { return struct{}{}, ask(ctx) })
	return err
}

func (l *dbLink) Ping(ctx context.Context) error {
	return l.write(ctx, func(ctx context.Context) error { return l.Store.Ping(ctx) })
}

func (l *dbLink) AccessNumberByNumber(ctx context.Context, number string) (store.AccessNumber, error) {
	return read(ctx, l, func(ctx context.Context) (store.AccessNumber, error) {
		return l.Store.AccessNumberByNumber(ctx, number)
	})
}

func (l *dbLink) Account(ctx context.Context, s store.Scope, id store.AccountID) (store.Account, error) {
	return read(ctx, l, func(ctx context.Context) (store.Account, error) { return l.Store.Account(ctx, s, id) })
}

func (l *dbLink) RateFor(ctx context.Context, a store.Account, s store.Service, number string, at time.Time) (store.Rate, error) {
	return read(ctx, l, func(ctx context.Context) (store.Rate, error) { return l.Store.RateFor(ctx, a, s, number, at) })
}

func (l *dbLink) XDR(ctx context.Context, s store.Scope, id store.ParticipantID) (store.XDR, error) {
	return read(ctx, l, func(ctx context.Context) (store.XDR, error) { return l.Store.XDR(ctx, s, id) })
}

func (l *dbLink) OpenConference(ctx context.Context, c store.Conference) error {
	return l.write(ctx, func(ctx context.Context) error { return l.Store.OpenConference(ctx, c) })
}

func (l *dbLink) BeginStay(ctx context.Context, p store.Participant, amount money.Amount) error {
	return l.write(ctx, func(ctx context.Context) error { return l.Store.BeginStay(ctx, p, amount) })
}

func (l *dbLink) RefuseStay(ctx context.Context, p store.Participant) error {
	return l.write(ctx, func(ctx context.Context) error { return l.Store.RefuseStay(ctx, p) })
}

func (l *dbLink) ExtendReservation(ctx context.Context, id store.ParticipantID, total money.Amount) error {
	return l.write(ctx, func(ctx context.Context) error { return l.Store.ExtendReservation(ctx, id, total) })
}

func (l *dbLink) RecordStay(ctx context.Context, p store.Participant, total money.Amount) error {
	return l.write(ctx, func(ctx context.Context) error { return l.Store.RecordStay(ctx, p, total) })
}

func (l *dbLink) TakeStay(ctx context.Context, p store.Participant, total money.Amount) error {
	return l.write(ctx, func(ctx context.Context) error { return l.Store.TakeStay(ctx, p, total) })
}

func (l *dbLink) SettleStay(ctx context.Context, x store.XDR) (bool, error) {
	return read(ctx, l, func(ctx context.Context) (bool, error) {
		settled, err := l.Store.SettleStay(ctx, x)
		if err == nil {
			l.day.settled(x)
		}
		return settled, err
	})
}

func (l *dbLink) Deliver(ctx context.Context, b store.Batch) error {
	return l.write(ctx, func(ctx context.Context) error {
		err := l.Store.Deliver(ctx, b)
		for _, x := range b.Ends {
			if err == nil {
				l.day.settled(x)
			}
		}
		return err
	})
}

func (l *dbLink) StartRun(ctx context.Context, r store.NodeRun) error {
	return l.write(ctx, func(ctx context.Context) error { return l.Store.StartRun(ctx, r) })
}

func (l *dbLink) Heartbeat(ctx context.Context, node string, incarnation int64, at time.Time) error {
	return l.write(ctx, func(ctx context.Context) error { return l.Store.Heartbeat(ctx, node, incarnation, at) })
}

func (l *dbLink) StopRun(ctx context.Context, node string, incarnation int64, at time.Time) error {
	return l.write(ctx, func(ctx context.Context) error { return l.Store.StopRun(ctx, node, incarnation, at) })
}

func (l *dbLink) OpenStaysOfDeadRuns(ctx context.Context, node string, incarnation int64) ([]store.DeadStay, error) {
	return read(ctx, l, func(ctx context.Context) ([]store.DeadStay, error) {
		return l.Store.OpenStaysOfDeadRuns(ctx, node, incarnation)
	})
}

func (l *dbLink) CloseConferencesOfDeadRuns(ctx context.Context, node string, incarnation int64) (int, error) {
	return read(ctx, l, func(ctx context.Context) (int, error) {
		return l.Store.CloseConferencesOfDeadRuns(ctx, node, incarnation)
	})
}

func (l *dbLink) CloseCallsOfDeadRuns(ctx context.Context, node string, incarnation int64) (int, error) {
	return read(ctx, l, func(ctx context.Context) (int, error) { return l.Store.CloseCallsOfDeadRuns(ctx, node, incarnation) })
}

func (l *dbLink) Conference(ctx context.Context, s store.Scope, id store.ConferenceID) (store.Conference, error) {
	return read(ctx, l, func(ctx context.Context) (store.Conference, error) { return l.Store.Conference(ctx, s, id) })
}
