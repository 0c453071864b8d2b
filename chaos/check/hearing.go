package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// silence checks that every caller in a room always receives audio.
func (w *world) silence(h heard) Verdict {
	return Verdict{Name: Silence, Says: "No call is silent for longer than is promised", Checked: h.calls, Of: "calls", Broken: h.tooLong(anyAudio)}
}

// oneWay checks that there is no one-way audio.
func (w *world) oneWay(h heard) Verdict {
	return Verdict{Name: OneWay, Says: "No call goes one way for longer than is promised", Checked: h.pairs, Of: "pairs of callers", Broken: h.tooLong(theOther)}
}

// gaps checks that callers of one conference hear each other again in time.
func (w *world) gaps(h heard) Verdict {
	return Verdict{Name: Gaps, Says: "Callers of a conference lose each other for no longer than is promised", Checked: h.pairs, Of: "pairs of callers", Broken: h.tooLong(eachOther)}
}

// tooLong merges simultaneous lapses of the same kind, room and sites into one violation, so that one fault does not fill a page.
func (h heard) tooLong(of lack) (broken []Violation) {
	type place struct{ room, sites string }
	groups := map[place][]lapse{}
	for _, l := range h.lapses {
		if l.lack == of && l.tooLong() {
			p := place{l.who.room, l.sites()}
			groups[p] = append(groups[p], l)
		}
	}
	for _, all := range groups {
		slices.SortFunc(all, func(a, b lapse) int { return a.from.Compare(b.from) })
		for len(all) > 0 {
			n, until := 1, all[0].to
			for n < len(all) && all[n].from.Before(until) {
				until = later(until, all[n].to)
				n++
			}
			broken = append(broken, mergeLapses(all[:n], until))
			all = all[n:]
		}
	}
	return broken
}

// mergeLapses makes one violation of related lapses.
func mergeLapses(all []lapse, until time.Time) Violation {
	worst := slices.MaxFunc(all, func(a, b lapse) int { return cmp.Compare(a.lasted-a.budget, b.lasted-b.budget) })
	v := Violation{At: all[0].from, Until: until, Room: worst.who.room, Node: worst.who.Node}
	callers := map[int]bool{}
	for _, l := range slices.Concat([]lapse{worst}, all) {
		callers[l.who.ID] = true
		for _, c := range []*call{l.who, l.whom} {
			if c != nil && !slices.Contains(v.Calls, c.ID) {
				v.Calls = append(v.Calls, c.ID)
			}
		}
	}
	v.What = fmt.Sprintf("Room %s: %s for %s, from %s to %s. %s.", v.Room, worst.what(), took(worst.lasted), clock(worst.from), clock(worst.to), promised(worst.after, worst.budget))
	if more := len(callers) - 1; more > 0 {
		v.What += fmt.Sprintf(" The same happened to %s until %s.", several(more, "other caller"), clock(until))
	}
	return v
}

// what describes the caller and the missing audio.
func (l lapse) what() string {
	switch {
	case l.lack == anyAudio:
		return l.who.name() + " got no audio at all"
	case l.whom == nil:
		return l.who.name() + " heard nobody of its conference"
	case l.lack == theOther:
		return fmt.Sprintf("%s did not hear %s, who heard it,", l.who.name(), l.whom.name())
	}
	return fmt.Sprintf("%s did not hear %s", l.who.name(), l.whom.name())
}

// sites names both callers' sites, in the same way for either direction.
func (l lapse) sites() string {
	if l.whom == nil {
		return l.who.site
	}
	both := []string{l.who.site, l.whom.site}
	if l.lack == eachOther {
		slices.Sort(both)
	}
	return strings.Join(both, " ")
}
