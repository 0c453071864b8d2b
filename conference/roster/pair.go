package roster

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"

	"github.com/conclave-voice/conclave/internal/fault"
)

// A bridge ends when either party hangs up. It waits for a party whose node has failed or is cut off, because that one may rejoin.

// peerTime is how long a bridge waits for a lost party. It outlasts a partition of 30 s, and the failover of a call.
const peerTime = 45 * time.Second

// pair records since when a party of a bridge is alone. It is not alone while the other party, or its replacement, is being called.
func (r *Roster) pair(e Event) {
	r.leftBehind = len(r.members) == 1 && (r.leftBehind || e.Kind == Left && e.Cause == store.CauseLeft)
	switch {
	case !r.rules().twoParty || len(r.members) > 1:
		r.alone, r.peerLost = time.Time{}, false
	case e.Kind == Left && e.Cause == store.CauseLeft && len(r.members) == 1:
		r.alone, r.peerLost = e.At.Add(transferTime-returnTime), false
	case e.Kind == Returned && e.State != nil && e.State.Calling: // its own node gives up in time
		r.alone = time.Time{}
	case e.Kind == Left:
		r.alone, r.peerLost = e.At, Lost(e.Cause)
	case e.Kind == Returned:
		r.alone, r.peerLost = e.At, e.State != nil && (e.State.Connected || e.State.PeerLost)
	}
}

// leftOnHold reports whether a party of a bridge has nobody to talk to because of the other's phone.
func (r *Roster) leftOnHold(m *Member) bool {
	if !r.rules().twoParty || m.OnHold || len(r.members) < 2 {
		return false
	}
	for _, other := range r.members {
		if other.ID != m.ID && (!other.OnHold || other.HeldByApplication) {
			return false
		}
	}
	return true
}

// unheard reports whether nobody listens to a party of a bridge: the others hold, or the transferor has gone. It is then silent, so
// that no recording has what it says.
func (r *Roster) unheard(m *Member) bool {
	if !r.rules().twoParty || fault.Planted(fault.HeldRecorded) {
		return false
	}
	listens := func(other *Member) bool { return other.ID != m.ID && !other.OnHold }
	return r.leftBehind || len(r.members) > 1 && !slices.ContainsFunc(r.members, listens)
}

// transferTime is how long a party waits for the other's replacement. It is longer than a phone rings.
const transferTime = time.Minute

// partyLeft ends a bridge that a party has left, unless that party may rejoin or another one is to replace it.
func (s *step) partyLeft(id store.ParticipantID, cause store.ReleaseCause) {
	switch t := s.r.transfer; {
	case cause == store.CauseLeft || id == t.by && t.pending:
	case cause == store.CauseLost || cause == store.CauseMediaTimeout || cause == store.CauseShutdown: // its call has ended
		s.end(store.CausePeerLost)
	case Lost(cause):
	case t.crosses(s.now, id):
		s.end(t.cause)
	default:
		s.end(store.CauseHangup)
	}
}

// endIfAbandoned ends a bridge that has waited long enough for a missing party. A pending transfer has a timeout of its own.
func (s *step) endIfAbandoned() {
	r, wait, cause := s.r, returnTime, store.CauseNoAnswer
	if r.peerLost {
		wait, cause = peerTime, store.CausePeerLost
	}
	if !r.ended && !r.alone.IsZero() && s.now.Sub(r.alone) >= wait && (!r.transfer.pending || len(r.members) == 0) {
		s.end(cause)
	}
}

// LoseParty ends a bridge because the call of a party has ended during an outage. A transferor that is replaced, or about to be, does
// not count: its node may have failed before it had recorded the end of that call.
func (r *Roster) LoseParty(now time.Time, id store.ParticipantID, cause store.ReleaseCause) []Event {
	s := r.step(now, By{})
	replaced := r.Member(id) == nil && (len(r.members) > 1 || r.leftBehind)
	if !r.ended && !r.transfer.pending && !replaced {
		s.end(cause)
	}
	return s.events
}

// GiveUp ends a bridge because the call to the second party has failed.
func (r *Roster) GiveUp(now time.Time, cause store.ReleaseCause) []Event {
	if r.ended || len(r.members) != 1 {
		return nil
	}
	s := r.step(now, By{})
	s.end(cause)
	return s.events
}

// peerHolds reports whether the other party of a bridge has put the call on hold.
func (r *Roster) peerHolds(id store.ParticipantID) bool {
	return r.rules().twoParty && slices.ContainsFunc(r.members, func(m *Member) bool { return m.ID != id && m.OnHold })
}

// LeaveBlocked is Leave for a call whose account is blocked. A park slot or a queue passes that cause on to the party who waits there,
// whose node may not know of the block yet.
func (p Parties) LeaveBlocked(r *Roster, now time.Time, id store.ParticipantID) []Event {
	by := By{Participant: id}
	if r.ended || !slices.ContainsFunc(p[:], func(party Party) bool { return party.Participant == id && party.Leg.Use == UseWaiting }) {
		return r.Leave(now, id, store.CauseBlocked, by)
	}
	s := r.step(now, by)
	s.end(store.CauseBlocked)
	return s.events
}
