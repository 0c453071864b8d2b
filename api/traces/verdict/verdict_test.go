package verdict

import (
	"testing"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/sip/screening"
)

var began = time.Date(2027, 1, 2, 10, 0, 0, 0, time.UTC)

// talked returns an answered leg with good audio.
func talked(name, direction, cause string) v1.CallLeg {
	good := v1.AudioDirection{Grade: "good", Score: v1.Score{MOS: 4.4, WorstMOS: 4.4}}
	return v1.CallLeg{
		Call: v1.Call{ID: name, Direction: direction, StartedAt: began, AnsweredAt: began, EndedAt: began.Add(time.Minute), Cause: cause},
		Kind: v1.LegPhone, Party: "the phone of " + name, Audio: v1.LegAudio{Seconds: 60, Inbound: good, Outbound: good},
	}
}

func lossy(loss float64) v1.AudioDirection {
	return v1.AudioDirection{Grade: "poor", Score: v1.Score{MOS: 2, Loss: loss}}
}

func unanswered(l *v1.CallLeg, cause string, status int) {
	l.AnsweredAt, l.Cause, l.SIPStatus = time.Time{}, cause, status
}

// Each case changes a good call from ann to bob, which ann ends.
func TestVerdicts(t *testing.T) {
	const hungUp, good = "The phone of ann hung up after 60 s. ", " The audio was good in both directions."
	const poor = "The audio from the phone of ann was poor: 20 % of the packets were lost or late, MOS 2.0."
	for _, c := range []struct {
		change func(ann, bob *v1.CallLeg)
		want   string
	}{
		{func(ann, bob *v1.CallLeg) {
			ann.Steps, bob.Cause = []v1.CallStep{{Step: "release", Outcome: "hangup"}}, "hangup"
		},
			"The phone of bob hung up after 60 s." + good},
		{func(_, bob *v1.CallLeg) { bob.Cause, bob.EndedAt = "hangup", bob.EndedAt.Add(-time.Second) }, "The phone of bob hung up after 59 s." + good},
		{func(ann, bob *v1.CallLeg) { ann.Cause, bob.Cause = "ended", "no-funds" },
			"We disconnected the phone of bob after 60 s: the account's funds were used up." + good},
		{func(_, bob *v1.CallLeg) { bob.EndedAt = time.Time{} }, "The call is in progress. Its audio quality is unknown until its legs have ended."},
		{func(ann, _ *v1.CallLeg) { ann.Audio.Inbound.RatedSeconds = 40 },
			hungUp + good[1:] + " The phone of ann sent nothing for about 20 s, by a mute, silence suppression or a fault."},
		{func(ann, _ *v1.CallLeg) { ann.Steps = []v1.CallStep{{Step: "code", Outcome: "wrong"}} },
			hungUp + "It entered a wrong access code, and joined no room." + good},
		{func(_, bob *v1.CallLeg) { bob.Audio = v1.LegAudio{} }, hungUp + "The audio quality of the phone of bob is unknown."},
		{func(_, bob *v1.CallLeg) { bob.Audio.Outbound.Grade = "unknown" },
			hungUp + "The audio that we received was good. Whether ours reached the phone of bob is unknown, for lack of RTCP reports."},
		{func(_, bob *v1.CallLeg) {
			bob.Audio.Seconds, bob.Steps = 5, []v1.CallStep{{Step: "take-over", Outcome: "ok"}}
		},
			hungUp + "The audio was good in both directions after the failover, and is unknown before it."},
		{func(_, bob *v1.CallLeg) {
			bob.Audio.Seconds, bob.Steps = 5, []v1.CallStep{{Step: "take-over", Outcome: "ok", Detail: "from node m1, which was draining"}}
		},
			hungUp + "The audio was good in both directions after the move to another node, and is unknown before it."},
		{func(ann, bob *v1.CallLeg) { ann.Audio.Inbound, bob.Audio.Outbound = lossy(0.2), lossy(0.22) }, hungUp + poor},
		{func(ann, bob *v1.CallLeg) { ann.Audio.Inbound, bob.Audio.Outbound = lossy(0.2), lossy(0.5) },
			hungUp + poor + " The audio to the phone of bob was poor, by its own reports: 50 % of the packets were lost or late, MOS 2.0."},
		{func(ann, _ *v1.CallLeg) {
			ann.Audio.Inbound.Grade, ann.Audio.Local, ann.Audio.Signalled, ann.Source = "none", "192.0.2.1:4000", "192.168.1.5:4002", "203.0.113.9:5060"
		}, hungUp + "No audio arrived from the phone of ann; we waited for it at 192.0.2.1:4000. " +
			"It is behind a NAT: its SDP names 192.168.1.5:4002, but its SIP came from 203.0.113.9:5060."},
		{func(ann, bob *v1.CallLeg) { unanswered(ann, "hangup", 487); unanswered(bob, "cancelled", 487) },
			"The phone of ann hung up after 60 s, before anybody answered."},
		{func(ann, bob *v1.CallLeg) { unanswered(ann, "busy", 486); unanswered(bob, "busy", 486) },
			"The call was not connected: the phone of bob responded 486, so the callee is busy."},
		{func(ann, bob *v1.CallLeg) { unanswered(ann, "no-answer", 480); unanswered(bob, "no-answer", 0) },
			"The call was not connected: the phone of bob did not answer within 60 s."},
	} {
		legs := []v1.CallLeg{talked("ann", "in", "hangup"), talked("bob", "out", "ended")}
		c.change(&legs[0], &legs[1])
		if got := Of(legs); got != c.want {
			t.Errorf("\n got %s\nwant %s", got, c.want)
		}
	}
}

func TestWrongPassword(t *testing.T) {
	ann := talked("ann", "in", "")
	unanswered(&ann, "refused", 401)
	ann.Steps = []v1.CallStep{{Step: "digest", Outcome: "refused", Detail: screening.Wrong.String()}}
	if got := Of([]v1.CallLeg{ann}); got != "We refused the phone of ann with 401: its password or its user name is wrong." {
		t.Error(got)
	}
}

func TestANoteSaysWhyALegHasMoved(t *testing.T) {
	for detail, want := range map[string]string{
		"from node m3":                       "failed over from node m3.",
		"from node m3, which was overloaded": "was moved from node m3, which was overloaded.",
	} {
		ann := talked("ann", "in", "hangup")
		ann.Steps = []v1.CallStep{{At: began, Step: "take-over", Outcome: "ok", Detail: detail}}
		if got := Notes([]v1.CallLeg{ann}, nil); len(got) != 1 || got[0] != "At 10:00:00 UTC, the leg of the phone of ann "+want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
