package day

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
	"github.com/conclave-voice/conclave/store/storetest"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

var (
	seed  = flag.Uint64("seed", 1, "of the day")
	stays = flag.Int("stays", 0, "in the day; 0: as many as the test takes")
)

// Berlin's summer time ends in the middle of the simulated day, which begins at noon. Faults stop when it ends.
var (
	dayBegins = time.Date(2026, 10, 24, 12, 0, 0, 0, time.UTC)
	dayEnds   = dayBegins.Add(24 * time.Hour)
)

// poorCredit is the offline credit of an account with little money.
const poorCredit = money.Unit

// day is the state of the simulation.
type day struct {
	t        *testing.T
	db       *sqlstore.Store
	clock    clockwork.Clock // true time
	dir      string
	accounts []*account
	nodes    []*node
	callers  []*caller
	all      sync.WaitGroup

	mu       sync.Mutex
	told     []store.XDR // delivered to the database
	failures int
}

// wrong reports a failure, unless there are many already.
func (d *day) wrong(format string, args ...any) {
	d.t.Helper()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.failures++
	if d.failures <= 10 {
		d.t.Errorf("seed %d, %d stays: %s", *seed, len(d.callers), fmt.Sprintf(format, args...))
	}
}

func (d *day) must(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatalf("seed %d: %v", *seed, err)
	}
}

// Under any faults of nodes, clocks and the database, each stay has one correctly priced record, and all money adds up.
func TestDay(t *testing.T) {
	dir := storetest.Folder(t)
	live(t, dir, "sqlite://"+dir+"/day.db", cmp.Or(*stays, 600))
}

func TestDayOnPostgreSQL(t *testing.T) {
	testenv.Long(t)
	live(t, storetest.Folder(t), postgres.Start(t), cmp.Or(*stays, 1000))
}

func live(t *testing.T, dir, dsn string, stays int) {
	if err := sqltest.Migrate(dsn); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(dayBegins))
		d := &day{t: t, clock: clockwork.NewRealClock(), db: sqltest.Open(t, dsn), dir: dir}
		d.prepare(stays)
		d.pass()
		d.check()
	})
}

func (d *day) prepare(stays int) {
	c := newChance(0)
	always := time.Time{}
	d.newAccount("minute", 1000*money.Unit)
	d.costs(d.named("minute"), always, price{minute: 3 * cent, night: 3 * cent, first: 60, next: 60})
	d.costs(d.named("minute"), dayBegins.Add(c.between(0, 24*time.Hour)), price{minute: 4 * cent, night: 4 * cent, first: 60, next: 60})
	d.newAccount("night", 1000*money.Unit)
	d.costs(d.named("night"), always, price{minute: 7 * cent, night: 2 * cent, first: 30, next: 6, connect: 10 * cent, free: 45, grace: 5, least: 12 * cent, most: 150 * cent})
	d.newAccount("voice", 1000*money.Unit)
	d.costs(d.named("voice"), always, price{minute: 27_000, night: 10_000, first: 1, next: 1})
	d.callsCost(d.named("voice"), price{minute: 1 * cent, night: 1 * cent, first: 60, next: 10})
	d.newAccount("rogue", 1000*money.Unit)
	d.costs(d.named("rogue"), always, price{minute: 1 * cent, night: 1 * cent, first: 6, next: 6})
	d.newAccount("poor", 5*money.Unit)
	d.costs(d.named("poor"), always, price{minute: 11 * cent, night: 4 * cent, first: 60, next: 1})
	credit := new(poorCredit)
	_, err := d.db.EditAccount(context.Background(), store.Scope{}, d.named("poor").ID, store.AccountEdit{Settings: func(a *store.Account) {
		a.OfflineCredit = credit
	}})
	d.must(err)
	d.newAccount("stranger", 10*money.Unit)
	a, b := newSite("a"), newSite("b")
	d.nodes = []*node{d.newNode("a1", a), d.newNode("a2", a), d.newNode("b1", b)}
	for i := range stays {
		talks := time.Duration(c.ExpFloat64() * float64(10*time.Minute)).Truncate(time.Millisecond)
		if c.IntN(50) == 0 {
			talks = 0
		}
		d.callers = append(d.callers, &caller{day: d, name: fmt.Sprint(i), account: d.accounts[c.IntN(3*len(d.accounts)-2)/3], node: d.nodes[c.IntN(len(d.nodes))],
			dials: dayBegins.Add(c.between(time.Minute, 24*time.Hour)), rings: c.between(0, 40*time.Second),
			talks: talks, unheard: c.between(time.Second, 4*time.Second)})
	}
}

// pass runs the day.
func (d *day) pass() {
	for i, n := range d.nodes {
		d.all.Go(func() { n.live(newChance(uint64(10 + i))) })
		d.all.Go(func() { d.injectDBFaults(newChance(uint64(20+i)), n) })
	}
	d.all.Go(func() { d.injectDBFaults(newChance(30), d.nodes...) })
	d.all.Go(func() { d.office(newChance(40)) })
	for _, c := range d.callers {
		d.all.Go(c.live)
	}
	d.all.Wait()
	time.Sleep(time.Hour) // for stragglers
	d.repeat()
	for _, n := range d.nodes {
		n.run.Load().close()
		d.must(n.copy.Close())
	}
}

// settled notes a record delivered to the database.
func (d *day) settled(x store.XDR) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.told = append(d.told, x)
}

// repeat delivers all records again, in any order.
func (d *day) repeat() {
	d.mu.Lock()
	told := slices.Clone(d.told)
	d.mu.Unlock()
	newChance(50).Shuffle(len(told), func(i, j int) { told[i], told[j] = told[j], told[i] })
	for _, x := range told {
		_, err := d.db.SettleStay(context.Background(), x)
		d.must(err)
	}
}

// check compares the charges with the ground truth.
func (d *day) check() {
	records := map[store.ParticipantID]store.XDR{}
	for page := (store.Page{Limit: 1000}); ; {
		list, err := d.db.ListXDRs(context.Background(), store.Scope{}, store.XDRFilter{}, page)
		d.must(err)
		for _, x := range list {
			records[x.ID] = x
		}
		if len(list) < page.Limit {
			break
		}
		page.After = string(list[len(list)-1].ID)
	}
	d.t.Logf("seed %d: %v", *seed, d.endings())
	spent := map[store.AccountID]money.Amount{}
	for _, c := range d.callers {
		if why := c.judge(records); why != "" {
			d.wrong("caller %s: %s%s", c.name, why, d.story(c))
		}
		for _, id := range []store.ParticipantID{c.id, c.leg} {
			_, amount := charged(records[id])
			spent[c.account.ID] += amount
			delete(records, id)
		}
	}
	for id := range records {
		d.wrong("record %s is of no caller", id)
	}
	for _, a := range d.accounts {
		now, err := d.db.Account(context.Background(), store.Scope{}, a.ID)
		d.must(err)
		if want := a.Balance + a.added - spent[a.ID]; now.Balance != want || now.Reserved != 0 {
			d.wrong("account %s has %s, of which %s are reserved; it should have %s", a.Name, now.Balance, now.Reserved, want)
		}
	}
	if lowest := d.lowest(d.named("poor")); lowest < -2*poorCredit { // there are two sites
		d.wrong("the balance of an account has been %s", lowest)
	}
	if audit, err := d.db.Audit(context.Background()); err != nil || len(audit.Wrong) > 0 {
		d.wrong("%+v, %v", audit.Wrong, err)
	}
}

// lowest is the lowest balance that an account has had.
func (d *day) lowest(a *account) (lowest money.Amount) {
	for page := (store.Page{Limit: 1000}); ; {
		entries, err := d.db.ListEntries(context.Background(), store.Scope{}, a.ID, page)
		d.must(err)
		for _, e := range entries {
			lowest = min(lowest, e.Balance)
		}
		if len(entries) < page.Limit {
			return lowest
		}
		page.After = string(entries[len(entries)-1].ID)
	}
}

// endings counts how stays have ended, to show that all cases are covered.
func (d *day) endings() map[ending]int {
	n := map[ending]int{}
	for _, c := range d.callers {
		n[c.ending]++
	}
	return n
}

// story returns the events of a caller, and of the nodes during its call.
func (d *day) story(c *caller) string {
	events := slices.Clone(c.events)
	for _, n := range d.nodes {
		events = append(events, n.between(c.dials, c.events[len(c.events)-1].at)...)
	}
	return formatEvents(events)
}
