package textlog

import (
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"
)

var t0 = time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)

func TestLogIsBoundedAndKeepsRecentMessages(t *testing.T) {
	for size, fit := range map[int]int{1: MaxMessages, MaxBytes / 16: 16} {
		var l Log
		text := strings.Repeat("x", size)
		for i := range 2 * fit { // each one twice
			if err := l.Post(t0, Message{ID: strconv.Itoa(i / 2), Text: text, At: t0}); err != nil {
				t.Fatal(err)
			}
		}
		if err := l.Post(t0, Message{ID: "early", Text: text, At: t0}); !errors.Is(err, ErrBusy) {
			t.Errorf("posting to a full log: %v", err)
		}
		later := t0.Add(MinRetention)
		if err := l.Post(later, Message{ID: "late", Text: text, At: later}); err != nil {
			t.Fatal(err)
		}
		l.Merge(Message{ID: "old", Text: text, At: t0.Add(-time.Hour)})
		if got := l.After(0, 2*MaxBytes).Messages; len(got) != fit || got[0].ID != "1" || got[fit-1].ID != "late" {
			t.Errorf("%d messages, from %s to %s", len(got), got[0].ID, got[len(got)-1].ID)
		}
	}
}

func TestReaderGetsEachMessageOnce(t *testing.T) {
	var l Log
	for _, text := range []string{"a", "b", "a", "long", "c"} {
		l.Merge(Message{ID: text, Text: text})
	}
	got := ""
	for b := l.After(0, 2); len(b.Messages) > 0; b = l.After(b.Next, 2) {
		for _, m := range b.Messages {
			got += m.Text
		}
		got += "|"
	}
	if got != "ab|long|c|" {
		t.Error(got)
	}
}
