package check

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
)

// bill is one of the model, with the times that the phones allow for its record.
type bill struct {
	model.Bill
	story        *story
	begins, ends span
	// optional is set if the call may not have been answered.
	optional bool
	prices   []int64 // that may have been in effect
	records  []history.Charge
}

// wrongCharge is a violation, and the time that it is about.
type wrongCharge struct {
	Violation
	seconds time.Duration
}

// charges: each bill has one record, with its payer, its seconds and its price, and there is no other record.
func (d day) charges() Verdict {
	wrong, checked := d.audit()
	v := Verdict{Name: Charges, Says: "Users pay for the seconds of their own calls, once, at the price in effect", Of: "bills", Checked: checked}
	for _, c := range wrong {
		v.Broken = append(v.Broken, c.Violation)
	}
	return v
}

func (d day) audit() (wrong []wrongCharge, checked int) {
	byPayer := map[string][]*bill{}
	var bills []*bill
	for _, s := range d.stories {
		for i := range s.states[len(s.Steps)].Bills {
			if b := s.bill(i); b != nil {
				bills, byPayer[b.Payer] = append(bills, b), append(byPayer[b.Payer], b)
			}
		}
	}
	for _, c := range d.Users.Charges {
		if b := d.match(byPayer[c.Payer], c); b != nil {
			b.records = append(b.records, c)
			continue
		}
		wrong = append(wrong, wrongCharge{Violation{At: c.Began, Until: c.Ended, What: fmt.Sprintf(
			"%s pays %s for %s of %s to %s, and the model has no such bill.", c.Payer, formatMoney(c.Amount), took(c.Lasted), c.Service,
			c.Called)}, c.Lasted})
	}
	for _, b := range bills {
		if problem, seconds := d.judgeBill(b); problem != "" {
			last := len(b.story.Steps) - 1
			if b.Ended != model.None {
				last = b.Ended
			}
			wrong = append(wrong, wrongCharge{b.story.violation(last, span{b.begins.from, b.ends.to},
				"The %s bill of %s %s.", b.Service, b.Payer, problem), seconds})
		}
	}
	return wrong, len(bills)
}

// match returns the bill that a record is nearest to in time, or nil. A call to another customer is recorded as outgoing.
func (d day) match(bills []*bill, c history.Charge) (best *bill) {
	distance := func(b *bill) time.Duration {
		off := max(0, b.begins.from.Sub(c.Began), c.Began.Sub(b.begins.to)) + max(0, b.ends.from.Sub(c.Ended), c.Ended.Sub(b.ends.to))
		return off + time.Duration(len(b.records))*d.budgets.Record
	}
	for _, b := range bills {
		sameService := b.Service == c.Service || b.Service == model.OnNet && c.Service == model.Outgoing
		during := c.Began.After(b.begins.from.Add(-d.budgets.Record)) && c.Began.Before(b.ends.to.Add(d.budgets.Record))
		if sameService && during && (best == nil || distance(b) < distance(best)) {
			best = b
		}
	}
	return best
}

// bill returns nil for one whose call was certainly not answered.
func (s *story) bill(i int) *bill {
	b := &bill{Bill: s.states[len(s.Steps)].Bills[i], story: s}
	dialled := s.Steps[b.Dialled].From
	switch {
	case b.Begun != model.None && b.Begun < s.done:
		b.begins = s.answer(b.Begun)
	case b.Ended != model.None && b.Ended < s.done:
		return nil
	default:
		b.begins, b.optional = span{dialled, s.over()}, true
	}
	if b.Service == model.Conferencing && !b.optional { // charged from the join, which a lone caller cannot observe
		until, _ := s.excuse(b.begins.to, s.at)
		b.begins.to = later(until, s.Steps[b.Begun].To)
		if entering := (span{dialled, b.begins.to}); s.hindered(entering) || s.withoutDatabase(entering) {
			b.begins.to = b.begins.to.Add(s.budgets.Enter + s.budgets.Unsure)
		}
	}
	b.ends = s.end(b.Bill, i)
	b.prices = s.prices(s.Users.Endpoints[b.Payer].Customer, b.Service, span{dialled, b.begins.to})
	return b
}

// answer is the time in which the phones have seen the answer of a step.
func (s *story) answer(n int) span {
	var times []time.Time
	for leg, l := range s.states[n+1].Legs {
		if l.Phase.Answered() && (leg >= len(s.states[n].Legs) || !s.states[n].Legs[leg].Phase.Answered()) {
			times = append(times, s.Legs[leg].Answered, s.answerArrived(s.Legs[leg]))
		}
	}
	if len(times) == 0 {
		return span{s.Steps[n].From, s.Steps[n].To}
	}
	return span{slices.MinFunc(times, time.Time.Compare), slices.MaxFunc(times, time.Time.Compare)}
}

// answerArrived is when a leg's node had its 200 at the latest. A fault may have lost the first ones.
func (s *story) answerArrived(l history.Leg) time.Time {
	if s.hindered(span{l.Answered, l.Answered}) {
		return later(l.Answered, l.Acknowledged)
	}
	return l.Answered
}

// end is the time in which the ith bill ends: when a party hangs up, or else where its call fell silent for good.
func (s *story) end(b model.Bill, i int) (ends span) {
	last := s.done // the state in which it was live last
	switch {
	case b.Ended != model.None && s.actsLate(s.Steps[b.Ended]):
		ends, last = span{s.Steps[b.Ended].From, s.Steps[b.Ended].To}, b.Ended
		if b.Ended == s.done {
			ends.to = s.over()
		}
	case b.Ended != model.None:
		ends, last = span{s.Steps[b.Ended].From, s.Steps[b.Ended].From}, b.Ended
	case s.done < len(s.Steps):
		ends = span{s.Steps[s.done].From, s.over()}
	case s.Loss != nil:
		ends = span{s.Loss.At, s.over()}
	default:
		ends = span{s.over(), s.over()}
	}
	state := s.states[last]
	if i >= len(state.Bills) {
		return ends
	}
	var legs []int
	for leg, l := range state.Legs {
		if l.Phase != model.Ended && l.Call == state.Bills[i].Call {
			legs = append(legs, leg)
		}
	}
	return s.shiftEnd(ends, last, legs)
}

// actsLate reports whether a step ends a bill only when it takes effect: a block, or an answer that a fault keeps from the node which
// must hang up on the user's mobile.
func (s *story) actsLate(step history.Step) bool {
	return step.Verb == model.Blocks || step.Verb == model.Answers && s.hindered(span{step.From, step.From})
}

// shiftEnd: an outage is not billed as talk time, and a node's last sign of life is known to a heartbeat.
func (s *story) shiftEnd(ends span, last int, legs []int) span {
	exposure, hungUp, silent := s.exposure(legs...), ends.to, s.fellSilent(last, legs)
	var sites, nodes []string
	for _, leg := range legs {
		sites, nodes = append(sites, s.siteOfParty(s.Legs[leg].Party)), append(nodes, s.Legs[leg].Nodes...)
	}
	for _, f := range slices.Backward(s.faults) { // an outage may begin with an earlier fault that leads into a later one
		if !s.noticed(f) || !f.touches(s.at) || f.from.After(hungUp.Add(s.budgets.Record)) {
			continue
		}
		lasts := f.to.Add(f.budget + restart).After(ends.from)
		if lasts || exposure.mayEnd(hungUp) && !f.from.Before(exposure.doomed) {
			ends = span{earlier(ends.from, f.from.Add(-s.budgets.Heartbeat)), later(ends.to, hungUp.Add(s.budgets.Heartbeat))}
		}
	}
	if s.lastVoice(legs).Sub(silent) > s.budgets.Record { // the call has survived, and only one direction is cut
		return span{earlier(ends.from, ends.to), ends.to}
	}
	for _, f := range s.faults {
		whole := f.Kind == "cut" && f.Text == "cut "+strings.Join(f.On, " ") && f.betweenAny(sites...)
		if (whole || f.isOneOf("kill", "power-cut", "freeze") && f.hits(nodes)) && silent.Sub(f.from).Abs() < time.Second {
			ends.to = earlier(ends.to, silent.Add(s.budgets.Heartbeat))
		}
	}
	return span{earlier(ends.from, ends.to), ends.to}
}

// fellSilent is the last time at which all of some legs of the nth state had heard anything, or zero if none has to. A step in doubt
// may have taken a leg out of its call, as parking does. The other legs show whether the call went on.
func (s *story) fellSilent(n int, legs []int) (at time.Time) {
	state := s.states[n]
	for _, leg := range legs {
		if must, _ := state.Hears(leg); len(must) == 0 || len(s.Legs[leg].Hears) == 0 || state.Room(leg) != "" {
			continue
		}
		if n == s.done && n < len(s.Steps) && s.leavesLiveCall(n, leg, legs) {
			continue
		}
		last := slices.MaxFunc(s.Legs[leg].Hears, func(a, b history.Span) int { return a.To.Compare(b.To) }).To
		if at.IsZero() || last.Before(at) {
			at = last
		}
	}
	return at
}

// lastVoice is the last time at which one of some legs has heard another of them, or zero.
func (s *story) lastVoice(legs []int) (at time.Time) {
	for _, leg := range legs {
		for _, h := range s.Legs[leg].Hears {
			if slices.ContainsFunc(legs, func(other int) bool { return other != leg && s.Legs[other].Voice == h.Who }) {
				at = later(at, h.To)
			}
		}
	}
	return at
}

// leavesLiveCall reports whether the nth step ends a leg, while another one of its call must still hear something.
func (s *story) leavesLiveCall(n, leg int, legs []int) bool {
	after := s.states[n+1]
	return after.Legs[leg].Phase == model.Ended && slices.ContainsFunc(legs, func(other int) bool {
		must, _ := after.Hears(other)
		return len(must) > 0
	})
}

// unserved returns how much of a time may be free: that in which a fault of ours has left an answered leg without any sound. A node's
// last sign of life is known to a heartbeat.
func (s *story) unserved(during span) time.Duration {
	var free []span
	outages := s.outages(s.at)
	for _, l := range s.Legs {
		if l.Answered.IsZero() {
			continue
		}
		var heard []span
		for _, h := range l.Hears {
			heard = append(heard, span{h.From, h.To})
		}
		for _, gap := range outages.both(spans{{l.Answered, s.until(l.Ended)}}).without(newSpans(heard, 0)) {
			caused := slices.ContainsFunc(s.faults, func(f fault) bool { return f.touches(s.at) && cross(f.span, gap).length() >= 0 })
			if caused && gap.length() >= minFreeOutage-s.budgets.Heartbeat-s.budgets.Record {
				free = append(free, span{gap.from.Add(-s.budgets.Heartbeat), gap.to})
			}
		}
	}
	return newSpans(free, 0).within(during)
}

// prices are those that a node may have known during a time. Its replica lags while it has no database, and after its own faults.
func (s *story) prices(customer string, service model.Service, during span) (all []int64) {
	known := during.from.Add(-s.budgets.Enter)
	for _, p := range s.Users.Prices {
		if p.Customer != customer || p.Service != service || p.From.After(during.to) {
			continue
		}
		since := span{p.From, during.from}
		if p.Failure == "" && p.To.Before(known) && !(s.withoutDatabase(during) && s.withoutDatabase(since)) && !s.hindered(during) {
			all = nil
		}
		all = append(all, p.PerMinute)
	}
	return all
}

func (d day) judgeBill(b *bill) (problem string, seconds time.Duration) {
	slack := d.budgets.Record
	if len(b.records) == 0 {
		owed := b.ends.from.Sub(b.begins.to)
		if b.optional || slices.Contains(b.prices, 0) || owed <= slack && b.ends.length() > 0 || owed <= 0 {
			return "", 0
		}
		return "has no record, although it lasted " + took(owed), owed
	}
	c := b.records[0]
	if tail := (span{b.ends.to, c.Ended}); tail.length() > slack { // a hang-up in an outage may be learnt late, if the wait is free
		c.Ended = c.Ended.Add(-max(0, min(c.Ended.Sub(c.Began)-c.Lasted, d.outages(b.story.at).within(tail))))
	}
	switch free := c.Ended.Sub(c.Began) - c.Lasted; {
	case len(b.records) > 1:
		return fmt.Sprintf("has %d records, from %s and from %s on", len(b.records), clock(c.Began), clock(b.records[1].Began)), b.records[1].Lasted
	case c.Began.After(b.begins.to.Add(slack)):
		return "begins " + took(c.Began.Sub(b.begins.to)) + " after the answer", c.Began.Sub(b.begins.to)
	case c.Ended.After(b.ends.to.Add(slack)):
		over := c.Ended.Sub(b.ends.to)
		return fmt.Sprintf("is charged for %s, until %s after the call was over (%s)", took(c.Lasted), took(over), c.Cause), over
	case c.Ended.Before(b.ends.from.Add(-slack)) && !b.optional:
		under := b.ends.from.Sub(c.Ended)
		return fmt.Sprintf("ends %s before its call (%s)", took(under), c.Cause), under
	case free < -slack || free > slack+b.story.unserved(span{c.Began, c.Ended}):
		return fmt.Sprintf("is charged for %s of %s", took(c.Lasted), took(c.Ended.Sub(c.Began))), free.Abs()
	case !slices.Contains(b.prices, c.PerMinute):
		return fmt.Sprintf("costs %s a minute, and should cost %s", formatMoney(c.PerMinute), formatMoney(b.prices[len(b.prices)-1])), c.Lasted
	case c.Amount != c.PerMinute*int64(max(c.Lasted, time.Second)/time.Second)/60 || c.Charged != c.Amount || c.Entries > 1:
		return fmt.Sprintf("costs %s for %s at %s a minute, and the ledger took %s in %s",
			formatMoney(c.Amount), took(c.Lasted), formatMoney(c.PerMinute), formatMoney(c.Charged), entries(c.Entries)), c.Lasted
	}
	return "", 0
}
