package apitest

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/alarms"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/losses"
)

func TestAlarmAndReconciliationNameALostDisk(t *testing.T) {
	f, now := newFixture(t, false), time.Now()
	watermarks := f.store.Watermarks()
	for id, at := range map[string]time.Time{"lost": now, "new": now.Add(time.Minute)} {
		journal := store.JournalID{Node: "a1", ID: id}
		_, err := watermarks.Resume(t.Context(), journal, "", 0)
		f.must(errors.Join(err, watermarks.Advance(t.Context(), journal, 0, 0, at)))
	}
	f.must(watermarks.RecordRewind(t.Context(), store.Rewind{From: now, To: now.Add(9 * time.Second), NoticedAt: now.Add(10 * time.Second)}))
	f.must(watermarks.RecordCopy(t.Context(), losses.Copy{Node: "a1", From: now.Add(-time.Second), Until: now.Add(8 * time.Second)}))
	want := "a1 has lost a disk; its charges until " + now.Add(8*time.Second).UTC().Format(losses.Layout)
	site := v1.SiteDetail{Members: []v1.NodeDetail{{NodeStatus: v1.NodeStatus{Store: "ok"}}}}
	list := alarms.Rewinds{Store: watermarks}.Read(t.Context(), []v1.SiteDetail{site})
	if len(list) != 1 || !strings.Contains(list[0].What, want) || list[0].Code != v1.AlarmDatabaseWentBack || !list[0].Severe {
		t.Errorf("%+v, want %q", list, want)
	}
	if _, body := f.ask("operator", "GET", rest.Prefix+"/billing/audit", ""); !strings.Contains(body, `"lost":["`+want) {
		t.Errorf("%s, want %q", body, want)
	}
}

func TestAnAlarmNamesLostRevocations(t *testing.T) {
	n := v1.NodeDetail{NodeStatus: v1.NodeStatus{Store: "ok", LostRevocations: `the removal of token "old"`}}
	n.Alive, n.Node.Node = true, "b1"
	list := alarms.Of([]v1.SiteDetail{{Members: []v1.NodeDetail{n}}})
	if len(list) != 1 || !list[0].Severe || !strings.Contains(list[0].What, n.LostRevocations) {
		t.Errorf("%+v", list)
	}
}

func TestARefusedDatabaseIsNoOutage(t *testing.T) {
	for problem, want := range map[string]string{v1.StoreSuperseded: "former primary", v1.StoreReadOnly: "read-only",
		v1.StoreOldSchema: "lacks tables", v1.StoreReplaying: "replayed", v1.StoreHeld: "held"} {
		n := v1.NodeDetail{NodeStatus: v1.NodeStatus{Store: "away", StoreProblem: problem}}
		n.Alive, n.Node.Node = true, "a1"
		if list := alarms.Of([]v1.SiteDetail{{Members: []v1.NodeDetail{n}}}); len(list) != 1 || !strings.Contains(list[0].What, want) {
			t.Errorf("%s: %+v", problem, list)
		}
	}
}

func TestTheAlarmNamesNodesThatBringNothingBack(t *testing.T) {
	f, now := newFixture(t, false), time.Now()
	journal := store.JournalID{Node: "new", ID: "j"}
	_, err := f.store.Watermarks().Resume(t.Context(), journal, "", 0)
	if err = errors.Join(err, f.store.Watermarks().RecordRewind(t.Context(), store.Rewind{Journal: journal, From: now, To: now})); err != nil {
		t.Fatal(err)
	}
	var site v1.SiteDetail
	for _, name := range []string{"new", "old"} {
		n := v1.NodeDetail{NodeStatus: v1.NodeStatus{Store: "ok", Ready: "ready"}}
		n.Node.Node = name
		site.Members = append(site.Members, n)
	}
	list := alarms.Rewinds{Store: f.store.Watermarks()}.Read(t.Context(), []v1.SiteDetail{site})
	if len(list) != 1 || !strings.Contains(list[0].What, "top-ups at old are lost") {
		t.Errorf("%+v", list)
	}
}
