package contract

import (
	"errors"
	"sync/atomic"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

var leaseTests = []test{
	{"ALeaseHasAQuarterAtMost", testLeaseSize},
	{"LeasesCountAsUsed", testLeasesCount},
	{"LeasesOfManyNodes", testLeasesAtOnce},
}

func holder(node string, incarnation int64) store.LeaseHolder {
	return store.LeaseHolder{Place: store.Place{Site: "a", Node: node}, Incarnation: incarnation}
}

// renew renews a lease of the fixture's account.
func (f *fixture) renew(h store.LeaseHolder, revision int64, keep, more store.Allowance) store.Lease {
	f.Helper()
	leases, err := f.s.RenewLeases(f.Context(), []store.LeaseRequest{{Account: f.account.ID, Holder: h, Revision: revision, Keep: keep, More: more}})
	if err != nil || len(leases) != 1 {
		f.Fatalf("%+v, %v", leases, err)
	}
	return leases[0]
}

func units(n money.Amount) store.Allowance { return store.Allowance{Money: n * money.Unit} }

func testLeaseSize(f *fixture) {
	one, two := holder("n1", 1), holder("n2", 1)
	lease := func(revision int64, held, limit money.Amount) store.Lease {
		return store.Lease{Account: f.account.ID, Revision: revision, Held: units(held), Limit: units(limit)}
	}
	f.equal(f.renew(one, 1, units(0), units(20)), nil, lease(1, 20, 25))
	f.equal(f.renew(two, 1, units(0), units(50)), nil, lease(1, 20, 20))
	f.equal(f.renew(one, 3, units(15), units(50)), nil, lease(3, 20, 20))
	f.equal(f.renew(one, 2, units(0), units(1)).Held, nil, units(20)) // it is late
	if a := f.read(f.account.ID); a.Leased != 40*money.Unit || a.Reserved != 0 || a.Funds() != 100*money.Unit {
		f.Errorf("leased %s, reserved %s, funds %s", a.Leased, a.Reserved, a.Funds())
	}
	f.must(f.s.BeginStay(f.Context(), f.participant(f.open("a")), 60*money.Unit))
	f.equal(f.renew(one, 4, units(12), units(50)), nil, lease(4, 12, 5))
	f.consistent(f.account.ID)

	f.must(f.s.DropLeasesOfDeadRuns(f.Context(), "n1", 1))
	f.must(f.s.DropLeasesOfDeadRuns(f.Context(), "n2", 2))
	f.must(f.s.StartRun(f.Context(), store.NodeRun{Place: two.Place, Incarnation: 2, StartedAt: t0}))
	late, err := f.s.RenewLeases(f.Context(), []store.LeaseRequest{{Account: f.account.ID, Holder: two, Revision: 2, Keep: units(20)}})
	f.equal(len(late), err, 0)
	f.equal(f.read(f.account.ID).Leased, nil, 12*money.Unit)
	f.consistent(f.account.ID)
}

func testLeasesCount(f *fixture) {
	ctx, c := f.Context(), f.open("a")
	seats, limits := 4, store.CallLimits{AtOnce: 4, ADay: 40 * money.Unit}
	edit := store.AccountEdit{Settings: func(a *store.Account) {
		a.MaxParticipants = seats
		a.Calls.AtOnce = limits.AtOnce
		a.Calls.ADay = limits.ADay
	}}
	f.must(f.editAccount(everything, f.account.ID, edit))
	h, all := holder("n1", 1), store.Allowance{Money: 99 * money.Unit, Seats: 9, Calls: 9, Spend: 99 * money.Unit}
	f.equal(f.renew(h, 1, store.Allowance{}, all).Held, nil, store.Allowance{Money: 25 * money.Unit, Seats: 1, Calls: 1, Spend: 10 * money.Unit})
	refused := func(err, reason error, available money.Amount) {
		f.Helper()
		short, _ := errors.AsType[*store.Shortage](err)
		f.equal(short, nil, &store.Shortage{Reason: reason, Available: available * money.Unit, Holders: []store.LeaseHolder{h}})
	}
	refused(f.s.BeginStay(ctx, f.participant(c), 76*money.Unit), store.ErrInsufficientFunds, 75)
	refused(f.s.BeginCall(ctx, f.calledOut(c), 31*money.Unit, limits), store.ErrCallsADay, 30)
	first := f.calledOut(c)
	for _, p := range []store.Participant{first, f.calledOut(c), f.calledOut(c)} {
		f.must(f.s.BeginCall(ctx, p, money.Unit, limits))
	}
	refused(f.s.BeginCall(ctx, f.calledOut(c), money.Unit, limits), store.ErrCallsAtOnce, 0)
	refused(f.s.ExtendReservation(ctx, first.ID, 74*money.Unit), store.ErrInsufficientFunds, 73)
	last := f.participant(c)
	last.Places = seats
	refused(f.s.BeginStay(ctx, last, 0), store.ErrAccountFull, 0)

	f.renew(h, 2, store.Allowance{}, store.Allowance{})
	f.must(f.s.BeginStay(ctx, last, 97*money.Unit))
	f.consistent(f.account.ID)
}

// Leases and stays of many nodes at once never have more than the account.
func testLeasesAtOnce(f *fixture) {
	ctx, c := f.Context(), f.open("a")
	var got atomic.Int64
	parallel(24, func(i int) {
		if i%2 == 0 {
			got.Add(int64(f.renew(holder("n", int64(i)), 1, units(0), units(9)).Held.Money))
		} else if err := f.s.BeginStay(ctx, f.participant(c), 9*money.Unit); err == nil {
			got.Add(int64(9 * money.Unit))
		} else {
			f.is(err, store.ErrInsufficientFunds)
		}
	})
	if a := f.read(f.account.ID); a.Leased+a.Reserved != money.Amount(got.Load()) || a.Leased+a.Reserved > a.Balance {
		f.Errorf("leased %s and reserved %s of %s; granted %s", a.Leased, a.Reserved, a.Balance, money.Amount(got.Load()))
	}
	f.consistent(f.account.ID)
}
