package call

import (
	"context"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/store"
)

// fullSite counts the offers of calls, and takes none.
type fullSite struct {
	Custody
	offers int
}

func (s *fullSite) Offer(context.Context, store.CallID) error {
	s.offers++
	return custody.ErrNotOffered
}

// An offer holds the call's turn, so one that follows the answer at once would keep the call silent.
func TestADrainWaitsForTheAudioOfANewCall(t *testing.T) {
	c, site := newTestCall(store.Call{}), new(fullSite)
	c.Node.Replication.Custody = site
	c.Attach(recorder{seen: new([]string), handle: func() bool { return true }}) // it can move
	c.answeredAt = c.Now()
	c.Row.AnsweredAt = c.answeredAt
	c.Node.Handovers.Drain(true)
	for want, after := range []time.Duration{20 * time.Millisecond, settleTime} {
		c.Failover.handover.tick(c.answeredAt.Add(after))
		if site.offers != want {
			t.Errorf("%d offers %v after the answer", site.offers, after)
		}
	}
}
