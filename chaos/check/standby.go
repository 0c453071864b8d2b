package check

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/testenv/endpoint"
)

// This file is the manual's page on standby sites. Without one, nothing is promised to the calls of a lost site.

// siteFailover is how long the callers of a lost site may be without audio.
const siteFailover = 10 * time.Second

// copyingToStandby is how long after its answer a call may be unknown to the standby site.
const copyingToStandby = 500 * time.Millisecond

// handingBack is how long after a repair a site may be without its subscriptions. It includes the start of its nodes.
const handingBack = 15 * time.Second

// lostSite returns the site with a standby site whose nodes a fault has silenced all at once, or "".
func (w *world) lostSite(f fault) string {
	for site := range w.Standby {
		spared := slices.ContainsFunc(w.nodes[site], func(n string) bool { return !slices.Contains(f.nodes, n) })
		if !spared && f.isOneOf("kill", "power-cut", "freeze") {
			return site
		}
	}
	return ""
}

// takenOver reports whether the standby site must take a site over that is lost from a time on: no other fault of a node or a link is
// in the way.
func (w *world) takenOver(site string, from time.Time) bool {
	during, found := span{from.Add(-settling), from.Add(siteFailover)}, false
	for _, f := range w.faults {
		switch {
		case w.lostSite(f) == site && f.from.Equal(from):
			found = f.length() > siteFailover
		case w.noticed(f) && cross(f.span, during).length() > 0:
			return false
		}
	}
	return found
}

// unprotected is noQuorum without the times in which the standby site must have a call, if it reaches all of its endpoints.
func (w *world) unprotected(site string, migrates func(lost time.Time) bool) spans {
	return slices.DeleteFunc(w.noQuorum(site), func(lost span) bool { return w.takenOver(site, lost.from) && migrates(lost.from) })
}

// migrates reports whether a room's caller is one that the standby site knows and reaches.
func (c *call) migrates(lost time.Time) bool {
	return !endpoint.Kind(c.Endpoint).BehindNAT() && lost.Sub(c.joined.from) > copyingToStandby
}

// migrates does the same for the legs of a user's call. A phone whose connection is closed registers at the standby site.
func (s *story) migrates(legs []int, site string, lost time.Time) bool {
	changing := func(step history.Step) bool {
		return step.From.Before(lost.Add(siteFailover)) && step.To.After(lost.Add(-copyingToStandby))
	}
	crashed := s.anyDown(site, span{lost, lost.Add(time.Second)})
	return !slices.ContainsFunc(s.Steps, changing) && !slices.ContainsFunc(legs, func(leg int) bool {
		l := s.Legs[leg]
		kind := endpoint.Kind(s.Users.Endpoints[l.Party].Via)
		return s.hasNodeAt(l, site) && (kind == endpoint.NAT || kind.BehindNAT() && !crashed)
	})
}

func (s *story) hasNodeAt(l history.Leg, site string) bool {
	return slices.ContainsFunc(l.Nodes, func(n string) bool { return s.siteOf[n] == site })
}

// sitesOf returns the site of a leg's party, and any standby site at which the leg has been.
func (s *story) sitesOf(l history.Leg) []string {
	list := []string{s.siteOfParty(l.Party)}
	for site := range s.Standby {
		if site != list[0] && s.hasNodeAt(l, site) {
			list = append(list, site)
		}
	}
	return list
}

// refugeOf returns the standby site at which a party without a leg may be registered: its own site was lost earlier, and a phone
// behind a NAT keeps the flow that it has made then.
func (s *story) refugeOf(party string) []string {
	site, kind := s.siteOfParty(party), endpoint.Kind(s.Users.Endpoints[party].Via)
	hasLeg := slices.ContainsFunc(s.Legs, func(l history.Leg) bool { return l.Party == party && len(l.Nodes) > 0 })
	wasLost := slices.ContainsFunc(s.faults, func(f fault) bool { return s.lostSite(f) == site && f.from.Before(s.Steps[0].From) })
	if hasLeg || !wasLost || !kind.BehindNAT() {
		return nil
	}
	return []string{s.Standby[site]}
}

// savedByStandby returns the time in which a lamp must work although its site was lost. Another fault ends that if the subscription may
// still be at the standby site, where a phone behind a NAT may have registered.
func (d day) savedByStandby(l history.Lamp, lost span) spans {
	if !d.takenOver(d.siteOfParty(l.Phone), lost.from) {
		return nil
	}
	saved, kind := span{lost.from.Add(siteFailover), l.Until}, endpoint.Kind(d.Users.Endpoints[l.Phone].Via)
	for _, f := range d.faults {
		atStandby := kind.BehindNAT() || f.from.Before(lost.to.Add(handingBack))
		if d.noticed(f) && f.from.After(lost.from) && atStandby {
			saved.to = earlier(saved.to, f.from)
		}
	}
	return newSpans([]span{saved}, 0)
}

// servingSite returns the site that a lamp depends on at a time. A phone behind a NAT that has registered at the standby site is
// notified from there. All others must be back at their own.
func (d day) servingSite(l history.Lamp, at time.Time) string {
	home, last := d.siteOfParty(l.Phone), ""
	for _, show := range l.Shown {
		if !show.At.After(at) {
			last = d.siteOf[show.Node]
		}
	}
	if last != "" && last == d.Standby[home] && endpoint.Kind(d.Users.Endpoints[l.Phone].Via).BehindNAT() {
		return last
	}
	return home
}
