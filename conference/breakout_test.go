package conference

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

func TestBreakoutByKeys(t *testing.T) {
	h := newHall(t, func(_ *Config, r *Spec) { r.Interpretation = []string{"es"} })
	host, first, second := h.join(store.RoleModerator), h.join(store.RoleSpeaker), h.join(store.RoleSpeaker)
	type all = [3]roster.Placement
	for _, step := range []struct {
		who  guest
		keys string
		want all
	}{
		{first, "#6", all{}},
		{host, "#7#8#60##651##62*#", all{}},
		{first, "#9", all{1: {Language: "es"}}},
		{first, "#9", all{}},
		{host, "#62*10#", all{1: {Group: 1}, 2: {Group: 2}}},
		{first, "#7#8", all{1: {Group: 1}, 2: {Group: 2}}},
		{second, "#0", all{1: {Group: 1}, 2: {Group: 2, NeedsHelp: true}}},
		{host, "#7#8", all{{Group: 2, Broadcasts: true}, {Group: 1}, {Group: 2}}},
		{host, "#7#7", all{{Group: 1}, {Group: 1}, {Group: 2}}},
		{host, "#6", all{}},
		{host, "#61*10#", all{1: {Group: 1}, 2: {Group: 1}}},
	} {
		step.who.press(step.keys)
		if got := (all{h.member(host).Placement, h.member(first).Placement, h.member(second).Placement}); got != step.want {
			t.Errorf("after %s: %+v, want %+v", step.keys, got, step.want)
		}
	}
	h.clock.Advance(10 * time.Minute)
	host.seat.Conference().tick()
	if h.member(first).Group != 0 {
		t.Error("the timer has not closed the room")
	}
}

// A room's voices go only to the nodes that need them, and stay on their bus while the callers go to the next focus one by one.
func TestBreakoutRoomsAtSeveralNodes(t *testing.T) {
	hs := newHalls(t, "1", "2", "3", "4")
	first := hs.join("first", "1", "1", 7, nil)
	a, b, c := hs.join("a", "2", "1", 7, nil), hs.join("b", "3", "1", 7, nil), hs.join("c", "4", "1", 7, nil)
	for _, k := range []Command{
		{Verb: OpenBreakout, Breakout: roster.BreakoutPlan{Groups: 2}},
		{Verb: MoveTo, Participant: "a", Group: 2}, {Verb: MoveTo, Participant: "b", Group: 2},
	} {
		k.By.API = "test"
		if err := first.seat.Conference().Do(k); err != nil {
			t.Fatal(err)
		}
	}
	for _, w := range []*remoteCaller{a, b, c} {
		w.knows(t, "two are in a room", func(r *roster.Roster) bool { return r.PresentIn(2) == 2 })
	}
	apart := func(when string, nodes int) {
		t.Helper()
		for w, bus := range map[*remoteCaller]mixer.Bus{a: mixer.Group(2), b: mixer.Group(2), c: mixer.Main} {
			if m := w.mode(); !m.Speaks || m.Into != bus || m.From != bus {
				t.Errorf("%s: %s has %+v", when, w.id, m)
			}
		}
		here := a.caller.branch
		here.mu.Lock()
		defer here.mu.Unlock()
		if here.remoteSpeakers["b"].into != mixer.Group(2) || here.remoteSpeakers["c"].part != "" || here.remoteSpeakers["b"].part != a.caller.audience {
			t.Errorf("%s: a speaks to %q, and its node expects %+v", when, a.caller.audience, here.remoteSpeakers)
		}
		if lines := here.routing.lines[here.mode("a").Group]; len(lines) != nodes {
			t.Errorf("%s: a is sent to %d nodes, want %d", when, len(lines), nodes)
		}
	}
	apart("at first", 2)
	for i, w := range []**remoteCaller{&c, &a, &b} {
		*w = hs.join((*w).id, []string{"4", "2", "3"}[i], "3", 8, *w)
		(*w).knows(t, "it is there", func(r *roster.Roster) bool { return r.Len() == i+1 })
		if i > 0 {
			a.knows(t, "it is there", func(r *roster.Roster) bool { return r.Len() == i+1 })
		}
		apart("after "+string((*w).id)+" has moved", []int{2, 2, 1}[i]) // in the end, the node of b is the focus
	}
}
