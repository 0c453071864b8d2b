package mirror

import (
	"errors"
	"os"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store/journal"
)

func TestRestartsDoNotKeepTheCopiesOfASilentNode(t *testing.T) {
	clock, p := clockwork.NewFakeClock(), &peer{state: journal.State{Current: true}}
	config := VaultConfig{Dir: t.TempDir(), Keep: 48 * time.Hour, MaxBytes: 1 << 30, Journal: p, Watermarks: p, Clock: clock,
		Logger: hclog.NewNullLogger()}
	for run, want := range []int{1, 1, 0} {
		v, err := OpenVault(config)
		if err == nil && run == 0 {
			err = v.Take(Charges{Journal: uuid.NewString()})
		}
		if err != nil {
			t.Fatal(err)
		}
		clock.Advance(20 * time.Hour)
		v.tend(t.Context(), clock.Now())
		left, err := os.ReadDir(config.Dir)
		err = errors.Join(err, v.Close())
		if err != nil || len(left) != want {
			t.Errorf("run %d leaves %d journals, want %d: %v", run, len(left), want, err)
		}
	}
}
