package explore

import (
	"cmp"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/callflow/standby/siteloss"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// timing is that of the default site-timeout.
const timing = siteloss.Timing(2750 * time.Millisecond)

var standbyNodes = []string{"b"}

// standby is package standby at node b, with its traffic from site a.
type standby struct {
	*world
	heard, received time.Time
	copy            checkpoint
	outdated        time.Time // since when the sender knows of a fence that the copy lacks
	knownCSeq       uint32    // of the last copy
	detector        siteloss.Detector
	results         ownership.SiteOutcome

	watched   *checkpoint // the copy, after a takeover
	watch     siteloss.FenceWatch[bool]
	nextProbe time.Duration
}

func (s *standby) advance() {
	due := s.now%siteloss.PollInterval == 0
	for _, n := range s.nodes[:2] {
		if due && n.runs() {
			s.poll(n)
		}
		if n.linked() && n.inSite() {
			s.receive(n.group)
		}
	}
	if due && s.b.runs() {
		s.detect()
		s.watchFence()
	}
}

func (s *standby) receive(g *group) {
	fenced := !s.received.IsZero() && s.copy.copied && g.owner != nil && !g.state.copied
	s.heard, s.received, s.outdated = s.clock, s.clock, cmp.Or(s.outdated, s.clock)
	if !fenced || s.clock.Sub(s.outdated) >= siteloss.RecopyTime {
		s.copy, s.outdated = g.state, time.Time{}
	}
	if s.copy.copied {
		s.knownCSeq = s.copy.cseq
	}
}

func (s *standby) poll(n *node) {
	n.contact.Tick(s.clock)
	if !n.linked() {
		return
	}
	l := s.b.leg
	open := l != nil && l.machine.State() == ownership.Taking && l.origin.migrating && l.origin.offerEnds.IsZero()
	s.heard = s.clock
	n.results = ownership.SiteOutcome{Moved: n.results.Moved || s.results.Moved, Attempt: max(n.results.Attempt, s.results.Attempt)}
	n.contact.Answered("b", siteloss.Answer{Sent: s.clock, Nodes: standbyNodes, Open: open}, nil, s.clock)
}

func (s *standby) report(moved bool) {
	if s.results.Moved = s.results.Moved || moved; !moved {
		s.results.Attempt = uint64(s.now)
	}
}

func (s *standby) detect() {
	if s.received.IsZero() || s.clock.Sub(s.received) < siteloss.SuspicionTime ||
		!s.detector.Lost(siteloss.Evidence{Began: s.clock, Ended: s.clock, Alive: s.heard}, timing) {
		return
	}
	s.say("b", "takes site a for lost")
	s.received, s.detector = time.Time{}, siteloss.Detector{}
	if !s.copy.copied {
		return
	}
	s.adopt(s.copy)
	if s.phone.kind != behindNAT {
		s.watched, s.watch, s.nextProbe = new(s.copy), siteloss.FenceWatch[bool]{Silent: s.heard}, s.now+siteloss.WatchInterval
		s.watch.Add(true, s.clock)
	}
}

func (s *standby) adopt(state checkpoint) {
	if b := s.b; b.group.owner == nil && b.leg == nil && !s.results.Moved {
		state.migrating = true
		*b.group = group{version: 1, state: state}
		b.take()
	}
}

func (s *standby) watchFence() {
	s.watch.Hear(s.heard)
	if s.watched != nil && (s.results.Moved || !s.watch.Watching(s.clock)) {
		s.watched = nil
	}
	if s.watched == nil || s.now < s.nextProbe || s.b.group.owner != nil || s.watch.Paused(s.clock, timing) {
		return
	}
	s.nextProbe = s.now + siteloss.WatchInterval
	state, sent := *s.watched, s.clock
	probe, _ := s.watch.Probe(true, sent)
	cseq := state.cseq + signaling.ProbeLeap + uint32(probe.Offset) + 1
	if probe.AtFence {
		cseq += signaling.FenceLeap - signaling.ProbeLeap
	}
	s.phone.send(&request{from: s.b, method: "OPTIONS", cseq: cseq, until: s.now + 3*step, done: func(r ownership.Response) {
		if _, lost := s.watch.Lost(map[bool]ownership.Response{true: r}, sent); lost {
			s.say("b", "finds that the fence is not renewed")
			s.watched, state.passesFence = nil, true
			s.adopt(state)
		}
	}})
}

// offerToStandby is standby.Guard.Offer.
func (l *leg) offerToStandby(within time.Duration) func() ownership.Event {
	s, state, deadline := &l.standby, l.checkpoint(), l.now+within+ownership.OfferTime
	if state.offerEnds = l.clock.Add(within); l.linked() {
		s.adopt(state)
	}
	return func() ownership.Event {
		switch {
		case l.linked() && s.results.Moved:
			return ownership.OfferEnded{Result: ownership.Moved}
		case l.linked() && l.b.leg == nil:
			return ownership.OfferEnded{Result: ownership.NotReached}
		case l.now >= deadline || l.byeWaits:
			return ownership.OfferEnded{Result: ownership.NoTaker}
		}
		return nil
	}
}
