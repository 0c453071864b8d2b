package day

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Fault injection. Each node and link has its own random source, so that its faults do not depend on the speed of the others.

type chance struct{ *rand.Rand }

func newChance(of uint64) chance { return chance{rand.New(rand.NewPCG(*seed, of))} }

// between draws a time, in full milliseconds.
func (c chance) between(least, most time.Duration) time.Duration {
	return least + time.Duration(c.Int64N(int64((most-least)/time.Millisecond)+1))*time.Millisecond
}

// live starts a node, and injects crashes, stops, disk losses, partitions and other faults until the day ends.
func (n *node) live(c chance) {
	n.start()
	for {
		time.Sleep(c.between(10*time.Minute, 3*time.Hour))
		if !time.Now().Before(dayEnds) {
			return
		}
		told := n.fine() && n.run.Load().journal.Stats().Waiting == 0
		switch chance := c.IntN(12); {
		case chance < 2:
			n.part(c.between(time.Second, 5*time.Minute))
			continue
		case chance < 4:
			n.setClock(c.between(-time.Hour, time.Hour))
			continue
		case chance < 6:
			n.stop()
		case chance == 6 && told: // otherwise the loss would be unknown
			n.burn()
		case chance == 7 && told:
			n.remove()
		default:
			n.kill()
		}
		time.Sleep(c.between(time.Second, 20*time.Minute))
		n.start()
	}
}

func (n *node) setClock(by time.Duration) {
	n.note("the clock of %s is set by %v", n.place.Node, by)
	n.clock.set(by)
}

// part partitions the node from its site for a while.
func (n *node) part(d time.Duration) {
	r := n.run.Load()
	p := r.parting.Swap(newParting())
	n.note("%s is cut off from its site", n.place.Node)
	close(p.begins)
	time.Sleep(d)
	n.note("%s is back at its site", n.place.Node)
	close(p.ends)
}

// injectDBFaults disturbs the database links of some nodes until the day ends.
func (d *day) injectDBFaults(c chance, nodes ...*node) {
	for {
		time.Sleep(c.between(10*time.Minute, 3*time.Hour))
		if !time.Now().Before(dayEnds) {
			return
		}
		wrong := []trouble{{unavailable: true}, {unavailable: true}, {silent: true}, {deaf: true}, {slow: c.between(time.Millisecond, 3*time.Second)}, {slow: c.between(time.Millisecond, 3*time.Second), tardy: true}}[c.IntN(6)]
		for _, n := range nodes {
			n.note("between %s and the database there is %+v", n.place.Node, wrong)
			n.trouble.Store(&wrong)
		}
		lasts := c.between(time.Second, 30*time.Minute)
		time.Sleep(lasts / 2)
		if c.IntN(2) == 0 {
			nodes[0].giveUp()
		}
		time.Sleep(lasts / 2)
		for _, n := range nodes {
			n.note("%s has the database back", n.place.Node)
			n.trouble.Store(&trouble{})
			n.mended.Store(new(time.Now()))
		}
	}
}

// giveUp declares the node lost, if the database shows that it is silent.
func (n *node) giveUp() (err error) {
	settled, err := billing.NewLosses(n.day.db, n.day.clock, hclog.NewNullLogger()).Settle(context.Background(), n.place.Node)
	if err == nil {
		n.mu.Lock()
		n.given = append(n.given, time.Now())
		n.mu.Unlock()
		n.note("%s is taken for lost, and %d of its stays are settled", n.place.Node, settled)
	}
	return err
}

// wasGivenUp reports whether the node was declared lost after a stay began, and before a later run could settle it.
func (n *node) wasGivenUp(began time.Time) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.ContainsFunc(n.given, func(at time.Time) bool { return at.After(began) && at.Before(began.Add(6*time.Hour)) })
}

// fine reports whether the node's database link has long been healthy.
func (n *node) fine() bool {
	return *n.trouble.Load() == trouble{} && time.Since(*n.mended.Load()) > time.Minute
}

// office tops an account up, and blocks another one now and then.
func (d *day) office(c chance) {
	for time.Now().Before(dayEnds) {
		time.Sleep(c.between(time.Minute, 2*time.Hour))
		d.topUp(d.named("poor"), 2*money.Unit)
		a := d.named("rogue")
		barred := !a.barred.Load()
		limits := store.AccountEdit{Blocked: new(barred), Settings: func(a *store.Account) {
			a.CreditLimit = 0
			a.MaxParticipants = 0
		}}
		_, err := d.db.EditAccount(context.Background(), store.Scope{}, a.ID, limits)
		d.must(err)
		a.barred.Store(barred)
	}
}
