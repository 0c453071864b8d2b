package conference

import (
	"cmp"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// The focus of a bridge runs its transfers, because the transferor may hang up at any time. The transferor learns of a success by its
// release with store.CauseLeft, and of a failure by roster.ParticipantState.Failure. While the target rings, both parties know the
// attempt, and bring it to the next focus, which calls the target again.

const (
	// ringTimeout ends a transfer whose call has reported no outcome, because its node was lost.
	ringTimeout = 2 * time.Minute
	// redialPause lets a target that had answered reach the next focus, and one that still rings be cancelled.
	redialPause = 3 * time.Second
	// ArrivalTimeout is how long the party of another bridge may take to move to this one.
	ArrivalTimeout = 10 * time.Second
)

// Transfer is a participant's request to change the parties of its call. Its JSON is the format between nodes.
type Transfer struct {
	// Attempt begins a transfer whose outcome the transferor waits for. With Next, both parties move to that bridge.
	Attempt *Attempt `json:"Attempt,omitempty"`
	// Without an Attempt, the participant leaves at once, and the other party moves to the bridge Next.
	Next *Spec `json:"Next"`
	// Both moves both parties to the conference Next, and nobody leaves.
	Both bool `json:"Both,omitempty"`
	// Out names the participant that a moderator removes from a conference, by id or by the number that others see.
	Out string `json:"Out,omitempty"`
}

// Attempt is a transfer that may fail.
type Attempt = roster.Attempt

// TransferCall is the part of a CallOut for an Attempt.
type TransferCall struct {
	Attempt
	Transferee store.CallerIdentity
	// Unbilled and Media are those of the transferee's roster.Leg.
	Unbilled bool
	Media    roster.Media
	// Recall calls the transferor's user instead of the target.
	Recall bool
	// Failed is called if the callee does not join. reason is empty unless the call was refused.
	Failed func(ending store.Ending, reason string)
	// OnCutOff sets Attempt.CutOff for the parties.
	OnCutOff func()
}

// transfer is a bridge's last Attempt. The conference's lock guards it.
type transfer struct {
	Attempt
	deadline time.Time
	failure  roster.TransferFailure // of the target; zero until then
	redial   *Attempt               // for the next focus; nil if the target needs no call
	redialAt time.Time              // when this focus calls the target of a previous one; zero if it does not
	ringing  chan struct{}          // closed to cancel the call to the target; nil if there is none
}

// isOf accepts nil for both.
func (t *transfer) isOf(a *Attempt) bool {
	return t != nil && a != nil && t.ID == a.ID && t.Transferor == a.Transferor
}

// awaitsTransferee reports whether only the transferor has brought the transfer to this focus so far. t may be nil.
func (t *transfer) awaitsTransferee(r *roster.Roster) bool {
	return t != nil && r.Transferring() && !t.redialAt.IsZero() &&
		!slices.ContainsFunc(r.Members(), func(m *roster.Member) bool { return m.ID != t.Transferor })
}

// leavesPlace reports whether a bridge needs a callee: as its second party, or instead of the transferor. t may be nil.
func (t *transfer) leavesPlace(r *roster.Roster, callee store.ParticipantID) bool {
	staying := 0
	for _, m := range r.Members() {
		replaced := t != nil && r.Transferring() && m.ID == t.Transferor
		if m.ID != callee && !m.Program && !replaced {
			staying++
		}
	}
	return staying < 2
}

// stopRinging cancels the call to the target, unless that is answered. t may be nil.
func (t *transfer) stopRinging() {
	if t != nil && t.ringing != nil {
		close(t.ringing)
		t.ringing = nil
	}
}

// Transfer executes a request of the participant.
func (s *Seat) Transfer(to Transfer) error {
	c := s.conference
	return c.command(func(r *roster.Roster, now time.Time) ([]roster.Event, error) {
		switch {
		case c.policy.Refer != ReferTransfers && to.Out != "":
			return s.remove(r, now, to.Out)
		case r.Transferring() && c.transfer.isOf(to.Attempt): // the request has been repeated
			return nil, nil
		case c.policy.Refer != ReferTransfers || s.state != seatIn || c.next != nil || r.Transferring():
			return nil, roster.ErrForbidden
		case to.Both:
			c.moveParties(to.Next)
			return r.EndRecording(now), nil
		case c.host.config.CallOut == nil:
			return nil, roster.ErrForbidden
		case to.Attempt != nil:
			return s.beginTransfer(r, now, *to.Attempt, to.Next)
		}
		return s.leaveBridge(r, now, to), nil
	})
}

// remove has a moderator remove a participant. The lock is held.
func (s *Seat) remove(r *roster.Roster, now time.Time, idOrCaller string) ([]roster.Event, error) {
	id := store.ParticipantID(idOrCaller)
	for _, m := range r.Members() {
		if m.Caller == idOrCaller && r.Member(id) == nil {
			id = m.ID
		}
	}
	return r.Eject(now, id, By{Participant: s.id})
}

// moveParties sends both parties to another room. The lock is held.
func (c *Conference) moveParties(next *Spec) {
	c.next = next
	c.publish(nil)
}

// leaveBridge executes a Transfer without an Attempt. The lock is held.
func (s *Seat) leaveBridge(r *roster.Roster, now time.Time, to Transfer) []roster.Event {
	c := s.conference
	events := r.Leave(now, s.id, store.CauseLeft, By{Participant: s.id})
	c.next, c.inviteesCalled = to.Next, true
	return events
}

// beginTransfer starts an Attempt. The lock is held.
func (s *Seat) beginTransfer(r *roster.Roster, now time.Time, a Attempt, next *Spec) ([]roster.Event, error) {
	c := s.conference
	if a.Transferor == s.id && r.Len() < 2 {
		return nil, roster.ErrNotIn
	}
	t := &transfer{Attempt: a, deadline: now.Add(ringTimeout)}
	c.transfer, c.inviteesCalled = t, true
	r.BeginTransfer(a.Transferor)
	switch {
	case a.Transferor != s.id:
		again := a
		again.To = cmp.Or(c.room.Forward.Contact, PeerCall(*c.room, "", "").Number)
		if again.Dials() {
			t.redial = &again
		}
		return r.Vacate(now, s.id), nil
	case a.Dials():
		t.redial = &a
		c.callTarget(r, t, false)
		c.publish(nil)
	case next != nil:
		c.moveParties(next)
	default:
		t.deadline = now.Add(ArrivalTimeout)
	}
	return r.CompleteTransfer(now), nil // the party of another bridge may have been quicker than this request
}

// callTarget calls the target of a transfer, or the transferor. The lock is held.
func (c *Conference) callTarget(r *roster.Roster, t *transfer, recall bool) {
	want := &TransferCall{Attempt: t.Attempt, Recall: recall}
	for _, m := range r.Members() {
		if s := c.seats[m.ID]; s != nil && m.ID != t.Transferor {
			want.Transferee, want.Unbilled, want.Media = *s.identity, s.leg.Get().Unbilled, s.leg.Get().Media
		}
	}
	t.stopRinging()
	ringing := make(chan struct{})
	t.ringing = ringing
	want.Failed = func(ending store.Ending, reason string) {
		_ = c.command(func(r *roster.Roster, now time.Time) ([]roster.Event, error) {
			if c.transfer != t || t.ringing != ringing {
				return nil, nil
			}
			return c.failTransfer(r, now, ending, reason), nil
		})
	}
	want.OnCutOff = func() {
		_ = c.command(func(*roster.Roster, time.Time) ([]roster.Event, error) {
			if t.redial != nil {
				t.redial = new(*t.redial) // the parties read the old one
				t.redial.CutOff = true
				c.publish(nil)
			}
			return nil, nil
		})
	}
	c.host.config.CallOut(CallOut{Room: *c.room, Over: ringing, Transfer: want})
}

// resumeTransfer continues the transfer that a party brings along from the previous focus. The lock is held.
func (c *Conference) resumeTransfer(r *roster.Roster, now time.Time, a *Attempt) {
	if a != nil && c.transfer == nil {
		c.transfer = &transfer{Attempt: *a, redial: a, redialAt: now.Add(redialPause), deadline: now.Add(ringTimeout)}
		r.BeginTransfer(a.Transferor)
	}
}

// dropWaitingPlace removes a queue, a menu or a park slot from a bridge whose caller has got another party without a transfer. A
// node that resumes from a stall may grant a caller who has failed over, and the new focus knows nothing of that. The other party is
// then a new call. A party of an attended transfer, which may enter before its request arrives, comes from another bridge instead.
// The lock is held.
func (c *Conference) dropWaitingPlace(r *roster.Roster, now time.Time) []roster.Event {
	if !c.policy.TwoParty || r.Len() < 3 || r.Transferring() {
		return nil
	}
	var place store.ParticipantID
	others, replaced := 0, false
	for _, m := range r.Members() { // in the order of their arrival
		switch s := c.seats[m.ID]; {
		case s == nil || m.Program:
		case s.before != nil && s.leg.Get().Use == roster.UseWaiting:
			place = m.ID
		default:
			others++
			replaced = replaced || place != "" && s.before == nil
		}
	}
	if !replaced || others < 2 {
		return nil
	}
	return r.Leave(now, place, store.CauseLeft, By{Participant: place})
}

// redialTarget calls the target of a resumed transfer, once the transferee is back. The lock is held.
func (c *Conference) redialTarget(r *roster.Roster, now time.Time) {
	t := c.transfer
	if !r.Transferring() || t.redialAt.IsZero() || now.Before(t.redialAt) {
		return
	}
	if !t.awaitsTransferee(r) {
		t.redialAt = time.Time{}
		c.callTarget(r, t, false)
	}
}

// ringingTransfer returns the attempt that the parties would bring along, or nil. The lock is held.
func (c *Conference) ringingTransfer() *Attempt {
	if c.transfer == nil || !c.roster.Transferring() {
		return nil
	}
	return c.transfer.redial
}

// failTransfer tells the transferor that a pending transfer has failed. If the transferor has left, its user is called back once;
// after that the transferee hears why the target has not joined. The lock is held.
func (c *Conference) failTransfer(r *roster.Roster, now time.Time, ending store.Ending, reason string) []roster.Event {
	t := c.transfer
	if !r.Transferring() || r.Ended() {
		return nil
	}
	if t.failure.ID == 0 {
		t.failure = roster.TransferFailure{ID: t.ID, Ending: ending, Reason: reason}
		if t.User != "" && r.Member(t.Transferor) == nil && r.Len() == 1 {
			c.recall(r, now)
			return nil
		}
	}
	c.publish(nil)
	return r.FailTransfer(now, t.failure.Ending.ForCaller().Cause)
}

// recall calls the transferor's user back. The lock is held.
func (c *Conference) recall(r *roster.Roster, now time.Time) {
	c.transfer.deadline = now.Add(ringTimeout)
	c.callTarget(r, c.transfer, true)
}

// recallIfTransferFailed calls back a user whose phone hangs up just after its transfer has failed. Some phones do that whatever the
// outcome is, and a wrong number fails before any phone can hang up. The lock is held.
func (s *Seat) recallIfTransferFailed(r *roster.Roster, now time.Time) {
	if c := s.conference; c.transfer != nil && c.transfer.User != "" && r.ReopenTransfer(now, s.id) {
		c.parting = Parting{} // this hangup does not end the call
		c.recall(r, now)
	}
}

// transferFailure returns the failure that the parties are told. The lock is held.
func (c *Conference) transferFailure() roster.TransferFailure {
	if c.transfer == nil || c.roster.Transferring() {
		return roster.TransferFailure{}
	}
	return c.transfer.failure
}

// expireTransfer fails a transfer that has had no outcome in time. The lock is held.
func (c *Conference) expireTransfer(r *roster.Roster, now time.Time) []roster.Event {
	if !r.Transferring() || now.Before(c.transfer.deadline) {
		return nil
	}
	for _, s := range c.seats {
		if s.state == seatReserved { // the target is on its way, and would join beside the transferor
			return nil
		}
	}
	return c.failTransfer(r, now, store.Ending{Cause: store.CauseNoAnswer, Status: 408}, "the target has not joined in time")
}

// finishIfVacant finishes a bridge that was vacated for the parties of another, and is no longer needed.
func (c *Conference) finishIfVacant() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.transfer != nil && !c.finished && c.isDeserted() {
		c.finish("empty")
	}
}
