package contract

import (
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// testUsage: what several stays come to, by the quarter of an hour in which they ended, and by room.
func testUsage(f *fixture) {
	ctx := f.Context()
	a, b := f.open("a"), f.open("b")
	records := []store.XDR{f.end(a, 1), f.end(a, 2), f.end(b, 50)}
	var amount money.Amount
	for _, x := range records {
		amount += x.Amount
	}
	early := store.UsageSum{At: records[0].EndedAt.Truncate(15 * time.Minute), Currency: records[0].Currency, Stays: 2, Duration: 3 * time.Minute, Amount: records[0].Amount + records[1].Amount}
	late := store.UsageSum{At: records[2].EndedAt.Truncate(15 * time.Minute), Currency: records[2].Currency, Stays: 1, Duration: 50 * time.Minute, Amount: records[2].Amount}
	got, err := f.s.UsageByTime(ctx, f.own, store.XDRFilter{})
	f.equal(got, err, []store.UsageSum{early, late})
	got, err = f.s.UsageByTime(ctx, f.own, store.XDRFilter{AccountID: f.account.ID, RoomID: b.RoomID, From: records[2].EndedAt})
	f.equal(got, err, []store.UsageSum{late})
	got, err = f.s.UsageByTime(ctx, store.Scope{CustomerID: "another"}, store.XDRFilter{})
	f.equal(got, err, []store.UsageSum(nil))
	got, err = f.s.UsageByRoom(ctx, f.own, store.XDRFilter{RoomID: a.RoomID})
	f.equal(got, err, []store.UsageSum{{RoomID: a.RoomID, RoomName: records[0].RoomName, Currency: early.Currency, Stays: 2, Duration: 3 * time.Minute, Amount: early.Amount}})
	got, err = f.s.UsageByRoom(ctx, f.own, store.XDRFilter{To: records[2].EndedAt.Add(time.Second)})
	f.must(err)
	if len(got) != 2 || got[0].Amount+got[1].Amount != amount {
		f.Errorf("by room %+v, and the records have %s", got, amount)
	}
	testUsageWithoutRoom(f)
}

// testUsageWithoutRoom checks that two-party calls share one sum. A room that only dialled out, and a removed one, keep theirs.
func testUsageWithoutRoom(f *fixture) {
	const minutes = 600 // so that these records end after the others
	call := func(room store.RoomID, service store.Service) store.XDR {
		c := f.conference(store.Room{ID: room, CustomerID: f.customer.ID, AccountID: f.account.ID, Name: "room"}, 1)
		f.must(f.s.OpenConference(f.Context(), c))
		p := f.participant(c)
		p.Rate.Service = service
		f.must(f.s.BeginStay(f.Context(), p, 0))
		x := record(p, minutes)
		x.Service = service
		f.settle(x)
		return x
	}
	dialled := call(f.createRoom(f.room("c", "", "")).ID, store.ServiceOutgoing)
	removed := call(store.NewRoomID(), store.ServiceConferencing)
	call(store.NewRoomID(), store.ServiceOutgoing)
	call(store.NewRoomID(), store.ServiceIncoming)
	got, err := f.s.UsageByRoom(f.Context(), f.own, store.XDRFilter{From: dialled.EndedAt})
	f.equal(got, err, []store.UsageSum{
		{Currency: "USD", Stays: 2, Duration: 2 * dialled.Duration, Amount: 2 * dialled.Amount},
		{RoomID: dialled.RoomID, RoomName: "room", Currency: "USD", Stays: 1, Duration: dialled.Duration, Amount: dialled.Amount},
		{RoomID: removed.RoomID, RoomName: "room", Currency: "USD", Stays: 1, Duration: removed.Duration, Amount: removed.Amount},
	})
}
