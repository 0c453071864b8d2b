package contract

import (
	"context"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

var feedTests = []test{
	{"NewRecordsAreFoundOnce", testNewXDRs},
	{"NewCorrectionsAreFoundOnce", testNewCorrections},
	{"NewsAddUpToTheLedgerWhileStaysEnd", testFeedAddsUp},
	{"UsageIsAddedUp", testUsage},
}

// end settles a stay of so many minutes.
func (f *fixture) end(c store.Conference, minutes int) store.XDR {
	f.Helper()
	p := f.participant(c)
	f.must(f.s.BeginStay(f.Context(), p, 0))
	x := record(p, minutes)
	f.settle(x)
	return x
}

// testNewXDRs: who asks for what is new has each record once, also one of a stay that ended
// long before others that it has already.
func testNewXDRs(f *fixture) {
	ctx := f.Context()
	conf := f.open("a")
	first, second := f.end(conf, 30), f.end(conf, 20)
	got, err := f.s.NewXDRs(ctx, f.own, store.XDRFilter{}, store.Page{})
	f.equal(got, err, []store.XDR{first, second})
	late := f.end(conf, 10)
	got, err = f.s.NewXDRs(ctx, f.own, store.XDRFilter{}, store.Page{After: string(second.ID)})
	f.equal(got, err, []store.XDR{late})
	got, err = f.s.NewXDRs(ctx, f.own, store.XDRFilter{RoomID: conf.RoomID, AccountID: f.account.ID, From: second.EndedAt,
		To: first.EndedAt}, store.Page{})
	f.equal(got, err, []store.XDR{second})
	got, err = f.s.NewXDRs(ctx, f.own, store.XDRFilter{}, store.Page{After: string(late.ID)})
	f.equal(got, err, []store.XDR(nil))
	got, err = f.s.NewXDRs(ctx, store.Scope{CustomerID: "another"}, store.XDRFilter{}, store.Page{})
	f.equal(got, err, []store.XDR(nil))
	_, err = f.s.NewXDRs(ctx, f.own, store.XDRFilter{}, store.Page{After: "nothing"})
	f.is(err, store.ErrInvalid)
	_, err = f.s.NewXDRs(ctx, store.Scope{CustomerID: "another"}, store.XDRFilter{}, store.Page{After: string(late.ID)}) // for it there is none
	f.is(err, store.ErrInvalid)
	_, err = f.s.ListXDRs(ctx, store.Scope{CustomerID: "another"}, store.XDRFilter{}, store.Page{After: string(late.ID)})
	f.is(err, store.ErrInvalid)
}

func testNewCorrections(f *fixture) {
	ctx := f.Context()
	conf := f.open("a")
	ask := func(after store.XDR, want ...store.ParticipantID) {
		f.Helper()
		got, err := f.s.NewCorrections(ctx, f.own, store.XDRFilter{}, store.Page{After: string(after.ID)})
		f.must(err)
		var ids []store.ParticipantID
		for _, x := range got {
			ids = append(ids, x.ID)
			if x.Correction.Amount != 30*x.Rate.PerMinute {
				f.Errorf("%+v", x)
			}
		}
		if !slices.Equal(ids, want) {
			f.Errorf("behind %q: %q, want %q", after.ID, ids, want)
		}
	}
	var truths []store.XDR
	for range 3 {
		p := f.participant(conf)
		f.must(f.s.BeginStay(ctx, p, 0))
		guess := record(p, 2)
		guess.Provisional = true
		f.settle(guess)
		truths = append(truths, record(p, 30))
	}
	correct := func(x store.XDR) {
		f.Helper()
		if corrected, err := f.s.SettleStay(ctx, x); err != nil || !corrected {
			f.Fatal(corrected, err)
		}
	}
	ask(store.XDR{})
	correct(truths[1])
	ask(store.XDR{}, truths[1].ID)
	correct(truths[0])
	ask(truths[1], truths[0].ID)
	correct(truths[2])
	ask(truths[0], truths[2].ID)
	ask(store.XDR{}, truths[1].ID, truths[0].ID, truths[2].ID)
	_, err := f.s.NewCorrections(ctx, f.own, store.XDRFilter{}, store.Page{After: string(f.end(conf, 1).ID)})
	f.is(err, store.ErrInvalid)
}

// testFeedAddsUp: several ask for what is new while stays end and are corrected. Each has each
// record and each correction once, and they come to what the account was charged.
func testFeedAddsUp(f *fixture) {
	const writers, readers, stays = 4, 3, 25
	ctx := f.Context()
	before := f.read(f.account.ID).Balance
	var writing sync.WaitGroup
	ended := make(chan struct{})
	for i := range writers {
		conf := f.open(name("room", i))
		writing.Go(func() {
			for n := range stays {
				p := f.participant(conf)
				x := record(p, n)
				x.Provisional = n%3 == 0
				if err := f.s.Deliver(ctx, store.Batch{Stays: []store.PromisedStay{{Participant: p}}, Ends: []store.XDR{x}}); err != nil {
					f.Error(err)
				}
				if _, err := f.s.SettleStay(ctx, record(p, n+i)); err != nil { // corrects those that are provisional
					f.Error(err)
				}
			}
		})
	}
	go func() { writing.Wait(); close(ended) }()
	parallel(readers, func(int) {
		records, corrections := reader{f: f, list: f.s.NewXDRs}, reader{f: f, list: f.s.NewCorrections}
		for last := false; !last; {
			select {
			case <-ended:
				last = true
			default:
			}
			corrections.read()
			records.read()
		}
		var sum money.Amount
		for _, x := range records.have {
			sum += x.Amount
		}
		for _, x := range corrections.have {
			sum += x.Correction.Amount - x.Amount
		}
		if charged := before - f.read(f.account.ID).Balance; len(records.have) != writers*stays || sum != charged {
			f.Errorf("%d records and %d corrections come to %s; charged %s", len(records.have), len(corrections.have), sum, charged)
		}
	})
}

// reader has what is new, and asks for more.
type reader struct {
	f    *fixture
	list func(context.Context, store.Scope, store.XDRFilter, store.Page) ([]store.XDR, error)
	last store.ParticipantID
	have map[store.ParticipantID]store.XDR
}

func (r *reader) read() {
	for {
		page, err := r.list(r.f.Context(), everything, store.XDRFilter{}, store.Page{After: string(r.last), Limit: 7})
		if err != nil {
			r.f.Error(err)
			return
		}
		for _, x := range page {
			if _, known := r.have[x.ID]; known {
				r.f.Errorf("%s twice", x.ID)
			}
			if r.have == nil {
				r.have = map[store.ParticipantID]store.XDR{}
			}
			r.have[x.ID], r.last = x, x.ID
		}
		if len(page) < 7 {
			return
		}
	}
}
