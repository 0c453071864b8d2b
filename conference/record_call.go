package conference

import (
	"cmp"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// callRecorder starts and ends the recordings that the parties of a bridge request. The conference's lock guards it.
type callRecorder struct {
	// halted has the request of each party when the API stopped a recording, or the disk failed. Only another press or another party
	// starts the next one. It is nil before that.
	halted map[store.ParticipantID]roster.RecordRequest
}

// follow returns the events that bring the recording in line with the parties. It runs in the same step as the events before it, so
// a recording has no frame of a party that it does not name.
func (k *callRecorder) follow(c *Conference, now time.Time, before []roster.Event) []roster.Event {
	r := c.roster
	switch {
	case !c.policy.TwoParty || r.Ended() || !c.leaveBy.IsZero():
		return nil
	case c.next != nil: // a party would bring the recording to its next bridge
		return endCallRecording(r, now)
	}
	both := c.parties()
	if slices.ContainsFunc(before, haltsRecording) {
		k.halt(both)
	}
	events := r.ReviewCallRecording(now, both)
	if _, wanted := both.Requester(); !wanted || r.Recording().On() || k.isHalted(both) {
		return events
	}
	rec, err := c.newRecordingAs(RecordingOptions{})
	if err != nil {
		k.halt(both)
		c.host.config.Logger.Error("cannot record a call", "conference", c.row.ID, "error", err)
		return events
	}
	rec.Name = callName(r, both)
	return append(events, r.StartCallRecording(now, rec, both)...)
}

func haltsRecording(e roster.Event) bool {
	return e.Kind == roster.RecordingFailed || e.Kind == roster.RecordingStopped && e.Reason == store.RecordingStopped
}

func (k *callRecorder) halt(both roster.Parties) {
	k.halted = map[store.ParticipantID]roster.RecordRequest{}
	for _, p := range both {
		k.halted[p.Participant] = p.Leg.Record
	}
}

func (k *callRecorder) isHalted(both roster.Parties) bool {
	for _, p := range both {
		// A hairpin stays the same participant when the call is transferred beyond it.
		if was, known := k.halted[p.Participant]; !known || p.Leg.Record.User != was.User || p.Leg.Record.Pressed > was.Pressed {
			return false
		}
	}
	return true
}

// endCallRecording ends the recording if the parties have requested it.
func endCallRecording(r *roster.Roster, now time.Time) []roster.Event {
	if !r.Recording().Requested() {
		return nil
	}
	return r.EndRecording(now)
}

// callName names the parties, the caller first. The roster knows a user behind a hairpin only by the number that was dialled.
func callName(r *roster.Roster, both roster.Parties) string {
	if r.Member(both[1].Participant).Moderates() {
		slices.Reverse(both[:])
	}
	name := func(p roster.Party) string {
		switch {
		case p.Withheld:
			return store.Anonymous
		case p.User != "":
			return cmp.Or(p.Name, store.LocalName(p.User))
		}
		return r.Member(p.Participant).Caller
	}
	return name(both[0]) + " to " + name(both[1])
}

// recordingPrompt returns the announcement of a recording, which is ofConference unless the parties of a call have requested it.
func recordingPrompt(rec roster.Recording, ofConference prompt.ID) prompt.ID {
	if rec.Requested() {
		return prompt.CallRecorded
	}
	return ofConference
}
