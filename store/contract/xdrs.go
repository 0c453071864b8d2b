package contract

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

var xdrTests = []test{
	{"AStayIsSettledOnce", testSettleOnce},
	{"OneOfManySettlesAStay", testParallelSettling},
	{"InvalidRecords", testInvalidRecords},
	{"RecordsAreFound", testFindXDRs},
	{"ExtrasHaveALimitOfTheirOwn", testExtraLimit},
	{"ExtrasLeaveMoneyForCalls", testExtrasLeaveMoneyForCalls},
	{"ExtrasContinuedElsewhereAreCorrected", testExtraContinuedElsewhere},
	{"StaysContinuedElsewhereAreCorrected", testStayContinuedElsewhere},
}

func testSettleOnce(f *fixture) {
	ctx := f.Context()
	p := f.participant(f.open("a"))
	_, err := f.s.SettleStay(ctx, record(p, 1))
	f.is(err, store.ErrNotFound)
	f.must(f.s.BeginStay(ctx, p, 2*money.Unit))
	f.must(f.s.SetParticipantRole(ctx, p.ID, store.RoleModerator, true))
	x := record(p, 30)
	settled, err := f.s.SettleStay(ctx, x)
	f.equal(settled, err, true)
	settled, err = f.s.SettleStay(ctx, record(p, 40))
	f.equal(settled, err, false)
	settled, err = f.s.SettleStay(ctx, x)
	f.equal(settled, err, false)
	got, err := f.s.XDR(ctx, f.own, p.ID)
	f.equal(got, err, x)
	if a := f.read(f.account.ID); a.Balance != money.MustParse("99.10") || a.Reserved != 0 {
		f.Errorf("balance %s, reserved %s", a.Balance, a.Reserved)
	}
	f.must(f.s.BeginStay(ctx, p, 2*money.Unit)) // a repetition, late: nothing is opened again
	p.LeftAt, p.Cause, p.Role, p.Owner = x.EndedAt, store.CauseHangup, store.RoleModerator, true
	stay, err := f.s.Participant(ctx, f.own, p.ID)
	f.equal(stay, err, p)
	entries, err := f.s.ListEntries(ctx, f.own, f.account.ID, store.Page{})
	if err != nil || len(entries) != 2 || entries[1].Kind != store.EntryUsage || entries[1].XDR != p.ID || entries[1].Amount != -x.Amount ||
		entries[1].Balance != money.MustParse("99.10") || !entries[1].At.Equal(x.RecordedAt) {
		f.Errorf("%+v, %v", entries, err)
	}
	f.consistent(f.account.ID)
	_, err = f.s.XDR(ctx, everything, "nothing")
	f.is(err, store.ErrNotFound)
	// A stay that costs more than was reserved is charged in full.
	p = f.participant(f.open("b"))
	f.must(f.s.BeginStay(ctx, p, 0))
	x = record(p, 1)
	x.Amount, x.Quality = 200*money.Unit, nil
	settled, err = f.s.SettleStay(ctx, x)
	f.equal(settled, err, true)
	got, err = f.s.XDR(ctx, f.own, p.ID)
	f.equal(got, err, x)
	if a := f.read(f.account.ID); a.Balance != money.MustParse("-100.90") {
		f.Errorf("balance %s", a.Balance)
	}
}

func testParallelSettling(f *fixture) {
	c := f.open("a")
	var stays []store.Participant
	for range 8 {
		p := f.participant(c)
		f.must(f.s.BeginStay(f.Context(), p, money.Unit))
		stays = append(stays, p)
	}
	won := make([]atomic.Int64, len(stays))
	parallel(64, func(i int) {
		settled, err := f.s.SettleStay(f.Context(), record(stays[i%len(stays)], 10))
		if err != nil {
			f.Error(err)
		}
		if settled {
			won[i%len(stays)].Add(1)
		}
	})
	for i := range won {
		if won[i].Load() != 1 {
			f.Errorf("stay %d was settled %d times", i, won[i].Load())
		}
	}
	if a := f.read(f.account.ID); a.Reserved != 0 || a.Balance != money.MustParse("97.60") {
		f.Errorf("balance %s, reserved %s", a.Balance, a.Reserved)
	}
	f.consistent(f.account.ID)
}

func testInvalidRecords(f *fixture) {
	p := f.participant(f.open("a"))
	f.must(f.s.BeginStay(f.Context(), p, money.Unit))
	for name, spoil := range map[string]func(*store.XDR){
		"amount":         func(x *store.XDR) { x.Amount = -1 },
		"half a second":  func(x *store.XDR) { x.Duration = 500 * time.Millisecond },
		"negative":       func(x *store.XDR) { x.Billed = -time.Second },
		"no such MOS":    func(x *store.XDR) { x.Inbound.MOS = 501 },
		"no such loss":   func(x *store.XDR) { x.Outbound.Loss = 10_001 },
		"quality":        func(x *store.XDR) { x.Quality = []byte("[") },
		"no end":         func(x *store.XDR) { x.EndedAt = time.Time{} },
		"currency":       func(x *store.XDR) { x.Currency = "EUR" },
		"room":           func(x *store.XDR) { x.RoomID = "another" },
		"epoch too high": func(x *store.XDR) { x.Epoch = 1 << 63 },
	} {
		x := record(p, 1)
		spoil(&x)
		if settled, err := f.s.SettleStay(f.Context(), x); !errors.Is(err, store.ErrInvalid) || settled {
			f.Errorf("%s: %v, %v", name, settled, err)
		}
	}
	if a := f.read(f.account.ID); a.Balance != 100*money.Unit || a.Reserved != money.Unit {
		f.Errorf("%+v", a)
	}
	f.consistent(f.account.ID)
	moved := record(p, 1)
	moved.ConferenceID = "a later one of the room"
	settled, err := f.s.SettleStay(f.Context(), moved)
	f.equal(settled, err, true)
	f.consistent(f.account.ID)
}

func testFindXDRs(f *fixture) {
	ctx := f.Context()
	a, b := f.open("a"), f.open("b")
	var all []store.XDR
	for i := range 6 {
		p := f.participant([]store.Conference{a, b}[i%2])
		f.must(f.s.BeginStay(ctx, p, 0))
		all = append(all, record(p, i))
		f.settle(all[i])
	}
	for _, w := range []struct {
		filter store.XDRFilter
		want   []store.XDR
	}{
		{store.XDRFilter{}, all},
		{store.XDRFilter{AccountID: f.account.ID}, all},
		{store.XDRFilter{AccountID: "nobody"}, nil},
		{store.XDRFilter{RoomID: b.RoomID}, []store.XDR{all[1], all[3], all[5]}},
		{store.XDRFilter{From: all[2].EndedAt}, all[2:]},
		{store.XDRFilter{To: all[2].EndedAt}, all[:2]},
		{store.XDRFilter{From: all[1].EndedAt, To: all[4].EndedAt, RoomID: a.RoomID}, all[2:3]},
	} {
		got, err := f.s.ListXDRs(ctx, f.own, w.filter, store.Page{})
		f.equal(got, err, w.want)
	}
	got, err := f.s.ListXDRs(ctx, f.own, store.XDRFilter{RoomID: a.RoomID}, store.Page{After: string(all[0].ID), Limit: 1})
	f.equal(got, err, all[2:3])
	_, err = f.s.ListXDRs(ctx, f.own, store.XDRFilter{}, store.Page{After: "nothing"})
	f.is(err, store.ErrInvalid)
}
