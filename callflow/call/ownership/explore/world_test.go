package explore

import (
	"fmt"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/callflow/standby/siteloss"
)

const (
	// step is the resolution of time, and how long a SIP message travels.
	step = 250 * time.Millisecond
	// The nodes start, and the call is answered, before the first fault at 0.
	started, answered = -4 * time.Second, -3 * time.Second
	// calmTime is how long nothing may have happened for a run to count as settled. maxTime bounds the wait for that.
	calmTime, maxTime = 8 * time.Second, 150 * time.Second
)

var epoch = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// world is one run of a schedule.
type world struct {
	schedule
	planted plantedFault
	log     *strings.Builder // nil unless a transcript is wanted

	now       time.Duration
	clock     time.Time
	condition condition
	changedAt time.Duration

	a1, a2, b *node
	nodes     [3]*node
	phone     phone
	standby   standby
	writes    []write
	observer  observer
}

// node is a machine of either site.
type node struct {
	*world
	name                                string
	group                               *group
	down, stalled, losesSite, losesLink condition
	run                                 int
	ranAt                               time.Duration
	memory
}

// memory is lost in a crash.
type memory struct {
	leg     *leg
	entry   *entry
	misses  time.Duration // the owner of the call, for so long
	contact siteloss.Contact
	results ownership.SiteOutcome
}

func newWorld(s schedule, planted plantedFault) *world {
	w, a := &world{schedule: s, planted: planted, now: started}, &group{}
	w.a1 = &node{world: w, name: "a1", group: a, down: a1Down, stalled: a1Stalled, losesSite: a1LosesSite, losesLink: a1LosesLink}
	w.a2 = &node{world: w, name: "a2", group: a, down: a2Down, stalled: a2Stalled, losesSite: a2LosesSite, losesLink: a2LosesLink}
	w.b = &node{world: w, name: "b", group: &group{}, down: bDown, stalled: bStalled}
	w.nodes, w.phone, w.standby = [3]*node{w.a1, w.a2, w.b}, phone{world: w, kind: s.phone}, standby{world: w}
	w.observer.world = w
	for _, n := range w.nodes {
		n.contact.Timing = timing
	}
	return w
}

func (w *world) has(c condition) bool { return w.condition&c != 0 }

func (n *node) runs() bool { return !n.has(n.down | n.stalled) }

// inSite reports whether the node reaches its site's Raft group.
func (n *node) inSite() bool { return n.runs() && !n.has(n.losesSite) }

func (n *node) linked() bool { return n.runs() && n.b.runs() && !n.has(n.losesLink) }

func (w *world) say(who, text string) {
	if w.log != nil {
		fmt.Fprintf(w.log, "%6.2f  %-5s  %s\n", w.now.Seconds(), who, text)
	}
}

// play returns the first violation, or "". When the faults are over, the call's owner releases it, to show that the phone still obeys.
func (w *world) play() string {
	for w.now < answered {
		w.advance()
	}
	w.a1.answer()
	w.settle()
	w.observer.checkOwner()
	for _, n := range w.nodes {
		if n.leg != nil {
			n.leg.release(0)
		}
	}
	for range 4 {
		w.advance()
	}
	w.observer.checkEnd()
	return w.observer.violation
}

func (w *world) settle() {
	for end := w.end(); w.now < end+maxTime && (w.now < max(end, w.changedAt)+calmTime || w.busy()); {
		w.advance()
	}
}

// busy reports whether a timeout is still to come.
func (w *world) busy() bool {
	for _, n := range w.nodes {
		if l := n.leg; l != nil && (l.held != nil || l != w.phone.target || w.phone.over) {
			return true
		}
	}
	return w.standby.watched != nil && w.standby.watch.Watching(w.clock)
}

func (w *world) advance() {
	w.now += step
	before := w.condition
	w.clock, w.condition = epoch.Add(w.now), w.conditionAt(w.now)
	w.announce()
	for _, n := range w.nodes {
		if w.has(n.down) && before&n.down == 0 {
			n.crash()
		}
	}
	w.phone.advance()
	for _, n := range w.nodes {
		if n.runs() {
			n.advance()
		}
	}
	w.standby.advance()
	w.observer.observe()
}

func (w *world) announce() {
	for _, f := range w.faults {
		if w.now == f.at {
			w.say("fault", f.name)
		} else if w.now == f.at+f.lasts {
			w.say("over", f.name)
		}
	}
}

func (n *node) crash() {
	n.run++
	n.memory = memory{contact: siteloss.Contact{Timing: timing}}
	if n == n.b {
		n.standby = standby{world: n.world}
	}
}

// advance gives the call the first turn after a stall, when the node knows least.
func (n *node) advance() {
	n.ranAt = n.now
	if n.leg != nil {
		n.leg.advance()
	}
	if n.inSite() {
		n.scan()
	}
}
