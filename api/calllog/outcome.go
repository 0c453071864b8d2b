package calllog

import (
	"cmp"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// The values of v1.LoggedCall.Direction.
const (
	incoming = "incoming"
	outgoing = "outgoing"
	internal = "internal"
)

// The values of v1.LoggedCall.Outcome.
const (
	answered   = "answered"
	missed     = "missed"
	abandoned  = "abandoned"
	voiceMail  = "voice-mail"
	callback   = "callback"
	blocked    = "blocked"
	unanswered = "unanswered"
	busy       = "busy"
	failed     = "failed"
	inProgress = "in-progress"
)

// isMissed reports whether a caller has wanted somebody of the customer, and has reached nobody.
func isMissed(outcome string) bool {
	return outcome == missed || outcome == abandoned || outcome == voiceMail
}

// conclude sets who has answered, the outcome and the times.
func (c *course) conclude(v *v1.LoggedCall) {
	first := cmp.Or(c.caller, c.legs[0].Call)
	end, running := first.EndedAt, first.EndedAt.IsZero()
	var answer time.Time
	if first.Handler == "" && len(c.hops) == 0 && !isOutbound(first) { // a record of 0.2.0 has no other legs
		answer = first.AnsweredAt
	}
	for _, h := range c.hops {
		if h.answered.IsZero() {
			continue
		}
		answer, running = cmp.Or(answer, h.answered), running || h.ended.IsZero()
		if h.ended.After(end) { // the caller has transferred the call
			end = h.ended
		}
		if !slices.Contains(v.AnsweredBy, h.party) {
			v.AnsweredBy = append(v.AnsweredBy, h.party)
		}
	}
	v.WaitSeconds = seconds(cmp.Or(answer, c.mailboxAt, end, v.StartedAt).Sub(v.StartedAt))
	switch {
	case running:
		v.Outcome = inProgress
	case !answer.IsZero():
		v.Outcome, v.TalkSeconds = answered, seconds(end.Sub(answer))
	case first.Cause == store.CauseCallerBlocked:
		v.Outcome = blocked
	case c.message:
		v.Outcome = voiceMail
	case v.Direction == outgoing, c.caller.ID == "", v.Direction == internal && len(c.hops) == 0, first.Handler == store.ApplicationConference:
		v.Outcome = c.failure(first)
	case first.Handler == store.ApplicationCallback:
		v.Outcome = callback
	default:
		v.Outcome = c.miss()
	}
}

// failure says why the customer has not reached somebody.
func (c *course) failure(first store.Call) string {
	cause := first.Cause
	for _, h := range c.hops {
		cause = cmp.Or(h.cause, cause)
	}
	switch cause {
	case store.CauseBusy, store.CauseDeclined:
		return busy
	case store.CauseNoAnswer, store.CauseCancelled, store.CauseHangup:
		return unanswered
	}
	return failed
}

// miss says where a caller was lost.
func (c *course) miss() string {
	if n := len(c.visits); n > 0 {
		switch c.visits[n-1].result {
		case store.CourseAnswered: // an attended transfer has put another caller in its place
			return answered
		case store.CourseCallback:
			return callback
		case store.CourseAbandoned:
			return abandoned
		}
	}
	// A menu that has passed the caller on is followed by a leg or a note.
	last := c.legs[len(c.legs)-1]
	passedOn := slices.ContainsFunc(c.hops, func(h hop) bool { return h.at.After(last.StartedAt) })
	if last.Handler == store.ApplicationMenu && !passedOn && c.caller.Cause == store.CauseHangup {
		return abandoned
	}
	return missed
}

// seconds is never negative, although the clocks of two nodes may differ.
func seconds(d time.Duration) int64 { return int64(max(d, 0).Round(time.Second) / time.Second) }
