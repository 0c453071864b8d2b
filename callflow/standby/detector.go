package standby

import (
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
)

// evidence is the result of one inquiry about a silent site.
type evidence struct {
	began, ended time.Time
	// alive is the latest sign of life that a node or the site's SIP address has given, or zero.
	alive time.Time
	// serving is set if one of its SIP addresses has answered.
	serving bool
	// heartbeats are those in the database, by node and by that node's clock. They are missing if it has not answered.
	heartbeats map[string]time.Time
	// isolated is set if none of the site's witnesses has answered, or this site has no quorum. The fault may then be here.
	isolated bool
	// superseded is set if another node has a newer copy.
	superseded bool
}

// detector decides whether a site is lost. It does no I/O.
type detector struct {
	alive      time.Time // the last sign of life
	served     time.Time // the last answer of its SIP addresses
	watching   time.Time // since when the inquiries have followed one another
	lastEnded  time.Time
	heartbeats map[string]time.Time
}

// lost takes the next inquiry. Any sign of life vetoes, and a witness that does not answer abstains.
func (d *detector) lost(e evidence, t timing) bool {
	if e.began.Sub(d.lastEnded) > suspicionTime || e.ended.Sub(e.began) > t.inquiry()+suspicionTime { // a new silence, or a stall here
		d.watching, d.heartbeats = e.ended.Add(-t.inquiry()), map[string]time.Time{}
	}
	d.lastEnded = e.ended
	if e.serving {
		d.served = e.ended
	}
	if e.alive.After(d.alive) {
		d.alive = e.alive
	}
	for node, beat := range e.heartbeats {
		before, known := d.heartbeats[node]
		if known && beat.After(before) {
			d.alive = e.ended
		}
		d.heartbeats[node] = beat
	}
	return !e.isolated && e.began.Sub(d.alive) >= t.takeover() && e.began.Sub(d.watching) >= t.takeover()-2*suspicionTime
}

// migration describes the loss of a site whose copy was last complete at a time.
func (d *detector) migration(site string, complete time.Time, t timing) call.Migration {
	return call.Migration{From: site, LastAlive: d.alive, Stale: d.alive.Sub(complete) > freshTime,
		PassesFence: d.served.Sub(complete) > t.lapse()-2*pollInterval-t.inquiry()}
}
