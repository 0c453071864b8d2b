package conference

import (
	"testing"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// A node reports its conferences as the store would, and only to authorized readers.
func TestRunning(t *testing.T) {
	h := newHall(t, func(_ *Config, r *Spec) { r.CustomerID = "acme" })
	host, guest := h.join(store.RoleModerator), h.join(store.RoleSpeaker)
	c := host.seat.Conference()
	if err := c.Do(Command{Verb: Mute, Participant: guest.id, On: true, By: By{API: "desk"}}); err != nil {
		t.Fatal(err)
	}
	for _, q := range []Query{{}, {Scope: store.Scope{CustomerID: "acme"}, Room: h.room.ID, Page: store.Page{Limit: 1}}} {
		if list := h.host.Running(q); len(list) != 1 || list[0].Row != c.Row() || list[0].Events != nil {
			t.Errorf("%+v: %+v", q, list)
		}
	}
	for _, q := range []Query{
		{Scope: store.Scope{CustomerID: "other"}, Conference: c.ID()}, {Scope: store.Scope{CustomerID: "other"}, Participant: guest.id},
		{Room: "another"}, {Conference: "another"}, {Participant: "nobody"}, {Page: store.Page{After: string(c.ID())}},
	} {
		if list := h.host.Running(q); len(list) != 0 {
			t.Errorf("%+v: %+v", q, list)
		}
	}
	list := h.host.Running(Query{Participant: guest.id})
	if len(list) != 1 {
		t.Fatalf("%+v", list)
	}
	events, err := History(list[0].Events)
	if err != nil {
		t.Fatal(err)
	}
	if r := roster.Replay(events); r.Len() != 2 || !r.Member(guest.id).MutedByModerator || r.Member(host.id).MutedByModerator {
		t.Errorf("%+v", events)
	}
	for customer, want := range map[store.CustomerID]bool{"": true, "acme": true, "other": false} {
		if row, found := h.host.Hosted(store.Scope{CustomerID: customer}, c.ID()); found != want || (row == c.Row()) != want {
			t.Errorf("customer %q finds %+v, %v", customer, row, found)
		}
	}
	h.host.Supersede(h.room.ID, store.KindMain, h.epoch+1)
	if _, found := h.host.Hosted(store.Scope{}, c.ID()); found {
		t.Error("a conference that goes on at another node is commanded here")
	}
	if list := h.host.Running(Query{}); len(list) != 0 {
		t.Errorf("a conference that goes on at another node is told of: %+v", list)
	}
}
