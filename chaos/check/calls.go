package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// callFailure is a failure of one call. Simultaneous ones of the same kind and node are reported as one.
type callFailure struct {
	span
	kind string // such as "was not answered"
	call *call
	what string // with details
}

// These kinds of failure are wrong decisions, which no delay explains.
const wasMerged, sentHomeEarly = "was merged", "was sent home too early"

// callsContinue checks that a call is answered, joins its room, is always in one conference, and lasts until its caller hangs up.
func (w *world) callsContinue() Verdict {
	v := Verdict{Name: Calls, Says: "Every call gets into its room in time and stays there until its caller hangs up", Of: "calls"}
	var all []callFailure
	for _, c := range w.calls {
		v.Checked++
		for _, m := range []*callFailure{w.joinFailure(c), w.unexpectedEnd(c), w.unseatedTooLong(c), w.outlastedGrace(c)} {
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

// codeEntryTime is how long a caller takes to enter its access code.
const codeEntryTime = 4 * time.Second

// joinFailure checks that a call got into its room.
func (w *world) joinFailure(c *call) *callFailure {
	at := w.around(c, c.Dialed)
	gone := w.until(c.Ended)
	if c.Answered.IsZero() {
		by, _ := w.excuse(c.Dialed, at)
		if c.End == "refused" && !w.broken(c.Dialed, gone, at) {
			return &callFailure{span{c.Dialed, gone}, "was refused", nil, fmt.Sprintf("was refused with %d %s", c.Status, c.Reason)}
		}
		if c.End != "refused" && gone.After(by.Add(w.budgets.Enter)) && !w.broken(c.Dialed, gone, at) {
			return &callFailure{span{c.Dialed, gone}, "was not answered", nil, "was not answered for " + took(gone.Sub(c.Dialed))}
		}
		return nil
	}
	company := w.firstPeerTime(c)
	alone := company.IsZero()
	if alone && (w.OnlyHeard || c.hadSeat()) {
		return nil // nobody was there to be heard
	}
	if w.unavailable[c.Node].within(span{c.Answered, c.Answered.Add(codeEntryTime)}) > 0 {
		return nil // the next node asks for the access code again, but our callers enter it only once
	}
	if home := w.home[c.room]; home != "" {
		at = at.and(scope{[]string{home}, w.nodes[home]})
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
	if !late && !never || w.unrecoverable(c).within(span{began, gone}) > 0 {
		return nil
	}
	bound := promised(kind, by.Sub(began))
	if late {
		return &callFailure{span{began, in}, "came into its room too late", nil,
			fmt.Sprintf("heard its room only after %s; %s", took(in.Sub(began)), bound)}
	}
	if alone {
		return &callFailure{span{began, gone}, "never got a seat", nil,
			fmt.Sprintf("was answered, and for %s was in no conference; %s", took(gone.Sub(began)), bound)}
	}
	return &callFailure{span{began, gone}, "never came into its room", nil,
		fmt.Sprintf("was answered, and for %s did not hear its room; %s", took(gone.Sub(began)), bound)}
}

// arrived returns when a call could have reached its node. While that is unavailable, a phone retransmits its INVITE at doubling
// intervals, which may double the wait.
func (w *world) arrived(c *call) time.Time {
	for _, away := range w.unavailable[c.Node] {
		if (spans{away}).has(c.Dialed) {
			return earlier(c.Answered, away.to.Add(away.to.Sub(c.Dialed)))
		}
	}
	return c.Dialed
}

// hadSeat reports whether the database has the call in any conference.
func (c *call) hadSeat() bool {
	return slices.ContainsFunc(c.stays, func(s history.Stay) bool { return len(s.Seats) > 0 })
}

// firstPeerTime returns when, since a call's start, another caller was first in the conference that it joined. If it never joined, its
// room must have had a single conference.
func (w *world) firstPeerTime(c *call) (first time.Time) {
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

// justMissed reports whether a call had its seat in time, but the other left before it could be heard.
func (w *world) justMissed(c, other *call) bool {
	return len(c.seats) > 0 && c.seats[0].from.Sub(c.Dialed) < w.budgets.Enter && other.joined.to.Before(c.seats[0].from.Add(time.Second))
}

// at returns the periods in which a call was in a conference.
func (c *call) at(conference string) spans {
	var all []span
	for _, s := range c.seats {
		if s.conference == conference {
			all = append(all, s.span)
		}
	}
	return newSpans(all, 0)
}

// broken reports whether a fault in the scope was active or had just ended.
func (w *world) broken(from, to time.Time, at scope) bool {
	return slices.ContainsFunc(w.faults, func(f fault) bool {
		return w.noticed(f) && f.touches(at) && cross(span{f.from, f.to.Add(w.budgets.Return)}, span{from, to}).length() > 0
	})
}

// unexpectedEnd detects a call that ended although its caller had not hung up.
func (w *world) unexpectedEnd(c *call) *callFailure {
	if c.joined.length() <= 0 || c.Ended.IsZero() || c.End == "hung up" {
		return nil
	}
	if w.unrecoverable(c).within(span{c.Ended.Add(-time.Minute), c.Ended.Add(time.Second)}) > 0 || w.endedByModerator(c) ||
		w.endedUnmoderated(c) {
		return nil
	}
	what := fmt.Sprintf("was ended by the node at %s", clock(c.Ended))
	if c.End == "lost" {
		what = fmt.Sprintf("was lost: its node was silent, and the caller gave up at %s", clock(c.Ended))
	}
	if c.Reason != "" {
		what += " (" + c.Reason + ")"
	}
	return &callFailure{span{c.Ended, c.Ended}, "was lost", nil, what}
}

// endedByModerator reports whether a moderator may have ended the room's conference.
func (w *world) endedByModerator(c *call) bool {
	return strings.Contains(c.Reason, "ended") && slices.ContainsFunc(w.inRoom[c.room], func(other *call) bool {
		return other != c && other.Role == history.Moderator && !other.Ended.IsZero() && !other.Ended.After(c.Ended)
	})
}

// unmoderated returns the periods in which a call's conference lacked a required moderator.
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

// endedUnmoderated reports whether a call was ended because its grace time without a moderator expired.
func (w *world) endedUnmoderated(c *call) bool {
	without := w.unmoderated(c)
	return c.End == "released" && len(without) > 0 && without[len(without)-1].length() >= w.grace[c.room]-w.budgets.Record
}

// goodbyeTime is the length of the announcement before such a call ends. It is not charged.
const goodbyeTime = 5 * time.Second

// outlastedGrace detects a call that continued without a moderator.
func (w *world) outlastedGrace(c *call) *callFailure {
	for _, s := range w.unmoderated(c) {
		by, _ := w.excuse(s.from, w.around(c, s.from))
		most := by.Sub(s.from) + max(w.grace[c.room], settling) + goodbyeTime // its moderator may still come back
		if s.length() > most {
			return &callFailure{s, "was not let go", nil,
				fmt.Sprintf("was in its conference without a moderator for %s, from %s on; %s are promised",
					took(s.length()), clock(s.from), took(most))}
		}
	}
	return nil
}

// maxUnseated is how long a caller may be between two conferences: the time to detect an unreachable site.
const maxUnseated = 15 * time.Second

// lostWhileAdmitted reports whether a call's only seat is one that its node made as it stalled. The next node knows nothing of that, and
// asks for the access code again.
func (w *world) lostWhileAdmitted(c *call) bool {
	return len(c.seats) == 1 && !c.met && w.unavailable[c.Node].within(span{c.Answered, c.seats[0].from.Add(copying)}) > 0
}

// unseatedTooLong detects a live call that is in no conference (invariant 4).
func (w *world) unseatedTooLong(c *call) *callFailure {
	if len(c.seats) == 0 || w.lostWhileAdmitted(c) {
		return nil
	}
	var seats []span
	for _, s := range c.seats {
		seats = append(seats, s.span)
	}
	for _, s := range (spans{c.joined}).without(newSpans(seats, maxUnseated)).without(w.unrecoverable(c)) {
		if s.length() > maxUnseated {
			return &callFailure{s, "was in no conference", nil,
				fmt.Sprintf("was in no conference for %s, from %s on, though it had been let in", took(s.length()), clock(s.from))}
		}
	}
	return nil
}

// gather merges simultaneous failures of a node's calls into one violation.
func gather(all []callFailure) (broken []Violation) {
	slices.SortStableFunc(all, func(a, b callFailure) int {
		return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.call.Node, b.call.Node), a.from.Compare(b.from))
	})
	for i := 0; i < len(all); {
		first, n := all[i], i+1
		v := Violation{At: first.from, Until: first.to, Room: first.call.room, Node: first.call.Node, Calls: []int{first.call.ID}}
		v.What = fmt.Sprintf("Room %s: %s %s.", v.Room, first.call.name(), first.what)
		v.untimed = first.kind == wasMerged || first.kind == sentHomeEarly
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
