package member

import (
	"cmp"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/store"
)

// callerTime is how long a callee who has answered waits for a caller whose focus has failed, or whose site is back.
const callerTime = 4 * time.Second

// Claimant is the part or the application of a call that may have answered for a queued or parked caller.
type Claimant interface {
	call.Part
	// Reclaim reports whether that caller still waits, and its bridge has a seat for this call again.
	Reclaim() bool
}

// calleeWait is the time from a callee's answer until it has joined its caller.
type calleeWait struct {
	missedAt time.Time // since when it has missed the caller, or zero. If it never joins, its stay ends then.
	partedAt time.Time // when it last found the bridge's home site silent, or zero
	blocked  bool      // its last INVITE to the focus, which is at another site, has not arrived
	// seated is set from its join until the first state. If a node fails meanwhile, only this shows that it has a party to wait for.
	seated bool
}

// isCallee reports whether a member has been answered as the second party of a bridge, and has yet to join that.
func (m *Member) isCallee() bool {
	return !m.HasJoined() && m.Policy().TwoParty && m.role != store.RoleModerator && m.Options.Resume == nil && m.call.Answered()
}

// awaitsCaller reports whether a callee tries again to join a bridge that has no caller. That one may be on its way to a new focus.
func (w *calleeWait) awaitsCaller(m *Member) bool {
	if m.HasJoined() || m.service.config.Foci == nil {
		return false
	}
	w.missedAt = cmp.Or(w.missedAt, m.call.Now())
	return m.call.Now().Sub(cmp.Or(w.partedAt, w.missedAt)) < callerTime
}

// awaitsRepair reports whether a short partition keeps a callee from its bridge. Its timeouts then begin anew.
func (w *calleeWait) awaitsRepair(m *Member) bool {
	c := m.call
	if !m.isCallee() {
		return false
	}
	waited := c.Now().Sub(c.AnsweredAt())
	parted := w.blocked && waited < call.PartitionGrace || m.service.config.Silent.Excuses(m.room.HomeSite, waited)
	if !parted {
		return false
	}
	w.missedAt, w.partedAt = c.AnsweredAt(), c.Now()
	return true
}

func (w *calleeWait) isLate() bool { return !w.partedAt.IsZero() }

// reclaims renews a claim that has expired during a partition, and reports whether it could.
func (w *calleeWait) reclaims(m *Member) bool {
	claimant, is := call.FindInTurn[Claimant](m.call)
	return is && w.isLate() && claimant.Reclaim()
}

// answerAfterCallee delays a caller's 200 until a callee at the same node can fail over. Such a callee does not wait, so that its answer
// and its join share a Raft entry. One that joins across nodes waits for its checkpoint first.
func (m *Member) answerAfterCallee(callee store.ParticipantID) {
	m.call.AnswerAfter(func() store.CallID { return m.service.calleeCall(callee) })
}

// noteEntering lets calleeCall find a callee that is about to enter its bridge, until done is called. The caller may learn of the entry,
// and answer, before the callee has added its stay.
func (s *Service) noteEntering(callee store.ParticipantID, id store.CallID) (done func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.entering[callee] = id
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.entering, callee)
	}
}

// calleeCall returns the call of a callee, or "" if this node does not have it.
func (s *Service) calleeCall(callee store.ParticipantID) store.CallID {
	s.mu.Lock()
	defer s.mu.Unlock()
	if entry, found := s.stays[callee]; found {
		return entry.origin.Call
	}
	return s.entering[callee]
}
