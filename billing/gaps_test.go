package billing

import (
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

func TestAGapIsFreeWhoeverMakesTheRecord(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 100*money.Unit, 0)
	s, err := w.join()
	w.must(err)
	began, covered := w.clock.Now(), s.MaxDuration()
	gaps := store.Gaps{{From: began.Add(20 * time.Second), Until: began.Add(140 * time.Second)}}
	w.clock.Advance(170 * time.Second)
	if first, again := s.Exclude(gaps), s.Exclude(gaps); !first || again || s.MaxDuration() != covered+2*time.Minute {
		t.Errorf("new: %v, then %v; the reservation for %v lasts %v", first, again, covered, s.MaxDuration())
	}
	if first, again := s.StoreGaps(), s.StoreGaps(); !first || again {
		t.Errorf("stored: %v, then %v", first, again)
	}
	now := w.clock.Now()
	stored, err := w.db.Participant(t.Context(), store.Scope{}, s.Participant.ID)
	w.must(err)
	lost, _ := w.service.SettleLost(s.State(now), now, ending.Evidence{At: now})
	for from, x := range map[string]store.XDR{
		"the checkpoint": lost,
		"the database":   ProvisionalRecord(store.DeadStay{Participant: stored, Reserved: s.Reserved(), LastSeen: now}, "", now, hclog.Default()),
		"its node":       s.Settle(now, store.CauseHangup, nil),
	} {
		if x.Duration != 50*time.Second || x.Billed != time.Minute || !x.EndedAt.Equal(now) {
			t.Errorf("from %s: %v until %v, billed as %v", from, x.Duration, x.EndedAt, x.Billed)
		}
	}
	w.stop()
	w.balanced(1)
}

func TestGapsCountOnceBesideWaitingAndNotForTheCarrier(t *testing.T) {
	at := func(second int64) time.Time { return time.Unix(1e9+second, 0) }
	price := store.Price{PerMinute: 60 * money.Unit, First: time.Second, Next: time.Second}
	p := store.Participant{
		JoinedAt: at(30), Rate: store.Rate{Price: price}, FreeTime: store.FreeTime{Waited: 20 * time.Second},
		Leg:  store.Leg{ID: "leg", Since: at(0), Rate: &store.Rate{Service: store.ServiceOutgoing, Price: price}},
		Gaps: store.Gaps{{From: at(5), Until: at(15)}, {From: at(40), Until: at(70)}},
	}
	p.Carriage = &store.Carriage{Rate: *p.Leg.Rate, Currency: "EUR"}
	x := record(p, "", at(100), store.CauseHangup, hclog.Default())
	if x.Waited != 10*time.Second || x.Amount != 30*money.Unit || x.Leg.Amount != 60*money.Unit || x.Leg.Cost != 100*money.Unit {
		t.Errorf("waited %v; the stay costs %s, the call %s, and the carrier %s", x.Waited, x.Amount, x.Leg.Amount, x.Leg.Cost)
	}
}

func TestEachGapExtendsTheGrantedTimeOnce(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 100*money.Unit, 0)
	defer w.stop()
	s, err := w.join()
	w.must(err)
	s.granted.Most = 50 * time.Second
	s.applyGrants()
	at := func(second int) time.Time { return w.clock.Now().Add(time.Duration(second) * time.Second) }
	var gaps store.Gaps
	for i := range 7 {
		for _, from := range []int{10, 5} { // the gap turns out to have begun earlier
			gaps = gaps.With(store.Gap{From: at(20*i + from), Until: at(20*i + 20)})
			s.Exclude(gaps)
		}
	}
	if off := s.meter.Limit().Sub(at(50 + 7*15)); off != 0 {
		t.Errorf("the limit is off by %v", off)
	}
	s.Settle(w.clock.Now(), store.CauseHangup, nil)
}

func TestACarriersUsageIncludesTheGaps(t *testing.T) {
	i := cutOff(t, "5.00", store.AccountEdit{})
	stay := i.call()
	answered := i.clock.Now()
	i.clock.Advance(50500 * time.Millisecond)
	stay.Exclude(store.Gaps{{From: answered.Add(10 * time.Second), Until: answered.Add(40 * time.Second)}})
	x := stay.Settle(i.clock.Now(), store.CauseHangup, nil)
	i.reconnect(1, x.Amount.String())
	usage, err := i.db.CarrierUsage(t.Context(), began, i.clock.Now().Add(time.Second))
	if err != nil || len(usage) != 1 || usage[0].Duration != 50*time.Second || x.Duration != 20*time.Second {
		t.Errorf("charged for %v; the carrier has %+v, %v", x.Duration, usage, err)
	}
}

func TestAnOpenOutageUsesUpNoFunds(t *testing.T) {
	for outage, left := range map[time.Duration]time.Duration{8 * time.Second: 0, 30 * time.Second: 5 * time.Second} {
		rate := byMinute
		rate.Price = store.Price{PerMinute: money.Unit, First: time.Second, Next: time.Second}
		w := newWorld(t, openSQLite(t), rate, money.Unit, 0)
		s, err := w.join()
		w.must(err)
		w.runOut(s, 54*time.Second) // until 5 s before the end
		since := w.clock.Now()
		s.Unserved(since)
		if warnings, ended := w.runOut(s, outage); ended || len(warnings) > 0 || s.Deadline().Before(w.clock.Now()) {
			t.Errorf("in %v: ended %v, warned %v, due at %v", outage, ended, warnings, s.Deadline())
		}
		if outage >= ending.MinGap {
			s.Exclude(store.Gaps{{From: since, Until: w.clock.Now()}})
		}
		s.Unserved(time.Time{})
		if ended := s.Tick(t.Context(), w.clock.Now()).Kind == End; ended != (left == 0) {
			t.Errorf("after %v: ended %v", outage, ended)
		}
		if x := s.Settle(w.clock.Now(), store.CauseHangup, nil); x.Duration != time.Minute-left {
			t.Errorf("after %v: charged for %v", outage, x.Duration)
		}
		w.stop()
	}
}

func TestAnInterimUpdateLacksAnOpenOutage(t *testing.T) {
	w, server := prepaidWorld(t)
	defer w.stop()
	stay := w.call()
	w.clock.Advance(40 * time.Second)
	since := w.clock.Now()
	stay.Unserved(since)
	w.runOut(stay, 25*time.Second)
	told(t, server, 2) // a queued update would be replaced by the Stop
	stay.Exclude(store.Gaps{{From: since, Until: w.clock.Now()}})
	w.clock.Advance(5 * time.Second)
	x := stay.Settle(w.clock.Now(), store.CauseHangup, nil)
	if got := sessionLog(t, server, 3)[x.ID]; got != outgoingSession+" Start Interim-Update 40 Stop 45" {
		t.Errorf("the call: %s", got)
	}
}
