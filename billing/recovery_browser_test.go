package billing_test

import (
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

func TestACrashChargesNoBrowserThatLackedMedia(t *testing.T) {
	const minute money.Amount = 100_000
	joined := time.Date(2027, 1, 1, 9, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		caller string
		awaits bool
		lasted time.Duration
		want   money.Amount
	}{
		{"Ann (browser)", true, 14 * time.Second, 0},
		{"bob", true, 14 * time.Second, 0},
		{"Ann (browser)", false, 14 * time.Second, minute},
		{"Ann (browser)", true, 40 * time.Second, minute},
		{"+4989123456", false, 14 * time.Second, minute},
	} {
		p := store.Participant{Caller: c.caller, JoinedAt: joined, FreeTime: store.FreeTime{AwaitsMedia: c.awaits}}
		p.Rate.PerMinute, p.Rate.First, p.Rate.Next = minute, time.Minute, time.Minute
		stay := store.DeadStay{Participant: p, LastSeen: joined.Add(c.lasted), Reserved: 5 * minute}
		x := billing.ProvisionalRecord(stay, "Weekly", stay.LastSeen, hclog.NewNullLogger())
		if x.Amount != c.want {
			t.Errorf("%s pays %v for %v, want %v", c.caller, x.Amount, c.lasted, c.want)
		}
	}
}
