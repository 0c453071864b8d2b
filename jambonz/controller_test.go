package jambonz

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/store"
)

func TestLateDigitsAnswerTheCall(t *testing.T) {
	if !isFree(1, earlyDigitTime) || isFree(1, earlyDigitTime+time.Second) {
		t.Errorf("a digit must answer the call after %v, and not before", earlyDigitTime)
	}
}

func TestARoomEndsOnlyItsOwnDialOuts(t *testing.T) {
	end := control.Command{Verb: control.End, Room: &conference.Spec{Room: store.Room{ID: "weekly"}}}
	for calledBy, want := range map[store.RoomID]bool{"weekly": true, "board": false, "": false} {
		var c callinfo.Call
		c.CalledBy = calledBy
		if got := mayCommand(end, &c); got != want {
			t.Errorf("called by %q: %v", calledBy, got)
		}
	}
}
