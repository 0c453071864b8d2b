package explore

import (
	"fmt"
	"regexp"
	"time"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/callflow/standby/siteloss"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// These follow packages call and leg.
const (
	stallThreshold = 3 * time.Second
	fenceTimeout   = 3 * time.Second
	mediaTimeout   = 60 * time.Second
	attemptLeap    = 32
	termLeap       = 1 << 10
)

// leg is the call at one node.
type leg struct {
	*node
	machine    ownership.Machine
	origin     checkpoint // that it was restored from
	began      int        // the node's run
	term       int
	orphanedAt time.Duration // the last sign of life of the origin

	held    func() ownership.Event // the effect that holds the call; it returns nil until its result is there
	events  []ownership.Event      // that wait for the call's turn
	fencing func()                 // waits for the checkpoint of a fence

	cseq, floor, leased, attempts uint32
	aliveAt, tickAt, heardAt      time.Duration
	auditAt, streamed             time.Duration
	lastStall                     ending.Stall
	rtpWaits, byeWaits            bool
	withheld, absent              bool
	superseded, endedElsewhere    bool
}

func (n *node) newLeg() *leg {
	n.leg = &leg{node: n, began: n.run, aliveAt: n.now, tickAt: n.now, heardAt: n.now}
	return n.leg
}

func (n *node) answer() {
	n.phone.target = n.newLeg()
	n.leg.save()
}

func (n *node) restore(state checkpoint) {
	l := n.newLeg()
	l.origin, l.term, l.orphanedAt = state, state.term, state.by.aliveAt
	if n == n.b && !state.migrating {
		n.standby.report(true)
	}
	l.step(ownership.Restored{Timeout: ownership.RecoveryTimeout, Migrating: state.migrating, OfferEnds: state.offerEnds})
}

func (l *leg) quiet() time.Duration { return l.now - l.heardAt }

func (l *leg) facts() ownership.Facts {
	f := ownership.Facts{
		Now: l.clock, AnsweredAt: epoch.Add(answered), Movable: true,
		Superseded: l.superseded, EndedElsewhere: l.endedElsewhere, Renews: l.phone.kind != behindNAT,
		Endpoint: ownership.Endpoint{Quiet: l.quiet(), Excused: l.has(onHold), Confirmed: true, HungUp: l.byeWaits},
	}
	f.Leaderless, f.Endpoint.HasStreamed = !l.inSite(), l.streamed >= 2*step
	if l.node != l.b {
		f.Standby = l.contact.Outcome(l.results, l.clock)
		f.Exit = ownership.Exit{Evacuates: l.has(evacuated) && l.linked(), Hidden: l.phone.kind == behindNAT}
		if f.Exit.Evacuates || l.node == l.a1 && l.has(a1Drains) {
			f.Mode = ownership.Draining
		}
	}
	if old := l.origin.by; old != nil {
		f.Predecessor = ownership.Predecessor{
			Alive: old.began == old.run && old.inSite(), Restarted: old.began != old.run && old.inSite(),
			SiteAlive: l.origin.migrating && l.clock.Sub(l.standby.heard) < siteloss.AliveTime,
		}
	}
	if l.planted.facts != nil {
		return l.planted.facts(f)
	}
	return f
}

func (l *leg) post(e ownership.Event) { l.events = append(l.events, e) }

func (l *leg) idle() bool { return l.leg == l && l.held == nil }

func (l *leg) advance() {
	if l.rtpWaits {
		l.rtpWaits, l.heardAt, l.withheld = false, l.now, false
		l.streamed += step
	}
	since := l.aliveAt
	if l.aliveAt = l.now; l.now-since > time.Second {
		l.lastStall = ending.Stall{Since: epoch.Add(since), Until: l.clock}
	}
	if l.fencing != nil {
		l.fencing()
	}
	if l.held != nil {
		l.step(l.held())
	} else if l.now-since > stallThreshold {
		l.step(ownership.Thawed{Since: epoch.Add(since)})
	}
	if l.idle() && l.byeWaits {
		l.say(l.name, "gets the BYE")
		l.end(0)
	}
	if l.idle() && l.now-l.tickAt >= time.Second && len(l.events) == 0 {
		l.tick()
	}
	for l.idle() && len(l.events) > 0 {
		e := l.events[0]
		l.events = l.events[1:]
		l.step(e)
	}
}

func (l *leg) tick() {
	l.tickAt = l.now
	l.step(ownership.StandbyTick{})
	l.step(ownership.EndpointTick{TurnBegan: l.clock})
	_, thawed := l.machine.Stall()
	if l.idle() && l.absent == l.absentSince().IsZero() && (l.absent || l.clock.Sub(thawed) > ownership.SilentTime) {
		l.save()
	}
	if l.idle() && l.quiet() > mediaTimeout/2 {
		l.audit()
	}
	l.step(ownership.HandoverTick{CanMove: true})
}

// audit is leg.Leg.Watch.
func (l *leg) audit() {
	switch {
	case l.quiet() > mediaTimeout:
		l.release(l.quiet())
	case l.now-l.auditAt >= 10*time.Second && l.inSite() && !l.machine.InDoubt(l.facts()):
		l.auditAt = l.now
		l.request("INVITE", 0, transactionTime, nil)
	}
}

func (l *leg) keeps(givenUp bool) bool {
	l.machine.Step(l.facts(), ownership.Challenged{})
	return l.machine.Keeps(l.facts(), givenUp)
}

func (l *leg) step(e ownership.Event) {
	if e == nil || l.leg != l {
		return
	}
	before := l.machine.State()
	effects := l.machine.Step(l.facts(), e)
	if l.machine.State() != before {
		l.changedAt = l.now
	}
	if l.log != nil {
		l.transcribe(e, effects, before)
	}
	l.held = nil
	for _, effect := range effects {
		if l.planted.drops == nil || !l.planted.drops(effect) {
			l.perform(effect)
		}
	}
}

var clutter = regexp.MustCompile(`ownership\.| ?\w+:(false|0s?\b|\d{4}-.*?UTC)`)

func (l *leg) transcribe(e ownership.Event, effects []ownership.Effect, before ownership.State) {
	if l.machine.State() == before && (len(effects) == 0 || e == ownership.Waited{} && effects[0] == ownership.Wait{}) {
		return
	}
	line := fmt.Sprintf("%T%+[1]v → %v, %v:", e, l.machine.State(), l.machine.Guard(l.facts()))
	for _, effect := range effects {
		line += fmt.Sprintf(" %T%+[1]v", effect)
	}
	l.say(l.name, clutter.ReplaceAllString(line, ""))
}

func (l *leg) perform(effect ownership.Effect) {
	switch e := effect.(type) {
	case ownership.Drop:
		l.drop(e)
	case ownership.EndAsHungUp:
		l.end(l.silence())
	case ownership.GiveUp:
		l.giveUp(e)
	case ownership.Save:
		l.save()
	case ownership.Discard:
		l.discard()
	case ownership.AskOwner:
		l.held = l.askOwner
	case ownership.Confirm:
		l.held = l.confirm()
	case ownership.Offer:
		if l.held = l.offer(e.Within); e.ToStandby {
			l.held = l.offerToStandby(e.Within)
		}
	case ownership.WithholdAudio:
		l.withheld = true
	case ownership.ResumeAudio:
		l.withheld = false
	case ownership.Verify:
		l.request("OPTIONS", 0, transactionTime, func(r ownership.Response) {
			if r != ownership.NoResponse {
				l.post(ownership.Verified{Verify: e, Exists: r != ownership.NoSuchCall})
			}
		})
	case ownership.Probe:
		l.probe(e)
	case ownership.Fence:
		l.fence(e.Leap)
	case ownership.RaiseTerm:
		l.term += 2
	case ownership.RecordTerm:
		l.write(write{takes: true})
	case ownership.Reassert:
		l.fence(e.Leap)
	case ownership.Attempt:
		l.held = l.attempt(e)
	case ownership.Wait:
		l.held = func() ownership.Event { return ownership.Waited{} }
	case ownership.Resume:
		l.resume()
	case ownership.ReportKept, ownership.ReportUnmigrated:
	default:
		panic(fmt.Sprintf("the model lacks the effect %T", e))
	}
}

func (l *leg) silence() time.Duration {
	if l.facts().Endpoint.Stopped() {
		return l.quiet()
	}
	return 0
}

func (l *leg) absentSince() time.Time {
	if l.quiet() >= ownership.SilentTime && l.silence() > 0 {
		return epoch.Add(l.heardAt)
	}
	since, _ := l.machine.Stall()
	return since
}

func (l *leg) checkpoint() checkpoint {
	return checkpoint{by: l, cseq: max(l.cseq, l.floor), term: l.term, copied: l.machine.Copied(), absent: l.absentSince()}
}

func (l *leg) save() {
	if !l.superseded {
		l.machine.Step(l.facts(), ownership.Saved{})
		l.keep(l.checkpoint())
		l.absent = !l.absentSince().IsZero()
	}
}

func (l *leg) askOwner() ownership.Event {
	switch {
	case l.inSite() && l.verdict() == mine:
		return ownership.OwnerKnown{Owner: ownership.ThisNode}
	case l.inSite() && l.verdict() == moved:
		return ownership.OwnerKnown{Owner: ownership.OtherNode}
	}
	return ownership.OwnerKnown{}
}

// request has a CSeq above floor. As in package signaling, a 500 counts only for the latest request.
func (l *leg) request(method string, floor uint32, timeout time.Duration, done func(ownership.Response)) *request {
	l.cseq = max(l.cseq, floor) + 1
	r := &request{from: l.node, leg: l, method: method, cseq: l.cseq, until: l.now + timeout}
	r.done = func(response ownership.Response) {
		if response == ownership.Outranked && r.cseq != l.cseq {
			response = ownership.Refused
		}
		if done != nil {
			done(response)
		}
	}
	return l.phone.send(r)
}

func (l *leg) probe(e ownership.Probe) {
	var floor uint32
	if e.Lease > 0 {
		floor = l.leased + e.Lease
		l.floor = max(l.floor, floor)
	}
	l.request("OPTIONS", floor, ownership.ProbeInterval, func(r ownership.Response) {
		if r == ownership.Accepted && l.phone.kind.acceptsAnyProbe() && l.silence() > 0 {
			r = ownership.Unordered
		}
		l.post(ownership.Probed{Response: r})
	})
}

var leaps = [...]uint32{ownership.Near: signaling.FenceLeap, ownership.Far: signaling.ArrivalLeap, ownership.NoLeap: 0}

func (l *leg) fence(leap ownership.Leap) {
	l.floor = max(l.cseq, l.floor) + leaps[leap]
	if leap != ownership.NoLeap {
		l.leased = l.floor
	}
	l.save()
	deadline := l.now + fenceTimeout
	done := func(r ownership.Response) { l.post(ownership.FenceAnswered{Response: r}) }
	l.fencing = func() {
		switch {
		case l.replicated():
			l.request("INVITE", l.floor, transactionTime, done)
		case l.now >= deadline:
			done(ownership.NoResponse)
		default:
			return
		}
		l.fencing = nil
	}
}

func (l *leg) nextAttempt() (floor uint32) {
	floor = l.origin.cseq + signaling.RestoreLeap + l.attempts*attemptLeap
	l.attempts++
	if l.origin.passesFence {
		floor += signaling.PassingLeap
	}
	return floor
}

func (l *leg) attempt(e ownership.Attempt) func() ownership.Event {
	if e.Far {
		l.origin.cseq += signaling.ArrivalLeap
	}
	if old := l.origin.by; l.attempts > 0 && old.began != old.run && l.group.owner == l.node && l.sibling() == old.node {
		// The old node has restarted, and a NAT may know only its address.
		l.entry, l.superseded = nil, true
		old.take()
		return func() ownership.Event { return ownership.Attempted{} }
	}
	var result ownership.Attempted
	r := l.request("INVITE", l.nextAttempt(), e.Until.Sub(l.clock), func(r ownership.Response) { result.Response = r })
	return func() ownership.Event {
		result.Withdrawn = l.machine.Withdraws(l.facts())
		if !r.finished && !result.Withdrawn && !l.superseded {
			return nil
		}
		r.finished = true
		return result
	}
}

func (l *leg) resume() {
	if l.origin.migrating {
		l.standby.report(true)
		l.term += termLeap
	}
	l.term++
	l.tickAt, l.heardAt = l.now, l.now
	l.write(write{takes: true})
	l.save()
}

func (l *leg) bye(floor uint32) {
	if !l.machine.InDoubt(l.facts()) {
		l.request("BYE", floor, transactionTime, nil).leg = nil
	}
}

func (l *leg) drop(e ownership.Drop) {
	if e.Kind == ownership.TakenAway {
		l.record(ending.Evidence{At: l.clock, Owner: ending.Successor})
	}
	if e.Bye {
		l.bye(0)
	}
	if l.origin.migrating && !l.machine.Answered() {
		l.standby.report(false)
	}
	l.leg = nil
}

func (l *leg) giveUp(e ownership.GiveUp) {
	l.record(ending.Evidence{At: epoch.Add(l.orphanedAt), SilentSince: l.origin.absent, Owner: ending.Lost})
	if !e.HungUp {
		l.bye(l.nextAttempt())
	}
	l.close()
}

func (l *leg) release(silence time.Duration) {
	l.say(l.name, "releases the call")
	l.bye(0)
	l.end(silence)
}

// end is call.Charge.Settle.
func (l *leg) end(silence time.Duration) {
	e := ending.Evidence{At: l.clock, SilentSince: l.clock.Add(-silence), LastStall: l.lastStall}
	e.StalledSince = l.machine.StalledSince(l.facts())
	if l.machine.InDoubt(l.facts()) {
		e.Owner = ending.Doubtful
	}
	l.record(e)
	l.close()
}

func (l *leg) close() {
	l.discard()
	l.leg, l.changedAt = nil, l.now
}
