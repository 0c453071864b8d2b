package check

import (
	"maps"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// lack is the kind of audio that a caller misses in a lapse.
type lack int

const (
	anyAudio  lack = iota // no packet came
	theOther              // it is heard by the other, and does not hear it
	eachOther             // neither hears the other
)

// lapse is a period in which a caller missed audio that it should have heard.
type lapse struct {
	span
	lack   lack
	who    *call
	whom   *call  // nil: anybody
	after  string // kind of the fault that excuses it for a time; empty: none
	budget time.Duration
	lasted time.Duration // without the time in which nobody could have heard
}

func (l lapse) tooLong() bool { return l.lasted > l.budget }

const (
	// entering is how long a new participant may be inaudible.
	entering = 2 * time.Second
	// moving is how long callers may be between two conferences, and still count as together.
	moving = 30 * time.Second
)

// heard is the result of comparing callers' actual and expected audio.
type heard struct {
	lapses       []lapse
	forgiven     []lapse       // while no guarantee applied
	calls, pairs int           // that were looked at
	there        time.Duration // of all pairs, by the callers' own records
	missed       []string      // rooms whose callers were there, and were hardly compared
}

// listen finds all lapses, long and short.
func (w *world) listen() (h heard) {
	rooms := map[string][]*call{}
	for _, c := range w.calls {
		if c.joined.length() > 0 {
			h.calls++
			rooms[c.room] = append(rooms[c.room], c)
			c.unrecoverable = w.unrecoverable(c)
			h.lapses = append(h.lapses, w.silences(c)...)
			for _, s := range c.silent.both(spans{c.joined}).both(c.unrecoverable) {
				h.forgiven = append(h.forgiven, lapse{span: s, lack: anyAudio, who: c, lasted: s.length(), budget: s.length()})
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(rooms)) {
		w.compare(name, rooms[name], &h)
	}
	return h
}

// compare looks for the times in which callers of a room did not hear one another.
func (w *world) compare(name string, room []*call, h *heard) {
	crowd := mostAtOnce(room) > w.budgets.Crowd
	var there, compared, unknown time.Duration
	for _, who := range room {
		var any, anybody spans
		for _, whom := range room {
			if who == whom || whom.Role == history.Listener {
				continue
			}
			atOnce := inAtOnce(who, whom).without(whom.unrecoverable)
			should := w.sameConference(who, whom).both(atOnce)
			there += atOnce.without(who.unrecoverable).total()
			compared += should.total()
			if len(who.seats) == 0 || len(whom.seats) == 0 {
				unknown += atOnce.total() - should.total()
			}
			if len(should) == 0 {
				continue
			}
			if crowd {
				any, anybody = any.or(should), anybody.or(who.hears[whom.ID])
				continue
			}
			h.pairs++
			h.lapses = append(h.lapses, w.deaf(who, whom, should.without(who.hears[whom.ID]))...)
		}
		if crowd && len(any) > 0 {
			h.pairs++
			h.lapses = append(h.lapses, w.deaf(who, nil, any.without(anybody))...)
		}
	}
	h.there += there
	if there > noticeable && (compared == 0 || 2*unknown > there) {
		h.missed = append(h.missed, name)
	}
}

// silences are the times in which no audio came to a caller at all.
func (w *world) silences(c *call) (lapses []lapse) {
	for _, s := range c.silent.both(spans{c.joined}).without(c.unrecoverable).without(c.paused.deaf) {
		l := w.judge(lapse{span: s, lack: anyAudio, who: c})
		if l.tooLong() {
			c.silenced = append(c.silenced, s)
		}
		lapses = append(lapses, l)
	}
	return lapses
}

// deaf returns the lapses in which one caller did not hear another. Periods in which either had no audio at all are already reported.
func (w *world) deaf(who, whom *call, missed spans) (lapses []lapse) {
	for _, m := range missed.without(who.unrecoverable) {
		if who.silenced.within(m) > 0 || whom != nil && whom.silenced.within(m) > 0 {
			continue
		}
		l := lapse{span: m, lack: eachOther, who: who, whom: whom}
		if whom != nil && who.Role != history.Listener && whom.hears[who.ID].within(m) > m.length()/2 {
			l.lack = theOther
		}
		lapses = append(lapses, w.judge(l))
	}
	return lapses
}

// judge fills in a lapse's budget, excusing fault and length.
func (w *world) judge(l lapse) lapse {
	at := w.around(l.who, l.from)
	if l.whom != nil {
		at = at.and(w.around(l.whom, l.from))
		// A fault of the focus is an excuse only for a newcomer, whom the focus must announce.
		if home := w.home[l.who.room]; !l.from.After(later(l.who.joined.from, l.whom.joined.from).Add(entering)) {
			at = at.and(scope{[]string{home}, w.nodes[home]})
		}
	}
	until, kind := w.excuse(l.from, at)
	l.budget, l.after, l.lasted = until.Sub(l.from), kind, l.length()-w.stalls.within(l.span)
	return l
}

// in reports whether a call may have been in a conference at a time, or had just left it.
func (c *call) in(t tenure, when span) bool {
	if len(c.seats) == 0 {
		return cross(span{t.from, t.to.Add(settling)}, when).length() > 0
	}
	return slices.ContainsFunc(c.seats, func(s seat) bool {
		return s.conference == t.ID && cross(span{s.from, s.to.Add(settling)}, when).length() > 0
	})
}

// around returns the nodes that may have a call: the one that it called or last moved to, as under overload. After a fault of the first,
// it may have failed over to any node of the site.
func (w *world) around(c *call, t time.Time) scope {
	at := scope{[]string{c.Site, c.site}, []string{c.Node}}
	if n, _ := slices.BinarySearchFunc(c.Moves, t, time.Time.Compare); n > 0 && n <= len(c.MovedTo) {
		at.nodes = append(at.nodes, c.MovedTo[n-1])
	}
	moved := len(c.Moves) > 0 && c.Moves[0].Before(t.Add(w.budgets.Calm))
	if slices.ContainsFunc(w.faults, func(f fault) bool {
		return f.from.Before(t) && (slices.Contains(f.nodes, c.Node) || moved && f.parts(c.Node))
	}) {
		at.nodes = w.nodes[c.site]
	}
	for i, node := range c.MovedTo {
		if site := w.siteOf[node]; w.Standby[site] != "" && site != c.site && i < len(c.Moves) && c.Moves[i].Before(t) {
			at = at.and(scope{[]string{site}, w.nodes[site]})
		}
	}
	return at
}

// inAtOnce returns the periods in which who should hear whom: by their own records both had been in the room long enough, and whom was
// neither muted nor whispering to another. It excludes pauses, and the time after a split that separates them.
func inAtOnce(who, whom *call) spans {
	both := cross(who.joined, whom.joined)
	both.from = both.from.Add(entering)
	if from := unheardFrom(who, whom); !from.IsZero() {
		both.to = earlier(both.to, from)
	}
	return newSpans([]span{both}, 0).without(whom.paused.absent).without(who.paused.deaf).without(splitting(who))
}

// sameConference returns the periods in which two callers were in one conference, or moving to the next. If their conference is unknown,
// the room must have had only one.
func (w *world) sameConference(a, b *call) spans {
	for _, c := range []*call{a, b} {
		if len(c.seats) == 0 && !c.met {
			return nil // it only thinks that it is in
		}
	}
	if len(a.seats) == 0 || len(b.seats) == 0 {
		return w.single(a.room)
	}
	var one, two []span
	for _, s := range a.seats {
		for _, t := range b.seats {
			both := cross(s.span, t.span)
			switch {
			case s.conference == t.conference:
				one = append(one, both)
			case s.local != t.local && a.site != b.site: // even a short partition separates them
				two = append(two, both)
			case both.length() > settling: // a caller who is moved a little later is still in transit
				two = append(two, both)
			}
		}
	}
	return newSpans(one, moving).without(newSpans(two, 0))
}

// single returns the periods in which a room had one conference, or was moving to the next. Without local conferences that is always.
func (w *world) single(room string) spans {
	if known, found := w.singles[room]; found {
		return known
	}
	var known spans
	switch hosted := w.hosted[room]; {
	case len(hosted) == 0:
	case !anyLocal(hosted):
		known = spans{{w.Began, w.Ended}}
	default:
		var all []span
		var several spans
		for _, t := range hosted {
			for _, a := range t.alive {
				several = several.or(newSpans(all, 0).both(spans{a}))
				all = append(all, a)
			}
		}
		known = newSpans(all, moving).without(several)
	}
	w.singles[room] = known
	return known
}

func anyLocal(hosted []tenure) bool {
	return slices.ContainsFunc(hosted, func(t tenure) bool { return t.Kind == "local" })
}

// mostAtOnce is how many callers who may speak were in a room at the same time.
func mostAtOnce(room []*call) (most int) {
	for _, c := range room {
		now := 0
		for _, other := range room {
			if other.Role != history.Listener && !c.joined.from.Before(other.joined.from) && c.joined.from.Before(other.joined.to) {
				now++
			}
		}
		most = max(most, now)
	}
	return most
}
