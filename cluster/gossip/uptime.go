package gossip

import (
	"encoding/binary"
	"time"

	"github.com/hashicorp/memberlist"
)

// Nodes exchange their uptimes, measured by monotonic clocks. So a node can convert another node's time to its own clock, whatever that
// node's wall clock shows.

// run is a run of another node, as pings have measured it.
type run struct {
	incarnation uint64
	began       time.Time     // by this node's clock
	roundTrip   time.Duration // of the ping that measured it
	measured    time.Time
	heard       time.Time // when it last answered a ping
}

// Began returns the start time of a node's run, by this node's clock. It knows the current and the previous run, but only of nodes
// that have answered a ping from this node.
func (g *Gossip) Began(site, node string, incarnation uint64) (at time.Time, known bool) {
	own := g.self.get()
	if own.Site == site && own.Node == node && own.Incarnation == incarnation {
		return own.Since, true
	}
	id := Member{Site: site, Node: node}.ID()
	for _, p := range []*pool{g.local, g.wide} {
		if r, known := p.members.run(id, incarnation); known {
			return r.began, true
		}
	}
	return time.Time{}, false
}

// LastHeard returns when a run of another node last answered a ping from this node, or the zero time.
func (g *Gossip) LastHeard(site, node string, incarnation uint64) (at time.Time) {
	for _, p := range []*pool{g.local, g.wide} {
		if r, _ := p.members.run(Member{Site: site, Node: node}.ID(), incarnation); r.heard.After(at) {
			at = r.heard
		}
	}
	return at
}

// AckPayload implements memberlist.PingDelegate. It returns this run's incarnation and uptime.
func (p *pool) AckPayload() []byte {
	own := p.self.get()
	b := binary.BigEndian.AppendUint64(nil, own.Incarnation)
	return binary.BigEndian.AppendUint64(b, uint64(time.Since(own.Since)))
}

// NotifyPingComplete implements memberlist.PingDelegate.
func (p *pool) NotifyPingComplete(n *memberlist.Node, roundTrip time.Duration, payload []byte) {
	if len(payload) < 16 {
		return
	}
	now, lasted := time.Now(), time.Duration(binary.BigEndian.Uint64(payload[8:]))
	p.members.measure(n.Name, run{binary.BigEndian.Uint64(payload), now.Add(-lasted - roundTrip/2), roundTrip, now, now})
}

// measureAgain is how long the fastest response stays valid. After that, clock drift may exceed the error of a slower response.
const measureAgain = time.Minute

// measure records the result of a ping.
func (t *table) measure(id string, r run) {
	t.mu.Lock()
	defer t.mu.Unlock()
	e, known := t.members[id]
	if !known {
		return
	}
	last := e.runs[0]
	switch {
	case r.incarnation > last.incarnation:
		e.runs = [2]run{r, last}
		defer t.changed.Signal()
	case r.incarnation == last.incarnation && (r.roundTrip <= last.roundTrip || r.measured.Sub(last.measured) >= measureAgain):
		e.runs[0] = r
	case r.incarnation == last.incarnation:
		e.runs[0].heard = r.heard
	}
	t.members[id] = e
}

func (t *table) run(id string, incarnation uint64) (_ run, known bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, r := range t.members[id].runs {
		if r.incarnation == incarnation && incarnation != 0 {
			return r, true
		}
	}
	return run{}, false
}
