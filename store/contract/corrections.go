package contract

import (
	"errors"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

var correctionTests = []test{
	{"AProvisionalRecordIsCorrectedOnce", testCorrection},
	{"AVoiceCallHasARecordOfItsOwn", testVoiceCall},
	{"ACallIsCorrectedToACallAndAStay", testCallThatLedIn},
	{"TheBooksBalance", testBooks},
	{"AuditFindsWhatIsWrong", testAudit},
}

// settlers are the ways in which a stay is settled.
func (f *fixture) settlers() map[string]func(store.XDR) error {
	return map[string]func(store.XDR) error{
		"alone": func(x store.XDR) error { _, err := f.s.SettleStay(f.Context(), x); return err },
		"batch": func(x store.XDR) error { return f.s.Deliver(f.Context(), store.Batch{Ends: []store.XDR{x}}) },
	}
}

func testCorrection(f *fixture) {
	ctx := f.Context()
	for name, settle := range f.settlers() {
		before := f.read(f.account.ID).Balance
		p := f.participant(f.open(name))
		f.must(f.s.BeginStay(ctx, p, money.Unit))
		guess := record(p, 2)
		guess.Provisional, guess.Cause = true, store.CauseNodeFailure
		f.must(settle(guess))
		again := guess
		again.Amount = 0
		f.must(settle(again)) // another guess changes nothing
		truth := record(p, 30)
		truth.RecordedAt = truth.RecordedAt.Add(time.Hour)
		f.must(settle(truth))
		f.must(settle(truth))
		f.must(settle(record(p, 50))) // nor does another truth
		want := guess
		want.Correction = store.Correction{At: truth.RecordedAt, EndedAt: truth.EndedAt, Duration: truth.Duration, Billed: truth.Billed, Amount: truth.Amount, Cause: truth.Cause}
		got, err := f.s.XDR(ctx, store.Scope{}, p.ID)
		f.equal(got, err, want)
		stay, err := f.s.Participant(ctx, store.Scope{}, p.ID)
		f.equal(stay.LeftAt, err, truth.EndedAt)
		if a := f.read(f.account.ID); before-a.Balance != truth.Amount || a.Reserved != 0 {
			f.Errorf("%s: charged %s, reserved %s", name, before-a.Balance, a.Reserved)
		}
		entries, err := f.s.ListEntries(ctx, store.Scope{}, f.account.ID, store.Page{Limit: 1000})
		f.must(err)
		last := entries[len(entries)-1]
		if last.Kind != store.EntryCorrection || last.XDR != p.ID || last.Amount != guess.Amount-truth.Amount {
			f.Errorf("%s: the last entry is %+v", name, last)
		}
		f.consistent(f.account.ID)
	}
}

// withCall adds the voice call that the stay came by, from two minutes before, at 0.01 a minute.
func withCall(f *fixture, p store.Participant) store.Participant {
	p.Leg = store.Leg{ID: store.NewParticipantID(), Since: p.JoinedAt.Add(-2 * time.Minute), Rate: &store.Rate{TariffID: f.tariff.ID,
		Service: store.ServiceIncoming, Prefix: "18", From: t0.Add(-time.Hour),
		Price: store.Price{PerMinute: money.MustParse("0.01"), First: time.Minute, Next: time.Second, Connect: money.MustParse("0.05"), Zone: "Europe/Berlin"}}}
	return p
}

// recordWithCall is the xDR of such a stay of so many minutes.
func recordWithCall(p store.Participant, minutes int) store.XDR {
	x := record(p, minutes)
	leg := record(p, minutes+2)
	leg.ID, leg.Service, leg.Rate, leg.StartedAt = p.Leg.ID, p.Leg.Rate.Service, *p.Leg.Rate, p.Leg.Since
	leg.EndedAt, leg.RecordedAt = x.EndedAt, x.RecordedAt
	leg.Amount = money.Amount(minutes+2) * leg.Rate.PerMinute
	leg.Quality, leg.Inbound, leg.Outbound = nil, store.Score{}, store.Score{}
	x.Leg = &leg
	return x
}

func testVoiceCall(f *fixture) {
	ctx := f.Context()
	for name, settle := range f.settlers() {
		before := f.read(f.account.ID).Balance
		p := withCall(f, f.participant(f.open(name)))
		f.must(f.s.BeginStay(ctx, p, money.Unit))
		kept, err := f.s.Participant(ctx, store.Scope{}, p.ID)
		f.equal(kept, err, p)
		guess := recordWithCall(p, 2)
		guess.Provisional, guess.Cause = true, store.CauseNodeFailure
		f.must(settle(guess))
		f.must(settle(guess))
		for _, want := range store.RecordsOf(guess) {
			got, err := f.s.XDR(ctx, store.Scope{}, want.ID)
			f.equal(got, err, want)
		}
		truth := recordWithCall(p, 30)
		f.must(settle(truth))
		f.must(settle(truth))
		for _, want := range store.RecordsOf(truth) {
			got, err := f.s.XDR(ctx, store.Scope{}, want.ID)
			f.equal(got.Correction.Amount, err, want.Amount)
		}
		if a := f.read(f.account.ID); before-a.Balance != store.TotalOf(truth) || a.Reserved != 0 {
			f.Errorf("%s: charged %s of %s, reserved %s", name, before-a.Balance, store.TotalOf(truth), a.Reserved)
		}
		f.consistent(f.account.ID)
	}
	audit, err := f.s.Audit(ctx)
	f.must(err)
	if len(audit.Wrong) > 0 || audit.Records != 4 {
		f.Errorf("%+v", audit)
	}
	bad := recordWithCall(withCall(f, f.participant(f.open("bad"))), 1)
	bad.Leg.AccountID = store.NewAccountID()
	if _, err := f.s.SettleStay(ctx, bad); !errors.Is(err, store.ErrInvalid) {
		f.Errorf("a voice call of another account: %v", err)
	}
}

// The node of a call to the outside was held for lost before the called person was in the conference.
func testCallThatLedIn(f *fixture) {
	ctx := f.Context()
	for name, settle := range f.settlers() {
		before := f.read(f.account.ID).Balance
		p := withCall(f, f.participant(f.open(name)))
		p.Leg.Rate.Service = store.ServiceOutgoing
		call := p
		call.ConferenceID, call.Opened, call.CalledOut, call.Leg, call.Rate = "", nil, true, store.Leg{}, *p.Leg.Rate
		f.must(f.s.BeginCall(ctx, call, money.Unit, store.CallLimits{AtOnce: 10, ADay: 1000 * money.Unit}))
		guess := record(call, 1)
		guess.Service, guess.Provisional, guess.Cause = store.ServiceOutgoing, true, store.CauseNodeFailure
		f.must(settle(guess))
		truth := recordWithCall(p, 30)
		f.must(settle(truth))
		f.must(settle(truth))
		got, err := f.s.XDR(ctx, store.Scope{}, p.ID)
		f.equal(got.Service, err, store.ServiceOutgoing)
		f.equal(got.Correction.Amount, err, truth.Leg.Amount)
		got, err = f.s.XDR(ctx, store.Scope{}, p.Leg.ID)
		f.equal(got.Service, err, store.ServiceConferencing)
		f.equal(got.Amount, err, truth.Amount)
		if a := f.read(f.account.ID); before-a.Balance != store.TotalOf(truth) || a.Reserved != 0 {
			f.Errorf("%s: charged %s of %s, reserved %s", name, before-a.Balance, store.TotalOf(truth), a.Reserved)
		}
		f.consistent(f.account.ID)
	}
	audit, err := f.s.Audit(ctx)
	f.must(err)
	if len(audit.Wrong) > 0 || audit.Records != 4 {
		f.Errorf("%+v", audit)
	}
}

func testBooks(f *fixture) {
	ctx := f.Context()
	for kind, amount := range map[store.EntryKind]money.Amount{store.EntryTopUp: 50 * money.Unit, store.EntryRefund: -20 * money.Unit, store.EntryAdjustment: money.Unit} {
		e := store.LedgerEntry{ID: store.NewEntryID(), AccountID: f.account.ID, At: t0, Kind: kind, Amount: amount, Reason: "test", Author: "ann"}
		posted, err := f.s.PostEntry(ctx, e)
		f.equal(posted.Kind, err, kind)
		again, err := f.s.PostEntry(ctx, e)
		f.equal(again, err, posted)
	}
	p := f.participant(f.open("a"))
	f.must(f.s.BeginStay(ctx, p, 0))
	f.settle(record(p, 100))
	audit, err := f.s.Audit(ctx)
	f.equal(audit, err, store.Audit{Accounts: 1, Records: 1, Books: []store.BookSum{
		{Currency: "USD", Book: store.BookAdjustments, Sum: -money.Unit},
		{Currency: "USD", Book: store.BookPayments, Sum: -130 * money.Unit},
		{Currency: "USD", Book: store.BookRevenue, Sum: 3 * money.Unit},
	}})
	if a := f.read(f.account.ID); a.Balance != 128*money.Unit {
		f.Errorf("balance %s, but the books have -128", a.Balance)
	}
}

// testAudit only sees that nothing is wrong; sqlstore's own test breaks things.
func testAudit(f *fixture) {
	p := f.participant(f.open("a"))
	f.must(f.s.BeginStay(f.Context(), p, 3*money.Unit))
	audit, err := f.s.Audit(f.Context())
	f.must(err)
	if len(audit.Wrong) > 0 {
		f.Errorf("an open stay is wrong: %+v", audit.Wrong)
	}
}
