package events

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

func TestEachSpeakerStopsOnce(t *testing.T) {
	h := New(Config{Site: "a", Clock: clockwork.NewFakeClock(), Logger: hclog.NewNullLogger()})
	weekly, other := store.Conference{ID: "weekly"}, store.Conference{ID: "other"}
	h.setSpeaking(weekly, "ann", true)
	h.setSpeaking(weekly, "bob", true)
	h.setSpeaking(other, "ann", true) // as while a conference moves
	h.Decided(weekly, []roster.Event{{Kind: roster.Left, Participant: "ann"}, {Kind: roster.Left, Participant: "listener"}})
	h.setSpeaking(weekly, "ann", false) // a poll that began before she left
	h.Decided(weekly, []roster.Event{{Kind: roster.Ended}})
	h.Decided(other, []roster.Event{{Kind: roster.Left, Participant: "ann"}})

	var got []string
	for _, e := range h.batch() {
		var data Conference
		if err := json.Unmarshal(e.Data, &data); err != nil {
			t.Fatal(err)
		}
		got = append(got, fmt.Sprintf("%s %s/%s", e.Type, data.ConferenceID, data.ParticipantID))
	}
	want := []string{
		"speaker.started weekly/ann", "speaker.started weekly/bob", "speaker.started other/ann",
		"speaker.stopped weekly/ann", "participant.left weekly/ann", "participant.left weekly/listener",
		"speaker.stopped weekly/bob", "conference.ended weekly/",
		"speaker.stopped other/ann", "participant.left other/ann",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the events are\n%q, want\n%q", got, want)
	}
	if len(h.speaking.in) > 0 {
		t.Errorf("the hub still has the speakers %v", h.speaking.in)
	}
}
