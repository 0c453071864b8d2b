package day

import (
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/store"
)

// How a call gets from one node of a site to another (callflow/call/failover.go).

// parting is a partition of a node from its site, which treats the node's calls as orphaned.
type parting struct{ begins, ends chan struct{} }

func newParting() *parting { return &parting{make(chan struct{}), make(chan struct{})} }

// nodeCrashed handles the crash of the call's node. The call ends unless the site has another node.
func (c *caller) nodeCrashed() {
	from := c.run
	time.Sleep(c.unheard)
	if to := from.site.other(from.node); to != nil {
		c.move(to)
		return
	}
	c.die(dead)
}

// die: the stay has ended with the last sign of life of its node.
func (c *caller) die(how ending) {
	c.last = c.run.node
	moved, told := c.run.Node != c.first, c.run.fine()
	c.over(how, c.run.heard(c.began))
	if how == unsure || moved && !told { // the database may know only the node where the stay began, which has died, too
		c.slack = c.lasted
	}
}

// handOver hands the call over when its node stops, or ends it.
func (c *caller) handOver() {
	if to := c.run.site.other(c.run.node); to != nil {
		c.move(to)
		return
	}
	c.leave(hungUp, store.CauseShutdown)
}

// part fails the call over, which the old node learns only after the partition.
func (c *caller) part() {
	from, stay, p := c.run, c.stay, c.parting
	to := from.site.other(from.node)
	if to == nil {
		c.at(from)
		return
	}
	c.day.all.Go(func() { from.haunt(stay, p) })
	time.Sleep(c.unheard)
	c.move(to)
}

// haunt keeps running a stay whose caller has moved to another node.
func (r *run) haunt(s *billing.Stay, p *parting) {
	for end := false; !end; {
		select {
		case <-time.After(s.Deadline().Sub(r.clock.Now())):
			// It is not settled for lack of money: that record may come before the other node's, and count.
			r.do(func() { end = r.tick(s) })
		case <-p.ends:
			r.do(func() { s.Disown() })
			return
		case <-r.dead:
			return
		}
	}
}

// move fails the stay over to another node. If the caller has hung up meanwhile, the stay ends when that node finds out.
func (c *caller) move(to *run) {
	c.at(to)
	var stay *billing.Stay
	if !to.do(func() { stay = to.site.resume(to, c.call) }) {
		return
	}
	c.stay = stay
	to.site.keep(to, c.call, stay)
	c.note("%s goes on with the stay", to.place.Node)
	if ago := -c.left(); ago > 0 {
		if to.do(func() { stay.Settle(to.clock.Now(), store.CauseHangup, nil) }) {
			c.over(hungUp, time.Since(c.began))
		}
	}
}
