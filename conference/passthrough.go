package conference

import (
	"cmp"
	"slices"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/media/session"
)

// setRoutes decides which packets two parties get from each other untouched. It reports whether a party's audio goes to another node that
// way. The branch's lock is held.
func (b *Branch) setRoutes() (exports bool) {
	if !b.policy.PairsMedia() {
		return false
	}
	for _, c := range b.callers {
		switch {
		case c.port.Media() == nil:
		case !b.policy.TwoParty && (partnerOf(c).Participant == "" || len(b.formerIDs) > 0): // packets must not change their name
			c.port.SetRoute(nil)
		default:
			route := routeOf(c)
			c.port.SetRoute(&route)
			exports = exports || route.Link != nil && route.Format != ""
		}
	}
	return exports
}

func routeOf(c *Caller) (route session.Route) {
	b, here := c.branch, c.branch.host.config.Place
	var own, peer roster.Party
	for _, v := range slices.Backward(b.views) { // in a move, the next conference has yet to get both
		both := cmp.Or(v.parties, v.partners).Get()
		peer = cmp.Or(peer, both.Other(c.id))
		own = cmp.Or(own, both.Other(peer.Participant))
	}
	v := b.last()
	for _, m := range v.roster.Members() {
		if m.ID != c.id && m.ID != peer.Participant {
			return route
		}
	}
	if own.Leg.Audio == "" || peer.Leg.Audio == "" {
		return route
	}
	recorded := v.roster.Recording().On()
	focusListens := v.focus != here && (recorded || !v.unwatched && v.heard > 0)
	if b.callers[peer.Participant] == nil {
		line := b.lineOf(peer.Participant)
		if line == nil || c.speaker == nil {
			return route
		}
		to := link.Passthrough{Speaker: c.speaker, To: line}
		if focusListens = focusListens && line.Node() != linkName(v.focus); focusListens {
			to.Monitor = b.lineTo(v.focus)
		}
		route.Link = to
	}
	route.Format, route.Monitored = peer.Leg.Audio, recorded || focusListens
	route.Events, route.Tones = peer.Leg.Events, !peer.Leg.Events
	return route
}

// partners returns the participants of an ad-hoc conference while it is like a call of two, as after a third party has left. They learn
// nothing of each other but their media. The lock is held.
func (c *Conference) partners() (both roster.Parties) {
	if !c.policy.FromCall || c.roster.Len() != len(both) {
		return both
	}
	for i, m := range c.roster.Members() {
		s := c.seats[m.ID]
		// An application has no leg, and a node of 0.2.0 reports none.
		if s == nil || s.leg.Get().Audio == "" || !talksToOne(c.roster, m.ID) {
			return roster.Parties{}
		}
		leg := s.leg.Get()
		both[i] = roster.Party{Participant: m.ID, Node: s.ingress, Leg: roster.Leg{Audio: leg.Audio, Events: leg.Events, Media: leg.Media}}
	}
	return both
}

// partnerOf returns the other one of Conference.partners, and the zero value for a caller who is alone. One who has no partner among
// several others gets a party without an id, whose media is mixed. The branch's lock is held.
func partnerOf(c *Caller) roster.Party {
	for _, v := range slices.Backward(c.branch.views) {
		if v.roster.Len() > 1 { // in a move, the next conference has yet to get both
			return cmp.Or(v.partners.Get().Other(c.id), roster.Party{Leg: roster.Leg{Media: roster.Media{Mixed: true}}})
		}
	}
	return roster.Party{}
}
