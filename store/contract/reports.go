package contract

import (
	"cmp"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

var reportTests = []test{
	{"ReportsSumAPeriod", testReports},
	{"CountsOutlastUsersAndNumbers", testCounts},
	{"RecordsKeepTheirUser", testRecordUsers},
	{"TheLedgerStoresNoParties", testLedgerParties},
}

func testReports(f *fixture) {
	ctx := f.Context()
	f.tenant("two", money.Unit)
	a, b := f.open("a"), f.open("b")
	first, second := f.end(a, 1), f.end(b, 2)
	f.end(a, 50)
	refund, err := f.s.PostEntry(ctx, store.LedgerEntry{ID: store.NewEntryID(), AccountID: f.account.ID, At: first.RecordedAt,
		Kind: store.EntryRefund, Amount: -money.Unit, Author: "test"})
	f.must(err)
	from, to, charged := first.RecordedAt, t0.Add(50*time.Minute), first.Amount+second.Amount

	totals, err := f.s.LedgerTotals(ctx, f.own, from, to)
	f.must(err)
	for _, t := range totals {
		slices.SortFunc(t.Sums, func(a, b store.EntrySum) int { return cmp.Compare(a.Kind, b.Kind) })
	}
	f.equal(totals, nil, []store.LedgerTotals{{Account: f.read(f.account.ID), Closing: 99*money.Unit - charged, Sums: []store.EntrySum{
		{Kind: store.EntryRefund, Count: 1, Amount: -money.Unit},
		{Kind: store.EntryUsage, Service: store.ServiceConferencing, Count: 2, Billed: 3 * time.Minute, Late: 2, Amount: -charged},
	}}})
	entries, err := f.s.ManualEntries(ctx, f.own, from, to, 10)
	f.equal(entries, err, []store.LedgerEntry{refund})

	want := store.RevenueSum{Currency: "USD", Records: 2, Duration: 3 * time.Minute, Amount: charged}
	revenue, err := f.s.Revenue(ctx, everything, from, to, false)
	f.equal(revenue, err, []store.RevenueSum{want})
	want.CustomerID, want.CustomerName = f.customer.ID, f.customer.Name
	revenue, err = f.s.Revenue(ctx, f.own, from, to, true)
	f.equal(revenue, err, []store.RevenueSum{want})

	records, err := f.s.ListXDRs(ctx, f.own, store.XDRFilter{ConferenceID: b.ID}, store.Page{})
	f.equal(records, err, []store.XDR{second})
	usage, err := f.s.UsageByRoom(ctx, f.own, store.XDRFilter{ConferenceID: b.ID})
	f.equal(usage, err, []store.UsageSum{
		{RoomID: b.RoomID, RoomName: second.RoomName, Currency: "USD", Stays: 1, Duration: second.Duration, Amount: second.Amount}})
}
