package ending

import (
	"cmp"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// MinOutage is the shortest outage that shortens a stay. A move between conferences takes less.
const MinOutage = 2 * time.Second

// MinGap is the shortest outage that is free although the call survives it. An ordinary failover takes less.
const MinGap = 10 * time.Second

// Verdict is how a stay ends.
type Verdict struct {
	// End is never after Evidence.At. If it is before the stay's beginning, the stay has no duration.
	End    time.Time
	Cause  store.ReleaseCause
	Charge Charge
	// Provisional lets a node that has served the call for longer correct the record.
	Provisional bool
	// Rule has made the stay free, or else has set its end.
	Rule Rule
}

// Charge is the part of a stay that is charged.
type Charge int

const (
	// Rated charges the stay, and the voice call that has led to it, until the end.
	Rated Charge = iota
	// VoiceCallOnly charges only that voice call, because the caller had gone before the stay began.
	VoiceCallOnly
	// StayOnly leaves that voice call to the node that has taken the call over.
	StayOnly
	// Free charges nothing.
	Free
	// NeverBegun charges nothing either, and the record begins at its end.
	NeverBegun
)

// Rule is a name for the trace. docs/operator/billing.md explains each.
type Rule string

// These rules set the end.
const (
	RuleEnd         Rule = "end"
	RuleLastAlive   Rule = "last-alive"
	RuleSilence     Rule = "silence"
	RuleStall       Rule = "stall"
	RuleUnloaded    Rule = "page-closed"
	RuleOutage      Rule = "outage"
	RuleMissed      Rule = "caller-gone"
	RuleLastUse     Rule = "last-use"
	RuleReservation Rule = "reservation"
)

// These rules make a stay free.
const (
	RuleTakenOver      Rule = "taken-over"
	RuleUnanswered     Rule = "unanswered"
	RuleNoMedia        Rule = "no-media"
	RuleUnacknowledged Rule = "unacknowledged"
	RuleUnused         Rule = "unused"
	RuleBegunInStall   Rule = "begun-in-stall"
	RuleUnconfirmed    Rule = "unconfirmed"
)

// Decide returns the verdict on a stay.
func Decide(e Evidence) Verdict {
	v := Verdict{End: e.At, Rule: RuleEnd, Provisional: e.Owner != Self}
	switch {
	case e.Owner == Lost || e.Inherited:
		v.Rule = RuleLastAlive
	case e.Owner == Successor && !e.servedBeforeTakeover():
		v.endBy(e.Stay.Began, RuleTakenOver)
	}
	v.endBy(e.SilentSince, RuleSilence)
	v.endBy(e.fatalStall(), RuleStall)
	v.endBy(e.pageGone(), RuleUnloaded)
	outage := e.Outage.around(v.End)
	v.endBy(outage, RuleOutage)
	v.endBy(e.MissedAt, RuleMissed)
	v.Cause = e.cause(!outage.IsZero())

	if charge, rule := e.exemption(); charge != Rated {
		v.Charge, v.Rule = charge, rule
		return v
	}
	v.endBy(e.Stay.LastUsed, RuleLastUse)
	v.endBy(e.Stay.PaidUntil, RuleReservation) // the node has released the caller late, or would have released it then
	if e.Owner == Successor {
		v.Charge = StayOnly
	}
	return v
}

// servedBeforeTakeover reports whether the caller has had a part of the stay that the successor charges only if it knows the stay.
func (e Evidence) servedBeforeTakeover() bool {
	return !e.Stay.VoiceCall && e.SilentSince.Sub(e.Stay.Began) >= MinOutage && !e.stalledAt(e.Stay.Began)
}

// endBy moves the end back to a time, if that was observed and is earlier.
func (v *Verdict) endBy(at time.Time, rule Rule) {
	if !at.IsZero() && at.Before(v.End) {
		v.End, v.Rule = at, rule
	}
}

// backlogTime is how long after a stall a node may still read what has waited in its sockets.
const backlogTime = time.Second

// fatalStall returns the beginning of the stall in which the stay may have ended, or zero. A BYE does not say when it was sent, so one
// that is read just after a stall may be as old as that. So may the last RTP.
func (e Evidence) fatalStall() time.Time {
	lastHeard := cmp.Or(e.SilentSince, e.At)
	if e.StalledSince.IsZero() && lastHeard.Before(e.LastStall.Until.Add(backlogTime)) {
		return e.LastStall.Since
	}
	return e.StalledSince
}

// unloadTime is how long the media of a page may still arrive after its report.
const unloadTime = 2 * time.Second

// pageGone returns when an unloaded page has left, or zero. The user controls the page, which could report that and talk on.
func (e Evidence) pageGone() time.Time {
	if !e.UnloadedAt.IsZero() && e.LastMedia.Sub(e.UnloadedAt) > unloadTime {
		return e.LastMedia
	}
	return e.UnloadedAt
}

// around returns the beginning of the outage in which a call has ended, or zero.
func (o Outage) around(end time.Time) time.Time {
	inPast := end.Before(o.PastUntil) && end.Sub(o.PastSince) >= MinOutage
	if inPast && (o.Since.IsZero() || o.PastSince.Before(o.Since)) {
		return o.PastSince
	}
	return o.Since
}

// cause replaces the noticed cause if the evidence explains it.
func (e Evidence) cause(inOutage bool) store.ReleaseCause {
	hungUp := e.Cause == store.CauseHangup
	switch {
	case e.Owner == Lost:
		return store.CauseNodeFailure
	case e.Owner == Successor:
		return store.CauseMoved
	case hungUp && e.Blocked:
		return store.CauseBlocked
	case e.NoMedia && !e.Unanswered && (hungUp || e.Cause == store.CauseLost || e.Cause == store.CauseMediaTimeout):
		return store.CauseNoMediaPath
	case hungUp && inOutage && e.Outage.OfPeer:
		return store.CausePeerLost
	}
	return e.Cause
}

// exemption returns the first rule by which the stay is not rated, or else Rated.
func (e Evidence) exemption() (Charge, Rule) {
	primary := !e.Stay.Secondary
	switch {
	case e.Owner == Successor && !e.servedBeforeTakeover():
		return Free, RuleTakenOver
	case primary && e.Unanswered:
		return NeverBegun, RuleUnanswered
	case primary && e.NoMedia:
		return NeverBegun, RuleNoMedia
	case e.NoMedia || e.awaitedMedia():
		return Free, RuleNoMedia
	case primary && e.Unacknowledged:
		return NeverBegun, RuleUnacknowledged
	case e.Stay.Unused:
		return Free, RuleUnused
	case primary && e.stalledAt(e.AnsweredAt):
		return NeverBegun, RuleBegunInStall
	case e.stalledAt(e.Stay.Began):
		return VoiceCallOnly, RuleBegunInStall
	case e.Owner == Lost && (e.Stay.Unfunded || !e.At.After(e.Stay.Began)):
		return Free, RuleUnconfirmed
	}
	return Rated, ""
}

// stalledAt reports whether a time is during or after the stall. An answer or an access code may have waited in the socket while the
// call ended.
func (e Evidence) stalledAt(at time.Time) bool {
	since := e.fatalStall()
	return !since.IsZero() && since.Before(at)
}

// awaitedMedia reports whether the stored mark can be believed. A stay that has clearly outlasted the timeout had media: a write may
// be lost, and a node of an earlier release does not clear the mark.
func (e Evidence) awaitedMedia() bool {
	return e.Stay.AwaitsMedia && e.At.Sub(e.Stay.Began) <= store.MediaPathTimeout+store.MaxHeartbeat
}
