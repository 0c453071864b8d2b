package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// mishap is something that went wrong with a call. Those of one kind that happen at a node at
// the same time are told of as one.
type mishap struct {
	span
	kind string // such as "was not answered"
	call *call
	what string // with details
}

// callsGoOn: a call is answered, gets into its room, is always in one conference, and goes on
// until its caller hangs up.
func (w *world) callsGoOn() Verdict {
	v := Verdict{Name: Calls, Says: "Every call gets into its room in time and stays there until its caller hangs up", Of: "calls"}
	var all []mishap
	for _, c := range w.calls {
		v.Checked++
		for _, m := range []*mishap{w.notLetIn(c), w.thrownOut(c), w.nowhere(c), w.notLetGo(c)} {
			if m != nil {
				m.call = c
				all = append(all, *m)
			}
		}
	}
	v.Broken = gather(all)
	if w.Load != nil {
		v.Broken = append(v.Broken, w.unseatedLoadCalls()...)
	}
	return v
}

// keying is how long a caller needs for its access code.
const keying = 4 * time.Second

// notLetIn is about a call's way into its room.
func (w *world) notLetIn(c *call) *mishap {
	at := w.around(c, c.Dialed)
	gone := w.until(c.Ended)
	if c.Answered.IsZero() {
		by, _ := w.excuse(c.Dialed, at)
		if c.End == "refused" && !w.broken(c.Dialed, gone, at) {
			return &mishap{span{c.Dialed, gone}, "was refused", nil, fmt.Sprintf("was refused with %d %s", c.Status, c.Reason)}
		}
		if c.End != "refused" && gone.After(by.Add(w.budgets.Enter)) && !w.broken(c.Dialed, gone, at) {
			return &mishap{span{c.Dialed, gone}, "was not answered", nil, "was not answered for " + took(gone.Sub(c.Dialed))}
		}
		return nil
	}
	company := w.company(c)
	alone := company.IsZero()
	if alone && (w.OnlyHeard || c.hadSeat()) {
		return nil // nobody was there to be heard
	}
	if w.away[c.Node].within(span{c.Answered, c.Answered.Add(keying)}) > 0 {
		return nil // the next node asks for the access code again, and the callers of a run key it once
	}
	if home := w.home[c.room]; home != "" {
		at = at.and(scene{[]string{home}, w.nodes[home]})
	}
	began := later(w.arrived(c), company)
	by, kind := w.excuse(began, at)
	by = by.Add(w.budgets.Enter)
	if w.withoutDatabase(span{c.Dialed, by}) {
		by = by.Add(w.budgets.Unsure)
	}
	in := later(c.joined.from, began)
	late := c.joined.length() > 0 && in.After(by)
	never := c.joined.length() <= 0 && gone.After(by)
	if !late && !never || w.helpless(c).within(span{began, gone}) > 0 {
		return nil
	}
	bound := promised(kind, by.Sub(began))
	if late {
		return &mishap{span{began, in}, "came into its room too late", nil, fmt.Sprintf("heard its room only after %s; %s", took(in.Sub(began)), bound)}
	}
	if alone {
		return &mishap{span{began, gone}, "never got a seat", nil, fmt.Sprintf("was answered, and for %s was in no conference; %s", took(gone.Sub(began)), bound)}
	}
	return &mishap{span{began, gone}, "never came into its room", nil, fmt.Sprintf("was answered, and for %s did not hear its room; %s", took(gone.Sub(began)), bound)}
}

// arrived is when a call could have reached its node. While that is away, a telephone repeats its
// INVITE after pauses that double each time, so the next may come as long after as it has waited.
func (w *world) arrived(c *call) time.Time {
	for _, away := range w.away[c.Node] {
		if (spans{away}).has(c.Dialed) {
			return earlier(c.Answered, away.to.Add(away.to.Sub(c.Dialed)))
		}
	}
	return c.Dialed
}

// hadSeat says whether the database knows a conference in which the call was.
func (c *call) hadSeat() bool {
	return slices.ContainsFunc(c.stays, func(s history.Stay) bool { return len(s.Seats) > 0 })
}

// company is when, from a call's beginning on, somebody else was first in the conference that
// it came into. Of a call that never did, its room must have had a single one.
func (w *world) company(c *call) (first time.Time) {
	called := span{c.Dialed, w.until(c.Ended)}
	for _, other := range w.inRoom[c.room] {
		if other == c || !other.met || other.Role == history.Listener || w.justMissed(c, other) {
			continue
		}
		there := newSpans([]span{cross(other.joined, called)}, 0)
		if len(c.seats) > 0 && len(other.seats) > 0 {
			there = there.both(other.at(c.seats[0].conference))
		} else {
			there = there.both(w.single(c.room))
		}
		if len(there) > 0 && (first.IsZero() || there[0].from.Before(first)) {
			first = there[0].from
		}
	}
	return first
}

// justMissed says whether a call had its seat in time, and another one left before it could be heard.
func (w *world) justMissed(c, other *call) bool {
	return len(c.seats) > 0 && c.seats[0].from.Sub(c.Dialed) < w.budgets.Enter && other.joined.to.Before(c.seats[0].from.Add(time.Second))
}

// at are the times in which a call was in a conference.
func (c *call) at(conference string) spans {
	var all []span
	for _, s := range c.seats {
		if s.conference == conference {
			all = append(all, s.span)
		}
	}
	return newSpans(all, 0)
}

// broken says whether something at a place was, or had just been mended.
func (w *world) broken(from, to time.Time, at scene) bool {
	return slices.ContainsFunc(w.faults, func(f fault) bool {
		return w.noticed(f) && f.touches(at) && cross(span{f.from, f.to.Add(w.budgets.Return)}, span{from, to}).length() > 0
	})
}

// thrownOut is about a call that ended though its caller had not hung up.
func (w *world) thrownOut(c *call) *mishap {
	if c.joined.length() <= 0 || c.Ended.IsZero() || c.End == "hung up" {
		return nil
	}
	if w.helpless(c).within(span{c.Ended.Add(-time.Minute), c.Ended.Add(time.Second)}) > 0 || w.endedByModerator(c) || w.letGo(c) {
		return nil
	}
	what := fmt.Sprintf("was ended by the node at %s", clock(c.Ended))
	if c.End == "lost" {
		what = fmt.Sprintf("was lost: its node was silent, and the caller gave up at %s", clock(c.Ended))
	}
	if c.Reason != "" {
		what += " (" + c.Reason + ")"
	}
	return &mishap{span{c.Ended, c.Ended}, "was lost", nil, what}
}

// endedByModerator says whether the room's conference may have been ended by somebody who may.
func (w *world) endedByModerator(c *call) bool {
	return strings.Contains(c.Reason, "ended") && slices.ContainsFunc(w.inRoom[c.room], func(other *call) bool {
		return other != c && other.Role == history.Moderator && !other.Ended.IsZero() && !other.Ended.After(c.Ended)
	})
}

// unmoderated are the times in which a call was in its conference without a moderator, whom it
// needs.
func (w *world) unmoderated(c *call) spans {
	if w.grace[c.room] == 0 || c.Role == history.Moderator || len(c.seats) == 0 {
		return nil
	}
	without := spans{c.joined}
	for _, m := range w.inRoom[c.room] {
		if m.Role == history.Moderator {
			without = without.without(w.sameConference(c, m).both(spans{m.joined}))
		}
	}
	return without
}

// letGo says whether a call was ended because it had no moderator for as long as it may.
func (w *world) letGo(c *call) bool {
	without := w.unmoderated(c)
	return c.End == "released" && len(without) > 0 && without[len(without)-1].length() >= w.grace[c.room]-w.budgets.Record
}

// lastWords is how long a caller who is let go is told so. Nobody pays for it.
const lastWords = 5 * time.Second

// notLetGo is about a call that went on without a moderator.
func (w *world) notLetGo(c *call) *mishap {
	for _, s := range w.unmoderated(c) {
		by, _ := w.excuse(s.from, w.around(c, s.from))
		most := by.Sub(s.from) + max(w.grace[c.room], settling) + lastWords // its moderator may still come back
		if s.length() > most {
			return &mishap{s, "was not let go", nil, fmt.Sprintf("was in its conference without a moderator for %s, from %s on; %s are promised", took(s.length()), clock(s.from), took(most))}
		}
	}
	return nil
}

// astray is for how long a caller may be in no conference on its way from one to the next: as long as it takes to find out a site.
const astray = 15 * time.Second

// nowhere is about a caller who is in no conference, though its call goes on (invariant 4).
func (w *world) nowhere(c *call) *mishap {
	if len(c.seats) == 0 {
		return nil
	}
	var seats []span
	for _, s := range c.seats {
		seats = append(seats, s.span)
	}
	for _, s := range (spans{c.joined}).without(newSpans(seats, astray)).without(w.helpless(c)) {
		if s.length() > astray {
			return &mishap{s, "was in no conference", nil, fmt.Sprintf("was in no conference for %s, from %s on, though it had been let in", took(s.length()), clock(s.from))}
		}
	}
	return nil
}

// gather makes one violation of what happened to several calls of a node at the same time.
func gather(all []mishap) (broken []Violation) {
	slices.SortStableFunc(all, func(a, b mishap) int {
		return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.call.Node, b.call.Node), a.from.Compare(b.from))
	})
	for i := 0; i < len(all); {
		first, n := all[i], i+1
		v := Violation{At: first.from, Until: first.to, Room: first.call.room, Node: first.call.Node, Calls: []int{first.call.ID}}
		v.What = fmt.Sprintf("Room %s: %s %s.", v.Room, first.call.name(), first.what)
		for n < len(all) && all[n].kind == first.kind && all[n].call.Node == v.Node && all[n].from.Sub(v.Until) < settling {
			v.Until = later(v.Until, all[n].to)
			v.Calls = append(v.Calls, all[n].call.ID)
			n++
		}
		if more := len(v.Calls) - 1; more > 0 {
			v.What += fmt.Sprintf(" The same happened to %s of %s until %s.", several(more, "other call"), v.Node, clock(v.Until))
		}
		broken = append(broken, v)
		i = n
	}
	return broken
}
