package sites

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// delayed holds all RPCs back until a time, as a link does that loses packets.
type delayed struct {
	Peers
	until time.Time
}

func (d delayed) wait(ctx context.Context) error {
	select {
	case <-time.After(time.Until(d.until)):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (d delayed) Ping(ctx context.Context, _ store.Place) error { return d.wait(ctx) }

func (d delayed) WhereIs(ctx context.Context, node store.Place, r store.Room, over uint64, mixers ...store.Place) (Assignment, error) {
	if err := d.wait(ctx); err != nil {
		return Assignment{}, err
	}
	return d.Peers.WhereIs(ctx, node, r, over, mixers...)
}

func TestANewCallerWaitsUntilTheProbesGiveASiteUp(t *testing.T) {
	for name, c := range map[string]struct {
		delay, verdict, took time.Duration
		want                 store.ConferenceKind
	}{
		"a hiccup":    {2200 * time.Millisecond, time.Hour, 2200 * time.Millisecond, store.KindMain},
		"a partition": {time.Hour, 1500 * time.Millisecond, 2 * pingTime, store.KindLocal},
		"no verdict":  {time.Hour, time.Hour, queryTimeout, store.KindLocal},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				_, b := two()
				b1, began := b.cluster("b1"), time.Now()
				var down atomic.Bool
				defer time.AfterFunc(c.verdict, func() { down.Store(true) }).Stop()
				b1.config.Peers = delayed{b, began.Add(c.delay)}
				b1.config.Welcomes = func(string) bool { return !down.Load() }
				if got := locate(t, b1, room("r", "a"), Assignment{}); got.Kind != c.want || time.Since(began) != c.took {
					t.Errorf("a %s conference after %v, want a %s one after %v", got.Kind, time.Since(began), c.want, c.took)
				}
			})
		})
	}
}
