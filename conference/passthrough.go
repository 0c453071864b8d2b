package conference

import (
	"cmp"
	"slices"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/media/session"
)

// setRoutes decides which packets the parties of a bridge get from each other untouched. It reports whether a party's audio goes to another
// node that way. The branch's lock is held.
func setRoutes(b *Branch) (exports bool) {
	if !b.policy.TwoParty {
		return false
	}
	for _, c := range b.callers {
		if c.port.Media() != nil {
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
		peer = cmp.Or(peer, v.parties.Other(c.id))
		own = cmp.Or(own, v.parties.Other(peer.Participant))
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
	focusListens := !v.unwatched && v.focus != here && v.heard > 0
	if b.callers[peer.Participant] == nil {
		line := b.lineOf(peer.Participant)
		if line == nil || c.speaker == nil {
			return route
		}
		route.Link = link.Passthrough{Speaker: c.speaker, To: line}
		focusListens = focusListens && line.Node() != linkName(v.focus)
	}
	route.Events = peer.Leg.Events
	if !v.roster.Recording().On() && !focusListens { // only a mixer keeps tones, which may be a PIN, out of a recording
		route.Format = peer.Leg.Audio
	}
	return route
}
