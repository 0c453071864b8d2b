package callflow

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// The focus is lost when the callee has joined, and no roster update has told it so. The next focus must wait for its caller as for
// a lost party, and not end the call as unanswered. The same holds after a failover from the checkpoint.
func TestACalleeWhoHasJustJoinedWaitsForItsCaller(t *testing.T) {
	t.Parallel()
	p, caller, callee := forwarding(t, nil, false)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	waitsAlone := func(what string, st roster.ParticipantState) {
		t.Helper()
		now := time.Now()
		r, _ := roster.Start(now, roster.Settings{Pair: true})
		_, err := r.Return(now, "callee", "", st)
		p.must(err)
		if events := r.Tick(now.Add(30 * time.Second)); r.Ended() {
			t.Errorf("with %s, the bridge ends by %s", what, events[len(events)-1].Cause)
		}
	}
	answered := caller.earlyCall(ctx, accountNumber)
	<-callee.rang
	id := p.findCall("a", (*call.Call).Outgoing).Row.ID
	p.hushed.Store(true)
	callee.lift()
	var saved member.Saved
	p.eventually("the callee has joined", func() bool {
		cp, err := call.ReadCheckpoint(p.states()[id])
		return err == nil && cp.Decode(&saved) == nil && saved.Where.Epoch > 0
	})
	waitsAlone("its checkpoint", saved.ParticipantState)

	p.focus.Store(&store.Place{Site: "here", Node: "c"})
	p.eventually("both are at the next focus", func() bool { return p.in("c") == 2 })
	p.must(<-answered)
	callee.hears(tone.Caller(0), true)
	host := p.nodes["c"].host
	events, err := conference.History(host.Running(conference.Query{Conference: host.Conferences()[0].ID()})[0].Events)
	p.must(err)
	i := slices.IndexFunc(events, func(e roster.Event) bool { return e.Kind == roster.Returned && e.State.Role != store.RoleModerator })
	if i < 0 {
		t.Fatal("the callee has not rejoined: ", events)
	}
	waitsAlone("the state that it has brought along", *events[i].State)
	caller.hangUp(ctx)
	<-callee.ended
	p.nothingLeft()
}
