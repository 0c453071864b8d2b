package sites

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// endIn gives the room a schedule whose only occurrence is about to end, and returns that end.
func (w *world) endIn(rest time.Duration) time.Time {
	w.Helper()
	end := time.Now().UTC().Add(rest).Truncate(time.Second)
	start := end.Add(-time.Hour).Truncate(time.Minute)
	w.do("alpha-1", "rooms", "edit", "Room "+code, "--zone", "UTC", "--start", start.Format(time.RFC3339),
		"--length", end.Sub(start).String())
	return end
}

func (w *world) closesAt(by string, want time.Time) {
	w.Helper()
	w.until(fmt.Sprint("the conference closes at ", want), func() bool {
		var state v1.ConferenceState
		w.must(json.Unmarshal([]byte(w.do(by, "conferences", "show", w.theOne(by).ID, "-o", "json")), &state))
		return state.ClosesAt.Equal(want)
	})
}

// turnedAway checks that a caller is released because the room is closed.
func (w *world) turnedAway(at, code string) {
	w.Helper()
	p, err := w.dial(at, code, farTone)
	w.must(err)
	w.until("the caller is turned away", func() bool {
		_, ended := p.Ended()
		return ended && w.count("SELECT count(*) FROM call WHERE cause = 'closed'") == 1
	})
}

// billed checks the one record of a caller against the caller's own clock. The lab charges 0.05 a minute: the first one whole, then by the
// second, rounded to four decimal places.
func (w *world) billed(caller string, least, most time.Duration) {
	w.Helper()
	const of = " FROM xdr WHERE service = 'conferencing' AND caller LIKE $1"
	records := w.count("SELECT count(*)"+of, caller)
	seconds, amount := w.count("SELECT duration_s"+of, caller), w.count("SELECT amount"+of, caller)
	took, price := time.Duration(seconds)*time.Second, (500*max(seconds, 60)+30)/60*100
	w.Logf("%s: %v for %d millionths; by its own clock %v to %v", caller, took, amount, least, most)
	if records != 1 || took < least-time.Second || took > most+time.Second || amount != price {
		w.Errorf("%s: %d records, want one for %d millionths", caller, records, price)
	}
}

// A browser and a phone at another site each extend a meeting. Its focus dies after the first end, when the schedule says that it is over.
func TestExtendedMeetingOutlivesItsFocus(t *testing.T) {
	testenv.Long(t)
	w := newMeetingWorld(t, 3, 1)
	const room = "Room " + code
	w.do("alpha-1", "rooms", "edit", room, "--host-code", hostCode)
	w.endIn(time.Hour)
	w.awaitReplica("beta-1")
	phone := w.callRoom("beta-1", hostCode)
	focus := w.theOne("beta-1").Focus.Node
	survivors := w.nodesOf("alpha", focus)
	annsTone, annCame := int(tone.Caller(w.callers)), time.Now()
	ann := w.meetAs("host", "Ann", browser.Red, 180, "alpha", survivors[0])
	ann.Toggle("camera") // off
	talk := func(p participant) {
		t.Helper()
		ann.Hears(float64(p.tone))
		w.must(p.AwaitTone(w.ctx, annsTone, steady))
	}
	talk(phone)
	bothIn := time.Now()

	end := w.endIn(30 * time.Second)
	ann.Shows("The conference ends within a minute.")
	ann.Click(`div[@id="end-notice"]`, "Extend by 15 minutes")
	ann.Shows("The conference was extended until")
	w.closesAt("beta-1", end.Add(15*time.Minute))
	w.must(phone.Press("#*"))
	w.closesAt("beta-1", end.Add(30*time.Minute))

	w.pass(time.Until(end) + 2*time.Second)
	w.process(focus).Kill()
	late := w.call(survivors[1])
	w.until("another node is the focus", func() bool { return w.theOne(survivors[0]).Focus.Node != focus })
	talk(late)
	lateIn := time.Now()
	w.pass(15 * time.Second) // a new focus that knew of no extension would end the conference within this time
	w.closesAt("beta-1", end.Add(30*time.Minute))
	ann.ListenOnLoad()
	ann.Reload()
	ann.Shows("You are in.", "Ends: ")
	talk(phone)

	leaving := time.Now()
	w.do("beta-1", "conferences", "end", room)
	left := time.Now()
	ann.Shows("The conference has ended.")
	w.turnedAway("beta-1", hostCode)
	w.must(w.process(focus).Restart(w.ctx))
	w.over()
	w.billed("Ann%", leaving.Sub(bothIn), left.Sub(annCame))
	w.billed("beta-1", leaving.Sub(bothIn), left.Sub(phone.Answered()))
	w.billed(survivors[1], leaving.Sub(lateIn), left.Sub(late.Answered()))
}

// Everybody leaves an extended meeting, and its focus dies. People return before and after the scheduled end, at another site.
func TestExtensionOutlivesItsConference(t *testing.T) {
	testenv.Long(t)
	w := newMeetingWorld(t, 3, 1)
	w.endIn(time.Hour)
	w.awaitReplica("beta-1")
	first := w.call("beta-1")
	focus := w.theOne("beta-1").Focus.Node
	end := w.endIn(40 * time.Second)
	w.do("beta-1", "conferences", "extend", "Room "+code, "--by", "20m")
	w.closesAt("beta-1", end.Add(20*time.Minute))
	w.hangUp(first)
	w.wantKinds()
	w.process(focus).Kill()

	early := w.call("beta-1")
	w.closesAt("beta-1", end.Add(20*time.Minute))
	w.hangUp(early)
	w.pass(time.Until(end) + 2*time.Second)
	w.must(w.process(focus).Restart(w.ctx))
	late, later := w.call(focus), w.call("beta-1")
	w.hear(late, later)
	w.closesAt("beta-1", end.Add(20*time.Minute))
	w.do("beta-1", "conferences", "end", "Room "+code)
	w.wantKinds()
	w.turnedAway("beta-1", code)
	w.over()
}

// After its scheduled end, a meeting takes latecomers at another site, also in that site's local conference, and merges again.
func TestMeetingRunsOverThroughAPartition(t *testing.T) {
	testenv.Long(t)
	w := moderated(t)
	w.do("alpha-1", "rooms", "edit", "Room "+code, "--run-over")
	w.endIn(time.Hour)
	home := w.call("alpha-1")
	w.theOne("alpha-1")
	w.pass(time.Until(w.endIn(5*time.Second)) + 2*time.Second)
	w.awaitReplica("beta-1")
	remote := w.call("beta-1")
	w.hear(home, remote)

	w.cut("alpha", "beta")
	w.wantKinds("main at alpha", "local at beta")
	late := w.call("beta-1")
	w.pass(12 * time.Second) // a local conference without a timetable would end within this time
	w.hear(remote, late)
	w.heal("alpha", "beta")
	w.wantKinds("main at alpha")
	w.hear(home, remote, late)
	w.hangUp(home, remote, late)
	w.wantKinds()
	w.turnedAway("beta-1", code)
	w.over()
}
