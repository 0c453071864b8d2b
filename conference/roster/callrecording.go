package roster

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// RecordRequest is a party's say in whether its bridge is recorded. It is a state and not a command, so it follows the party through
// transfers and failovers. Its JSON is the format between nodes.
type RecordRequest struct {
	// User is the store.SIPUser.Key of the party, if it is one of the customer's users.
	User string `json:"user,omitempty"`
	// Always, Queue and Pressed are the reasons to record. Pressed numbers the presses of Record, and is 0 after Stop.
	Always  bool   `json:"always,omitempty"`
	Queue   bool   `json:"queue,omitempty"`
	Pressed uint32 `json:"pressed,omitempty"`
	// Silent and Retention are as in store.CallRecording.
	Silent    bool `json:"silent,omitempty"`
	Retention int  `json:"retention,omitempty"`
	// Barred overrides the reasons of both parties.
	Barred bool `json:"barred,omitempty"`
	// Delegated is set for a hairpin whose other bridge is the one to record. Running is set while a bridge beyond a hairpin does.
	Delegated bool `json:"delegated,omitempty"`
	Running   bool `json:"running,omitempty"`
}

// Mandatory reports whether there is a reason to record that no party can withdraw.
func (r RecordRequest) Mandatory() bool { return r.Always || r.Queue }

func (r RecordRequest) wanted() bool { return r.Mandatory() || r.Pressed != 0 }

// Recordable reports whether the leg leads to a person who may be recorded, and not to a service or a fax.
func (l Leg) Recordable() bool { return !l.Record.Barred && l.Use == "" && !l.Media.Fax }

// RecordedCall describes a recording that is due to a RecordRequest, and is zero for any other. It covers one pair of parties, so
// that none of them can hear what was said before it came or after it left.
type RecordedCall struct {
	Parties   [2]store.ParticipantID `json:"parties"`
	Users     [2]string              `json:"users,omitzero"`
	Retention int                    `json:"retention,omitempty"`
}

// Requested reports whether the recording is due to a RecordRequest.
func (r Recording) Requested() bool { return r.Call != RecordedCall{} }

// Covers reports whether these are the parties of the recording, in any order.
func (c RecordedCall) Covers(both Parties) bool {
	for _, p := range both {
		if i := slices.Index(c.Parties[:], p.Participant); i < 0 || c.Users[i] != p.Leg.Record.User {
			return false
		}
	}
	return true
}

// Recordable reports whether a bridge with these parties may record them.
func (p Parties) Recordable() bool {
	return !slices.ContainsFunc(p[:], func(one Party) bool {
		return one.Participant == "" || !one.Leg.Recordable() || one.Leg.Record.Delegated
	})
}

// Requester returns a party that wants the bridge recorded.
func (p Parties) Requester() (_ Party, found bool) {
	for _, one := range p {
		if one.Leg.Record.wanted() {
			return one, p.Recordable()
		}
	}
	return Party{}, false
}

// StartCallRecording starts rec for two parties, if one of them wants that and no recording is active.
func (r *Roster) StartCallRecording(now time.Time, rec Recording, both Parties) []Event {
	requester, found := both.Requester()
	if r.ended || !found {
		return nil
	}
	request, by := requester.Leg.Record, By{}
	if !request.Mandatory() {
		by.Participant = requester.Participant
	}
	rec.Silent, rec.Call.Retention = request.Silent, request.Retention
	for i, p := range both {
		rec.Call.Parties[i], rec.Call.Users[i] = p.Participant, p.Leg.Record.User
	}
	s := r.step(now, by)
	s.startRecording(rec)
	return s.events
}

// ReviewCallRecording ends a requested recording whose parties have changed, or do not want it any more. It waits for a lost party.
func (r *Roster) ReviewCallRecording(now time.Time, both Parties) []Event {
	if r.ended || !r.Recording().Requested() {
		return nil
	}
	call, s := r.Recording().Call, r.step(now, By{})
	isStranger := func(m *Member) bool { return !slices.Contains(call.Parties[:], m.ID) }
	switch _, wanted := both.Requester(); {
	case slices.ContainsFunc(r.members, isStranger), len(r.members) == 1 && !r.peerLost:
		s.stopRecording(RecordingStopped, store.RecordingEnded)
	case both[0].Participant == "" || both[1].Participant == "":
	case !wanted && both.Recordable():
		s.stopRecording(RecordingStopped, store.RecordingStopped)
	case !wanted || !call.Covers(both):
		s.stopRecording(RecordingStopped, store.RecordingEnded)
	}
	return s.events
}
