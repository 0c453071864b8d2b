package billing

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"pgregory.net/rapid"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/store/storetest"
)

// share rebalances until the nodes have equal parts.
func share(t tester, nodes ...*Parts) {
	t.Helper()
	for range 3 {
		for _, p := range nodes {
			if err := p.Rebalance(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, p := range nodes {
		if n := p.credit.Parts(); n != len(nodes) {
			t.Fatalf("node %s has one of %d parts, with %d nodes", p.at.Node, n, len(nodes))
		}
	}
}

// neighbour returns another node of the site, with an equally old replica.
func (i *island) neighbour(name, dir string) *island {
	w := *i.world
	w.flaky = &flaky{Store: w.db, budget: i.flaky.budget}
	w.run.Node = name
	i.must(w.db.StartRun(i.t.Context(), w.run))
	n := &island{world: &w, limit: i.limit, dir: dir, copy: i.copy, copied: i.copied}
	n.live()
	return n
}

// parts gives the island its part of the site's credit, by a file in its folder.
func (i *island) parts() *Parts {
	p, err := OpenParts(i.db, i.credit, i.run.Place, filepath.Join(i.dir, "part"), i.clock, hclog.NewNullLogger())
	i.must(err)
	return p
}

// An exhausted account exceeds its credit limit by at most its offline credit, whichever nodes of the site take its calls. A node added
// during an outage promises nothing.
func TestOfflineCreditOfASite(t *testing.T) {
	const own = 270_000
	first := newIsland(t, openSQLite(t), storetest.Folder(t), 150_000, money.Unit) // the replicas have the full balance
	sum := money.Amount(own)
	first.world.limit(store.AccountEdit{Settings: func(a *store.Account) { a.OfflineCredit = &sum }})
	first.refresh()
	site := []*island{first, first.neighbour("second", storetest.Folder(t)), first.neighbour("third", storetest.Folder(t))}
	var parts []*Parts
	for _, i := range site {
		parts = append(parts, i.parts())
	}
	share(t, parts...)
	spent, err := first.join()
	first.must(err)
	added := first.neighbour("fourth", storetest.Folder(t))
	added.parts()
	stays := []*Stay{spent}
	site = append(site, added)
	for _, i := range site {
		i.flaky.unavailable.Store(true)
		for {
			s, err := i.join()
			if errors.Is(err, ErrOfflineCredit) {
				break
			}
			i.must(err)
			stays = append(stays, s)
		}
	}
	if len(stays) != 4 {
		t.Errorf("%d stays began", len(stays)-1)
	}
	first.clock.Advance(4*time.Minute + 50*time.Second)
	for _, s := range stays {
		for s.Tick(t.Context(), first.clock.Now()).Kind != Nothing {
		}
		s.Settle(first.clock.Now(), store.CauseHangup, nil)
	}
	for _, i := range site {
		i.flaky.unavailable.Store(false)
		i.delivered()
		i.stop()
	}
	first.balanced(4)
	if a := first.state(first.account.ID); a.Balance != -own {
		t.Errorf("balance %s with an offline credit of %s", a.Balance, sum)
	}
}

// siteModel is the nodes of a site, and an account whose funds they promise.
type siteModel struct {
	t       tester
	db      *sqlstore.Store
	clock   *clockwork.FakeClock
	site    string
	dir     string
	account store.Account
	nodes   []*siteNode
	made    int
}

type siteNode struct {
	*Parts
	copied   time.Time
	promised map[store.ParticipantID]money.Amount // not yet delivered to the store
}

const villageCredit = 10_000

// run starts a node from the state on its disk.
func (v *siteModel) run(n *siteNode, name string) {
	credit := NewCredit(villageCredit, func() time.Time { return n.copied }, v.clock)
	var err error
	n.Parts, err = OpenParts(v.db, credit, store.Place{Site: v.site, Node: name}, filepath.Join(v.dir, v.site+name), v.clock, hclog.NewNullLogger())
	if err != nil {
		v.t.Fatal(err)
	}
	for id, amount := range n.promised {
		credit.Hold(v.account.ID, id, amount)
	}
}

func (v *siteModel) any(t *rapid.T) *siteNode {
	return v.nodes[rapid.IntRange(0, len(v.nodes)-1).Draw(t, "node")]
}

func (v *siteModel) add(*rapid.T) {
	n := &siteNode{promised: map[store.ParticipantID]money.Amount{}}
	v.made++
	v.run(n, fmt.Sprint("node-", v.made))
	v.nodes = append(v.nodes, n)
}

// look lets one node reach the store.
func (v *siteModel) look(t *rapid.T) {
	if err := v.any(t).Rebalance(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func (v *siteModel) promise(t *rapid.T) {
	n, id, amount := v.any(t), store.NewParticipantID(), villageCredit/money.Amount(rapid.IntRange(1, 5).Draw(t, "of"))
	if n.credit.grant(v.account, id, amount, 0) {
		n.promised[id] = amount
	}
}

// tell delivers a node's promises, and refreshes its replica.
func (v *siteModel) tell(t *rapid.T) { v.told(v.any(t)) }

func (v *siteModel) told(n *siteNode) {
	for id := range n.promised {
		n.credit.Delivered(id)
		delete(n.promised, id)
	}
	v.clock.Advance(time.Second)
	n.copied = v.clock.Now()
}

func (v *siteModel) restart(t *rapid.T) {
	n := v.any(t)
	v.run(n, n.at.Node)
}

// lose removes a node for good, with all its records delivered.
func (v *siteModel) lose(t *rapid.T) {
	if n := v.any(t); len(v.nodes) > 1 && len(n.promised) == 0 {
		v.nodes = slices.DeleteFunc(v.nodes, func(o *siteNode) bool { return o == n })
		if err := v.db.DropCreditPart(t.Context(), n.at.Node); err != nil {
			t.Fatal(err)
		}
	}
}

// A removed node that returns leaves its part to the others until it is back in service.
func TestARemovedNodeHasNoPart(t *testing.T) {
	v := &siteModel{t: t, db: openSQLite(t), clock: clockwork.NewFakeClockAt(began), site: "a", dir: t.TempDir()}
	one, two := &siteNode{}, &siteNode{}
	v.run(one, "n1")
	v.run(two, "n2")
	share(t, one.Parts, two.Parts)
	two.LeaveOut(true)
	for range 3 {
		for _, n := range []*siteNode{two, one} {
			if err := n.Rebalance(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
	}
	if one.credit.Parts() != 1 || two.credit.Parts() != 0 {
		t.Errorf("n1 has one of %d parts, n2 one of %d", one.credit.Parts(), two.credit.Parts())
	}
	two.LeaveOut(false)
	share(t, one.Parts, two.Parts)
}

// However nodes join, leave, restart or lose the store, together they never promise more than an account's offline credit. In the end
// their parts are equal.
func TestPartsAreNeverMoreThanTheWhole(t *testing.T) {
	db, dir := openSQLite(t), storetest.Folder(t)
	rapid.Check(t, func(t *rapid.T) {
		v := &siteModel{t: t, db: db, clock: clockwork.NewFakeClockAt(began), site: string(store.NewCallID()), dir: dir,
			account: store.Account{ID: store.NewAccountID(), Balance: money.Unit}}
		v.add(t)
		actions := []func(*rapid.T){v.look, v.promise, v.look, v.promise, v.look, v.promise, v.look, v.add, v.tell, v.restart, v.lose}
		for range rapid.IntRange(20, 60).Draw(t, "steps") {
			rapid.SampledFrom(actions).Draw(t, "action")(t)
			var sum money.Amount
			for _, n := range v.nodes {
				sum += n.credit.Promised(v.account.ID)
			}
			if sum > villageCredit {
				t.Fatalf("%s promised of %s", sum, money.Amount(villageCredit))
			}
		}
		var all []*Parts
		for _, n := range v.nodes {
			v.told(n)
			all = append(all, n.Parts)
		}
		share(t, all...)
	})
}
