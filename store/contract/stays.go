package contract

import (
	"errors"
	"math/rand/v2"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

var stayTests = []test{
	{"ReservationsNeverExceedFunds", testParallelReservations},
	{"Reservations", testReservations},
	{"RefusedStaysHoldNoMoney", testRefuseStay},
	{"AConferenceThatSeemedLostGoesOn", testLostConferenceGoesOn},
	{"AnAccountHasSoManyPlaces", testPlaces},
	{"WaitingIsKept", testWaiting},
	{"Extensions", testExtensions},
	{"StaysOfAnOutageAreRecorded", testRecordStay},
	{"ATakenStayIsSettledByItsLastIngress", testTakeStay},
	{"AnInboundStayBeginsWithItsAnswer", testInboundAnswer},
	{"CallsToTheOutsideStayWithinLimits", testCallLimits},
	{"ExtensionsOfCallsStayWithinTheDailyLimit", testDailyLimit},
	{"CallsThatBeginSideBySideStayWithinLimits", testCallLimitsAtOnce},
	{"ACallBecomesAStay", testCallBecomesStay},
	{"MoneyAddsUpUnderLoad", testMixedLoad},
}

func testParallelReservations(f *fixture) {
	ctx := f.Context()
	_, _, a := f.tenant("two", 1005*money.Unit)
	r := f.room("a", "", "")
	r.CustomerID, r.AccountID = a.CustomerID, a.ID
	c := f.conference(f.createRoom(r), 1)
	f.must(f.s.OpenConference(ctx, c))
	fit := f.race(64, store.ErrInsufficientFunds, func(int) error {
		return f.s.BeginStay(ctx, f.participant(c), 100*money.Unit)
	})
	if got := f.read(a.ID); fit != 10 || got.Reserved != 1000*money.Unit || got.Funds() != 5*money.Unit {
		f.Errorf("%d of 64 fit into 1005, reserved %s", fit, got.Reserved)
	}
	in, err := f.s.ListParticipants(ctx, everything, c.ID, false, store.Page{})
	if err != nil || len(in) != 10 {
		f.Errorf("%d are recorded, %v", len(in), err)
	}
	f.consistent(a.ID)
}

func testReservations(f *fixture) {
	ctx := f.Context()
	c := f.open("a")
	f.must(f.setLimits(f.own, f.account.ID, 10*money.Unit, 0, false))
	f.is(f.s.BeginStay(ctx, f.participant(c), -1), store.ErrInvalid)
	f.is(f.s.BeginStay(ctx, f.participant(c), 110*money.Unit+1), store.ErrInsufficientFunds)
	p := f.participant(c)
	f.must(f.s.BeginStay(ctx, p, 110*money.Unit)) // to the last of the credit
	f.must(f.s.BeginStay(ctx, p, 5*money.Unit))   // a repetition: nothing changes
	f.is(f.s.BeginStay(ctx, f.participant(c), 1), store.ErrInsufficientFunds)
	f.must(f.s.BeginStay(ctx, f.participant(c), 0)) // zero always fits
	in, err := f.s.ListParticipants(ctx, f.own, c.ID, false, store.Page{})
	f.equal(len(in), err, 2)
	if a := f.read(f.account.ID); a.Reserved != 110*money.Unit || a.Balance != 100*money.Unit {
		f.Errorf("%+v", a)
	}
	// Zero always fits, even with negative funds.
	f.must(f.setLimits(f.own, f.account.ID, 0, 0, false))
	f.must(f.s.BeginStay(ctx, f.participant(c), 0))
	f.consistent(f.account.ID)
	nobody := f.participant(c)
	nobody.AccountID = "nobody"
	f.is(f.s.BeginStay(ctx, nobody, 0), store.ErrNotFound)
	// Many repetitions at once are one stay.
	f.settle(record(p, 1))
	same := f.participant(c)
	parallel(16, func(int) {
		if err := f.s.BeginStay(ctx, same, money.Unit); err != nil {
			f.Error(err)
		}
	})
	if a := f.read(f.account.ID); a.Reserved != money.Unit {
		f.Errorf("reserved %s", a.Reserved)
	}
	f.consistent(f.account.ID)
}

// A join reopens a conference whose node seemed lost, unless another conference has replaced it.
func testLostConferenceGoesOn(f *fixture) {
	ctx := f.Context()
	c := f.open("a")
	f.must(f.s.CloseConference(ctx, c.ID, t0, store.EndNodeFailure))
	f.must(f.s.BeginStay(ctx, f.participant(c), money.Unit))
	if got, err := f.s.Conference(ctx, f.own, c.ID); err != nil || !got.EndedAt.IsZero() || got.EndReason != "" {
		f.Errorf("%+v, %v", got, err)
	}
	f.must(f.s.CloseConference(ctx, c.ID, t0, store.EndNodeFailure))
	next := c
	next.ID, next.Epoch = store.NewConferenceID(), c.Epoch+1
	f.must(f.s.OpenConference(ctx, next))
	f.is(f.s.BeginStay(ctx, f.participant(c), money.Unit), store.ErrStaleEpoch)
}

// The node does not know whether a stay has begun, or will begin after the request has timed out.
func testRefuseStay(f *fixture) {
	ctx := f.Context()
	c := f.open("a")
	begun, late := f.participant(c), f.participant(c)
	f.must(f.s.BeginStay(ctx, begun, money.Unit))
	for range 2 {
		f.must(f.s.RefuseStay(ctx, begun))
		f.must(f.s.RefuseStay(ctx, late))
	}
	f.must(f.s.BeginStay(ctx, late, money.Unit))
	if a := f.read(f.account.ID); a.Reserved != 0 {
		f.Errorf("%s is reserved", a.Reserved)
	}
	records, err := f.s.ListXDRs(ctx, f.own, store.XDRFilter{}, store.Page{})
	f.equal(len(records), err, 0)
	f.consistent(f.account.ID)
	nowhere := f.participant(c)
	nowhere.ConferenceID = "nowhere"
	f.is(f.s.RefuseStay(ctx, nowhere), store.ErrNotFound)
}

func testExtensions(f *fixture) {
	ctx := f.Context()
	c := f.open("a")
	p := f.participant(c)
	f.must(f.s.BeginStay(ctx, p, 10*money.Unit))
	for _, w := range []struct {
		total, reserved money.Amount
		want            error
	}{
		{30 * money.Unit, 30 * money.Unit, nil},
		{30 * money.Unit, 30 * money.Unit, nil}, // a repetition
		{20 * money.Unit, 30 * money.Unit, nil}, // less changes nothing
		{100*money.Unit + 1, 30 * money.Unit, store.ErrInsufficientFunds},
		{-1, 30 * money.Unit, store.ErrInvalid},
		{100 * money.Unit, 100 * money.Unit, nil},
	} {
		if err := f.s.ExtendReservation(ctx, p.ID, w.total); !errors.Is(err, w.want) {
			f.Errorf("to %s: %v, want %v", w.total, err, w.want)
		}
		if a := f.read(f.account.ID); a.Reserved != w.reserved {
			f.Errorf("to %s: reserved %s", w.total, a.Reserved)
		}
	}
	f.is(f.s.ExtendReservation(ctx, "nobody", money.Unit), store.ErrNotFound)
	f.settle(record(p, 1))
	f.is(f.s.ExtendReservation(ctx, p.ID, 5*money.Unit), store.ErrClosed)
	// Two stays that extend at once never get the same money.
	stays := make([]store.Participant, 20)
	for i := range stays {
		stays[i] = f.participant(c)
		f.must(f.s.BeginStay(ctx, stays[i], money.Unit))
	}
	fit := f.race(len(stays), store.ErrInsufficientFunds, func(i int) error {
		return f.s.ExtendReservation(ctx, stays[i].ID, 9*money.Unit)
	})
	if fit != 9 { // 99.97, of which 20 are reserved
		f.Errorf("%d of 20 extended by 8 within 79.97", fit)
	}
	f.consistent(f.account.ID)
}

// A node's own promises are recorded regardless of the funds and the conference's state.
func testRecordStay(f *fixture) {
	ctx := f.Context()
	c := f.open("a")
	p := f.participant(c)
	f.must(f.s.CloseConference(ctx, c.ID, t0, "empty"))
	f.is(f.s.BeginStay(ctx, p, money.Unit), store.ErrClosed)
	for _, total := range []int{150, 150, 160, 20} { // of 100
		f.must(f.s.RecordStay(ctx, p, money.Amount(total)*money.Unit))
	}
	got, err := f.s.Participant(ctx, f.own, p.ID)
	f.equal(got, err, p)
	if a := f.read(f.account.ID); a.Reserved != 160*money.Unit {
		f.Errorf("reserved %s", a.Reserved)
	}
	f.consistent(f.account.ID)
	settled, err := f.s.SettleStay(ctx, record(p, 30))
	f.equal(settled, err, true)
	f.must(f.s.RecordStay(ctx, p, 200*money.Unit)) // it comes late, or again
	if a := f.read(f.account.ID); a.Reserved != 0 {
		f.Errorf("reserved %s", a.Reserved)
	}
	begun := f.participant(f.open("b"))
	f.must(f.s.BeginStay(ctx, begun, 5*money.Unit))
	f.must(f.s.RecordStay(ctx, begun, 3*money.Unit))
	f.must(f.s.RecordStay(ctx, begun, 7*money.Unit))
	if a := f.read(f.account.ID); a.Reserved != 7*money.Unit {
		f.Errorf("reserved %s", a.Reserved)
	}
	p.ID, p.ConferenceID = store.NewParticipantID(), "nowhere"
	f.is(f.s.RecordStay(ctx, p, 0), store.ErrNotFound)
	f.is(f.s.RecordStay(ctx, begun, -1), store.ErrInvalid)
	f.consistent(f.account.ID)
}

func testTakeStay(f *fixture) {
	ctx := f.Context()
	first := f.participant(f.open("a"))
	f.must(f.s.BeginStay(ctx, first, 5*money.Unit))
	at := func(node string, term uint64) store.Participant {
		p := first
		p.Ingress.Node, p.Incarnation, p.IngressTerm = node, 1000+int64(term), term
		return p
	}
	second, third := at("second", 1), at("third", 2)
	for _, p := range []store.Participant{second, third, second, third} { // late and repeated deliveries
		f.must(f.s.TakeStay(ctx, p, 3*money.Unit))
	}
	got, err := f.s.Participant(ctx, f.own, first.ID)
	f.equal(got, err, third)
	if a := f.read(f.account.ID); a.Reserved != 5*money.Unit {
		f.Errorf("reserved %s", a.Reserved)
	}
	f.must(f.s.TakeStay(ctx, third, 7*money.Unit)) // a promise that the store did not know of
	if a := f.read(f.account.ID); a.Reserved != 7*money.Unit {
		f.Errorf("reserved %s", a.Reserved)
	}
	for _, p := range []store.Participant{first, second} { // they come back, and do not know
		settled, err := f.s.SettleStay(ctx, record(p, 30))
		f.equal(settled, err, false)
	}
	settled, err := f.s.SettleStay(ctx, record(third, 90))
	f.equal(settled, err, true)
	f.must(f.s.TakeStay(ctx, at("fourth", 3), money.Unit)) // it has ended
	x, err := f.s.XDR(ctx, f.own, first.ID)
	f.must(err)
	if x.Ingress.Node != "third" || x.Duration != 90*time.Minute {
		f.Errorf("settled as %+v", x)
	}
	unknown := f.participant(f.open("b")) // its begin is in the journal of a dead node
	unknown.IngressTerm = 1
	f.must(f.s.TakeStay(ctx, unknown, 2*money.Unit))
	got, err = f.s.Participant(ctx, f.own, unknown.ID)
	f.equal(got, err, unknown)
	settled, err = f.s.SettleStay(ctx, record(unknown, 1))
	f.equal(settled, err, true)
	f.is(f.s.TakeStay(ctx, third, -1), store.ErrInvalid)
	f.consistent(f.account.ID)
}

// calledOut returns a dial-out participant.
func (f *fixture) calledOut(c store.Conference) store.Participant {
	p := f.participant(c)
	p.ConferenceID, p.CalledOut, p.Rate.Service = "", true, store.ServiceOutgoing
	return p
}

func testCallLimits(f *fixture) {
	ctx := f.Context()
	c := f.open("a")
	limits := store.CallLimits{AtOnce: 2, ADay: 10 * money.Unit}
	one, two := f.calledOut(c), f.calledOut(c)
	f.must(f.s.BeginCall(ctx, one, 3*money.Unit, limits))
	f.must(f.s.BeginCall(ctx, one, 3*money.Unit, limits)) // a repetition
	f.is(f.s.BeginCall(ctx, f.calledOut(c), 8*money.Unit, limits), store.ErrCallsADay)
	f.must(f.s.BeginCall(ctx, two, 3*money.Unit, limits))
	f.is(f.s.BeginCall(ctx, f.calledOut(c), 0, limits), store.ErrCallsAtOnce)
	f.is(f.s.BeginCall(ctx, f.calledOut(c), 1_000_000*money.Unit, limits), store.ErrInsufficientFunds)
	if a := f.read(f.account.ID); a.Reserved != 6*money.Unit {
		f.Errorf("reserved %s", a.Reserved)
	}
	x := record(one, 1)
	x.Service, x.Amount, x.EndedAt = store.ServiceOutgoing, 6*money.Unit, time.Now()
	settled, err := f.s.SettleStay(ctx, x)
	f.equal(settled, err, true)
	f.is(f.s.BeginCall(ctx, f.calledOut(c), 2*money.Unit, limits), store.ErrCallsADay) // 6 spent, 3 reserved
	f.must(f.s.BeginCall(ctx, f.calledOut(c), money.Unit, limits))
	f.consistent(f.account.ID)
}

// Running calls share the daily limit, of which their conferencing takes nothing.
func testDailyLimit(f *fixture) {
	ctx, c := f.Context(), f.open("a")
	limits := store.CallLimits{AtOnce: 5, ADay: 10 * money.Unit}
	f.must(f.editAccount(everything, f.account.ID, store.AccountEdit{Settings: func(a *store.Account) { a.Calls.ADay = limits.ADay }}))
	one, two, caller := f.calledOut(c), f.calledOut(c), f.participant(c)
	f.must(f.s.BeginCall(ctx, one, 3*money.Unit, limits))
	f.must(f.s.BeginCall(ctx, two, 3*money.Unit, limits))
	err := f.s.ExtendReservation(ctx, one.ID, 8*money.Unit)
	if short, is := errors.AsType[*store.Shortage](err); !is || short.Reason != store.ErrCallsADay || short.Available != 7*money.Unit {
		f.Errorf("beyond the limit: %#v", err)
	}
	f.must(f.s.ExtendCalledStay(ctx, one.ID, 8*money.Unit, 4*money.Unit))
	f.is(f.s.ExtendCalledStay(ctx, one.ID, 13*money.Unit, 5*money.Unit), store.ErrCallsADay)
	f.is(f.s.ExtendCalledStay(ctx, one.ID, 13*money.Unit, 14*money.Unit), store.ErrInvalid)
	two.ReservedConferencing = 2 * money.Unit
	f.must(f.s.RecordStay(ctx, two, 6*money.Unit))
	spent, err := f.s.CallSpending(ctx, f.account.ID)
	f.equal(spent, err, 8*money.Unit)
	f.must(f.s.BeginStay(ctx, caller, money.Unit))
	f.must(f.s.ExtendReservation(ctx, caller.ID, 11*money.Unit))
	extended := f.race(2, store.ErrCallsADay, func(i int) error { // each wants all that is left
		id, total := []store.ParticipantID{one.ID, two.ID}[i], []money.Amount{10 * money.Unit, 8 * money.Unit}[i]
		return f.s.ExtendReservation(ctx, id, total)
	})
	f.equal(extended, nil, 1)
	f.consistent(f.account.ID)
}

// Calls that begin side by side see each other.
func testCallLimitsAtOnce(f *fixture) {
	c := f.open("a")
	begun := f.race(8, store.ErrCallsAtOnce, func(int) error {
		return f.s.BeginCall(f.Context(), f.calledOut(c), money.Unit, store.CallLimits{AtOnce: 3, ADay: 100 * money.Unit})
	})
	f.equal(begun, nil, 3)
	f.consistent(f.account.ID)
}

// The stay is reserved with the latest time of an answer. A crash must not leave that in its record.
func testInboundAnswer(f *fixture) {
	ctx := f.Context()
	ringing := f.participant(f.open("a"))
	answered := ringing
	ringing.JoinedAt, answered.IngressTerm = ringing.JoinedAt.Add(45*time.Second), 1
	f.must(f.s.BeginStay(ctx, ringing, money.Unit))
	f.must(f.s.TakeStay(ctx, answered, money.Unit))
	got, err := f.s.Participant(ctx, f.own, ringing.ID)
	f.equal(got, err, answered)
}

func testCallBecomesStay(f *fixture) {
	ctx := f.Context()
	c := f.open("a")
	call := f.calledOut(c)
	f.must(f.s.BeginCall(ctx, call, money.Unit, store.CallLimits{AtOnce: 1, ADay: money.Unit}))
	in := call
	in.ConferenceID, in.IngressTerm, in.JoinedAt = c.ID, 2, call.JoinedAt.Add(time.Minute)
	in.Leg = store.Leg{ID: store.NewParticipantID(), Since: call.JoinedAt, Rate: new(call.Rate)}
	in.Rate.Service, in.Rate.PerMinute = store.ServiceConferencing, 7
	in.Carriage = &store.Carriage{Carrier: "gateway", Currency: "USD",
		Rate: store.Rate{Service: store.ServiceOutgoing, Price: store.Price{PerMinute: 3}}}
	f.must(f.s.TakeStay(ctx, in, 2*money.Unit))
	f.must(f.s.TakeStay(ctx, call, 0)) // it comes late
	got, err := f.s.Participant(ctx, f.own, call.ID)
	f.equal(got, err, in)
	settled, err := f.s.SettleStay(ctx, record(in, 1))
	f.equal(settled, err, true)
	f.consistent(f.account.ID)
}

// Everything that moves an account's money, at once.
func testMixedLoad(f *fixture) {
	ctx := f.Context()
	c := f.open("a")
	parallel(12, func(int) {
		for range 5 {
			p, reserved := f.participant(c), money.Amount(rand.IntN(20))*money.Unit
			err := f.s.BeginStay(ctx, p, reserved)
			if errors.Is(err, store.ErrInsufficientFunds) {
				_, err = f.s.PostEntry(ctx, store.LedgerEntry{ID: store.NewEntryID(), AccountID: f.account.ID, At: t0,
					Kind: store.EntryTopUp, Amount: money.Unit, Author: "ann"})
				if err != nil {
					f.Error(err)
				}
				continue
			}
			if err != nil {
				f.Error(err)
			}
			if err := f.s.ExtendReservation(ctx, p.ID, 25*money.Unit); err != nil && !errors.Is(err, store.ErrInsufficientFunds) {
				f.Error(err)
			}
			if rand.IntN(4) > 0 {
				minutes := min(rand.IntN(100), int(reserved/record(p, 1).Amount)) // as in a real stay; more might overdraw the account
				if settled, err := f.s.SettleStay(ctx, record(p, minutes)); err != nil || !settled {
					f.Error(settled, err)
				}
			}
		}
	})
	f.consistent(f.account.ID)
	if a := f.read(f.account.ID); a.Funds() < 0 {
		f.Errorf("promised more than there is: %+v", a)
	}
}

// A stay's free waiting time is stored however it is reported, even late.
func testWaiting(f *fixture) {
	ctx := f.Context()
	c := f.open("a")
	for name, tell := range map[string]func(store.Participant) error{
		"taken":    func(p store.Participant) error { return f.s.TakeStay(ctx, p, money.Unit) },
		"recorded": func(p store.Participant) error { return f.s.RecordStay(ctx, p, money.Unit) },
		"batch": func(p store.Participant) error {
			return f.s.Deliver(ctx, store.Batch{Stays: []store.PromisedStay{{Participant: p, Total: money.Unit}}})
		},
	} {
		p := f.participant(c)
		p.Waited = store.StillWaits
		f.must(f.s.BeginStay(ctx, p, money.Unit))
		got, err := f.s.Participant(ctx, f.own, p.ID)
		f.equal(got, err, p)
		pays, late := p, p
		pays.Waited, late.Waited = 96*time.Second, 200*time.Second
		for _, p := range []store.Participant{pays, p, late} {
			if err := tell(p); err != nil {
				f.Errorf("%s: %v", name, err)
			}
		}
		got, err = f.s.Participant(ctx, f.own, p.ID)
		f.equal(got, err, pays)
		x := record(p, 3)
		x.Waited = pays.Waited
		f.settle(x)
		read, err := f.s.XDR(ctx, f.own, p.ID)
		if err != nil || read.Waited != x.Waited {
			f.Errorf("%s: the record has %v, %v", name, read.Waited, err)
		}
	}
	f.consistent(f.account.ID)
}
