package events

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// Batches of events go into the Raft log; Ask, Page and Wish travel by RPC.
func TestJSONBetweenNodesIsFrozen(t *testing.T) {
	at := time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)
	event := func(kind store.EventType, data any) *Event {
		text, err := json.Marshal(data)
		if err != nil {
			t.Fatal(err)
		}
		about := About{Customer: "customer", Account: "account", From: "15550100", To: "15550199"}
		return &Event{ID: "event", Type: kind, At: at, About: about, Data: text}
	}
	lost := event(TypeLost, Lost{Site: "west", Until: at})
	wiretest.Frozen(t, "batch", []*Event{
		event(store.EventCallEnded, Call{
			CallID: "call", ParentID: "parent", MadeAs: "first-fork", CustomerID: "customer", AccountID: "account", Direction: "in",
			From: "+15550100", To: "+15550199", ConferenceID: "conference", ParticipantID: "participant", Cause: store.CauseHangup, Seconds: 61,
		}),
		event(store.EventApplicationError, Mistake{CallID: "call", ApplicationID: "application", Error: "timeout"}),
		event(store.EventParticipantChanged, Conference{
			ConferenceID: "conference", RoomID: "room", RoomName: "Weekly", CustomerID: "customer", AccountID: "account",
			ParticipantID: "participant", Change: "muted", Caller: "+15550100", Role: store.RoleSpeaker, RecordingID: "recording", Cause: "left",
		}),
		event(store.EventQueueLeft, Queue{
			Queue: "sales", CustomerID: "customer", AccountID: "account", CallID: "call", From: "+15550100",
			Priority: 5, Result: "answered", Waited: 1.5,
		}),
		event(store.EventBalanceChanged, Balance{
			CustomerID: "customer", AccountID: "account", Amount: money.MustParse("-0.03"), Currency: "EUR",
			CallID: "call", EntryID: "entry", Balance: new(money.MustParse("9.97")),
		}),
		lost,
	})
	place := Place{Era: "1x", Next: 42}
	wiretest.Frozen(t, "ask", PageRequest{Place: place, Since: at, Wait: true, Customer: "customer"})
	wiretest.Frozen(t, "page", Page{Place: place, Events: []*Event{lost}, Gap: at, Numbers: []uint64{42}})
	wiretest.Frozen(t, "failure", []*Event{
		event(typeStopMarker, NodeRun{Node: "west-1", Incarnation: 7}), event(TypeLost, Lost{Site: "west", Until: at, Cause: causeNodeFailure}),
	})
	wiretest.Frozen(t, "wish", Subscription{Speakers: []store.CustomerID{"customer"}})
}

func TestEventDataFormat(t *testing.T) {
	types := map[string]reflect.Type{string(TypeLost): reflect.TypeFor[Lost](), string(typeStopMarker): reflect.TypeFor[NodeRun]()}
	for _, kind := range Kinds() {
		types[string(kind.Type)] = reflect.TypeOf(kind.Data)
	}
	wiretest.Check(t, "testdata/data.golden", types)
}
