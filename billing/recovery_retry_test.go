package billing

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
)

func TestEachAttemptOfARecoveryFollowsTheJournal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var steps []string
		drained := func(context.Context) error { steps = append(steps, "journal"); return nil }
		failing := func(context.Context) (func(store.CallID) bool, error) {
			if steps = append(steps, "attempt"); len(steps) >= 4 {
				cancel()
			}
			return nil, errors.New("no quorum")
		}
		err := NewRecovery(nil, drained, failing, store.NodeRun{}, clockwork.NewRealClock(), hclog.NewNullLogger()).Run(ctx)
		if want := []string{"journal", "attempt", "journal", "attempt"}; err != nil || !slices.Equal(steps, want) {
			t.Errorf("%q, %v", steps, err)
		}
	})
}
