package api

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

func TestOneAlarmForEachLostSpan(t *testing.T) {
	at := func(seconds int) time.Time { return time.Date(2026, 1, 2, 15, 0, seconds, 500, time.UTC) }
	rewind := func(node string, from, to, noticed int) store.Rewind {
		return store.Rewind{Journal: store.JournalID{Node: node}, From: at(from), To: at(to), NoticedAt: at(noticed), Incomplete: from > 100}
	}
	list := lostSpans([]store.Rewind{rewind("b1", 0, 20, 31), rewind("b2", 1, 22, 30), rewind("b1", 120, 130, 140)},
		map[string][]time.Time{"a1": {at(1)}, "b1": {at(-3600), at(200)}, "b2": {at(200)}, "c1": {at(121), at(200)}, "removed": {at(-3600)}})
	want := []string{
		"from 2026-01-02 15:00:00 UTC to 2026-01-02 15:00:23 UTC may be lost. The records of a1 are not replayed yet, and exports of new xDRs wait for them.",
		"from 2026-01-02 15:02:00 UTC to 2026-01-02 15:02:11 UTC may be lost. The charges and payments of c1 in that period are lost with a disk. " +
			"Charges are lost too: the journal of b1 does not cover the whole period.",
	}
	if len(list) != len(want) {
		t.Fatalf("%+v", list)
	}
	for i, a := range list {
		if !strings.HasSuffix(a.What, want[i]) || a.Code != v1.AlarmDatabaseWentBack || !a.Severe {
			t.Errorf("%+v, want %q", a, want[i])
		}
	}
}

func TestARefusedDatabaseIsNoOutage(t *testing.T) {
	for problem, want := range map[string]string{v1.StoreSuperseded: "former primary", v1.StoreReadOnly: "read-only",
		v1.StoreOldSchema: "lacks tables", v1.StoreReplaying: "replayed"} {
		n := v1.NodeDetail{NodeStatus: v1.NodeStatus{Store: "away", StoreProblem: problem}}
		n.Alive, n.Node.Node = true, "a1"
		if list := alarmsOf([]v1.SiteDetail{{Members: []v1.NodeDetail{n}}}); len(list) != 1 || !strings.Contains(list[0].What, want) {
			t.Errorf("%s: %+v", problem, list)
		}
	}
}

func TestTheAlarmNamesNodesThatBringNothingBack(t *testing.T) {
	f, now := newFixture(t, false), time.Now()
	journal := store.JournalID{Node: "new", ID: "j"}
	_, err := f.store.Checkpoints().Resume(t.Context(), journal, "", 0)
	if err = errors.Join(err, f.store.Checkpoints().RecordRewind(t.Context(), store.Rewind{Journal: journal, From: now, To: now})); err != nil {
		t.Fatal(err)
	}
	var site v1.SiteDetail
	for _, name := range []string{"new", "old"} {
		n := v1.NodeDetail{NodeStatus: v1.NodeStatus{Store: "ok", Ready: "ready"}}
		n.Node.Node = name
		site.Members = append(site.Members, n)
	}
	list := rewindAlarms{store: f.store.Checkpoints()}.read(t.Context(), []v1.SiteDetail{site})
	if len(list) != 1 || !strings.Contains(list[0].What, "top-ups at old are lost") {
		t.Errorf("%+v", list)
	}
}
