package run

import (
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

func TestOfflineCounterSkipsTheBaselineAndSurvivesARestart(t *testing.T) {
	at := func(s int) time.Time { return time.Unix(int64(s), 0) }
	c := offlineCounter{node: "a-1"}
	for i, value := range []int{5, 5, 8, 2, 2} {
		c.note(at(i), value)
	}
	want := []history.OfflineStays{{Node: "a-1", From: at(1), To: at(2), Stays: 3}, {Node: "a-1", From: at(2), To: at(3), Stays: 2}}
	if !slices.Equal(c.increases, want) {
		t.Errorf("%+v", c.increases)
	}
}
