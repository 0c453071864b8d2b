package textlog

import (
	"errors"
	"strconv"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func TestSignalsAreBoundedByKindAndExpire(t *testing.T) {
	var q Signals
	for i := range 2*MaxSignals + 1 { // each one twice
		err := q.Post(t0, Signal{Kind: Reaction, Message: Message{ID: strconv.Itoa(i / 2)}})
		if errors.Is(err, ErrBusy) != (i == 2*MaxSignals) {
			t.Fatalf("reaction %d: %v", i/2, err)
		}
	}
	if err := q.Post(t0, Signal{Kind: Private, Message: Message{ID: "0"}}); err != nil {
		t.Errorf("a private message during applause: %v", err)
	}
	b := q.After(t0, 0, nil)
	if len(b.Signals) != MaxSignals+1 || len(q.After(t0, b.Next, nil).Signals) != 0 {
		t.Errorf("a reader gets %d signals, or some twice", len(b.Signals))
	}
	if left := q.After(t0.Add(SignalLifetime), 0, nil).Signals; len(left) != 0 {
		t.Errorf("%d signals have not expired", len(left))
	}
}

func TestLongSignalsLeaveRoomForOthers(t *testing.T) {
	var q Signals
	for i := range 20 { // two of each author
		long := Message{ID: strconv.Itoa(i), From: store.ParticipantID(strconv.Itoa(i / 2)), Text: strings.Repeat("x", maxSignalBatch)}
		if err := q.Post(t0, Signal{Kind: Private, Message: long}); (err == nil) != (i%2 == 0 && i/2 < maxSignalBytes/maxSignalBatch) {
			t.Errorf("message %d: %v", i, err)
		}
	}
	if err := q.Post(t0, Signal{Kind: Private, Message: Message{ID: "short", Text: "hello"}}); err != nil {
		t.Error(err)
	}
}
