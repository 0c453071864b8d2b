package outbound

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/activity"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/feed"
	"github.com/conclave-voice/conclave/store"
)

// successor is the only node that responds. It grants one claim.
type successor struct {
	Ringers
	node   store.Place
	grants Claim
}

func (s successor) Rung(ctx context.Context, to store.Place, r Rung) (bool, error) {
	if to != s.node {
		<-ctx.Done()
		return false, ctx.Err()
	}
	return r.Claim != nil && *r.Claim == s.grants, nil
}

func TestAnAnswerFollowsItsWaitingCaller(t *testing.T) {
	for bridge, connected := range map[store.RoomID]bool{"bridge": true, "another": false} {
		synctest.Test(t, func(t *testing.T) {
			next := successor{node: store.Place{Site: "a", Node: "a-2"}, grants: Claim{"waiting", "bridge"}}
			d := New(call.NewNode(call.Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()}), Config{Ringers: next})
			time.AfterFunc(1500*time.Millisecond, func() {
				moved := activity.Dialog{Party: activity.Party{Name: "queue"}, Call: "waiting"}
				d.node.Activity.Learn(next.node, feed.Page[activity.Dialog]{Restart: true, Items: []activity.Dialog{moved}})
			})
			r := Ringing{Call: "agent", Room: store.Room{ID: bridge}, Answered: true, Waiting: "waiting"}
			if why := d.branchInvitation(store.Place{Site: "a", Node: "a-1"}, r, func(*Rung) {}).forked.refusal(); (why == nil) != connected {
				t.Errorf("the answer for %s is refused with %v", bridge, why)
			}
		})
	}
}

func TestRepeatedAnswersShareOneClaim(t *testing.T) {
	var taken atomic.Bool
	f := &fork{claim: func() bool { return !taken.Swap(true) }}
	all := forks{byCall: map[store.CallID]*fork{"first": f, "second": f}}
	var reports sync.WaitGroup
	for range 3 {
		reports.Go(func() {
			if !all.claims(Rung{Call: "first"}) {
				t.Error("a repetition is refused")
			}
		})
	}
	if reports.Wait(); all.claims(Rung{Call: "second"}) {
		t.Error("a second phone has the claim too")
	}
}
