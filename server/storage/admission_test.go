package storage

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/breaker"
)

// silentEpochs is a database behind a cut link.
type silentEpochs struct{}

func (silentEpochs) RoomEpoch(ctx context.Context, _ store.RoomID) (uint64, error) {
	<-ctx.Done()
	return 0, ctx.Err()
}

func TestNoCallerWaitsForEpochsInAnOutage(t *testing.T) {
	config := breaker.DefaultConfig()
	config.Budget = time.Millisecond
	epochs := guardedEpochs{silentEpochs{}, breaker.New(config, nil, clockwork.NewFakeClock(), hclog.NewNullLogger())}
	epochs.breaker.Ping = func(context.Context) error { return store.ErrUnreached }
	for _, want := range []error{context.DeadlineExceeded, breaker.ErrOpen} {
		if _, err := epochs.RoomEpoch(t.Context(), store.NewRoomID()); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
		epochs.breaker.Check(t.Context())
	}
}
