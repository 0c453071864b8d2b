package lease

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"go.uber.org/goleak"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type tester interface {
	Helper()
	Fatalf(format string, args ...any)
}

// world is an account in a real store, and a node at each of three sites.
type world struct {
	t          tester
	ctx        context.Context
	db         *sqlstore.Store
	clock      *clockwork.FakeClock
	account    store.Account // as it was created, which is the most stale that a replica can be
	conference store.Conference
	nodes      []*node
}

type node struct {
	*Keeper
	silent  bool          // ignores recalls: dead, stalled or partitioned
	journal []store.Batch // undelivered
}

func newWorld(t tester, db *sqlstore.Store, balance money.Amount, seats int, calls store.CallLimits) *world {
	// The store counts the daily spend by its own clock.
	w := &world{t: t, ctx: context.Background(), db: db, clock: clockwork.NewFakeClockAt(time.Now())}
	id := store.NewAccountID()
	customer := store.Customer{ID: store.NewCustomerID(), Name: string(id), CreatedAt: w.clock.Now()}
	tariff := store.Tariff{ID: store.NewTariffID(), Name: string(id), Currency: "EUR"}
	w.account = store.Account{ID: id, CustomerID: customer.ID, Name: string(id), Currency: "EUR", TariffID: tariff.ID,
		Balance: balance, MaxParticipants: seats, Calls: calls, CreatedAt: w.clock.Now()}
	w.must(errors.Join(db.CreateCustomer(w.ctx, customer), db.CreateTariff(w.ctx, tariff), db.CreateAccount(w.ctx, w.account, "test")))
	room, err := db.CreateRoom(w.ctx, store.Room{ID: store.NewRoomID(), CustomerID: customer.ID, AccountID: id, Name: "room", CodeSpace: string(id),
		GuestRole: store.RoleSpeaker, EntrySound: store.SoundTone, ExitSound: store.SoundTone}, 6)
	w.must(err)
	w.conference = store.Conference{ID: store.NewConferenceID(), RoomID: room.ID, CustomerID: customer.ID, AccountID: id,
		Kind: store.KindMain, Epoch: 1, StartedAt: w.clock.Now()}
	w.must(db.OpenConference(w.ctx, w.conference))
	for i := range 3 {
		site := fmt.Sprint("site", i)
		w.nodes = append(w.nodes, &node{Keeper: w.keeper(store.LeaseHolder{Place: store.Place{Site: site, Node: site + string(id)}, Incarnation: 1})})
	}
	return w
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatalf("%v", err)
	}
}

func (w *world) keeper(self store.LeaseHolder) *Keeper {
	always := func() bool { return true }
	return NewKeeper(Config{Self: self, Store: w.db, Wanted: always, Reachable: always, RemoteYield: w.ask, Timeout: time.Hour,
		Clock: w.clock, Logger: hclog.NewNullLogger()})
}

func (w *world) ask(_ context.Context, holder store.LeaseHolder, account store.AccountID) (store.LeaseRequest, error) {
	for _, n := range w.nodes {
		if n.config.Self.Node == holder.Node && !n.silent {
			return n.Yield(context.Background(), holder, account)
		}
	}
	return store.LeaseRequest{}, errors.New("no answer")
}

// stay returns a caller or a callee, and the allowance that it needs.
func (w *world) stay(amount money.Amount, calledOut bool) (store.Participant, store.Allowance) {
	c := w.conference
	p := store.Participant{ID: store.NewParticipantID(), ConferenceID: c.ID, RoomID: c.RoomID, CustomerID: c.CustomerID, AccountID: c.AccountID,
		Role: store.RoleSpeaker, JoinedAt: c.StartedAt, Currency: "EUR", Places: w.account.MaxParticipants}
	need := store.Allowance{Money: amount, Seats: int64(min(p.Places, 1))}
	if calledOut {
		p.ConferenceID, p.CalledOut, p.Rate.Service, need.Calls, need.Spend = "", true, store.ServiceOutgoing, 1, amount
	}
	return p, need
}

// fromLease begins a stay if the node has so much free now.
func (w *world) fromLease(n *node, p store.Participant, need store.Allowance) bool {
	taken, _ := n.try(w.account, p.ID, need.Money, need, true)
	if taken {
		n.journal = append(n.journal, store.Batch{Stays: []store.PromisedStay{{Participant: p, Total: need.Money}}})
	}
	return taken
}

// atStore has the store decide.
func (w *world) atStore(n *node, p store.Participant, amount money.Amount) bool {
	err := n.ReserveWithRecall(w.ctx, w.account.ID, func() error {
		if p.CalledOut {
			return w.db.BeginCall(w.ctx, p, amount, w.account.Calls)
		}
		return w.db.BeginStay(w.ctx, p, amount)
	})
	if _, refused := errors.AsType[*store.Shortage](err); !refused {
		w.must(err)
	}
	return err == nil
}

// renew carries out the renewals that are due.
func (w *world) renew(n *node) {
	n.scan()
	if requests := n.requests(); len(requests) > 0 {
		n.Keeper.renew(w.ctx, requests)
	}
}

// deliver delivers the first records of a node's journal.
func (w *world) deliver(n *node, records int) {
	for ; records > 0 && len(n.journal) > 0; records-- {
		w.must(w.db.Deliver(w.ctx, n.journal[0]))
		for _, s := range n.journal[0].Stays {
			n.Reserved(s.Participant.ID, s.Total)
		}
		n.journal = n.journal[1:]
	}
}

func (w *world) read() store.Account {
	a, err := w.db.Account(w.ctx, store.Scope{}, w.account.ID)
	w.must(err)
	return a
}
