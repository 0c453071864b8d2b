package wal

import (
	"bytes"
	"testing"
)

func TestRecentEntriesKeepTheirValuesWithinABound(t *testing.T) {
	l, _, err := Open(Config{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	const fit = 4
	e := Entry{Body: bytes.Repeat([]byte{7}, maxRecent/fit), Value: "parsed"}
	for range 2 {
		first, _, err := l.Begin(true, e, e, e, e, e)
		if err != nil {
			t.Fatal(err)
		}
		for reading := range 2 {
			read, err := l.After(first-1, 10)
			if err != nil || len(read) != fit+1 {
				t.Fatalf("%d entries, %v", len(read), err)
			}
			for i, got := range read {
				if got.Seq != first+uint64(i) || !bytes.Equal(got.Body, e.Body) || (got.Value != nil) != (reading == 0 && i < fit) {
					t.Errorf("reading %d, entry %d: number %d, value %v", reading, i, got.Seq, got.Value)
				}
			}
		}
	}
}
