package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// room is a room with its callers.
type room struct {
	Name, About string
	Tenures     []history.Tenure
	Calls       []*caller
	wrong       int // violations
}

// caller is a call with its reported figures.
type caller struct {
	history.Call
	In      time.Time     // join time; zero: never
	Longest time.Duration // longest gap
	Late    bool          // a gap exceeded its budget
}

type roomView struct {
	room
	Lanes drawing
	More  int // calls that are not drawn
}

// gather groups calls and owners by room. Rooms with violations come first.
func (a *renderer) gather() {
	rooms := map[string]*room{}
	of := func(code string) *room {
		name := a.RoomOf(code)
		if rooms[name] == nil {
			rooms[name] = &room{Name: name}
		}
		return rooms[name]
	}
	seated := a.seated()
	for _, c := range a.Calls {
		known := &caller{Call: c, In: c.Joined}
		// A lone caller notices that it has joined only when another arrives.
		if in := seated[c.SIPCallID]; in.After(c.Answered) && (c.Joined.IsZero() || in.Before(c.Joined)) && in.Before(a.until(c.Ended)) {
			known.In = in
		}
		for _, b := range a.breaks[c.ID] {
			known.Longest = max(known.Longest, b.To.Sub(b.From))
			known.Late = known.Late || b.Late
		}
		r := of(c.Room)
		r.Calls = append(r.Calls, known)
	}
	for _, t := range a.Tenures {
		r := of(t.Room)
		r.Tenures = append(r.Tenures, t)
	}
	for _, known := range a.Run.Rooms {
		if r := rooms[known.Name]; r != nil {
			r.About = fmt.Sprintf("home site %s; codes %s", known.Home, strings.Join(known.Codes, ", "))
		}
	}
	for _, v := range a.wrong {
		if r := rooms[a.RoomOf(v.Room)]; r != nil {
			r.wrong++
		}
	}
	for _, known := range a.Run.Rooms { // in their order, then the unknown ones
		if r := rooms[known.Name]; r != nil {
			a.rooms = append(a.rooms, *r)
			delete(rooms, known.Name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(rooms)) {
		a.rooms = append(a.rooms, *rooms[name])
	}
	slices.SortStableFunc(a.rooms, func(r, s room) int { return cmp.Compare(s.wrong, r.wrong) })
}

// seated returns when each call got its first seat, by Call-ID.
func (a *renderer) seated() map[string]time.Time {
	first := map[string]time.Time{}
	for _, stay := range a.Stays {
		for _, s := range stay.Seats {
			if known, found := first[stay.SIPCallID]; !found || s.From.Before(known) {
				first[stay.SIPCallID] = s.From
			}
		}
	}
	return first
}

// each draws every room by itself, a lane for each caller.
func (a *renderer) each() (views []roomView, omitted int) {
	for _, r := range a.rooms {
		if len(views) == maxRooms {
			return views, len(a.rooms) - maxRooms
		}
		v := roomView{room: r}
		if len(r.Calls) > maxCalls { // those with the longest breaks are worth a look
			v.Calls = slices.Clone(r.Calls)
			slices.SortStableFunc(v.Calls, func(c, d *caller) int { return cmp.Compare(d.Longest, c.Longest) })
			v.Calls, v.More = v.Calls[:maxCalls], len(r.Calls)-maxCalls
		}
		a.y, a.rows = top, nil
		a.owners(r)
		a.y += 4
		for _, site := range r.sites() {
			for _, c := range v.at(site) {
				a.lane(fmt.Sprintf("%d  %s at %s", c.ID, c.From, cmp.Or(c.Node, site)), c, wideLane)
			}
			a.y += 4
		}
		v.Lanes = a.finish()
		views = append(views, v)
	}
	return views, 0
}

// sites returns the sites of the room's callers, by name.
func (r room) sites() (names []string) {
	for _, c := range r.Calls {
		names = append(names, c.Site)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (r room) at(site string) (calls []*caller) {
	for _, c := range r.Calls {
		if c.Site == site {
			calls = append(calls, c)
		}
	}
	return calls
}

func (c *caller) title() string {
	to := c.Node
	if c.Endpoint != "" {
		to += " via " + c.Endpoint
	}
	return fmt.Sprintf("Call %d: %s, a %s, to %s; in the room from %s to %s: %s",
		c.ID, c.From, c.Role, to, clock(c.In), clock(c.Ended), cmp.Or(c.End, "it went on"))
}
