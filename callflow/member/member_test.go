package member

import (
	"fmt"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/member/journey"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// A node that a caller has failed to reach is suspect for a while.
func TestSuspects(t *testing.T) {
	node, now := store.Place{Site: "s", Node: "a"}, time.Unix(1000, 0)
	var d suspects
	want := func(after time.Duration, want bool) {
		t.Helper()
		if got := d.has(node, now.Add(after)); got != want {
			t.Errorf("suspect after %v: %t", after, got)
		}
	}
	want(0, false)
	d.add(node, now)
	want(0, true)
	want(suspicionTime, false)
	d.add(store.Place{Site: "s", Node: "b"}, now.Add(suspicionTime))
	if len(d.since) != 1 {
		t.Errorf("kept: %v", d.since)
	}
}

// After a partition, a focus that responds counts as alive although gossip still lists it as dead.
func TestGossipIsBehind(t *testing.T) {
	var h focusHealth
	for _, step := range []struct{ alive, died bool }{{false, false}, {false, false}, {true, false}, {false, true}} {
		if died := h.died(step.alive); died != step.died {
			t.Errorf("%+v: %v", step, died)
		}
	}
}

// Join failures are classified, and a permanent refusal is not retried.
func TestWhyACallerDidNotGetIn(t *testing.T) {
	for _, c := range []struct {
		step string
		err  error
		want journey.Failure
	}{
		{"forward", errUnreachable, journey.Transient}, {"join", fmt.Errorf("enter the conference: %w", roster.ErrEnded), journey.Ended},
		{"seat", conference.ErrEpochOver, journey.Ended}, {"authorize", store.ErrStaleEpoch, journey.Ended}, {"authorize", errUnreachable, journey.Final},
		{"seat", roster.ErrLocked, journey.Final}, {"seat", roster.ErrFull, journey.Final}, {"move", focus.ErrTaken, journey.Taken},
	} {
		if got := failureOf(c.step, c.err); got != c.want {
			t.Errorf("%s: %v is failure %d, want %d", c.step, c.err, got, c.want)
		}
	}
}

// No timer of a move remains after it.
func TestNothingIsDueAfterAMove(t *testing.T) {
	clock := clockwork.NewFakeClock()
	node := call.NewNode(call.Config{Clock: clock, Logger: hclog.NewNullLogger()})
	m := New(node, Config{}).Attach(node.NewCall(store.Call{}))
	m.route.begin()
	if next := (part{m}).Due(); !next.Equal(clock.Now()) {
		t.Errorf("the first attempt is due at %v, now it is %v", next, clock.Now())
	}
	clock.Advance(time.Minute)
	m.state, m.seat = joined, localSeat{}
	if next := (part{m}).Due(); !next.IsZero() && !next.After(clock.Now()) {
		t.Errorf("something is due at %v, now it is %v", next, clock.Now())
	}
}

// A conference that ends just after a join sends the participant state and the release together. The call must apply the state before it
// moves, or the caller would be muted in the next conference.
func TestParticipantStateComesBeforeTheRelease(t *testing.T) {
	for range 100 { // select chooses at random
		participantState, release := make(chan *roster.ParticipantState, 1), make(chan conference.Release, 1)
		participantState <- &roster.ParticipantState{Role: store.RoleSpeaker}
		release <- conference.Release{Cause: store.CauseMoved}
		c := part{&Member{updates: participantState, released: release}}
		if c.Ready() == nil || len(participantState) != 0 || len(release) != 1 {
			t.Fatal("the release came first")
		}
	}
}
