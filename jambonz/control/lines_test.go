package control

import (
	"maps"
	"testing"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/store"
)

func TestOtherParties(t *testing.T) {
	in := func(id store.CallID, room store.RoomID) callinfo.Call {
		return callinfo.Call{ID: id, Membership: callinfo.Membership{Room: room, Pair: true}}
	}
	rings := func(id store.CallID, room store.RoomID) callinfo.Call {
		return callinfo.Call{ID: id, Line: callinfo.Line{Bridge: room}}
	}
	calls := []callinfo.Call{
		rings("desk", "fork"), rings("mobile", "fork"), in("caller", "fork"),
		rings("target", "transfer"), in("transferee", "transfer"), in("transferor", "transfer"),
		{ID: "slot", Line: callinfo.Line{Bridge: "park", Hairpin: "hairpin"}}, in("hairpin", "park"), in("parked", "park"),
		rings("orphan", "gone"), rings("another orphan", "gone"),
		{ID: "guest", Membership: callinfo.Membership{Room: "room"}}, {ID: "moderator", Membership: callinfo.Membership{Room: "room"}},
	}
	got := map[store.CallID]store.CallID{}
	for id, peer := range pairUp(calls, calls) {
		got[id] = peer.ID
	}
	want := map[store.CallID]store.CallID{
		"desk": "caller", "mobile": "caller", "caller": "desk",
		"target": "transferee", "transferee": "transferor", "transferor": "transferee",
		"slot": "parked", "hairpin": "parked", "parked": "hairpin",
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
