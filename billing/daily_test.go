package billing

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// talkToTheEnd ticks stays until all have ended, or for two hours, and returns what their calls to the outside cost.
func (i *island) talkToTheEnd(stays []*Stay) (spent money.Amount) {
	running := slices.Clone(stays)
	var ends []time.Time
	var ended []*Stay
	for until := i.clock.Now().Add(2 * time.Hour); len(running) > 0; i.clock.Advance(20 * time.Second) {
		running = slices.DeleteFunc(running, func(s *Stay) bool {
			over := i.last(time.Nanosecond, s)
			if over && !errors.Is(s.Lack(), store.ErrCallsADay) {
				i.t.Errorf("a call has ended, and not by the daily limit")
			}
			if over = over || i.clock.Now().After(until); over {
				ended, ends = append(ended, s), append(ends, i.clock.Now())
			}
			return over
		})
		if !i.flaky.unavailable.Load() {
			i.delivered()
		}
	}
	// Settled last: the store counts spend by the day of its own clock, which is not this one.
	for n, s := range ended {
		for _, x := range store.RecordsOf(s.Settle(ends[n], store.CauseFunds, nil)) {
			if x.Service == store.ServiceOutgoing {
				spent += x.Amount
			}
		}
	}
	return spent
}

// Running calls use the daily limit up, and no more, wherever their money comes from. Conferencing does not count.
func TestDailyLimitEndsRunningCalls(t *testing.T) {
	const limit = 1_500_000 // 30 minutes
	for _, source := range []string{"store", "lease", "offline credit", "offline credit, fresh replica"} {
		for _, c := range []struct{ calls, inConference int }{{1, 0}, {1, 1}, {3, 2}} {
			t.Run(fmt.Sprintf("%s, %d calls, %d in a conference", source, c.calls, c.inConference), func(t *testing.T) {
				i := newIsland(t, openSQLite(t), t.TempDir(), 100*money.Unit, 50*money.Unit)
				defer i.stop()
				i.allowCalls()
				i.world.limit(store.AccountEdit{Settings: func(a *store.Account) {
					a.Calls.AtOnce = 20
					a.Calls.ADay = money.Amount(limit)
				}})
				i.refresh()
				if source == "lease" {
					defer i.leasing()()
				}
				var stays []*Stay
				for n := range c.calls {
					stay := i.call()
					if n < c.inConference {
						i.must(stay.Enter(t.Context(), i.participant()))
					}
					stays = append(stays, stay)
				}
				i.delivered()
				if source == "offline credit, fresh replica" {
					i.refresh()
				}
				i.flaky.unavailable.Store(source != "store" && source != "lease")
				spent := i.talkToTheEnd(stays)
				// A call may hold the price of a minute that its conferencing leaves no time for.
				if least := money.Amount(limit - 50_000*c.inConference); spent > limit || spent < least {
					t.Errorf("the calls cost %s, want %s to %s", spent, least, money.Amount(limit))
				}
				if source == "lease" && i.service.leases.Stats().Promised == 0 {
					t.Error("nothing came from the lease")
				}
				i.flaky.unavailable.Store(false)
				i.delivered()
			})
		}
	}
}
