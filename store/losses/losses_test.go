package losses

import (
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func TestSpansNameWhatIsLost(t *testing.T) {
	at := func(seconds int) time.Time { return time.Date(2026, 1, 2, 15, 0, seconds, 500, time.UTC) }
	rewind := func(node string, from, to, noticed int) store.Rewind {
		return store.Rewind{Journal: store.JournalID{Node: node}, From: at(from), To: at(to), NoticedAt: at(noticed), Incomplete: from > 100}
	}
	spans := Evidence{
		Rewinds: []store.Rewind{rewind("b1", 0, 20, 31), rewind("b2", 1, 22, 30), rewind("b1", 120, 130, 140)},
		Watermarks: map[string][]time.Time{"a1": {at(1)}, "a2": {at(1)}, "b1": {at(-3600), at(200)}, "b2": {at(200)},
			"c1": {at(121), at(200)}, "c2": {at(121), at(200)}, "removed": {at(-3600)}},
		Copies: []Copy{{"a1", "b1", at(-9), at(8)}, {"a1", "b2", at(8), at(12)}, {"a1", "b1", at(15), at(20)}, {"c1", "b1", at(100), at(129)},
			{"c2", "b1", at(125), at(129)}},
		Conflicts: []Conflict{{at(5), "b1", "edit-room Sales"}, {at(60), "b1", "of another loss"}},
	}.Spans()
	want := [][]string{{
		"The records of a1 are not replayed yet, except its charges until 2026-01-02 15:00:12 UTC; exports of new usage records wait for them.",
		"The records of a2 are not replayed yet; exports of new usage records wait for them.",
		"Not replayed (a dead letter at b1): edit-room Sales.",
	}, {
		"c1 has lost a disk; its charges until 2026-01-02 15:02:09 UTC are back from a copy, those of calls in progress too. " +
			"Any later ones on that disk are lost.",
		"The charges of c2 in that period are lost with a disk, and so are its payments and changes if it reached no other node.",
		"Charges are lost: the journal of b1 does not cover the whole period.",
	}}
	if len(spans) != len(want) || !spans[0].To.Equal(at(22)) {
		t.Fatalf("%+v", spans)
	}
	for i, s := range spans {
		if got := append(s.Pending(), s.Lost()...); !slices.Equal(got, want[i]) {
			t.Errorf("%q, want %q", got, want[i])
		}
	}
}

func TestARemovedNodeIsNotWaitedFor(t *testing.T) {
	at := time.Date(2026, 1, 2, 15, 0, 0, 0, time.UTC)
	span := Evidence{
		Rewinds:    []store.Rewind{{From: at, To: at.Add(time.Minute), NoticedAt: at.Add(time.Minute)}},
		Watermarks: map[string][]time.Time{"gone": {at}, "returned": {at}},
		Removed:    map[string]time.Time{"gone": at.Add(time.Hour), "returned": at.Add(-time.Hour)},
		Copies:     []Copy{{"gone", "b1", at, at.Add(time.Second)}},
	}.Spans()[0]
	want := "gone was declared lost; its charges until 2026-01-02 15:00:01 UTC are back from a copy, those of calls in progress too. " +
		"Any later ones on that disk are lost. Exports of new usage records wait until the alarm is acknowledged."
	if lost := span.Lost(); len(lost) != 1 || lost[0] != want || len(span.Absent) != 1 || span.Absent[0].Node != "returned" {
		t.Errorf("lost: %q; absent: %v", lost, span.Absent)
	}
}
