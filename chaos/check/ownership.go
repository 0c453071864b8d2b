package check

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// oneFocus: one (site, room, epoch) has at most one focus, and only once.
func (w *world) oneFocus() Verdict {
	v := Verdict{Name: Focus, Says: "An epoch of a room has one focus in a site, once", Of: "epochs"}
	type epoch struct {
		site, room, kind string
		number           uint64
	}
	first := map[epoch]tenure{}
	for _, t := range w.tenures {
		e := epoch{t.Site, t.Room, t.Kind, t.Epoch}
		other, seen := first[e]
		if !seen {
			first[e] = t
			continue
		}
		what := fmt.Sprintf("had two foci with epoch %d at site %s: %s from %s and %s from %s.", t.Epoch, t.Site, other.Node, clock(other.from), t.Node, clock(t.from))
		if other.Node == t.Node {
			what = fmt.Sprintf("had its epoch %d at %s opened twice: at %s, and at %s again.", t.Epoch, t.Node, clock(other.from), clock(t.from))
		}
		v.Broken = append(v.Broken, Violation{At: t.from, Until: later(t.to, t.from), Room: t.Room, Node: t.Node, What: "Room " + t.Room + " " + what})
	}
	v.Checked = len(first)
	return v
}

// handover is how long a conference may overlap its successor, because an unavailable focus must first learn of it.
const handover = 5 * time.Second

// oneMain checks that a room has at most one open main conference over all sites, and that epochs increase.
func (w *world) oneMain() Verdict {
	v := Verdict{Name: Main, Says: "A room has one open main conference, and an older epoch never comes back", Of: "main conferences"}
	last := map[string]tenure{}
	for _, t := range w.tenures {
		if t.Kind != "main" {
			continue
		}
		v.Checked++
		other, seen := last[t.Room]
		if both := other.alive.both(t.alive); seen && both.total() > handover {
			from, to := both[0].from, both[len(both)-1].to
			v.Broken = append(v.Broken, Violation{At: from, Until: to, Room: t.Room, Node: t.Node,
				What: fmt.Sprintf("Room %s had two main conferences for %s, from %s to %s: at %s (epoch %d) and at %s (epoch %d).",
					t.Room, took(both.total()), clock(from), clock(to), other.Node, other.Epoch, t.Node, t.Epoch)})
		}
		if seen && t.Epoch < other.Epoch {
			v.Broken = append(v.Broken, Violation{At: t.from, Until: t.to, Room: t.Room, Node: t.Node,
				What: fmt.Sprintf("Room %s got a main conference of an older epoch: epoch %d at %s at %s, after epoch %d at %s.",
					t.Room, t.Epoch, t.Node, clock(t.from), other.Epoch, other.Node)})
		}
		if !seen || t.to.After(other.to) {
			last[t.Room] = t
		}
	}
	return v
}

// localOnlyWhenCut: a local conference is begun only where the site could not reach the
// room's home, and its callers stay together.
func (w *world) localOnlyWhenCut() Verdict {
	v := Verdict{Name: Local, Says: "A local conference begins only where its site cannot reach the room's home, and its callers stay together", Of: "local conferences"}
	for _, t := range w.tenures {
		home := w.home[t.Room]
		if t.Kind != "local" || home == "" {
			continue
		}
		v.Checked++
		if w.apart(t.Site, home, t.from) || w.aloneForReason(t) || w.continues(t) {
			continue
		}
		v.Broken = append(v.Broken, Violation{At: t.from, Until: t.to, Room: t.Room, Node: t.Node,
			What: fmt.Sprintf("Room %s got a local conference at %s (%s, epoch %d) at %s, though %s. %s",
				t.Room, t.Site, t.Node, t.Epoch, clock(t.from), w.reached(t.Site, home), w.before(t.from))})
	}
	v.Broken = append(v.Broken, gather(w.merged())...)
	return v
}

// continues reports whether a local conference was handed over by another node of the site, as in a drain or an overload.
func (w *world) continues(t tenure) bool {
	return slices.ContainsFunc(w.tenures, func(u tenure) bool {
		return u.Kind == t.Kind && u.Room == t.Room && u.Site == t.Site && u.Epoch < t.Epoch && (u.End == "moved" || u.End == "drain") &&
			u.from.Before(t.from) && t.from.Before(u.to.Add(handover))
	})
}

// merged finds calls that moved from a local conference into the main one, although another node of the site could have hosted it.
func (w *world) merged() (all []callFailure) {
	known := map[string]tenure{}
	for _, t := range w.tenures {
		known[t.ID] = t
	}
	for _, c := range w.calls {
		if w.bridges[c.room] {
			continue // the room's policy
		}
		for i := range c.seats[:max(len(c.seats)-1, 0)] {
			from, to, at := known[c.seats[i].conference], known[c.seats[i+1].conference], c.seats[i+1].span
			if from.Kind == "local" && (from.End == "moved" || from.End == "drain") && to.Kind == "main" && w.hasOther(from, at.from) &&
				!w.displacedLately(c, at.from, known) {
				all = append(all, callFailure{at, wasMerged, c,
					fmt.Sprintf("was in the local conference at %s, and was taken into the main one at %s at %s", from.Node, to.Node, clock(at.from))})
			}
		}
	}
	return all
}

const (
	// shortCut is the longest cut after which callers return to the main conference, whatever their room's policy.
	shortCut = 30 * time.Second
	// returnWindow is how long after such a cut's beginning they may return, with a second attempt.
	returnWindow = 70 * time.Second
)

// displacedLately reports whether the local conference of a call has a caller who has lately been in the main one.
func (w *world) displacedLately(c *call, at time.Time, known map[string]tenure) bool {
	return slices.ContainsFunc(w.calls, func(other *call) bool {
		return other.room == c.room && other.site == c.site && slices.ContainsFunc(other.seats, func(s seat) bool {
			return known[s.conference].Kind == "main" && s.from.Before(at) && s.to.Before(at) && at.Sub(s.to) < returnWindow
		})
	})
}

// displacedBriefly reports whether a fault is a short cut that took a call out of its main conference. After other faults a node
// waits longer until it trusts a site.
func (w *world) displacedBriefly(c *call, f fault, known map[string]tenure) bool {
	first := !slices.ContainsFunc(w.faults, func(g fault) bool { return g.ID != f.ID && g.from.Before(f.to) })
	return first && f.Kind == "cut" && f.length().Round(time.Second) < shortCut && slices.ContainsFunc(c.seats, func(s seat) bool {
		return known[s.conference].Kind == "main" && s.from.Before(f.from) && s.to.After(f.from)
	})
}

// hasOther reports whether another node of a conference's site was healthy at a time.
func (w *world) hasOther(t tenure, at time.Time) bool {
	return slices.ContainsFunc(w.nodes[t.Site], func(n string) bool {
		return n != t.Node && !slices.ContainsFunc(w.faults, func(f fault) bool {
			return slices.Contains(f.nodes, n) && !at.Before(f.from) && at.Before(f.to.Add(settling))
		})
	})
}

// aloneForReason reports whether a node that assigned itself a conference may have lost contact with its site, even if only with the
// leader.
func (w *world) aloneForReason(t tenure) bool {
	return t.Epoch >= ownEpochs && w.broken(t.from, t.from.Add(time.Second), scope{nodes: w.nodes[t.Site]})
}

// goHome checks that callers of other sites join the main conference unless it was unreachable, and that a site is not trusted immediately
// after a partition.
func (w *world) goHome() Verdict {
	v := Verdict{Name: Home, Says: "Callers of other sites come into the room's home conference, as soon as it can be trusted", Of: "calls"}
	kinds := map[string]tenure{}
	for _, t := range w.tenures {
		kinds[t.ID] = t
	}
	var all []callFailure
	for _, c := range w.calls {
		home := w.home[c.room]
		if len(c.seats) == 0 || home == "" || c.site == home {
			continue
		}
		if s, f, late := w.keptApart(c, home, kinds); late {
			all = append(all, callFailure{s, "was kept apart", c, fmt.Sprintf(
				"was still in a local conference %s after %q was over, and was to return to the main one", took(s.to.Sub(f.to)), f.Text)})
		}
		first := c.seats[0]
		t, known := kinds[first.conference]
		if !known {
			continue
		}
		v.Checked++
		if t.Kind == "local" && !w.apart(c.site, home, first.from) {
			all = append(all, callFailure{first.span, "was kept away", c,
				fmt.Sprintf("got into the local conference at %s at %s, though %s", t.Node, clock(first.from), w.reached(c.site, home))})
		}
		if f, early := w.justBack(c, home, first.from); t.Kind == "main" && t.Site == home && early {
			all = append(all, callFailure{first.span, sentHomeEarly, c,
				fmt.Sprintf("was sent to %s at %s, which had been back for %s only after %q", t.Node, clock(first.from), took(first.from.Sub(f.to)), f.Text)})
		}
	}
	v.Broken = gather(all)
	return v
}

// keptApart finds a healed partition after which, with no other fault, a caller who should have returned stayed in a local conference too
// long.
func (w *world) keptApart(c *call, home string, kinds map[string]tenure) (s span, f fault, found bool) {
	for _, seat := range c.seats {
		if kinds[seat.conference].Kind != "local" {
			continue
		}
		for _, f := range w.faults {
			apart := span{later(f.to, seat.from), earlier(seat.to, w.until(c.Ended))}
			for _, g := range w.faults { // the next one may be a reason
				if g.from.After(f.from) && g.to.After(f.to) {
					apart.to = earlier(apart.to, g.from)
				}
			}
			if f.between(c.site, home) && apart.length() > w.budgets.Together && (w.bridges[c.room] || w.displacedBriefly(c, f, kinds)) {
				return apart, f, true
			}
		}
	}
	return s, f, false
}

const (
	// detectionTime is how long all nodes take to detect a partitioned site. minHoldDown is how long no new caller goes there afterwards:
	// 2 s from its first response, which may slightly precede the recorded repair.
	detectionTime = 15 * time.Second
	minHoldDown   = 1500 * time.Millisecond
)

// justBack finds a partition between a new caller's site and the room's home that has just healed.
func (w *world) justBack(c *call, home string, t time.Time) (f fault, found bool) {
	for _, f := range w.faults {
		whole := f.Kind == "cut" && !strings.Contains(f.Text, "only") && slices.Contains(f.links, link{c.site, home}) && slices.Contains(f.links, link{home, c.site})
		// Entering a code takes as long as the hold-down, so such a caller has mostly dialled before the repair. That counts only
		// without other faults: a node that has restarted meanwhile may have no verdict yet.
		isNew := !c.Dialed.Before(f.to) || len(w.faults) == 1 && c.Dialed.After(f.from.Add(detectionTime))
		if whole && f.length() >= detectionTime && isNew && t.Before(f.to.Add(minHoldDown)) {
			return f, true
		}
	}
	return f, false
}

func (w *world) reached(site, home string) string {
	if site == home {
		return "that is the room's home, and most of its nodes were there"
	}
	return "its home site " + home + " was there, and nothing between them was broken"
}

// before names the faults that may have been the cause.
func (w *world) before(t time.Time) string {
	var names []string
	for _, f := range w.faults {
		if !f.from.After(t) && t.Before(f.to.Add(w.budgets.Trust)) {
			names = append(names, fmt.Sprintf("%q from %s to %s", f.Text, clock(f.from), clock(f.to)))
		}
	}
	if names == nil {
		return "No fault was active."
	}
	return "Active faults: " + strings.Join(names, ", ") + "."
}

// orderly are the faults that are routine operations. A site of three nodes always keeps its quorum in them.
var orderly = []string{"drain", "upgrade"}

// apart reports whether a site may have considered another unreachable at a time, because of a link fault or too many faulty nodes at
// either. That verdict may outlast the fault, and lasts longer with each recurrence.
func (w *world) apart(site, home string, t time.Time) bool {
	trust := w.budgets.Trust
	for _, f := range w.faults {
		if !w.noticed(f) || slices.Contains(orderly, f.Kind) && len(w.nodes[site]) > 2 && len(w.nodes[home]) > 2 ||
			!f.between(site, home) && !w.breaksQuorum(f, site) && !w.breaksQuorum(f, home) {
			continue
		}
		if f.Kind == "flap" { // each cut counts as a failure
			trust = w.budgets.MostTrust
		}
		if !t.Before(f.from) && t.Before(f.to.Add(trust)) {
			return true
		}
		trust = min(2*trust, w.budgets.MostTrust)
	}
	return false
}

// breaksQuorum reports whether half or more of a site's nodes had any fault when this one began.
func (w *world) breaksQuorum(f fault, site string) bool {
	own := w.nodes[site]
	if !slices.ContainsFunc(f.nodes, func(n string) bool { return slices.Contains(own, n) }) {
		return false
	}
	ill := 0
	for _, n := range own {
		if slices.ContainsFunc(w.faults, func(g fault) bool {
			return slices.Contains(g.nodes, n) && !f.from.Before(g.from) && f.from.Before(g.to.Add(settling))
		}) {
			ill++
		}
	}
	return 2*ill >= len(own)
}
