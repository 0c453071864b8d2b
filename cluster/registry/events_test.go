package registry

import (
	"bytes"
	"testing"
)

// A batch of events counts once: also when it comes again under another request id, after a snapshot, or late from an earlier run.
func TestEventsArePublishedOnce(t *testing.T) {
	s, index := New(), uint64(0)
	publish := func(incarnation, serial, want uint64) {
		t.Helper()
		index++
		data, err := Command{Op: Publish{From: Instance{"n1", incarnation}, Serial: serial, Count: 3, Data: []byte("events")}}.Encode()
		if err != nil {
			t.Fatal(err)
		}
		command, err := DecodeCommand(data)
		if err != nil {
			t.Fatal(err)
		}
		if r := s.Apply(index, command); r.Err() != nil || s.Published() != want {
			t.Errorf("batch %d of run %d: %d events, want %d: %v", serial, incarnation, s.Published(), want, r.Err())
		}
	}
	publish(1, 1, 3)
	publish(1, 1, 3)
	publish(1, 2, 6)
	var snapshot bytes.Buffer
	_, err := s.Clone().WriteTo(&snapshot)
	if err == nil {
		s, err = Restore(&snapshot)
	}
	if err != nil {
		t.Fatal(err)
	}
	publish(1, 2, 6)
	publish(2, 1, 9)
	publish(1, 3, 9)
}
