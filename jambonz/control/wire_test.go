package control

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// These types are the requests and responses of the call control RPCs.
func TestRPCJSONIsFrozen(t *testing.T) {
	at := time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)
	verbs, err := verb.Parse([]byte(`[{"verb": "say", "text": "Hello"}]`))
	if err != nil {
		t.Fatal(err)
	}
	call := callinfo.Call{
		ID: "call", Known: "first-fork", Parent: "parent", Customer: "customer", Account: "account", Application: "application",
		Direction: "in", From: "+15550100", To: "+15550199", Name: "Ann", SIPCallID: "a84b4c76e66710",
		Status: callinfo.Answered, SIPStatus: 200, Cause: store.CauseHangup, StartedAt: at, AnsweredAt: at.Add(time.Second),
		Node: store.Place{Site: "west", Node: "a"}, Queue: "sales",
	}
	call.Room, call.RoomName, call.Pair, call.Conference, call.Participant = "room", "Weekly", true, "conference", "participant"
	call.Tag, call.Muted, call.Held = "agent", true, true
	wiretest.Frozen(t, "call", call)

	scope := store.Scope{CustomerID: "customer"}
	wiretest.Frozen(t, "filter", callinfo.Filter{
		Scope: scope, Account: "account", Call: "call", Room: "room", Numbers: []string{"+15550100"}, After: "earlier",
	})
	wiretest.Frozen(t, "place", queueing.Place{Queue: "sales", Call: "call", Part: queueing.Waits, Priority: 5, Since: at})

	room := RoomOf("customer", "account", "Weekly", "west") // its id must be the same at every node
	wiretest.Frozen(t, "command", Command{
		Verb: Redirect, Call: "call", Scope: scope, Account: "account", By: "ann", From: "parent", Key: KeyOf("retry-1", "ann", 7),
		On: true, Text: "sales", Verbs: verbs, Data: json.RawMessage(`{"ticket":7}`),
		Hook: verb.Hook{URL: "https://app.example/next", Method: "GET", Auth: verb.Auth{Username: "user", Password: "password"}},
		Room: &room, Role: store.RoleModerator, Conference: "conference",
	})
	wiretest.Frozen(t, "outcome", Outcome{Call: "call", Room: &room, Participant: "participant", Data: json.RawMessage(`[]`)})

	wiretest.Frozen(t, "constants", map[string]any{
		"Status": []callinfo.Status{callinfo.Ringing, callinfo.Answered, callinfo.Ended},
		"Part":   []queueing.Part{queueing.Waits, queueing.Absent, queueing.Agent, queueing.Attended},
		"Verb": []Verb{
			Answer, End, Redirect, Whisper, Mute, Hold, Record, Keys, Tag, Member, Coach, Leave, Stream, Pause, Open, Enter, Claim, Ask, Attend,
		},
	})
}
