package lease

import (
	"math"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
)

// model tracks the promises of all nodes, which no single node knows.
type model struct {
	*world
	running []*running
	spent   store.Allowance
	sent    []*renewal // whose nodes wait for the answer
	stray   [][]store.LeaseRequest
}

type running struct {
	store.Participant
	need store.Allowance
	at   *node
}

type renewal struct {
	from     *Keeper
	requests []store.LeaseRequest
	leases   []store.Lease // nil: it has not arrived
}

func pick[T any](t *rapid.T, list []T, what string) (T, int) {
	if len(list) == 0 {
		t.Skip("there is no " + what)
	}
	i := rapid.IntRange(0, len(list)-1).Draw(t, what)
	return list[i], i
}

func (m *model) node(t *rapid.T) *node {
	n, _ := pick(t, m.nodes, "node")
	return n
}

// calls come to a node, which asks the store for those that its lease does not cover, unless it is cut off.
func (m *model) calls(t *rapid.T) {
	n, calledOut := m.node(t), rapid.IntRange(0, 3).Draw(t, "out") == 0
	amount := money.Amount(rapid.IntRange(1, 6).Draw(t, "amount")) * money.Unit
	for range rapid.IntRange(1, 12).Draw(t, "calls") {
		p, need := m.stay(amount, calledOut)
		if m.fromLease(n, p, need) || !n.silent && m.atStore(n, p, amount) {
			m.running = append(m.running, &running{p, need, n})
		}
	}
}

func (m *model) extend(t *rapid.T) {
	s, _ := pick(t, m.running, "stay")
	more := store.Allowance{Money: money.Unit, Spend: min(s.need.Spend, money.Unit)}
	total := s.need.Money + more.Money
	if taken, _ := s.at.try(m.account, s.ID, total, more, true); taken {
		s.at.journal = append(s.at.journal, store.Batch{Stays: []store.PromisedStay{{Participant: s.Participant, Total: total}}})
		s.need = s.need.Plus(more)
	}
}

func (m *model) hangUp(t *rapid.T) {
	s, i := pick(t, m.running, "stay")
	m.end(i, s.need.Money/money.Amount(rapid.IntRange(1, 4).Draw(t, "part")))
}

func (m *model) end(i int, cost money.Amount) {
	s := m.running[i]
	x := store.XDR{ID: s.ID, ConferenceID: s.ConferenceID, RoomID: s.RoomID, CustomerID: s.CustomerID, AccountID: s.AccountID,
		Service: store.ServiceConferencing, IngressTerm: s.IngressTerm, StartedAt: s.JoinedAt, EndedAt: time.Now(), RecordedAt: time.Now(),
		Amount: cost, Currency: "EUR"}
	m.spent.Money += cost
	if s.CalledOut {
		x.Service = store.ServiceOutgoing
		m.spent.Spend += cost
	}
	s.at.journal = append(s.at.journal, store.Batch{Ends: []store.XDR{x}})
	m.running = slices.Delete(m.running, i, i+1)
}

// failOver continues a stay at another node. The store may not know the stay yet.
func (m *model) failOver(t *rapid.T) {
	s, _ := pick(t, m.running, "stay")
	s.at = m.node(t)
	s.IngressTerm++
	s.at.journal = append(s.at.journal, store.Batch{Stays: []store.PromisedStay{{Participant: s.Participant, Total: s.need.Money, Taken: true}}})
}

func (m *model) request(t *rapid.T) {
	n := m.node(t)
	n.scan()
	if requests := n.requests(); len(requests) > 0 {
		m.sent = append(m.sent, &renewal{from: n.Keeper, requests: requests})
	}
}

func (m *model) arrive(t *rapid.T) {
	r, _ := pick(t, m.sent, "renewal")
	var err error
	r.leases, err = m.db.RenewLeases(m.ctx, r.requests)
	m.must(err)
}

// answer ends a node's wait, by the answer or by a timeout. A request that it has given up on may still arrive.
func (m *model) answer(t *rapid.T) {
	r, i := pick(t, m.sent, "renewal")
	if rapid.IntRange(0, 3).Draw(t, "lost") == 0 {
		r.leases = nil
	}
	r.from.answered(r.requests, r.leases)
	if r.leases == nil {
		m.stray = append(m.stray, r.requests)
	}
	m.sent = slices.Delete(m.sent, i, i+1)
}

func (m *model) arriveLate(t *rapid.T) {
	requests, _ := pick(t, m.stray, "request")
	_, err := m.db.RenewLeases(m.ctx, requests)
	m.must(err)
}

// restart kills a node. Its next run has no leases, and drops those of the last one when the journal is delivered.
func (m *model) restart(n *node) {
	self := n.config.Self
	self.Incarnation++
	n.Keeper, n.silent = m.keeper(self), false
	m.deliver(n, math.MaxInt)
	m.must(m.db.StartRun(m.ctx, store.NodeRun{Place: self.Place, Incarnation: self.Incarnation, StartedAt: m.clock.Now()}))
	m.must(m.db.DropLeasesOfDeadRuns(m.ctx, self.Node, self.Incarnation))
}

func (m *model) check(t *rapid.T) {
	used := m.spent
	for _, s := range m.running {
		used = used.Plus(s.need)
	}
	a := m.account
	has := store.Allowance{Money: a.Balance, Seats: int64(a.MaxParticipants), Calls: int64(a.Calls.AtOnce), Spend: a.Calls.ADay}
	if !has.Covers(used) {
		t.Fatalf("%+v is promised or spent of %+v", used, has)
	}
}

// Three sites contend for a small account while their nodes are killed, frozen and cut off, calls fail over, and
// requests are lost or late. No limit is ever passed, each stay is charged once, and the last of the money can be
// spent at any site.
func TestNothingIsPromisedTwice(t *testing.T) {
	db := sqltest.SQLite(t)
	rapid.Check(t, func(t *rapid.T) {
		balance := money.Amount(rapid.IntRange(20, 150).Draw(t, "balance")) * money.Unit
		limits := store.CallLimits{AtOnce: rapid.IntRange(4, 12).Draw(t, "at once"), ADay: balance / 2}
		m := &model{world: newWorld(t, db, balance, rapid.SampledFrom([]int{0, 0, 12}).Draw(t, "seats"), limits)}
		for _, n := range m.nodes { // all begin with a lease
			for _, calledOut := range []bool{false, true} {
				p, need := m.stay(money.Unit, calledOut)
				m.fromLease(n, p, need)
			}
			m.renew(n)
		}
		t.Repeat(map[string]func(*rapid.T){
			"":          m.check,
			"calls":     m.calls,
			"crowd":     func(t *rapid.T) { m.calls(t); m.calls(t) },
			"extend":    m.extend,
			"hang up":   m.hangUp,
			"fail over": m.failOver,
			"renew":     func(t *rapid.T) { m.renew(m.node(t)) },
			"request":   m.request,
			"arrive":    m.arrive,
			"answer":    m.answer,
			"late":      m.arriveLate,
			"deliver":   func(t *rapid.T) { m.deliver(m.node(t), rapid.IntRange(1, 8).Draw(t, "records")) },
			"silence":   func(t *rapid.T) { n := m.node(t); n.silent = !n.silent },
			"kill":      func(t *rapid.T) { m.restart(m.node(t)) },
			"wait": func(t *rapid.T) {
				m.clock.Advance(rapid.SampledFrom([]time.Duration{1, 6, 11, 40}).Draw(t, "s") * time.Second)
			},
		})
		for len(m.running) > 0 {
			m.end(0, 0)
		}
		for _, n := range m.nodes {
			n.silent = false
			m.deliver(n, math.MaxInt)
		}
		left := balance - m.spent.Money
		if a := m.read(); a.Balance != left || a.Reserved != 0 {
			t.Fatalf("balance %s and reserved %s; %s of %s were spent", a.Balance, a.Reserved, m.spent.Money, balance)
		}
		if last, _ := m.stay(left, false); !m.atStore(m.node(t), last, left) {
			t.Fatalf("the last %s cannot be spent: %+v", left, m.read())
		}
	})
	if audit, err := db.Audit(t.Context()); err != nil || len(audit.Wrong) > 0 {
		t.Errorf("%+v, %v", audit.Wrong, err)
	}
}
