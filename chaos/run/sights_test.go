package run

import (
	"testing"
	"time"
)

// Rows from nodes with skewed clocks are dated when the run first saw them.
func TestSights(t *testing.T) {
	at := func(s int64) time.Time { return time.Unix(s, 0) }
	s := sights{}
	s.note("c", false, 1, at(1))
	s.note("c", false, 1, at(2))
	s.note("c", false, 3, at(3))
	s.note("c", true, 4, at(4))
	s.note("c", true, 4, at(5))
	c := s["c"]
	if !c.began.Equal(at(1)) || !c.ended.Equal(at(4)) {
		t.Errorf("from %v to %v", c.began, c.ended)
	}
	for number, want := range map[int]time.Time{1: at(1), 2: at(3), 3: at(3), 4: at(4)} {
		if got := c.event(number); !got.Equal(want) {
			t.Errorf("event %d was at %v, want %v", number, got, want)
		}
	}
	if late := c.event(5); time.Since(late) > time.Hour {
		t.Errorf("an event of just now was at %v", late)
	}
}
