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

// transfer is the last transfer of a bridge. No event records it, because only the focus needs it: it decides when the bridge ends.
type transfer struct {
	by       store.ParticipantID // empty if there is none
	pending  bool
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

// Vacate removes a party for which the parties of another bridge are about to join. Unlike Leave, it keeps an empty bridge open for
// some seconds, so that the call to its second party goes on ringing.
func (r *Roster) Vacate(now time.Time, id store.ParticipantID) []Event {
	if r.Member(id) == nil || r.ended {
		return nil
	}
	s := r.step(now, By{Participant: id})
	s.emit(Event{Kind: Left, Participant: id, Cause: store.CauseLeft})
	return s.events
}
