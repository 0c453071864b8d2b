package ending

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Evidence is all that is known about the end of a stay. Its times are by one clock, and a zero time means "not observed".
type Evidence struct {
	// At and Cause are the end as it was noticed, such as the arrival of a BYE.
	At    time.Time
	Cause store.ReleaseCause
	// Inherited is set if a node has failed while it released the call. At is then its last sign of life.
	Inherited bool
	// Blocked is set if a block has ended the call. The second leg of a call sees that as the first one's hangup.
	Blocked bool

	// Unanswered is set if the call was not answered, or if a lost node may not have sent its answer.
	Unanswered bool
	AnsweredAt time.Time
	// Unacknowledged is set if the caller has sent neither an ACK nor media since the answer.
	Unacknowledged bool
	// NoMedia is set if a browser's media has never got through.
	NoMedia bool

	// SilentSince is when the endpoint was last heard, if its media has timed out or its dialog has failed. For a caller
	// who gets no audio for lack of an ACK, it is at the latest when that began. With Successor, it is when the endpoint has left this node.
	SilentSince time.Time
	// StalledSince is the beginning of a stall of the node, unless the endpoint has shown since that the call goes on.
	StalledSince time.Time
	// LastStall is the node's latest stall, even one that was too short to put the call in doubt.
	LastStall Stall
	// UnloadedAt is when the meeting page has reported that it is closed or reloaded, unless it has come back. LastMedia is its last packet.
	UnloadedAt, LastMedia time.Time
	// MissedAt is when a callee that has never joined was first found to be without its caller.
	MissedAt time.Time
	Outage   Outage

	Owner Owner
	Stay  Stay
}

// Stall is a time in which the node did not run.
type Stall struct{ Since, Until time.Time }

// Outage is a time in which the caller was without its conference, or without the other party.
type Outage struct {
	// Since is the beginning of an outage that still lasts. A call reports its own from MinOutage on.
	Since time.Time
	// PastSince and PastUntil are the last one that is over. A BYE waits while its call rejoins, so the call may have ended in it.
	PastSince, PastUntil time.Time
	// OfPeer is set if the call has had another party.
	OfPeer bool
}

// Owner says whether the node that decides is the one that has served the call to its end.
type Owner int

const (
	// Self is the usual case.
	Self Owner = iota
	// Doubtful means that the standby site may have continued the call.
	Doubtful
	// Successor means that another node has taken the call over.
	Successor
	// Lost means that the call's node has failed. Evidence.At is then its last sign of life: see [Signs].
	Lost
)

// Stay is the evidence that differs between the stays of a call. Without it, the verdict has the end and the cause of the call.
type Stay struct {
	Began time.Time
	// PaidUntil is when its reservation runs out. Unfunded is set if that does not even cover the smallest charge.
	PaidUntil time.Time
	Unfunded  bool
	// Secondary is set for the time in an ad-hoc conference, and for an extra service such as video. They do not depend on the answer.
	Secondary bool
	// VoiceCall is set if the stay is for the call itself, which every node charges from the answer.
	VoiceCall bool
	// Unused is set if the conference has not admitted the caller, if an extra service was never delivered, or if a failure of ours
	// has taken the caller from a user's mobile before that accepted the call.
	Unused bool
	// LastUsed is when an extra service was last delivered.
	LastUsed time.Time
	// AwaitsMedia is the stored form of Evidence.NoMedia, which may be outdated.
	AwaitsMedia bool
}

// Signs are the times at which a failed node is known to have run.
type Signs struct {
	// Checkpoint and Heard are measured by monotonic clocks: the call's last checkpoint, and the node's last message or heartbeat.
	Checkpoint, Heard time.Time
	// Heartbeat and Recorded may be times of day, which are wrong if a clock was set: the node's last heartbeat, and its last record of
	// the call.
	Heartbeat, Recorded time.Time
}

// Last returns the last sign of life. A time of day counts only if nothing was measured.
func (s Signs) Last() time.Time {
	switch {
	case s.Heard.After(s.Checkpoint):
		return s.Heard
	case !s.Checkpoint.IsZero():
		return s.Checkpoint
	case !s.Heartbeat.IsZero():
		return s.Heartbeat
	}
	return s.Recorded
}

// maxHeartbeatGap bounds a gap that rests on a heartbeat. A node that has lost the database serves its calls long after the last one
// that is stored there.
const maxHeartbeatGap = 3 * time.Minute

// UnservedSince returns from when a call that is restored now counts as without a node. A checkpoint alone does not tell, because a
// call may go on for hours without one.
func (s Signs) UnservedSince(now time.Time) time.Time {
	since := now
	switch {
	case !s.Heard.IsZero():
		since = s.Last()
	case !s.Heartbeat.IsZero():
		since = slices.MaxFunc([]time.Time{s.Heartbeat, s.Checkpoint, s.Recorded, now.Add(-maxHeartbeatGap)}, time.Time.Compare)
	}
	if since.After(now) {
		return now
	}
	return since
}
