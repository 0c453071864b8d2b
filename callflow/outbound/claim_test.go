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

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/replication/feed"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// successor grants one claim. The other nodes are silent until they thaw, and then refuse.
type successor struct {
	Ringers
	node   store.Place
	grants Claim
	thaw   time.Time
}

func (s successor) Rung(ctx context.Context, to store.Place, r Rung) (bool, error) {
	if to != s.node && time.Now().Before(s.thaw) {
		<-ctx.Done()
		return false, ctx.Err()
	}
	return r.Claim != nil && *r.Claim == s.grants, nil
}

func TestAnAnswerFollowsItsWaitingCaller(t *testing.T) {
	for _, c := range []struct {
		bridge    store.RoomID
		stall     time.Duration
		connected bool
	}{{"bridge", time.Hour, true}, {"bridge", time.Second, true}, {"another", time.Hour, false}} {
		synctest.Test(t, func(t *testing.T) {
			next := successor{node: store.Place{Site: "a", Node: "a-2"}, grants: Claim{"waiting", "bridge"}, thaw: time.Now().Add(c.stall)}
			d := New(call.NewNode(call.Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()}), Config{Ringers: next})
			old := store.Place{Site: "a", Node: "a-1"}
			waiting := feed.Page[activity.Dialog]{Restart: true, Items: []activity.Dialog{{Party: activity.Party{Name: "queue"}, Call: "waiting"}}}
			d.node.Activity.Learn(old, waiting)
			time.AfterFunc(1500*time.Millisecond, func() { d.node.Activity.Learn(next.node, waiting) })
			r := Ringing{Call: "agent", Room: conference.Spec{Room: store.Room{ID: c.bridge}}, Answered: true, Waiting: "waiting"}
			if why := d.branchInvitation(old, r, func(*Rung) {}).forked.refusal(nil); (why == nil) != c.connected {
				t.Errorf("%+v: the answer is refused with %v", c, why)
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
	reports.Wait()
	if all.claims(Rung{Call: "second"}) {
		t.Error("a second phone has the claim too")
	}
}

func TestAnAnswerOutwaitsAStallWithoutAFailover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stalled := successor{grants: Claim{"waiting", "bridge"}, thaw: time.Now().Add(call.StallGrace + 3*time.Second)}
		d := New(call.NewNode(call.Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()}), Config{Ringers: stalled})
		node, waiting := store.Place{Site: "a", Node: "a-1"}, activity.Dialog{Party: activity.Party{Name: "queue"}, Call: "waiting"}
		d.node.Activity.Learn(node, feed.Page[activity.Dialog]{Restart: true, Items: []activity.Dialog{waiting}})
		r := Ringing{Call: "agent", Room: conference.Spec{Room: store.Room{ID: "bridge"}}, Answered: true, Waiting: "waiting"}
		if why := d.branchInvitation(node, r, func(*Rung) {}).forked.refusal(func() bool { return true }); why != nil {
			t.Errorf("the answer is refused with %v", why)
		}
	})
}

func TestOnlyAnAnswerThatCanClaimItsCallerOutlivesTheCancel(t *testing.T) {
	for _, c := range []struct {
		why     signaling.Reason
		waiting store.CallID
		kept    bool
	}{{signaling.NodeLost, "waiting", true}, {signaling.NodeLost, "", false}, {answeredElsewhere, "waiting", false}} {
		in := Invitation{Reason: func() signaling.Reason { return c.why }}
		in.forked.branch = &Branch{Ringing: Ringing{Waiting: c.waiting}}
		if got := (&attempt{in: &in}).cancellation(); got.KeepsAnswer != c.kept || got.Reason != c.why {
			t.Errorf("%+v: %#v", c, got)
		}
	}
}
