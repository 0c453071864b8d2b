package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

func outcome(legs []v1.CallLeg) string {
	first, answered := legs[0], only(legs, isAnswered)
	switch {
	case slices.ContainsFunc(only(answered, isOpen), func(l v1.CallLeg) bool { return !isOrphan(l, legs) }):
		return "The call is in progress."
	case len(answered) > 0 && (isAnswered(first) || isOutbound(first)):
		return end(answered)
	case isOpen(first) || isOutbound(first) && slices.ContainsFunc(legs, isOpen):
		return "The call is ringing."
	}
	return failure(legs)
}

// isOrphan reports whether a leg is open only because its node is lost, and no other has closed its record.
func isOrphan(l v1.CallLeg, legs []v1.CallLeg) bool {
	return isOpen(l) && slices.ContainsFunc(legs, func(other v1.CallLeg) bool {
		return endedBy(other, store.CausePeerLost) && other.Node != l.Node
	})
}

const (
	// together is the time within which the legs of a call follow the one that has ended it.
	together = 5 * time.Second
	// afterFault is how long a party may listen to silence before it hangs up. The fault has then still ended the call.
	afterFault = time.Minute
)

// end names the answered leg that has ended a call. The other legs have followed it, or have left earlier by a transfer.
func end(answered []v1.CallLeg) string {
	if lost := only(answered, isOpen); len(lost) > 0 {
		return sentence("the call was lost together with node %s, which had %s and has not reported since", lost[0].Node.Node, lost[0].Party)
	}
	ends := preferably(answered, func(l v1.CallLeg) bool {
		return !hasTransferred(l) && !endedBy(l, store.CauseEnded, store.CauseCancelled)
	})
	ends = preferably(ends, func(l v1.CallLeg) bool { return !endedBy(l, store.CauseHangup) || hasHungUp(l) })
	ends = preferably(ends, func(l v1.CallLeg) bool { return isExternal(l) || !endedBy(l, store.CauseHangup) })
	ends = preferably(ends, func(l v1.CallLeg) bool { return !endedBy(l, store.CausePeerLost) })
	slices.SortStableFunc(ends, func(a, b v1.CallLeg) int { return a.EndedAt.Compare(b.EndedAt) })
	last := ends[len(ends)-1].EndedAt
	ends = only(ends, func(l v1.CallLeg) bool {
		return last.Sub(l.EndedAt) <= together || isFault(l) && last.Sub(l.EndedAt) <= afterFault
	})
	ends = preferably(ends, isFault)
	l := preferably(preferably(ends, hasOwnReason), isExternal)[0]
	lasted := length(l.EndedAt.Sub(answered[0].AnsweredAt))
	switch {
	case endedBy(l, store.CauseHangup) && !hasHungUp(l):
		return sentence("the other party of %s hung up after %s", l.Party, lasted)
	case endedBy(l, store.CauseHangup):
		return sentence("%s hung up after %s%s", l.Party, lasted, unusualCause(l))
	case endedBy(l, store.CauseNodeFailure): // the record ends when the failover has given up, which is long after the audio
		return sentence("the call was dropped: %s", reason(l)) + natInFailover(l)
	}
	return sentence("we disconnected %s after %s: %s", l.Party, lasted, reason(l))
}

func isFault(l v1.CallLeg) bool {
	return endedBy(l, store.CauseNodeFailure, store.CauseLost, store.CauseMediaTimeout, store.CauseNoMediaPath, store.CauseError)
}

// hasHungUp tells a party that has hung up from its peer, which we release with the same cause.
func hasHungUp(l v1.CallLeg) bool {
	_, released := lastStep(l, "release", l.Cause)
	closed, _ := lastStep(l, "unload", "ok") // a browser's tab
	reloaded, _ := lastStep(l, "comeback", "ok")
	return endedBy(l, store.CauseHangup) && (!released || closed.Seq > reloaded.Seq)
}

// hasOwnReason does the same for any cause.
func hasOwnReason(l v1.CallLeg) bool {
	_, released := lastStep(l, "release", l.Cause)
	_, unpaid := lastStep(l, "funds", "used up", "refused", "failed")
	_, silent := lastStep(l, "media", "failed")
	return !released || unpaid || silent && isFault(l)
}

func hasTransferred(l v1.CallLeg) bool {
	_, has := lastStep(l, "transfer", "ok")
	return has
}

func unusualCause(l v1.CallLeg) string {
	const normalClearing = 16
	if l.Q850 == 0 || l.Q850 == normalClearing {
		return ""
	}
	return ", with Q.850 cause " + store.Q850(l.Q850).String()
}

// failure explains a call that was not connected. The latest leg that has failed is nearest to the cause, which the others pass on.
func failure(legs []v1.CallLeg) string {
	first := legs[0]
	if !isOutbound(first) && endedBy(first, store.CauseHangup, store.CauseCancelled) {
		return sentence("%s hung up after %s, before anybody answered", first.Party, length(first.EndedAt.Sub(first.StartedAt)))
	}
	failed := preferably(legs, func(l v1.CallLeg) bool { return !isOpen(l) && !isAnswered(l) && !endedBy(l, store.CauseCancelled) })
	l := failed[len(failed)-1]
	if isOutbound(l) {
		return sentence("the call was not connected: %s", refusal(l))
	}
	if l.SIPStatus == 0 {
		return sentence("%s was not connected: %s", l.Party, reason(l))
	}
	return sentence("we refused %s with %d: %s", l.Party, l.SIPStatus, reason(l))
}

// refusal says why an outbound leg was not answered.
func refusal(l v1.CallLeg) string {
	switch {
	case endedBy(l, store.CauseNodeFailure, store.CauseShutdown, store.CauseCancelled, store.CauseBlocked):
		return reason(l)
	case endedBy(l, store.CauseNoAnswer) && (l.SIPStatus == 0 || l.SIPStatus == 487) && !isUnreached(l):
		return fmt.Sprintf("%s did not answer within %s", l.Party, length(l.EndedAt.Sub(l.StartedAt)))
	case len(l.Dialogs) > 0 && l.Dialogs[len(l.Dialogs)-1].Status/100 != 2:
		return response(l, l.Dialogs[len(l.Dialogs)-1]) + unusualCause(l)
	case l.SIPStatus >= 300:
		return response(l, v1.CallDialog{Status: l.SIPStatus}) + unusualCause(l)
	}
	return fmt.Sprintf("%s could not be called: %s", l.Party, reason(l))
}

func isUnreached(l v1.CallLeg) bool {
	return len(l.Dialogs) > 0 && l.Dialogs[len(l.Dialogs)-1].Status == 0
}

// response describes the final response to one attempt of a leg.
func response(l v1.CallLeg, d v1.CallDialog) string {
	peer := l.Party
	if d.Carrier != "" {
		peer = "carrier " + d.Carrier
	} else if l.Kind == v1.LegCarrier {
		peer = "the telephone network"
	}
	if d.Address != "" {
		peer += " at " + d.Address
	}
	if d.Status == 0 {
		return peer + " sent no final response"
	}
	text := strings.TrimSpace(fmt.Sprintf("%s responded %d %s", peer, d.Status, d.Reason))
	if meaning, known := meanings[d.Status]; known {
		text += ", so " + meaning
	}
	if d.Offer != "" && meanings[d.Status] == noCommonMedia {
		text += " (we offered " + d.Offer + ")"
	}
	return text
}

const noCommonMedia = "there is no common codec or encryption"

var meanings = map[int]string{
	401: "it does not accept our credentials", 407: "it does not accept our credentials", 404: "the number is unknown",
	484: "the number is incomplete", 486: "the callee is busy", 600: "the callee is busy", 603: "the callee has declined",
	415: noCommonMedia, 488: noCommonMedia, 606: noCommonMedia,
}

// reason says why we have ended or refused a leg: its cause and, where that is vague, the step that has failed.
func reason(l v1.CallLeg) string {
	if endedBy(l, store.CauseNodeFailure) {
		return nodeFailure(l)
	}
	text := cmp.Or(causes[store.ReleaseCause(l.Cause)], l.Cause)
	if bye, found := lastStep(l, "bye", "local"); found && dialogFailures[bye.Detail] != "" {
		return dialogFailures[bye.Detail]
	}
	step, _ := lastStep(l, "", "refused", "failed")
	switch {
	case step.Detail == "" || step.Detail == l.Cause:
	case step.Step == "digest":
		return cmp.Or(loginFailures[step.Detail], step.Detail)
	case step.Step == "rule":
		return "a call rule bars it (" + step.Detail + ")"
	case endedBy(l, store.CauseRefused) || endedBy(l, store.CauseError) && !isAnswered(l):
		return step.Detail
	case isFault(l) || !isAnswered(l) || endedBy(l, store.CauseLimit, store.CauseClosed, store.CauseProgramFailed):
		return text + " (" + step.Detail + ")"
	}
	return text
}

func nodeFailure(l v1.CallLeg) string {
	step, tried := lastStep(l, "take-over", "failed", "ok")
	switch {
	case tried && !isAnswered(l):
		return step.Detail
	case tried && step.Outcome == "failed":
		return fmt.Sprintf("a node failed, and the failover of %s to node %s did not succeed, because %s", l.Party, l.Node.Node, step.Detail)
	}
	return fmt.Sprintf("a node failed, and no failover continued the leg of %s at node %s", l.Party, l.Node.Node)
}

// natInFailover returns a further sentence after a space, or "". The report on the audio is lost with the node, but the step of the
// negotiation has the SDP's address too.
func natInFailover(l v1.CallLeg) string {
	for _, s := range l.Steps {
		if _, address, found := strings.Cut(s.Detail, " to "); found && (s.Step == "answer" || s.Step == "early-media") {
			l.Audio.Signalled = address
		}
	}
	if !isBehindNAT(l) {
		return ""
	}
	return " It is behind a NAT, which another node can pass only with a service address."
}

// loginFailures has the details of the step "digest".
var loginFailures = map[string]string{
	"wrong":   "its password or its user name is wrong",
	"missing": "it did not respond to our request for a password",
	"stale":   "it did not respond to our request for a password",
}

// dialogFailures has the details of the step "bye".
var dialogFailures = map[string]string{
	"no_ack":          "its ACK never arrived, which suggests a NAT or a firewall",
	"session_expired": "it did not refresh the session",
	"gone":            "it stopped responding to SIP, or has forgotten the call",
	"transport":       "its connection was lost",
}

var causes = map[store.ReleaseCause]string{
	store.CauseLeft:          "it left the conference or the service",
	store.CauseEjected:       "a moderator or an API request removed it",
	store.CauseEnded:         "its conference ended, or the other party left",
	store.CauseFunds:         "the account's funds were used up",
	store.CauseBlocked:       "the account or the user is blocked",
	store.CauseCallerBlocked: "it is on the list of blocked callers",
	store.CauseTimeLimit:     "it reached the account's maximum call time",
	store.CauseAlone:         "it was alone in its conference, and did not answer whether to stay",
	store.CauseOutage:        "the funds could not be confirmed while the database was unavailable",
	store.CauseLost:          "it could not be reached any more",
	store.CausePeerLost:      "the other party was lost in a node failure or a network partition",
	store.CauseShutdown:      "its node was stopped",
	store.CauseRefused:       "it was not admitted",
	store.CauseCancelled:     "it was cancelled",
	store.CauseBadCode:       "it entered wrong access codes",
	store.CauseNoInput:       "no access code or key arrived in time",
	store.CauseLimit:         "the room, the account or the node was full, or the room was locked",
	store.CauseMediaTimeout:  "its audio stayed away",
	store.CauseNoMediaPath:   "the browser's audio never got through",
	store.CauseError:         "a technical failure",
	store.CauseClosed:        "the room's schedule had no conference at that time",
	store.CauseBusy:          "the callee was busy",
	store.CauseNoAnswer:      "the callee was not reached",
	store.CauseDeclined:      "the callee declined",
	store.CauseNoNumber:      "the number does not exist",
	store.CauseProgram:       "an application or a menu ended it",
	store.CauseProgramFailed: "the customer's application failed",
	store.CauseReferred:      "its peer took it over after a transfer",
}
