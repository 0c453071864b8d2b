package system

import (
	"strings"
	"testing"
	"time"
)

// A run keeps what a node warned of, and knows when its program died.
func TestReadLog(t *testing.T) {
	since := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	found, err := readLog("a-1", "a-1.log", strings.NewReader(`2026-03-01T11:59:59.000Z [ERROR] node: before the run
2026-03-01T12:00:01.000Z [INFO]  node: ready
2026-03-01T12:00:02.000Z [WARN]  node: the database is slow
panic: no seat

goroutine 7 [running]:
2026-03-01T12:00:03.000Z [ERROR] node: cannot start`), since)
	if err != nil {
		t.Fatal(err)
	}
	var told []string
	for _, l := range found {
		at := l.At.Sub(since).String()
		if l.Crash {
			at += " crash"
		}
		told = append(told, strings.TrimPrefix(l.File, "a-1.log:")+" "+at)
	}
	if got, want := strings.Join(told, ", "), "3 2s, 4 2s crash, 7 3s"; got != want {
		t.Errorf("found %s, want %s", got, want)
	}
}

// A node that has warned of too much to be kept has died all the same.
func TestCrashAfterManyWarnings(t *testing.T) {
	log := strings.Repeat("2026-03-01T12:00:02.000Z [WARN]  node: the database is slow\n", maxLines+10) + "panic: no seat\n"
	found, err := readLog("a-1", "a-1.log", strings.NewReader(log), time.Time{})
	if err != nil || len(found) != maxLines+1 || !found[maxLines].Crash {
		t.Errorf("%d lines, %v", len(found), err)
	}
}
