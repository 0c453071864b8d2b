package member

import (
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

const (
	// lostPartyTime bounds the attempts to tell the other party's focus; lostPartyPause is between them.
	lostPartyTime, lostPartyPause = 45 * time.Second, time.Second
)

// verifyEnd is for a party that ends its bridge. The focus or the other party's node may have failed too recently for an outage to
// show. That party would then fail over, and wait for this one. Just after an outage, it may also be on its way back still.
func (o *outage) verifyEnd() {
	m, s := o.member, o.member.service
	if s.config.Foci == nil || !m.Joined() || !m.State().Connected || o.lasts() || m.route.where.Kind != store.KindMain {
		return
	}
	if m.transfer != nil || m.call.Now().Sub(o.transferAt) < conference.ArrivalTimeout { // the bridge outlives a transferor
		return
	}
	nodes := slices.DeleteFunc(slices.Compact([]store.Place{m.route.where.Focus, m.Identity.Peer().Node}), func(node store.Place) bool {
		return node == s.node.Place || node == store.Place{}
	})
	party := o.lostParty(m.call.Now())
	switch {
	case !o.since.IsZero():
		s.node.Tasks.Go("lost party", func() {
			if s.pause() { // a party that is back gets the hang-up first, with its true cause
				s.reportLostParty(party)
			}
		})
	case len(nodes) > 0:
		s.node.Tasks.Go("lost party", func() {
			if slices.ContainsFunc(nodes, func(node store.Place) bool { return !s.ping(node) }) {
				s.reportLostParty(party)
			}
		})
	}
}

// pause waits for lostPartyPause. It returns false if the node stops meanwhile.
func (s *Service) pause() bool {
	select {
	case <-s.node.Clock.After(lostPartyPause):
		return true
	case <-s.node.Tasks.Closing():
		return false
	}
}

// forwardEnd is for a call that has been handed over. Its bridge may have ended while the offer held the call's turn. The call would then
// rejoin at its new node, and wait for a party that has gone.
func (o *outage) forwardEnd() {
	m, s := o.member, o.member.service
	select {
	case r := <-m.released:
		m.released = nil
		if m.route.hasPeer() && (r.Cause == store.CauseHangup || r.Cause == store.CausePeerLost) {
			party := lostParty{room: *m.room, id: m.route.participant, since: r.At.Add(-r.Outage), handedOver: true}
			party.hungUp = r.Cause == store.CauseHangup
			s.node.Tasks.Go("lost party", func() { s.reportLostParty(party) })
		}
	default:
	}
}

// lostParty is one whose call has ended in an outage.
type lostParty struct {
	room  conference.Spec
	id    store.ParticipantID
	since time.Time
	// These are as in conference.LostParty.
	term      *uint64
	unreached bool
	// hungUp is set if its call has ended normally.
	hungUp bool
	// lostSite is set if the party is only known from the copy of that site.
	lostSite string
	// handedOver makes a stopping node send the report too. The stop waits until it has succeeded, or failed once.
	handedOver bool
}

// lostParty describes the member, whose call ends here. Unless the endpoint has sent a BYE, another node may be continuing the call.
func (o *outage) lostParty(since time.Time) lostParty {
	m := o.member
	party := lostParty{room: *m.room, id: m.route.participant, since: since, unreached: m.call.Failover.Unreached()}
	if d := m.call.Leg.Dialog(); d == nil || !d.HasBye() {
		o.noteTerm()
		party.term = o.term
	}
	return party
}

// noteTerm keeps the term of the call's stay, which may be settled before the call is released.
func (o *outage) noteTerm() {
	if stay := o.member.stay(); stay != nil {
		o.term = new(stay.Participant.IngressTerm)
	}
}

// EndBridge releases the other party of a call that has ended at a lost site, if it has one. It does not wait.
func (s *Service) EndBridge(cp *call.Checkpoint) {
	if room := RoomOf(cp.JSON()); conference.PolicyOf(room).TwoParty && cp.Stay != nil {
		party := lostParty{room: room, id: cp.Stay.Participant.ID, since: cp.Migration.LastAlive, lostSite: cp.Migration.From}
		s.node.Tasks.Go("lost party", func() { s.reportLostParty(party) })
	}
}

// reportToSuccessor reports whether a site has taken the bridge's home site over. The other party may then be at either.
func (s *Service) reportToSuccessor(party lostParty) bool {
	adopter := s.node.Replication.Adopter
	if adopter == nil {
		return false
	}
	site := adopter.StandIn(party.room.HomeSite)
	if site == "" || adopter.StandIn(site) != "" { // the second is lost too
		return false
	}
	party.room.ID, party.room.HomeSite = successorOf(party.room.ID), site
	s.node.Tasks.Go("lost party", func() { s.reportLostParty(party) })
	return true
}

// reportLostParty tells the focus at which the other party is, or will rejoin.
func (s *Service) reportLostParty(party lostParty) {
	var over sites.Assignment
	hasSuccessor := false
	for end := s.node.Clock.Now().Add(lostPartyTime); s.node.Clock.Now().Before(end); {
		if s.siteIsBack(party) || s.node.Tasks.Closed() && !party.handedOver {
			return
		}
		hasSuccessor = hasSuccessor || s.reportToSuccessor(party)
		where, err := s.loseParty(party, over)
		if err == nil {
			return
		}
		if focus.Outdated(err) && where != over {
			over = where
			continue
		}
		if !s.pause() {
			return
		}
	}
}

// siteIsBack reports whether the party's own site decides again. The copy is outdated then: the call may have been transferred.
func (s *Service) siteIsBack(party lostParty) bool {
	return party.lostSite != "" && s.node.Replication.Adopter.Alive(party.lostSite)
}

func (s *Service) loseParty(party lostParty, over sites.Assignment) (sites.Assignment, error) {
	ctx, cancel := context.WithTimeout(context.Background(), locateTimeout)
	defer cancel()
	where, err := s.config.Locator.Main(ctx, party.room.Room, over)
	report := conference.LostParty{Room: party.room.ID, Epoch: where.Epoch, Participant: party.id, Outage: s.node.Clock.Since(party.since)}
	report.HungUp, report.Term, report.Unreached = party.hungUp && report.Outage < ending.MinOutage, party.term, party.unreached
	switch {
	case err != nil:
		return where, err
	case s.siteIsBack(party): // the search may have waited for the end of the partition
		return where, nil
	case where.Focus == s.node.Place:
		return where, s.config.Focus.LoseParty(report)
	}
	return where, s.config.Foci.LoseParty(ctx, where.Focus, report)
}
