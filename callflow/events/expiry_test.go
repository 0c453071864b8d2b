package events

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func TestExpiredEventsAreAGapForTheirReadersOnly(t *testing.T) {
	l, now, first := &log{keep: 100}, time.Now(), Place{"era", 1}
	l.add(first, []*Event{{At: now.Add(-time.Hour), About: About{Customer: "old"}}, {At: now, About: About{Customer: "new"}}}, time.Time{})
	l.expire(now)
	for customer, gap := range map[store.CustomerID]bool{"": true, "old": true, "new": false} {
		page := l.read(PageRequest{Place: first, Customer: customer})
		if len(page.Events) != 1 || page.Events[0].Customer != "new" || page.Gap.IsZero() == gap {
			t.Errorf("customer %q gets %+v", customer, page)
		}
	}
}
