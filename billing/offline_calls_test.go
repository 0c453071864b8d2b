package billing

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// cutOff returns a node that has lost the database. Its account has 100.00, and may make two calls at once at 0.05 a minute.
func cutOff(t *testing.T, credit string, limits store.AccountEdit) *island {
	i := newIsland(t, openSQLite(t), t.TempDir(), 100*money.Unit, money.MustParse(credit))
	i.allowCalls()
	i.world.limit(limits)
	i.refresh()
	i.flaky.unavailable.Store(true)
	return i
}

// sibling returns a second node of the site, with the same replica and a journal and a credit of its own.
func (i *island) sibling(t *testing.T) *island {
	w := *i.world
	w.run.Node += "-2"
	other := &island{world: &w, limit: i.limit, dir: t.TempDir(), copy: i.copy, spent: i.spent, copied: i.copied}
	other.live()
	for _, pair := range [][2]*island{{i, other}, {other, i}} {
		pair[0].service.site = func(_ context.Context, account store.AccountID) CallUsage { return pair[1].service.Usage(account) }
	}
	return other
}

func (i *island) refuses(number string, want error) {
	i.t.Helper()
	if _, err := i.service.AuthorizeCall(i.t.Context(), i.called(number), i.room.Name, false); !errors.Is(err, want) {
		i.t.Fatalf("call to %s: %v, want %v", number, err, want)
	}
}

// reconnect delivers the journal, stops the node, and checks the books.
func (i *island) reconnect(records int, cost string) {
	i.t.Helper()
	i.flaky.unavailable.Store(false)
	i.delivered()
	i.stop()
	i.balanced(records)
	if spent := i.account.Balance - i.state(i.account.ID).Balance; spent.String() != cost {
		i.t.Errorf("charged %s, want %s", spent, cost)
	}
}

// A call rings, is answered, enters a conference, is renewed and ends during an outage. Afterwards each charge is booked once.
func TestCallWithoutTheDatabase(t *testing.T) {
	i := cutOff(t, "5.00", store.AccountEdit{})
	stay := i.call()
	i.must(stay.Enter(t.Context(), i.participant()))
	if promised := i.credit.Promised(i.account.ID); !stay.Offline() || promised != stay.Reserved() {
		t.Errorf("%s of the offline credit is in use for a reservation of %s", promised, stay.Reserved())
	}
	if i.last(20*time.Minute, stay) {
		t.Fatal("the call has ended")
	}
	stay.Settle(i.clock.Now(), store.CauseHangup, nil)
	i.reconnect(2, "1.60")
	if usage, err := i.db.CarrierUsage(t.Context(), began, i.clock.Now()); err != nil || len(usage) != 1 {
		t.Errorf("the carrier's cost: %+v, %v", usage, err)
	}
}

// The offline credit ends a call, with or without a conference, and then refuses the next one.
func TestOfflineCreditEndsCalls(t *testing.T) {
	for records, cost := range map[int]string{1: "0.35", 2: "0.32"} {
		i := cutOff(t, "0.35", store.AccountEdit{})
		stay := i.call()
		if records == 2 {
			i.must(stay.Enter(t.Context(), i.participant()))
		}
		if !i.last(time.Hour, stay) {
			t.Fatal("the call goes on")
		}
		stay.Settle(i.clock.Now(), store.CauseFunds, nil)
		i.refuses(person, ErrOfflineCredit)
		i.reconnect(records, cost)
	}
}

// Two calls that end together share a small offline credit.
func TestTwoCallsShareTheOfflineCredit(t *testing.T) {
	i := cutOff(t, "0.30", store.AccountEdit{})
	var calls []*Stay
	for range 2 {
		stay, err := i.service.AuthorizeCall(t.Context(), i.called(person), "two", true)
		i.must(err)
		stay.Answered(t.Context(), i.clock.Now(), nil)
		calls = append(calls, stay)
	}
	if i.last(175*time.Second, calls...) || !i.last(time.Minute, calls...) {
		t.Error("the calls do not last three minutes")
	}
	for _, stay := range calls {
		stay.Settle(i.clock.Now(), store.CauseFunds, nil)
	}
	i.reconnect(2, "0.30")
}

func TestDestinationsAndPriceInAnOutage(t *testing.T) {
	i := cutOff(t, "5.00", store.AccountEdit{Settings: func(a *store.Account) { a.Calls.Price = money.MustParse("0.04") }})
	i.refuses("43123456", ErrNotCallable)
	i.refuses(person, ErrTooExpensive)
	i.reconnect(0, "0.00")
}

// The limit of concurrent calls counts calls from before the outage, free calls, and those of the site's other nodes.
func TestCallsAtOnceInAnOutage(t *testing.T) {
	i := cutOff(t, "5.00", store.AccountEdit{})
	i.flaky.unavailable.Store(false)
	before := i.call()
	i.delivered()
	i.flaky.unavailable.Store(true)
	other := i.sibling(t)
	p := other.called("bob")
	p.CalledOut = true
	free, err := other.service.AuthorizeFree(t.Context(), p, "")
	i.must(err)
	i.refuses(person, store.ErrCallsAtOnce)
	other.refuses(person, store.ErrCallsAtOnce)

	free.Unanswered(i.clock.Now(), store.CauseBusy)
	second := i.call()
	other.refuses(person, store.ErrCallsAtOnce)
	i.clock.Advance(10 * time.Second)
	for _, stay := range []*Stay{before, second} {
		stay.Settle(i.clock.Now(), store.CauseHangup, nil)
	}
	if here, there := i.service.Usage(i.account.ID), other.service.Usage(i.account.ID); here.Calls+there.Calls != 0 {
		t.Errorf("still counted: %+v, %+v", here, there)
	}
	i.flaky.unavailable.Store(false)
	other.delivered()
	other.stop()
	i.reconnect(3, "0.10")
}

// The daily limit holds for the site, and across a restart. Unanswered calls do not use it up.
func TestDailyLimitInAnOutage(t *testing.T) {
	i := cutOff(t, "50.00", store.AccountEdit{Settings: func(a *store.Account) { a.Calls.ADay = money.MustParse("0.60") }})
	other := i.sibling(t)
	for range 5 {
		stay, err := i.service.AuthorizeCall(t.Context(), i.called(person), i.room.Name, false)
		i.must(err)
		stay.Unanswered(i.clock.Now(), store.CauseBusy)
	}
	first := other.call()
	other.last(2*time.Minute, first)
	first.Settle(i.clock.Now(), store.CauseHangup, nil)
	second := i.call()
	if !i.last(time.Hour, second) || !errors.Is(second.Lack(), store.ErrCallsADay) {
		t.Fatal("the daily limit has not ended the call")
	}
	second.Settle(i.clock.Now(), store.CauseFunds, nil)
	other.refuses(person, store.ErrCallsADay)

	site := i.service.site
	i.stop()
	i.live()
	i.service.site = site
	i.refuses(person, store.ErrCallsADay)
	i.flaky.unavailable.Store(false)
	other.delivered()
	other.stop()
	i.reconnect(7, "0.60")
}

// A call moves to another node during an outage, while it rings (a reroute) or after its answer (a failover). It is charged once,
// whichever journal arrives first.
func TestCallMovesInAnOutage(t *testing.T) {
	for _, c := range []struct{ ringing, originFirst bool }{{true, true}, {true, false}, {false, true}, {false, false}} {
		i := cutOff(t, "5.00", store.AccountEdit{})
		other := i.sibling(t)
		stay, err := i.service.AuthorizeCall(t.Context(), i.called(person), i.room.Name, false)
		i.must(err)
		if !c.ringing {
			stay.Answered(t.Context(), i.clock.Now(), nil)
		}
		moved, err := other.service.Resume(t.Context(), stay.State(i.clock.Now()), i.clock.Now(), other.run.Place, other.run.Incarnation)
		i.must(err)
		stay.HandedOver()
		if c.ringing {
			moved.Answered(t.Context(), i.clock.Now(), nil)
		}
		if here, there := i.service.Usage(i.account.ID), other.service.Usage(i.account.ID); here.Calls != 0 || there.Calls != 1 {
			t.Errorf("%+v: counted as %+v and %+v", c, here, there)
		}
		if other.last(12*time.Minute, moved) {
			t.Fatalf("%+v: the call has ended", c)
		}
		moved.Settle(i.clock.Now(), store.CauseHangup, nil)

		first, last := other, i
		if c.originFirst {
			first, last = i, other
		}
		last.stop()
		i.flaky.unavailable.Store(false)
		first.delivered()
		first.stop()
		last.live()
		last.reconnect(1, "0.60")
	}
}
