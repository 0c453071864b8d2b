package contract

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

var openingTests = []test{
	{"ConferencesAreReportedInAnyOrder", testOpeningsCommute},
	{"AStayBringsItsConference", testStayBringsConference},
	{"TheReceiptOfABatch", testReceipt},
}

// A room has three conferences in a row at three nodes, and a fourth node has a stay in each. However their journals
// interleave and are cut into batches, the store ends up with what happened.
func testOpeningsCommute(f *fixture) {
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 0))
		r := f.createRoom(f.room(fmt.Sprint("room ", seed), "", ""))
		var happened []store.Conference
		journals := make([][]func(*store.Batch), 4)
		for i := range 3 {
			c := f.conference(r, uint64(i+1))
			c.StartedAt = t0.Add(time.Duration(i) * time.Hour)
			p := f.participant(c)
			c.Seat(&p)
			journals[3] = append(journals[3], func(b *store.Batch) { b.Stays = append(b.Stays, store.PromisedStay{Participant: p}) })
			journals[i] = append(journals[i], func(b *store.Batch) { b.Opened = append(b.Opened, *p.Opened) })
			if i < 2 {
				c.EndedAt, c.EndReason = c.StartedAt.Add(time.Minute), "empty"
				end := store.ConferenceEnd{ID: c.ID, At: c.EndedAt, Reason: c.EndReason}
				journals[i] = append(journals[i], func(b *store.Batch) { b.Closed = append(b.Closed, end) })
			}
			happened = append(happened, c)
		}
		for left := 8; left > 0; {
			var b store.Batch
			for range 1 + rng.IntN(5) {
				if i := rng.IntN(4); len(journals[i]) > 0 {
					journals[i][0](&b)
					journals[i], left = journals[i][1:], left-1
				}
			}
			f.must(f.s.Deliver(f.Context(), b))
		}
		got, err := f.s.ListConferences(f.Context(), everything, r.ID, true, store.Page{})
		f.equal(got, err, happened)
	}
}

func testStayBringsConference(f *fixture) {
	ctx := f.Context()
	r := f.createRoom(f.room("a", "", ""))
	in := func(epoch uint64) store.Participant {
		c := f.conference(r, epoch)
		p := f.participant(c)
		c.Seat(&p)
		return p
	}
	first, second := in(5), in(6)
	f.must(f.s.BeginStay(ctx, first, money.Unit))
	f.is(f.s.BeginStay(ctx, in(4), money.Unit), store.ErrStaleEpoch)
	f.must(f.s.MoveStay(ctx, store.Move{ID: first.ID, To: second.ConferenceID, Epoch: 6, Opened: second.Opened}))
	f.must(f.s.BeginStay(ctx, second, money.Unit))
	open, err := f.s.ListConferences(ctx, everything, r.ID, false, store.Page{})
	f.equal(open, err, []store.Conference{*second.Opened})
	stays, err := f.s.ListParticipants(ctx, everything, second.ConferenceID, false, store.Page{})
	f.equal(len(stays), err, 2)
	f.consistent(f.account.ID)
}

func testReceipt(f *fixture) {
	c := f.open("a")
	stale, p := c, f.participant(c)
	stale.ID, stale.Epoch = store.NewConferenceID(), 0
	var got store.Receipt
	err := f.s.Deliver(f.Context(), store.Batch{
		Opened:  []store.Conference{c, stale},
		Stays:   []store.PromisedStay{{Participant: p, Total: money.Unit}},
		Moves:   []store.Move{{ID: "gone", To: c.ID}},
		Roles:   []store.RoleChange{{ID: p.ID, Role: store.RoleModerator}, {ID: "to come", Role: store.RoleModerator}},
		Ends:    []store.XDR{record(p, 1), record(p, 1)},
		Receipt: &got,
	})
	f.equal(got, err, store.Receipt{Superseded: []store.ConferenceID{stale.ID}, Settled: []store.ParticipantID{p.ID},
		Unmoved: []store.ParticipantID{"gone"}, Unknown: []store.ParticipantID{"to come"}})
	p, err = f.s.Participant(f.Context(), everything, p.ID)
	f.equal(p.Role, err, store.RoleModerator)
}
