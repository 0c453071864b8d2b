package nodes

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/peers"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// running fakes active conferences, and a node that does not respond.
type running []conference.Running

func (r running) Running(context.Context, conference.Query) ([]conference.Running, []peers.Silence) {
	return slices.Clone(r), []peers.Silence{{Node: store.Place{Site: "munich", Node: "m3"}, Why: "no answer"}}
}

func (running) Origins(context.Context, []store.ParticipantID) map[store.ParticipantID]member.Origin {
	return nil
}

// The effects of a drain can be previewed.
func TestPreviewOfADrain(t *testing.T) {
	node := func(site, name string, seats int) v1.NodeDetail {
		return v1.NodeDetail{Node: v1.Node{Site: site, Node: name, Alive: true, Participants: seats, Capacity: 100}, NodeStatus: v1.NodeStatus{Calls: 7}}
	}
	list := []v1.SiteDetail{{Site: v1.Site{Site: "munich", Own: true, Verdict: "up"}, Members: []v1.NodeDetail{node("munich", "m1", 80), node("munich", "m2", 60)}},
		{Site: v1.Site{Site: "berlin", Verdict: "up"}, Members: []v1.NodeDetail{node("berlin", "b1", 0)}}}
	conf := func(room, site, node string, seats int, kind store.ConferenceKind) conference.Running {
		return conference.Running{Row: store.Conference{RoomID: store.RoomID(room), RoomName: room, Kind: kind, Focus: store.Place{Site: site, Node: node}}, Seats: seats}
	}
	s := overviewResource{nodes: running{conf("small", "munich", "m1", 10, store.KindMain), conf("large", "munich", "m1", 70, store.KindMain),
		conf("other", "munich", "m2", 60, store.KindMain), conf("apart", "munich", "m2", 5, store.KindLocal)}}
	of := func(names ...string) func(store.Place) bool {
		return func(p store.Place) bool { return slices.Contains(names, p.Node) }
	}
	got := s.preview(t.Context(), list, of("m1"), "munich")
	want := v1.DrainPreview{Moves: []v1.DrainMove{{To: v1.Place{Site: "munich", Node: "m2"}, Conferences: 1, Participants: 10}},
		Stays: []v1.DrainStay{{Room: "large", Participants: 70, Why: "no other node has capacity for it"}}, Calls: 7}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("a node:\n%+v\nwant\n%+v", got, want)
	}
	if to := standbyOf(list, "munich"); to != "berlin" {
		t.Errorf("the deputy is %q", to)
	}
	got = s.preview(t.Context(), list, of("m1", "m2", "m3"), "berlin")
	if len(got.Moves) != 1 || got.Moves[0].Participants != 80 || len(got.Stays) != 2 || got.Stays[0].Room != "other" || got.Stays[1].Room != "apart" || len(got.Silent) != 1 || got.Calls != 14 {
		t.Errorf("a site: %+v", got)
	}
}

func TestLoadOfSites(t *testing.T) {
	points := map[v1.Place][]v1.LoadPoint{
		{Site: "b", Node: "b1"}: {{Minute: 99, Calls: 100}, {Minute: 100, Calls: 1, Audio: 10}, {Minute: 102, Calls: 3}},
		{Site: "b", Node: "b2"}: {{Minute: 100, Calls: 2, Audio: 30, Participants: 4, Conferences: 1}, {Minute: 103, Calls: 100}},
		{Site: "b", Node: "b3"}: {{Minute: 101, Calls: 5}},
		{Site: "a", Node: "a1"}: nil,
	}
	h := historyOf(points, nil, 100, 102)
	if len(h.Sites) != 2 || h.Sites[0].Site != "a" || !h.From.Equal(time.Unix(6000, 0)) {
		t.Fatalf("%+v", h)
	}
	if b := h.Sites[1]; !slices.Equal(b.Calls, []int{3, 5, 8}) || !slices.Equal(b.Audio, []int{30, 0, 0}) || !slices.Equal(b.Participants, []int{4, 0, 0}) || !slices.Equal(b.Conferences, []int{1, 0, 0}) {
		t.Errorf("%+v", b)
	}
}
