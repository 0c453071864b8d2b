package roster

import (
	"time"

	"github.com/conclave-voice/conclave/store"
)

// In a transfer, one party of a bridge (the transferor) has itself replaced by a target. It stays until the target has joined, so
// that it can resume the call after a failure (RFC 5589 section 6.3).

// crossingTime is how long after a failure a hangup of the transferor counts as an earlier one: its phone has not waited for the
// outcome, or hangs up whatever that is.
const crossingTime = time.Second

// Attempt is a transfer that may fail. Its JSON is the format between nodes.
type Attempt struct {
	ID uint32 `json:"ID"` // not 0
	// Transferor is the participant that is replaced. If that is not the sender, it is the same phone in another bridge: the sender
	// leaves, the parties of that bridge join, and the call that already rings is the target.
	Transferor store.ParticipantID `json:"Transferor"`
	// User is the transferor's SIP user, if any. It is called back if it hangs up and the transfer then fails.
	User string `json:"User,omitempty"`
	// ByEndpoint is set for a transferor that is neither a SIP user nor one of our own queues or menus.
	ByEndpoint bool `json:"ByEndpoint,omitempty"`
	// Called is set if the transferor has received the call. Its right to call outside numbers does not apply then.
	Called bool `json:"Called,omitempty"`
	// Account pays for the call to the target, and Trusted are the SIP hosts that it may go to.
	Account store.AccountID `json:"Account"`
	Trusted []string        `json:"Trusted,omitempty"`
	// To is the target as a phone names it. Into is a room to which the transferor has been admitted, by the access number To if
	// that is set. Without either, the target is on its way.
	To   string       `json:"To,omitempty"`
	Into store.RoomID `json:"Into,omitempty"`
	// Replaces is set instead if the target is a SIP host that is to give up a call of its own (RFC 5589 section 7.3).
	Replaces ForeignCall `json:"Replaces,omitzero"`
	// Hops replaces the Max-Forwards of the call to the target, unless it is 0.
	Hops int `json:"Hops,omitzero"`
	// CutOff is set once a partition has hidden the target, who may have declined or answered since.
	CutOff bool `json:"CutOff,omitempty"`
}

// ForeignCall is a dialog at a SIP host, with the value of the Replaces header that names it. Its JSON is the format between nodes.
type ForeignCall struct {
	URI    string `json:"URI"`
	Dialog string `json:"Dialog"`
}

// Dials reports whether the attempt needs a new call.
func (a Attempt) Dials() bool { return a.To != "" || a.Into != "" || a.Replaces.URI != "" }

// transfer is the last transfer of a bridge. No event records it, because only the focus needs it: it decides when the bridge ends.
type transfer struct {
	by       store.ParticipantID // empty if there is none
	pending  bool
	vacated  bool      // the parties come from another bridge
	failedAt time.Time // zero unless it has failed
	cause    store.ReleaseCause
}

// TransferFailure tells a transferor why its transfer has failed. Its JSON is the format between nodes.
type TransferFailure struct {
	ID     uint32       `json:"id"`
	Ending store.Ending `json:"ending"`
	Reason string       `json:"reason,omitempty"` // of a refusal, for the trace
}

// BeginTransfer keeps a bridge open for the target of a transfer, even if the transferor leaves. FailTransfer or a successful
// CompleteTransfer must follow.
func (r *Roster) BeginTransfer(by store.ParticipantID) { r.transfer = transfer{by: by, pending: true} }

// Transferring reports whether a transfer is pending.
func (r *Roster) Transferring() bool { return r.transfer.pending }

// ExtraSeats returns by how many members the participant limit may be exceeded. The target joins before the transferor leaves.
func (r *Roster) ExtraSeats() int {
	if r.transfer.pending {
		return 1
	}
	return 0
}

// CompleteTransfer removes the transferor if both the transferee and the target are in. Call it after each join: a transferor that
// rejoins after a failover has been replaced all the same.
func (r *Roster) CompleteTransfer(now time.Time) []Event {
	t, others := &r.transfer, len(r.members)
	if r.Member(t.by) != nil {
		others--
	}
	if t.by == "" || !t.failedAt.IsZero() || others < 2 {
		return nil
	}
	t.pending = false
	return r.Leave(now, t.by, store.CauseLeft, By{Participant: t.by})
}

// FailTransfer ends a pending transfer. If the transferor has left, the bridge ends with the cause.
func (r *Roster) FailTransfer(now time.Time, cause store.ReleaseCause) []Event {
	t := &r.transfer
	t.pending, t.failedAt, t.cause = false, now, cause
	if r.Member(t.by) != nil {
		return nil
	}
	return r.GiveUp(now, cause)
}

// ReopenTransfer makes a transfer pending again if it has only just failed, because its transferor is about to hang up. It reports
// whether it did.
func (r *Roster) ReopenTransfer(now time.Time, by store.ParticipantID) bool {
	crossed := !r.ended && len(r.members) == 2 && r.transfer.crosses(now, by)
	if crossed {
		r.BeginTransfer(by)
	}
	return crossed
}

// crosses reports whether a participant's hangup crosses the failure of its transfer.
func (t transfer) crosses(now time.Time, id store.ParticipantID) bool {
	return id == t.by && now.Before(t.failedAt.Add(crossingTime))
}

// Vacate removes a party for which the parties of another bridge are about to join. Unlike Leave, it keeps an empty bridge open for some
// seconds, so that the call to its second party keeps ringing.
func (r *Roster) Vacate(now time.Time, id store.ParticipantID) []Event {
	if r.Member(id) == nil || r.ended {
		return nil
	}
	r.transfer.vacated = true
	s := r.step(now, By{Participant: id})
	s.emit(Event{Kind: Left, Participant: id, Cause: store.CauseLeft})
	return s.events
}

// awaitsTransferee reports whether the last member to leave is a transferor who has arrived before the transferee.
func (t transfer) awaitsTransferee(last store.ParticipantID) bool {
	return t.pending && t.vacated && last == t.by
}
