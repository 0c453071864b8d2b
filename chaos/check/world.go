package check

import (
	"cmp"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/testenv/endpoint"
)

// world is the history, indexed for the checks.
type world struct {
	history.Run
	budgets     Budgets
	nodes       map[string][]string // of each site
	siteOf      map[string]string   // of each node
	faults      []fault
	unavailable map[string]spans // when a node did nothing at all
	stalls      spans            // of the test machine
	roomOf      map[string]string
	home        map[string]string        // of rooms
	grace       map[string]time.Duration // of rooms that need a moderator
	bridges     map[string]bool          // rooms that merge their conferences after a cut
	calls       []*call
	byID        map[int]*call
	inRoom      map[string][]*call
	tenures     []tenure
	hosted      map[string][]tenure  // of each room
	over        map[string]time.Time // when conferences could not be hosted any more
	singles     map[string]spans     // of rooms: see single
}

// tenure is a conference at a node.
type tenure struct {
	history.Tenure
	span
	alive spans // when its node could host it
}

// call is a caller's call with its database rows.
type call struct {
	history.Call
	room   string // its name
	site   string // of the node that it called
	joined span   // when it was in its room; ends before it begins if it never was
	hears  map[int]spans
	met    bool // it heard somebody, or was heard: it was in for sure
	silent spans
	stays  []history.Stay
	seats  []seat
	paused pauses

	unrecoverable spans // when no guarantee applied to it
	silenced      spans // when it had no audio for too long
}

type seat struct {
	conference string
	local      bool
	span
}

func newWorld(run history.Run, b Budgets) *world {
	w := &world{Run: run, budgets: b.orDefaults(), nodes: map[string][]string{}, siteOf: map[string]string{},
		unavailable: map[string]spans{}, roomOf: map[string]string{}, home: map[string]string{}, grace: map[string]time.Duration{},
		bridges: map[string]bool{}, byID: map[int]*call{}, inRoom: map[string][]*call{}, hosted: map[string][]tenure{},
		over: map[string]time.Time{}, singles: map[string]spans{}}
	for _, s := range run.Sites {
		w.nodes[s.Name] = s.Nodes
		for _, n := range s.Nodes {
			w.siteOf[n] = s.Name
		}
	}
	for _, r := range run.Rooms {
		for _, code := range r.Codes {
			w.roomOf[code] = r.Name
			w.home[r.Name] = r.Home
			w.grace[r.Name] = r.Grace
			w.bridges[r.Name] = r.Bridge
		}
	}
	w.addFaults()
	w.addTenures()
	w.addCalls()
	w.stalls = w.busy()
	return w
}

// until returns t, or the end of the run if t is zero or later.
func (w *world) until(t time.Time) time.Time {
	if t.IsZero() || t.After(w.Ended) && !w.Ended.IsZero() {
		return w.Ended
	}
	return t
}

func (w *world) spans(all []history.Span) spans {
	var list []span
	for _, s := range all {
		list = append(list, span{s.From, w.until(s.To)})
	}
	return newSpans(list, 0)
}

// room is the name of a room, as in [history.Books.RoomOf].
func (w *world) room(code string) string { return cmp.Or(w.roomOf[code], code) }

func (w *world) addFaults() {
	silent := map[string][]span{}
	for _, f := range w.Faults {
		w.faults = append(w.faults, w.newFault(f))
	}
	for i, f := range w.faults {
		if !slices.Contains(silencing, f.Kind) {
			continue
		}
		w.faults[i].to = w.started(f)
		for _, n := range f.nodes {
			silent[n] = append(silent[n], w.faults[i].span)
		}
	}
	for n, times := range silent {
		w.unavailable[n] = newSpans(times, 0)
	}
}

func (w *world) addTenures() {
	for _, t := range w.Tenures {
		t.Room = w.room(t.Room)
		known := tenure{Tenure: t, span: span{t.From, w.until(t.To)}}
		for _, f := range w.faults { // the end of a conference on a dead node may be recorded much later
			if f.Kind != "freeze" && slices.Contains(silencing, f.Kind) && slices.Contains(f.nodes, t.Node) && f.from.After(t.From) {
				known.to = earlier(known.to, f.from)
			}
		}
		known.alive = newSpans([]span{known.span}, 0).without(w.unavailable[t.Node])
		w.tenures = append(w.tenures, known)
		w.over[t.ID] = known.to
		if n := len(known.alive); n > 0 {
			w.over[t.ID] = known.alive[n-1].to
		}
	}
	slices.SortStableFunc(w.tenures, func(a, b tenure) int { return a.from.Compare(b.from) })
	for _, t := range w.tenures {
		w.hosted[t.Room] = append(w.hosted[t.Room], t)
		if t.Kind == "main" && w.home[t.Room] == "" {
			w.home[t.Room] = t.Site // the first one runs at the home site
		}
	}
}

func (w *world) addCalls() {
	stays := map[string][]history.Stay{}
	for _, s := range w.Stays {
		stays[s.SIPCallID] = append(stays[s.SIPCallID], s)
	}
	for _, c := range w.Calls {
		known := &call{Call: c, room: w.room(c.Room), site: cmp.Or(w.siteOf[c.Node], c.Site), silent: w.spans(c.Silent).both(spans{{c.Dialed, w.until(c.Ended)}}), hears: map[int]spans{}}
		if !c.Joined.IsZero() {
			known.joined = span{c.Joined, w.until(c.Ended)}
		}
		if w.justGone(c.Node, c.Muted) {
			known.Muted = time.Time{} // its digits were lost
		}
		if c.SIPCallID != "" {
			known.stays = stays[c.SIPCallID]
		}
		known.sit(w)
		known.paused = w.pausesOf(known)
		heard := map[int][]span{}
		for _, s := range c.Hears {
			heard[s.Who] = append(heard[s.Who], span{s.From, w.until(s.To)})
		}
		for who, times := range heard {
			known.hears[who] = newSpans(times, w.budgets.Calm/4)
		}
		w.calls = append(w.calls, known)
		w.byID[c.ID] = known
		w.inRoom[known.room] = append(w.inRoom[known.room], known)
	}
	for _, c := range w.calls {
		for who, times := range c.hears {
			if !slices.ContainsFunc(times, func(s span) bool { return s.length() >= minLeak }) {
				continue // it may only resemble a voice
			}
			c.met = true
			if other := w.byID[who]; other != nil {
				other.met = true
			}
		}
	}
}

// sit sorts the call's seats. A seat at a dead node may lack an end: it ends with the conference, or when the caller gets the next seat.
func (c *call) sit(w *world) {
	for _, stay := range c.stays {
		for _, s := range stay.Seats {
			local := slices.ContainsFunc(w.hosted[c.room], func(t tenure) bool { return t.ID == s.Conference && t.Kind == "local" })
			known := seat{s.Conference, local, span{s.From, w.until(s.To)}}
			if over, told := w.over[s.Conference]; told {
				known.to = earlier(known.to, over)
			}
			c.seats = append(c.seats, known)
		}
	}
	slices.SortFunc(c.seats, func(a, b seat) int { return a.from.Compare(b.from) })
	c.resume(w.hosted[c.room])
	for i := range c.seats {
		if i+1 < len(c.seats) {
			c.seats[i].to = earlier(c.seats[i].to, c.seats[i+1].from)
		}
	}
}

// oldSeatKept is how long a caller keeps its old seat after a merge: 3 s, less the time that it needs to get the new one.
const oldSeatKept = 2800 * time.Millisecond

// resume adds the return to a seat that the main conference has kept during a cut. It has no event, so the end of the local seat
// dates it, unless that has ended with its node.
func (c *call) resume(hosted []tenure) {
	for i := 1; i < len(c.seats); i++ {
		main, local, next := c.seats[i-1], c.seats[i], c.Ended
		if i+1 < len(c.seats) {
			next = earlier(next, c.seats[i+1].from)
		}
		crashed := slices.ContainsFunc(hosted, func(t tenure) bool {
			return t.ID == local.conference && t.End == "node-failure" && !local.to.Before(t.To)
		})
		if local.local && !main.local && !crashed && earlier(main.to, next).Sub(local.to) > oldSeatKept {
			main.from = later(local.from, local.to.Add(-oldSeatKept))
			c.seats = slices.Insert(c.seats, i+1, main)
		}
	}
}

// copying is how long after the answer a call may be known to its own node alone.
const copying = 50 * time.Millisecond

// unrecoverable returns the periods in which a call cannot fail over: its node and the majority of its site are unavailable. Each lasts
// until the node has had time to return. A call whose node fails just as it answers is also unrecoverable.
func (w *world) unrecoverable(c *call) spans {
	if slices.Contains(w.budgets.Lost, c.site) && len(w.Faults) > 0 {
		return spans{{w.faults[0].from, w.until(time.Time{})}}
	}
	var times []span
	noQuorum := w.unprotected(c.site, c.migrates)
	for _, away := range w.unavailable[c.Node] {
		if away.from.Sub(c.Answered).Abs() < copying {
			times = append(times, span{away.from, w.until(c.Ended)})
		}
		if both := noQuorum.both(spans{away}); len(both) > 0 {
			times = append(times, span{both[0].from, both[len(both)-1].to.Add(w.budgets.Return)})
		}
	}
	for _, lost := range noQuorum {
		if len(w.around(c, lost.from).nodes) > 1 { // it has failed over before, to any node
			times = append(times, span{lost.from, lost.to.Add(w.budgets.Return)})
		}
		if kind := endpoint.Kind(c.Endpoint); w.ServiceAddresses && kind != endpoint.TCP && kind != endpoint.TLS {
			times = append(times, span{lost.from, lost.to.Add(restart)}) // a site without a quorum serves no service address
		}
	}
	for _, f := range w.faults {
		if f.between(c.Site, c.site) && !f.everywhere { // it has called a node of another site
			times = append(times, span{f.from, f.to.Add(f.budget)})
		}
	}
	return newSpans(times, 0)
}

// noQuorum returns the periods in which half or more of a site's nodes are unavailable.
func (w *world) noQuorum(site string) spans {
	var changes []time.Time
	for _, n := range w.nodes[site] {
		for _, a := range w.unavailable[n] {
			changes = append(changes, a.from, a.to)
		}
	}
	slices.SortFunc(changes, time.Time.Compare)
	var times []span
	for i := 1; i < len(changes); i++ {
		gone := 0
		for _, n := range w.nodes[site] {
			if w.unavailable[n].has(changes[i-1]) {
				gone++
			}
		}
		if 2*gone >= len(w.nodes[site]) {
			times = append(times, span{changes[i-1], changes[i]})
		}
	}
	return newSpans(times, 0)
}
