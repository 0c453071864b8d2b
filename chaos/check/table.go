package check

import (
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/testenv/endpoint"
)

// This file is the manual's page on outages, applied to the users' calls: when a call may end, when it may be without audio for longer
// than a failover takes, and when a step may fail.

const (
	// shortFault is the longest stall or partition that every call survives.
	shortFault = 30 * time.Second
	// briefStall is the longest stall that a ringing call survives. A node keeps its service addresses for less.
	briefStall, addressStall = 4 * time.Second, 2500 * time.Millisecond
	// restart is how long a node needs from its start until it has its calls again.
	restart = 10 * time.Second
)

var (
	// crashing faults end a node's process abruptly. A read-only disk is repaired by one.
	crashing = []string{"kill", "power-cut"}
	stopping = []string{"stop", "upgrade"}
)

func (f fault) isOneOf(kinds ...string) bool { return slices.Contains(kinds, f.Kind) }

// down is when a fault's nodes have no process, or may have none.
func (f fault) down() (s span, is bool) {
	if f.Kind == "disk" && strings.Contains(f.Text, "read-only") {
		return span{f.to.Add(-time.Second), f.to}, true
	}
	return f.span, f.isOneOf(crashing...) || f.isOneOf(stopping...)
}

// isBrief reports whether a fault is a stall that ringing calls survive.
func (w *world) isBrief(f fault) bool {
	longest := briefStall
	if w.ServiceAddresses {
		longest = addressStall
	}
	return f.Kind == "freeze" && f.length().Truncate(100*time.Millisecond) <= longest
}

// hits reports whether a fault is done to one of some nodes, or to their links within their site.
func (f fault) hits(nodes []string) bool {
	return slices.ContainsFunc(nodes, func(n string) bool { return slices.Contains(f.nodes, n) || f.parts(n) })
}

// partitions reports whether a fault stops the audio between two of some sites.
func (f fault) partitions(sites ...string) bool {
	if _, class, only := strings.Cut(f.Text, ", only "); !f.isOneOf("cut", "flap") || only && !strings.HasPrefix(class, "rtp") {
		return false
	}
	return f.betweenAny(sites...)
}

func (f fault) betweenAny(sites ...string) bool {
	return slices.ContainsFunc(sites, func(a string) bool {
		return slices.ContainsFunc(sites, func(b string) bool { return f.between(a, b) })
	})
}

// exposure is the allowed effect of the faults on a call.
type exposure struct {
	// interrupted are the times in which it may have no audio.
	interrupted spans
	// doomed is the time from which the call may end; zero: never.
	doomed time.Time
}

func (e *exposure) interrupt(from, to time.Time) { e.interrupted = e.interrupted.or(spans{{from, to}}) }

func (e *exposure) doom(from, forever time.Time) {
	e.interrupt(from, forever)
	if e.doomed.IsZero() || from.Before(e.doomed) {
		e.doomed = from
	}
}

func (e exposure) mayEnd(at time.Time) bool { return !e.doomed.IsZero() && !at.Before(e.doomed) }

// exposure applies the table to a call between some legs.
func (s *story) exposure(legs ...int) (e exposure) {
	began, forever := s.Steps[0].From, s.over().Add(time.Hour)
	var sites []string
	for _, leg := range legs {
		sites = append(sites, s.sitesOf(s.Legs[leg])...)
		if !s.Users.Endpoints[s.Legs[leg].Party].IsUser() { // a gateway's audio may cross the WAN to reach its own leg
			sites = append(sites, s.hostsOf(s.Legs[leg])...)
		}
	}
	if s.hasSeveralCustomers() { // the caller's half of such a call stays at its node after a transfer
		sites = s.at.sites
	}
	apart := slices.ContainsFunc(sites, func(site string) bool { return site != sites[0] })
	for _, f := range s.faults {
		if !s.noticed(f) || f.from.After(s.over()) || f.to.Add(restart).Before(began) {
			continue
		}
		// The call's focus may be at the site of any party, also of one who has left.
		if apart && f.partitions(s.at.sites...) {
			e.interrupt(f.from, f.to)
			if f.Kind == "cut" && f.length() > shortFault {
				e.doom(f.from, forever)
			}
		}
		for _, leg := range legs {
			s.exposeLeg(&e, f, leg, forever)
		}
	}
	for _, site := range s.at.sites {
		for _, lost := range s.unprotected(site, func(lost time.Time) bool { return s.migrates(legs, site, lost) }) {
			switch {
			case lost.from.After(s.over()) || lost.to.Add(restart).Before(began):
			case lost.length() <= shortFault && !s.anyDown(site, lost):
				e.interrupt(lost.from, lost.to)
			default:
				e.doom(lost.from, forever)
			}
		}
	}
	return e
}

const (
	// mergeDelay is how long a site must answer before local conferences merge, after a single partition.
	mergeDelay = 2 * time.Second
	// relapseTime is the least time in which the probes can lose a site and find it again.
	relapseTime = 5 * time.Second
)

// damped returns the times in which flap damping may keep a room's callers at some sites apart. Each repeated partition doubles the delay
// of the merge, up to the hold-down.
func (w *world) damped(sites []string) (times spans) {
	var delay, hold time.Duration
	var repaired time.Time
	for _, f := range w.faults {
		if !f.partitions(sites...) {
			continue
		}
		if f.from.Sub(repaired) > w.budgets.MostTrust {
			delay, hold = mergeDelay, w.budgets.Trust
		} else {
			delay, hold = 2*delay, min(2*hold, w.budgets.MostTrust)
		}
		for left := f.length(); f.Kind == "flap" && left > relapseTime && delay < hold; left -= relapseTime {
			delay *= 2
		}
		if delay, repaired = min(delay, hold), f.to; delay > mergeDelay {
			times = times.or(spans{{f.to, f.to.Add(delay + w.budgets.Together)}})
		}
	}
	return times
}

func (s *story) hasSeveralCustomers() bool {
	customers := map[string]bool{}
	for _, party := range s.parties() {
		if e := s.Users.Endpoints[party]; e.IsUser() {
			customers[e.Customer] = true
		}
	}
	return len(customers) > 1
}

func (w *world) anyDown(site string, during span) bool {
	return slices.ContainsFunc(w.faults, func(f fault) bool {
		down, is := f.down()
		return is && f.hits(w.nodes[site]) && cross(down, during).length() > 0
	})
}

// exposeLeg is the table of endpoints: only its own node reaches one behind a NAT, unless it registers again or has a service address.
func (s *story) exposeLeg(e *exposure, f fault, leg int, forever time.Time) {
	l := s.Legs[leg]
	down, isDown := f.down()
	if f.isOneOf(silencing...) && !s.isBrief(f) && f.hits(l.Nodes) && f.from.Sub(l.Answered).Abs() < copying {
		e.doom(f.from, forever) // only its own node knew of the call
	}
	kind := endpoint.Kind(s.Users.Endpoints[l.Party].Via)
	floats := kind == endpoint.NAT && s.ServiceAddresses
	if !kind.BehindNAT() || floats || !f.hits(l.Nodes) || !l.Answered.IsZero() && l.Answered.After(f.to) {
		return
	}
	renamed := s.renameOf(l.Party) // and its phone has outdated credentials
	registers := kind != endpoint.NAT && (renamed < 0 || s.Steps[renamed].From.After(f.to))
	switch {
	case f.isOneOf("freeze", "part", "starve", "expire"):
		e.interrupt(f.from, f.to)
		if f.length() > shortFault {
			e.doom(f.from, forever)
		}
	case !isDown || registers:
	case kind == endpoint.NAT && !f.isOneOf(stopping...) && down.length()+restart <= shortFault:
		e.interrupt(down.from, down.to.Add(restart))
	default:
		e.doom(down.from, forever)
	}
}

// renameOf returns the step that has renamed a party, or -1.
func (s *story) renameOf(party string) int {
	return slices.IndexFunc(s.Steps, func(step history.Step) bool { return step.Verb == model.Renames && step.Target == party })
}

// hindered reports whether a fault explains that a step has failed or was late, or that a phone has stopped ringing. Ringing calls
// and requests in flight do not fail over, and each side of a partition serves its own callers.
func (s *story) hindered(during span) bool { return s.hinderedBy(s.faults, during) }

// hinderedForLong is hindered without the brief stalls, which neither end a ringing call nor lose a hang-up.
func (s *story) hinderedForLong(during span) bool {
	return s.hinderedBy(slices.DeleteFunc(slices.Clone(s.faults), s.isBrief), during)
}

func (s *story) hinderedBy(faults []fault, during span) bool {
	overlaps := func(from, to time.Time) bool { return !from.After(during.to) && to.After(during.from) }
	for _, f := range faults {
		if !s.noticed(f) || !f.touches(s.at) {
			continue
		}
		down, isDown := f.down()
		switch {
		case len(f.links) > 0:
			if overlaps(f.from, f.to.Add(max(f.budget, s.budgets.Stale))) {
				return true
			}
		case s.isRegisteredAt(f):
			if overlaps(f.from, f.to.Add(s.budgets.Return)) {
				return true
			}
		case f.isOneOf(crashing...): // a node that starts takes no calls yet
			if overlaps(f.from, f.from.Add(f.budget+s.budgets.Record)) || overlaps(f.to, f.to.Add(restart)) {
				return true
			}
		case f.Kind != "drain" || len(f.nodes) == len(s.nodes[s.siteOf[f.nodes[0]]]): // a drained site takes no calls
			if overlaps(f.from, f.to.Add(f.budget)) || isDown && overlaps(down.to, down.to.Add(restart)) {
				return true
			}
		}
	}
	return slices.ContainsFunc(s.at.sites, func(site string) bool {
		return slices.ContainsFunc(s.noQuorum(site), func(lost span) bool { return overlaps(lost.from, lost.to.Add(s.budgets.Return)) })
	})
}

// isRegisteredAt reports whether a party behind a NAT may have depended on a node that a fault has silenced. It gets calls again when
// it has registered again.
func (s *story) isRegisteredAt(f fault) bool {
	return f.Kind != "drain" && slices.ContainsFunc(s.parties(), func(party string) bool {
		return s.Users.Endpoints[party].Via == string(endpoint.NAT) && f.hits(s.nodes[s.siteOfParty(party)])
	})
}
