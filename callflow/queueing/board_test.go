package queueing

import (
	"slices"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/replication/feed"
	"github.com/conclave-voice/conclave/store"
)

func TestQueuesAreReadFromTheBoardsOfNodesThatAnswer(t *testing.T) {
	clock := clockwork.NewFakeClock()
	other := store.Place{Site: "s", Node: "there"}
	here, there := activity.NewBoard(store.Place{Site: "s", Node: "here"}, clock), activity.NewBoard(other, clock)
	usual := Place{Queue: "help", Call: "usual", Part: Waits, Priority: 9, Since: time.Unix(1, 0)}
	urgent := Place{Queue: "help", Call: "urgent", Part: Absent, Priority: 1, Since: time.Unix(2, 0)}
	here.Set(Entry("acme-1", usual.Call, usual))
	here.Set(activity.Dialog{Party: activity.Party{Customer: "acme", Name: "ann"}, Call: usual.Call})
	there.Set(Entry("acme-1", urgent.Call, urgent))
	there.Set(Entry("other-1", "stranger", Place{Queue: "help", Call: "stranger", Part: Waits}))
	there.Set(activity.Dialog{Party: activity.QueuesOf("acme-1"), Call: "passed on by an old relay"})
	here.Learn(other, there.Changes(t.Context(), feed.Cursor{}))
	expect := func(wantWhole bool, want ...Place) {
		t.Helper()
		queues, whole := Read(here, activity.QueuesOf("acme-1"), "")
		if len(queues) != 1 || !slices.Equal(queues[0].Callers, want) || whole != wantWhole {
			t.Errorf("the queues are %+v, whole: %v", queues, whole)
		}
	}
	expect(true, urgent, usual)
	clock.Advance(activity.Lease / 2)
	expect(false, usual)
}
