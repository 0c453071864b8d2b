package outbound

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

func TestTheRingTimeWaitsForAnotherSite(t *testing.T) {
	const ringTime = 8 * time.Second
	answer, cancelled := []Rung{{Call: "c", Answered: true}, {Call: "c"}}, []Rung{{Call: "c", Cause: store.CauseCancelled}}
	for name, c := range map[string]struct {
		site            string
		from, to, takes time.Duration // the site counts as silent; the fork ends
		reports         []Rung
		want            store.Ending
	}{
		"the own site":            {takes: ringTime, want: unanswered},
		"no partition":            {site: "b", takes: ringTime + time.Second, reports: cancelled, want: unanswered},
		"a mute phone":            {site: "b", takes: ringTime + call.StallGrace, want: unanswered},
		"a partition":             {site: "b", to: 30 * time.Second, takes: 32 * time.Second, reports: answer},
		"an undetected partition": {site: "b", from: 10 * time.Second, to: 37 * time.Second, takes: 38 * time.Second, reports: answer},
		"a lost site":             {site: "b", to: time.Hour, takes: ringTime + call.PartitionGrace + call.StallGrace, want: unanswered},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			d := New(call.NewNode(call.Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()}), Config{
				Ringers: openLink{}, Silent: func(string) bool { return time.Since(began) >= c.from && time.Since(began) < c.to },
			})
			f := &fork{nodes: map[store.CallID]store.Place{"c": {Site: c.site}}, reports: make(chan Rung, 2), release: func() {}}
			d.forks.add(f)
			defer time.AfterFunc(c.takes, func() {
				for _, r := range c.reports {
					d.Rung(r)
				}
			}).Stop()
			got := d.await(f, &Invitation{}, ringTime, nil)
			if took := time.Since(began); got != c.want || (took-c.takes).Abs() > reportPause {
				t.Errorf("%s: %+v after %v", name, got, took)
			}
		})
	}
}

// openLink takes any cancellation.
type openLink struct{ Ringers }

func (openLink) Unring(context.Context, store.Place, store.CallID, signaling.Reason) error {
	return nil
}
