package ending

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/conclave-voice/conclave/store"
)

func at(seconds int) time.Time { return time.Date(2027, 1, 1, 9, 0, seconds, 0, time.UTC) }

// ordinary is a call that is answered at 5 s, joins a room at 10 s, and hangs up at 100 s.
var ordinary = Evidence{At: at(100), Cause: store.CauseHangup, AnsweredAt: at(5), Stay: Stay{Began: at(10), PaidUntil: at(310)}}

const (
	hangup, peerLost, nodeFailure = store.CauseHangup, store.CausePeerLost, store.CauseNodeFailure
	final, provisional            = false, true
)

var cases = []struct {
	name   string
	change func(e *Evidence)
	want   Verdict
}{
	{"the caller hangs up", func(*Evidence) {},
		Verdict{at(100), hangup, Rated, final, RuleEnd}},
	{"the other leg was blocked", func(e *Evidence) { e.Blocked = true },
		Verdict{at(100), store.CauseBlocked, Rated, final, RuleEnd}},
	{"the standby site may have the call", func(e *Evidence) { e.Owner = Doubtful },
		Verdict{at(100), hangup, Rated, provisional, RuleEnd}},
	{"the release is late", func(e *Evidence) { e.Stay.PaidUntil = at(98) },
		Verdict{at(98), hangup, Rated, final, RuleReservation}},
	{"the media times out", func(e *Evidence) { e.Cause, e.SilentSince = store.CauseMediaTimeout, at(40) },
		Verdict{at(40), store.CauseMediaTimeout, Rated, final, RuleSilence}},
	{"the caller hangs up in a stall", func(e *Evidence) { e.StalledSince = at(80) },
		Verdict{at(80), hangup, Rated, final, RuleStall}},
	{"its BYE is read after a short stall", func(e *Evidence) { e.LastStall = Stall{at(98), at(100)} },
		Verdict{at(98), hangup, Rated, final, RuleStall}},
	{"its last RTP has waited in a stall", func(e *Evidence) { e.LastStall, e.SilentSince = Stall{at(35), at(40)}, at(40) },
		Verdict{at(35), hangup, Rated, final, RuleStall}},
	{"it has talked on after a short stall", func(e *Evidence) { e.LastStall = Stall{at(96), at(98)} },
		Verdict{at(100), hangup, Rated, final, RuleEnd}},
	{"it was silent before the stall", func(e *Evidence) { e.SilentSince, e.StalledSince = at(70), at(80) },
		Verdict{at(70), hangup, Rated, final, RuleSilence}},
	{"the page does not come back", func(e *Evidence) { e.UnloadedAt, e.LastMedia = at(90), at(91) },
		Verdict{at(90), hangup, Rated, final, RuleUnloaded}},
	{"it only claims to have gone", func(e *Evidence) { e.UnloadedAt, e.LastMedia = at(80), at(99) },
		Verdict{at(99), hangup, Rated, final, RuleUnloaded}},
	{"the room has no focus", func(e *Evidence) { e.Outage.Since = at(90) },
		Verdict{at(90), hangup, Rated, final, RuleOutage}},
	{"the other party is lost", func(e *Evidence) { e.Outage = Outage{Since: at(90), OfPeer: true} },
		Verdict{at(90), peerLost, Rated, final, RuleOutage}},
	{"the BYE has waited for the repair", func(e *Evidence) { e.Outage = Outage{PastSince: at(90), PastUntil: at(101), OfPeer: true} },
		Verdict{at(90), peerLost, Rated, final, RuleOutage}},
	{"the BYE has waited for a move", func(e *Evidence) { e.Outage = Outage{PastSince: at(99), PastUntil: at(101), OfPeer: true} },
		Verdict{at(100), hangup, Rated, final, RuleEnd}},
	{"the call has survived an outage", func(e *Evidence) { e.Outage = Outage{PastSince: at(50), PastUntil: at(60), OfPeer: true} },
		Verdict{at(100), hangup, Rated, final, RuleEnd}},
	{"the callee never meets its caller", func(e *Evidence) { e.MissedAt = at(11) },
		Verdict{at(11), hangup, Rated, final, RuleMissed}},
	{"video pauses", func(e *Evidence) { e.Stay.Secondary, e.Stay.LastUsed = true, at(94) },
		Verdict{at(94), hangup, Rated, final, RuleLastUse}},
	{"video never shows", func(e *Evidence) { e.Stay.Secondary, e.Stay.Unused = true, true },
		Verdict{at(100), hangup, Free, final, RuleUnused}},
	{"nobody answers", func(e *Evidence) { e.Unanswered = true },
		Verdict{at(100), hangup, NeverBegun, final, RuleUnanswered}},
	{"a service is delivered before the answer", func(e *Evidence) { e.Unanswered, e.Stay.Secondary = true, true },
		Verdict{at(100), hangup, Rated, final, RuleEnd}},
	{"the caller has missed the answer", func(e *Evidence) { e.Unacknowledged = true },
		Verdict{at(100), hangup, NeverBegun, final, RuleUnacknowledged}},
	{"a browser has no media", func(e *Evidence) { e.NoMedia = true },
		Verdict{at(100), store.CauseNoMediaPath, NeverBegun, final, RuleNoMedia}},
	{"nor has its ad-hoc conference", func(e *Evidence) { e.NoMedia, e.Stay.Secondary = true, true },
		Verdict{at(100), store.CauseNoMediaPath, Free, final, RuleNoMedia}},
	{"a browser gives up while it rings", func(e *Evidence) { e.NoMedia, e.Unanswered = true, true },
		Verdict{at(100), hangup, NeverBegun, final, RuleUnanswered}},
	{"the answer has waited in a stall", func(e *Evidence) { e.StalledSince = at(3) },
		Verdict{at(3), hangup, NeverBegun, final, RuleBegunInStall}},
	{"the access code has waited in a stall", func(e *Evidence) { e.StalledSince = at(8) },
		Verdict{at(8), hangup, VoiceCallOnly, final, RuleBegunInStall}},
	{"another node has the call", func(e *Evidence) { e.Owner = Successor },
		Verdict{at(10), store.CauseMoved, Free, provisional, RuleTakenOver}},
	{"it has taken the caller out of the room", func(e *Evidence) { e.Owner, e.SilentSince = Successor, at(70) },
		Verdict{at(70), store.CauseMoved, StayOnly, provisional, RuleSilence}},
	{"it has come as the caller got in", func(e *Evidence) { e.Owner, e.SilentSince = Successor, at(11) },
		Verdict{at(10), store.CauseMoved, Free, provisional, RuleTakenOver}},
	{"it has taken a voice call", func(e *Evidence) { e.Owner, e.SilentSince, e.Stay.VoiceCall = Successor, at(70), true },
		Verdict{at(10), store.CauseMoved, Free, provisional, RuleTakenOver}},
	{"it has taken the call in a stall", func(e *Evidence) { e.Owner, e.SilentSince, e.LastStall = Successor, at(99), Stall{at(40), at(99)} },
		Verdict{at(40), store.CauseMoved, StayOnly, provisional, RuleStall}},
	{"the node fails", func(e *Evidence) { e.Owner = Lost },
		Verdict{at(100), nodeFailure, Rated, provisional, RuleLastAlive}},
	{"it fails while it releases the call", func(e *Evidence) { e.Inherited, e.Cause = true, store.CauseFunds },
		Verdict{at(100), store.CauseFunds, Rated, final, RuleLastAlive}},
	{"it fails after the reservation", func(e *Evidence) { e.Owner, e.Stay.PaidUntil = Lost, at(70) },
		Verdict{at(70), nodeFailure, Rated, provisional, RuleReservation}},
	{"it fails while the call rings", func(e *Evidence) { e.Owner, e.Unanswered = Lost, true },
		Verdict{at(100), nodeFailure, NeverBegun, provisional, RuleUnanswered}},
	{"it fails before its next heartbeat", func(e *Evidence) { e.Owner, e.At = Lost, at(9) },
		Verdict{at(9), nodeFailure, Free, provisional, RuleUnconfirmed}},
	{"it fails without a reservation", func(e *Evidence) { e.Owner, e.Stay.Unfunded = Lost, true },
		Verdict{at(100), nodeFailure, Free, provisional, RuleUnconfirmed}},
	{"it fails while a browser awaits media", func(e *Evidence) { e.Owner, e.At, e.Stay.AwaitsMedia = Lost, at(24), true },
		Verdict{at(24), nodeFailure, Free, provisional, RuleNoMedia}},
	{"that mark is outdated", func(e *Evidence) { e.Owner, e.Stay.AwaitsMedia = Lost, true },
		Verdict{at(100), nodeFailure, Rated, provisional, RuleLastAlive}},
}

func TestDecide(t *testing.T) {
	for _, c := range cases {
		e := ordinary
		c.change(&e)
		if got := Decide(e); got != c.want {
			t.Errorf("%s:\n got %+v\nwant %+v", c.name, got, c.want)
		}
	}
}

func TestEachRuleOfTheManualHasACase(t *testing.T) {
	manual, err := os.ReadFile("../../docs/operator/billing.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(manual), "## Where billed time ends")
	section, _, _ = strings.Cut(section, "\n## ")
	var documented, tested []Rule
	for _, row := range regexp.MustCompile("(?m)^\\| `([a-z-]+)`").FindAllStringSubmatch(section, -1) {
		documented = append(documented, Rule(row[1]))
	}
	for _, c := range cases {
		tested = append(tested, c.want.Rule)
	}
	slices.Sort(documented)
	slices.Sort(tested)
	if tested = slices.Compact(tested); !slices.Equal(documented, tested) {
		t.Errorf("the manual has %q, and the cases have %q", documented, tested)
	}
}

func TestNoEvidenceIsOverruled(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		e := ordinary
		for _, i := range rapid.SliceOf(rapid.IntRange(0, len(cases)-1)).Draw(t, "cases") {
			cases[i].change(&e)
		}
		v := Decide(e)
		limits := []time.Time{e.At, e.SilentSince, e.StalledSince, e.pageGone(), e.MissedAt, e.Outage.Since}
		if v.Charge == Rated || v.Charge == StayOnly {
			limits = append(limits, e.Stay.PaidUntil, e.Stay.LastUsed)
		}
		for _, limit := range limits {
			if !limit.IsZero() && v.End.After(limit) {
				t.Fatalf("%+v ends after %v", v, limit)
			}
		}
		if free := v.Charge == Free || v.Charge == NeverBegun; !free && (e.NoMedia || e.Stay.Unused) {
			t.Fatalf("%+v is charged", v)
		}
		if e.Owner == Successor && (v.Charge == Rated || v.Charge == VoiceCallOnly || v.Charge == StayOnly && e.Stay.VoiceCall) {
			t.Fatalf("%+v charges the voice call, which the successor does too", v)
		}
	})
}

func TestLastSignOfLife(t *testing.T) {
	for name, s := range map[string]Signs{
		"heard after the checkpoint":  {Checkpoint: at(10), Heard: at(20)},
		"heard before the checkpoint": {Checkpoint: at(20), Heard: at(10)},
		"the clock was set ahead":     {Heard: at(20), Heartbeat: at(3600), Recorded: at(3590)},
		"nothing was measured":        {Heartbeat: at(20), Recorded: at(10)},
		"there is no heartbeat":       {Recorded: at(20)},
	} {
		if got := s.Last(); !got.Equal(at(20)) {
			t.Errorf("%s: %v, want %v", name, got, at(20))
		}
	}
}

func TestOnlyAKnownSignOfLifeBeginsAGap(t *testing.T) {
	now := at(7200)
	for name, c := range map[string]struct {
		signs Signs
		want  time.Duration
	}{
		"only a record":              {Signs{Recorded: at(1)}, 0},
		"only a checkpoint":          {Signs{Checkpoint: at(1)}, 0},
		"heard":                      {Signs{Checkpoint: at(1), Heard: at(6600)}, 10 * time.Minute},
		"its site has restarted":     {Signs{Recorded: at(1), Heartbeat: at(7141)}, 59 * time.Second},
		"a stale heartbeat":          {Signs{Recorded: at(1), Heartbeat: at(5)}, maxHeartbeatGap},
		"a record after a heartbeat": {Signs{Recorded: at(7170), Heartbeat: at(5)}, 30 * time.Second},
		"a clock that was ahead":     {Signs{Heartbeat: at(9000)}, 0},
	} {
		if got := now.Sub(c.signs.UnservedSince(now)); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
