package calllog

import (
	"fmt"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

var (
	t0    = time.Date(2026, 3, 2, 22, 45, 0, 0, time.UTC)
	staff = directory{"a": {Kind: kindUser, ID: "ann", Name: "Ann"}, "b": {Kind: kindUser, ID: "bob", Name: "Bob"}}
)

// callOf starts a leg each second, and ends them all after a minute. Those without a cause are answered at once.
func callOf(legs ...store.Call) entry {
	var traced []store.TracedLeg
	for i, leg := range legs {
		leg.ID, leg.Root.Call, leg.StartedAt, leg.EndedAt = store.CallID(fmt.Sprint(i)), "0", t0.Add(time.Duration(i)*time.Second), t0.Add(time.Minute)
		if leg.Cause == "" {
			leg.AnsweredAt = leg.StartedAt
		}
		traced = append(traced, store.TracedLeg{Call: leg})
	}
	return entryOf(store.WholeCall{First: traced[0], Later: traced[1:]}, store.Scope{CustomerID: "acme"}, staff)
}

func summary(e entry) string {
	return fmt.Sprintf("%s %s %s by %q, %d s", e.Direction, listOf([]v1.CallParty{e.From, e.To}), e.Outcome, listOf(e.AnsweredBy), e.TalkSeconds)
}

func TestEntries(t *testing.T) {
	outside := store.Call{Direction: "in", From: "+4930111222", To: "4989333444", Handler: store.ApplicationForward}
	ann := store.Call{Direction: "in", User: "a", To: "4930111222", Handler: store.ApplicationForward}
	rung := store.Call{Direction: "out", User: "b", From: outside.From, Cause: store.CauseCancelled}
	for want, legs := range map[string][]store.Call{
		`outgoing Ann; +4930111222 unanswered by "", 0 s`:           {ann, {Direction: "out", To: ann.To, Cause: store.CauseNoAnswer}},
		`outgoing Ann; +4930111222 busy by "", 0 s`:                 {ann, {Direction: "out", To: ann.To, Cause: store.CauseBusy}},
		`outgoing Ann; 112 answered by "112", 59 s`:                 {ann, {Direction: "out", To: "112"}},
		`outgoing Ann; +4930111222 failed by "", 0 s`:               {{Direction: "in", User: "a", To: ann.To, Cause: store.CauseRefused}},
		`outgoing Ann; +4930111222 answered by "+4930111222", 59 s`: {ann, {Direction: "out", To: ann.To, Transport: "internal"}},
		`outgoing Ann; withheld answered by "withheld", 59 s`:       {{Direction: "out", User: "a"}, {Direction: "out", To: ann.To, Concealed: true}},

		`incoming +4930111222; Bob missed by "", 0 s`:       {outside, rung, {Direction: "out", To: "4917100000", Handler: store.HandlerMobile}},
		`incoming +4930111222; Bob answered by "Bob", 58 s`: {outside, rung, {Direction: "out", User: "b", Handler: store.HandlerMobile}},
		`incoming +4930111222; eve answered by "eve", 59 s`: {outside, {Direction: "out", User: "removed", To: "eve"}},
		`incoming withheld; +4989333444 blocked by "", 0 s`: {
			{Direction: "in", From: outside.From, To: outside.To, Concealed: true, Cause: store.CauseCallerBlocked}},
		`incoming +4930111222; conference answered by "conference", 60 s`: {
			{Direction: "in", From: outside.From, User: "foreign", Guest: true, Handler: store.ApplicationConference}},
	} {
		if got := summary(callOf(legs...)); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestEmployeesSeeNoMoreThanTheirPhones(t *testing.T) {
	for reader, want := range map[string]string{"a": `internal Ann; Bob answered by "", 58 s`, "b": `internal withheld; Bob answered by "", 58 s`} {
		e := callOf(store.Call{Direction: "in", User: "a"}, store.Call{Direction: "out", User: "b", Cause: store.CauseNoAnswer},
			store.Call{Direction: "out", To: "4917100000"})
		if e.hideFrom(staff[reader]); summary(e) != want || len(e.Via) > 0 {
			t.Errorf("%s reads %s via %v", reader, summary(e), e.Via)
		}
	}
}

func TestHoursAreThoseOfTheZone(t *testing.T) {
	s := newSums(time.FixedZone("India", 5*3600+1800), staff)
	s.add(callOf(store.Call{Direction: "in", Handler: store.ApplicationForward, Cause: store.CauseCancelled}))
	if s.Hours[4] != (v1.CallCounts{Calls: 1, Missed: 1}) {
		t.Errorf("a call at 04:15 is counted as %v", s.Hours)
	}
}
