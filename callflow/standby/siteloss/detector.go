package siteloss

import "time"

// Evidence is the result of one inquiry about a silent site.
type Evidence struct {
	Began, Ended time.Time
	// Alive is the latest sign of life that a node or the site's SIP address has given, or zero.
	Alive time.Time
	// Serving is set if one of its SIP addresses has answered.
	Serving bool
	// Heartbeats are those in the database, by node and by that node's clock. They are missing if it has not answered.
	Heartbeats map[string]time.Time
	// Isolated is set if none of the site's witnesses has answered, or this site has no quorum. The fault may then be here.
	Isolated bool
	// Superseded is set if another node has a newer copy.
	Superseded bool
}

// Detector decides whether a site is lost.
type Detector struct {
	alive      time.Time // the last sign of life
	served     time.Time // the last answer of its SIP addresses
	watching   time.Time // since when the inquiries have followed one another
	lastEnded  time.Time
	heartbeats map[string]time.Time
}

// Lost takes the next inquiry. Any sign of life vetoes, and a witness that does not answer abstains.
func (d *Detector) Lost(e Evidence, t Timing) bool {
	if e.Began.Sub(d.lastEnded) > SuspicionTime || e.Ended.Sub(e.Began) > t.Inquiry()+SuspicionTime { // a new silence, or a stall here
		d.watching, d.heartbeats = e.Ended.Add(-t.Inquiry()), map[string]time.Time{}
	}
	d.lastEnded = e.Ended
	if e.Serving {
		d.served = e.Ended
	}
	if e.Alive.After(d.alive) {
		d.alive = e.Alive
	}
	for node, beat := range e.Heartbeats {
		before, known := d.heartbeats[node]
		if known && beat.After(before) {
			d.alive = e.Ended
		}
		d.heartbeats[node] = beat
	}
	return !e.Isolated && e.Began.Sub(d.alive) >= t.Takeover() && e.Began.Sub(d.watching) >= t.Takeover()-2*SuspicionTime
}

// Due returns when the site is lost at the earliest.
func (d *Detector) Due(t Timing) time.Time { return d.alive.Add(t.Takeover()) }

// Loss describes the loss of a site. Its fields are as in call.Migration.
type Loss struct {
	LastAlive          time.Time
	Stale, PassesFence bool
}

// Loss describes the loss of a site whose copy was last complete at a time.
func (d *Detector) Loss(complete time.Time, t Timing) Loss {
	return Loss{LastAlive: d.alive, Stale: d.alive.Sub(complete) > freshTime,
		PassesFence: d.served.Sub(complete) > t.lapse()-2*PollInterval-t.Inquiry()}
}
