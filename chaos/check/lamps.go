package check

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/testenv/endpoint"
)

// lamps judges each lamp between the steps that concern it, and from the last one until the end of the run.
func (d day) lamps() Verdict {
	v := Verdict{Name: Lamps, Says: "Every lamp follows its calls or messages without a new subscription, and none stays lit", Of: "lamps",
		Checked: len(d.Users.Lamps)}
	told := map[int]bool{} // episodes: the phones that watch one lamp mostly show the same
	for _, l := range d.Users.Lamps {
		what := "The " + string(l.Kind) + " lamp of " + l.Of + " at the phone of " + l.Phone
		wrong := func(problem string) {
			v.Broken = append(v.Broken, Violation{At: l.Until, Until: l.Until, What: what + problem})
		}
		for _, e := range d.lampErrors(l) {
			switch {
			case !e.to.After(e.deadline):
			case e.story == nil:
				wrong(" was " + string(e.is) + " before anybody had called.")
			case !told[e.story.nth]:
				told[e.story.nth] = true
				v.Broken = append(v.Broken, e.story.violation(e.step, e.span, "%s was %s for %s, and should be %s.", what, e.is, took(e.length()), e.want))
			}
		}
		if len(l.Shown) == 0 {
			wrong(" has never shown anything.")
		} else if l.Failure != "" && !d.outOfReach(l).has(l.Until.Add(-time.Millisecond)) {
			wrong(" has lost its subscription: " + l.Failure)
		}
	}
	return v
}

// lampState is a time in which a lamp should have one light.
type lampState struct {
	span
	want  model.Light
	story *story // nil before the first one
	step  int
}

// lampStates follow the episodes that use a lamp's user, slot or mailbox, which do so one after the other.
func (d day) lampStates(l history.Lamp) []lampState {
	all := []lampState{{span: span{d.Began, l.Until}, want: model.Dark}}
	change := func(during span, want model.Light, s *story, n int) {
		all[len(all)-1].to = earlier(during.from, l.Until)
		// The manual gives a lamp some seconds to follow a rename, in which the next episode may begin.
		all = append(all, lampState{span{later(during.to, all[len(all)-1].from), l.Until}, want, s, n})
	}
	customer := d.Users.Endpoints[l.Phone].Customer
	parked := func(step history.Step) bool {
		return step.Verb == model.Parks && d.Users.Endpoints[step.Actor].Customer == customer
	}
	stories := slices.DeleteFunc(slices.Clone(d.stories), func(s *story) bool {
		if l.Kind == history.SlotLamp {
			return s.Slots[customer] != l.Of || !slices.ContainsFunc(s.Steps, parked)
		}
		return !slices.Contains(s.parties(), l.Of)
	})
	slices.SortFunc(stories, func(a, b *story) int { return a.over().Compare(b.over()) })
	for _, s := range stories {
		first := 0
		if l.Kind == history.SlotLamp {
			first = slices.IndexFunc(s.Steps, parked)
		}
		if n := s.renameOf(l.Of); n >= 0 && l.Kind == history.BusyLamp {
			for n := range n {
				change(span{s.Steps[n].From, s.Steps[n].To}, lightOf(l, customer, s.states[n+1]), s, n)
			}
			change(span{s.Steps[n].From, later(s.over(), s.Restored.Add(d.budgets.Stale))}, model.Dark, s, len(s.Steps)-1)
			continue
		}
		for n := first; n < s.done; n++ {
			change(span{s.Steps[n].From, s.Steps[n].To}, lightOf(l, customer, s.states[n+1]), s, n)
		}
		if s.Complete() {
			continue
		}
		ending := span{s.over(), s.over().Add(time.Second)} // phones that ring are rejected last
		if s.done < len(s.Steps) {
			ending.from = s.Steps[s.done].From
		} else if s.Loss != nil {
			ending.from = s.Loss.At.Add(-d.budgets.Lamp) // the NOTIFY may overtake the BYE or the CANCEL
		}
		if l.Kind == history.MessageLamp && s.MayHaveLeftMessage() {
			change(ending, model.Open, s, len(s.Steps)-1)
			break
		}
		change(ending, model.Dark, s, len(s.Steps)-1)
	}
	return all
}

func lightOf(l history.Lamp, customer string, state model.State) model.Light {
	switch l.Kind {
	case history.SlotLamp:
		return state.SlotLamp(customer)
	case history.MessageLamp:
		return state.MessageLamp(l.Of)
	}
	return state.BusyLamp(l.Of)
}

// outOfReach are the times in which the manual promises a subscription nothing: a phone behind a NAT is reached once it has registered
// again, and a site forgets its subscriptions with its last node, unless its standby site takes them over.
func (d day) outOfReach(l history.Lamp) spans {
	site, kind := d.siteOfParty(l.Phone), endpoint.Kind(d.Users.Endpoints[l.Phone].Via)
	var times []span
	for _, lost := range d.noQuorum(site) {
		times = append(times, spans{{lost.from, lost.to.Add(d.budgets.Return)}}.without(d.savedByStandby(l, lost))...)
	}
	for _, f := range d.faults {
		_, isDown := f.down()
		if isDown && !slices.ContainsFunc(d.nodes[site], func(n string) bool { return !f.hits([]string{n}) }) && len(d.nodes[site]) > 0 &&
			(f.Kind != "upgrade" || len(d.nodes[site]) == 1) {
			times = append(times, spans{{f.from, l.Until}}.without(d.savedByStandby(l, f.span))...)
		}
		if d.noticed(f) && f.hits(d.nodes[site]) && kind.BehindNAT() {
			times = append(times, span{f.from, f.to.Add(d.budgets.Return)})
		}
	}
	return newSpans(times, 0)
}

// lampError is a time in which a lamp was wrong. It is a violation if it lasts beyond the deadline.
type lampError struct {
	span
	story    *story
	step     int
	is, want model.Light
	deadline time.Time
	excused  bool // a fault has moved the deadline
	// stuckUntil is when a call times out whose BYE a fault may have swallowed, or zero.
	stuckUntil time.Time
}

func (d day) lampErrors(l history.Lamp) (all []lampError) {
	states, unjudged := d.lampStates(l), d.outOfReach(l)
	for k, show := range l.Shown {
		if k > 0 && l.Shown[k-1].Light == show.Light {
			continue
		}
		shown := span{show.At, l.Until}
		if next := slices.IndexFunc(l.Shown[k:], func(s history.Show) bool { return s.Light != show.Light }); next > 0 {
			shown.to = l.Shown[k+next].At
		}
		var stuckUntil time.Time // a call that may keep the lamp lit also hides the user's next calls
		for _, state := range states {
			if state.want == model.Open || state.want == show.Light {
				continue
			}
			for _, wrong := range newSpans([]span{cross(shown, state.span)}, 0).without(unjudged) {
				e := lampError{span: wrong, story: state.story, step: state.step, is: show.Light, want: state.want}
				e.deadline = later(state.from, l.Shown[0].At).Add(d.budgets.Lamp + d.stalls.within(e.span))
				d.excuseLamp(&e, l, shown.from)
				if stuckUntil.After(e.deadline) {
					e.deadline, e.excused = stuckUntil, true
				}
				if e.is == model.Lit {
					stuckUntil = later(stuckUntil, e.stuckUntil)
				}
				all = append(all, e)
			}
		}
	}
	return all
}

// excuseLamp moves the deadline for the faults that explain an error of a lamp whose light is shown since a time. Any fault may hold a
// lamp up for a while. Only a partition may change it for the worse: a busy lamp is dark for the calls beyond it, and a message lamp
// does not know of the messages there.
func (d day) excuseLamp(e *lampError, l history.Lamp, since time.Time) {
	extend := func(until time.Time) {
		if until.After(e.deadline) {
			e.deadline, e.excused = until, true
		}
	}
	site, lagging, due := d.servingSite(l, e.from), since.Before(e.deadline), e.deadline
	sources, nodes := d.lampSources(e, l), d.nodes[site]
	if e.story != nil {
		nodes = slices.Concat(nodes, e.story.at.nodes)
	}
	for _, source := range sources {
		nodes = slices.Concat(nodes, d.nodes[source])
	}
	for _, f := range d.faults {
		parted := slices.ContainsFunc(sources, func(source string) bool { return f.between(site, source) })
		until := f.to
		if f.isOneOf(crashing...) || f.Kind == "cut" {
			until = f.from
		}
		switch {
		case !d.noticed(f) || f.from.After(later(e.from, e.deadline)):
		case parted && (e.is == model.Dark || l.Kind == history.MessageLamp):
			extend(f.to.Add(d.budgets.Stale))
		case lagging && (parted || f.hits(nodes)):
			extend(until.Add(d.budgets.Stale))
		}
	}
	for _, source := range sources {
		for _, lost := range d.noQuorum(source) {
			if !lost.from.After(later(e.from, e.deadline)) {
				extend(lost.to.Add(d.budgets.Return))
			}
		}
	}
	if e.story != nil && !e.story.Certain {
		d.excuseLampByCall(e, due, extend)
	}
}

// excuseLampByCall: a call that a fault has interrupted may be dark. One whose BYE a fault has swallowed is lit until it times out.
func (d day) excuseLampByCall(e *lampError, due time.Time, extend func(time.Time)) {
	s := e.story
	if last := s.Steps[e.step]; e.want == model.Dark && s.hindered(span{last.From, due}) {
		e.stuckUntil = due.Add(d.budgets.Unnoticed)
		for _, f := range s.faults { // a frozen node reads the last RTP only when it thaws
			if f.Kind == "freeze" && f.touches(s.at) && f.from.Before(due) && f.to.After(last.From) {
				e.stuckUntil = later(e.stuckUntil, f.to.Add(d.budgets.Lamp+d.budgets.Unnoticed))
			}
		}
		extend(e.stuckUntil)
	}
	state := s.states[min(e.step+1, s.done)]
	for leg, l := range state.Legs {
		if l.Phase == model.Ended || e.is != model.Dark {
			continue
		}
		for _, interrupted := range s.exposure(leg).interrupted {
			if !interrupted.from.After(e.from) {
				extend(interrupted.to.Add(d.budgets.Stale))
			}
		}
	}
}

// lampSources are the sites that have the calls or the messages that a lamp shows.
func (d day) lampSources(e *lampError, l history.Lamp) []string {
	switch {
	case l.Kind == history.BusyLamp:
		return d.busySources(e.story, l.Of)
	case e.story == nil:
		return nil
	case l.Kind == history.SlotLamp:
		for _, state := range slices.Backward(e.story.states[:e.step+2]) {
			if leg := state.Parked(); leg != model.None {
				return d.hostsOf(e.story.Legs[leg])
			}
		}
	}
	return e.story.at.sites
}

// busySources are a user's site, and those that have its legs in an episode, which may be nil. The caller's node calls a mobile, and
// a standby site the phones of a site that it has taken over.
func (d day) busySources(s *story, user string) []string {
	sites := []string{d.siteOfParty(user)}
	if s == nil {
		return sites
	}
	for _, leg := range s.Legs {
		if leg.Party == user || leg.Party == d.Users.Endpoints[user].Mobile {
			sites = append(sites, d.hostsOf(leg)...)
		}
	}
	return sites
}
