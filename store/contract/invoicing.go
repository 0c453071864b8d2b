package contract

import (
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

func testCounts(f *fixture) {
	ctx, now := f.Context(), fault.Clock().Now
	other, _, theirs := f.tenant("two", 0)
	sibling := f.account
	sibling.ID, sibling.Name = store.NewAccountID(), "sibling"
	f.must(f.s.CreateAccount(ctx, sibling, "test"))
	user := func(name string, of store.Account) store.SIPUser {
		return store.SIPUser{Username: name, Realm: "r", AccountID: of.ID, HA1MD5: strings.Repeat("a", 32), HA1SHA256: strings.Repeat("b", 64)}
	}
	room := f.createRoom(f.room("room", "", ""))
	common, own, ofRoom := number("1"), number("2"), number("3")
	own.CustomerID, ofRoom.RoomID = f.customer.ID, room.ID

	first := now()
	f.equal(f.race(4, nil, func(i int) error { return f.s.PutSIPUser(ctx, user("abcd"[i:i+1], f.account)) }), nil, 4)
	for _, n := range []store.AccessNumber{common, own, ofRoom} {
		f.must(f.s.CreateAccessNumber(ctx, n))
	}
	f.must(f.s.DeleteSIPUser(ctx, "r", "d"))

	second := now()
	f.must(f.s.RenameSIPUser(ctx, "a", user("ann", f.account)))
	f.must(f.s.PutSIPUser(ctx, user("b", sibling)))
	f.must(f.s.PutSIPUser(ctx, user("c", theirs)))
	own.CustomerID = other.ID
	f.must(f.s.UpdateAccessNumber(ctx, own))

	third := now()
	f.must(f.s.DeleteRoom(ctx, everything, room.ID))
	f.must(f.s.DeleteSIPUser(ctx, "r", "c"))
	f.must(f.s.DeleteAccessNumber(ctx, own.ID))
	f.must(f.s.DeleteAccount(ctx, theirs.ID, now()))
	f.must(f.s.DeleteCustomer(ctx, other.ID, now()))

	starts := []time.Time{first, second, third, now(), now().Add(time.Hour)}
	for i, want := range []map[string][6]int64{ // opening, closing and peak of users, and of numbers
		{"one": {0, 3, 4, 0, 2, 2}, "two": {}},
		{"one": {3, 2, 3, 2, 1, 2}, "two": {0, 1, 1, 0, 1, 1}},
		{"one": {2, 2, 2, 1, 0, 1}, "two": {1, 0, 1, 1, 0, 1}},
		{"one": {2, 2, 2, 0, 0, 0}},
	} {
		counts, err := f.s.CustomerCounts(ctx, everything, starts[i], starts[i+1], store.Page{})
		got := map[string][6]int64{}
		for _, c := range counts {
			got[c.Customer.Name] = [6]int64{c.Users.Opening, c.Users.Closing, c.Users.Peak, c.Numbers.Opening, c.Numbers.Closing, c.Numbers.Peak}
		}
		f.equal(got, err, want)
	}
	counts, err := f.s.CustomerCounts(ctx, f.own, first, third, store.Page{})
	f.equal(len(counts), err, 1)
}

func testRecordUsers(f *fixture) {
	ctx, conference, ann := f.Context(), f.open("room"), store.RecordUser{Key: "key", Name: "ann"}

	// She answers later, and an older release ends the stay.
	p := f.participant(conference)
	f.must(f.s.BeginStay(ctx, p, money.Unit))
	answered := p
	answered.User = ann
	f.must(f.s.TakeStay(ctx, answered, money.Unit))
	f.must(f.s.TakeStay(ctx, p, money.Unit))
	f.settle(record(p, 1))
	x, err := f.s.XDR(ctx, f.own, p.ID)
	f.equal(x.User, err, ann)

	// Only the correction knows of the answer.
	p = f.participant(conference)
	f.must(f.s.BeginStay(ctx, p, money.Unit))
	guess, truth := record(p, 0), record(p, 2)
	guess.Provisional = true
	truth.User, truth.CarrierCost = ann, store.CarrierCost{Carrier: "telco", Cost: money.Unit, CostCurrency: "EUR"}
	f.settle(guess)
	f.settle(truth)
	x, err = f.s.XDR(ctx, f.own, p.ID)
	f.equal(x.User, err, ann)
	f.equal(x.CarrierCost, err, truth.CarrierCost)
}

func testLedgerParties(f *fixture) {
	ctx, conference := f.Context(), f.open("room")
	for _, c := range []struct {
		service         store.Service
		concealed       bool
		reason, parties string
	}{
		{store.ServiceConferencing, false, "conferencing", "of alice in +4930"},
		{store.ServiceVideo, true, "video", "of anonymous in +4930"},
		{store.ServiceIncoming, false, "incoming call", "from alice to 1866"},
		{store.ServiceOutgoing, true, "outgoing call", "from alice to anonymous"},
	} {
		p := f.participant(conference)
		f.must(f.s.BeginStay(ctx, p, money.Unit))
		for minutes := range 2 { // a charge and its correction
			x := record(p, minutes)
			x.Service, x.Concealed, x.RoomName, x.Provisional = c.service, c.concealed, "+4930", minutes == 0
			f.settle(x)
		}
		entries, err := f.s.ListEntries(ctx, f.own, f.account.ID, store.Page{Newest: true, Limit: 2})
		f.equal(len(entries), err, 2)
		for _, e := range entries {
			f.equal([]string{e.Reason, e.Parties}, nil, []string{c.reason, c.parties})
		}
	}
}
