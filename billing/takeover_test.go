package billing

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// After a failover the stay continues within its reservation, and is charged once. Later reports of the first node are ignored.
func TestTakenStay(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 100*money.Unit, 0)
	s, err := w.join()
	w.must(err)
	text, err := json.Marshal(s.State(w.clock.Now()))
	w.must(err)
	w.clock.Advance(4 * time.Minute)
	s.Tick(t.Context(), w.clock.Now()) // reserves more than the checkpoint has
	elsewhere := NewService(w.db, DefaultPolicy(), w.clock, hclog.NewNullLogger())
	var state StayState
	w.must(json.Unmarshal(text, &state))
	taken, err := elsewhere.Resume(t.Context(), state, time.Time{}, store.Place{Site: "a", Node: "other"}, 77)
	w.must(err)
	if a := taken.Tick(t.Context(), w.clock.Now()); a.Kind != Nothing {
		t.Errorf("told %+v", a)
	}
	talk := func(d time.Duration) {
		for end := w.clock.Now().Add(d); w.clock.Now().Before(end); {
			w.clock.Advance(10 * time.Second)
			if a := taken.Tick(t.Context(), w.clock.Now()); a.Kind != Nothing {
				t.Fatalf("told %+v", a)
			}
		}
	}
	talk(16 * time.Minute)
	end := w.clock.Now()
	s.Settle(end, store.CauseMediaTimeout, nil)
	w.stop()
	if got := w.xdrs(); len(got) != 0 {
		t.Fatalf("the first node has settled %+v", got)
	}
	x := taken.Settle(end, store.CauseHangup, nil)
	stopped, cancel := context.WithCancel(t.Context())
	cancel()
	w.must(elsewhere.Run(stopped))
	w.balanced(1)
	if got := w.xdrs()[0]; got.Duration != x.Duration || x.Duration < 20*time.Minute || got.Ingress.Node != "other" {
		t.Errorf("%+v", got)
	}
}

// The new node's clock is skewed. The caller pays for the real duration, and the record uses the first node's clock.
func TestTakenStayIsMeasured(t *testing.T) {
	for name, ahead := range map[string]time.Duration{"ahead": time.Hour, "behind": -time.Hour} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, openSQLite(t), byMinute, 100*money.Unit, 0)
			s, err := w.join()
			w.must(err)
			w.clock.Advance(100 * time.Second)
			text, err := json.Marshal(s.State(w.clock.Now()))
			w.must(err)
			var state StayState
			w.must(json.Unmarshal(text, &state))

			clock := clockwork.NewFakeClockAt(w.clock.Now().Add(ahead))
			kept := clock.Now()
			clock.Advance(10 * time.Second) // until the first node's death is known
			elsewhere := NewService(w.db, DefaultPolicy(), clock, hclog.NewNullLogger())
			taken, err := elsewhere.Resume(t.Context(), state, kept, store.Place{Site: "a", Node: "other"}, 77)
			w.must(err)
			clock.Advance(15 * time.Second)
			if a := taken.Tick(t.Context(), clock.Now()); a.Kind != Nothing {
				t.Errorf("told %+v", a)
			}
			x := taken.Settle(clock.Now(), store.CauseHangup, nil)
			if lasted := 125 * time.Second; x.Duration != lasted || !x.EndedAt.Equal(x.StartedAt.Add(lasted)) || !x.StartedAt.Equal(s.Participant.JoinedAt) {
				t.Errorf("%v from %v to %v", x.Duration, x.StartedAt, x.EndedAt)
			}
			w.stop()
		})
	}
}

// hangUpElsewhere ends the stay a minute later at its new node, and delivers the record.
func (w *world) hangUpElsewhere(node *Service, taken *Stay) store.XDR {
	w.clock.Advance(time.Minute)
	x := taken.Settle(w.clock.Now(), store.CauseHangup, nil)
	stopped, cancel := context.WithCancel(context.Background())
	cancel()
	w.must(node.Run(stopped))
	w.balanced(1)
	return x
}

// An unreplicated stay ends free of charge when its node learns that it has lost the call, unless the new owner knows it. The order of
// their reports does not matter.
func TestLostStay(t *testing.T) {
	for name, c := range map[string]struct{ known, late bool }{"unknown": {}, "known": {known: true}, "known, and told late": {true, true}} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, openSQLite(t), byMinute, 100*money.Unit, 0)
			s, err := w.join()
			w.must(err)
			w.clock.Advance(time.Minute)
			elsewhere := NewService(w.db, DefaultPolicy(), w.clock, hclog.NewNullLogger())
			var taken *Stay
			take := func() {
				taken, err = elsewhere.Resume(t.Context(), s.State(w.clock.Now()), time.Time{}, store.Place{Site: "a", Node: "other"}, 77)
				w.must(err)
			}
			if c.known && !c.late {
				take()
			}
			s.Disown()
			w.stop()
			if c.late {
				take()
			}
			if !c.known {
				w.balanced(1)
				if x := w.xdrs()[0]; x.Amount != 0 || x.Duration != 0 || !x.Provisional {
					t.Errorf("%+v", x)
				}
				return
			}
			x := w.hangUpElsewhere(elsewhere, taken)
			got := w.xdrs()[0]
			if charged := max(got.Amount, got.Correction.Amount); charged != x.Amount || x.Amount == 0 || got.Provisional != c.late {
				t.Errorf("%s is charged for %s: %+v", charged, x.Amount, got)
			}
		})
	}
}

// A stay's voice call is charged even if the first report lacks its duration, as do those of recovery and of the node that lost the call.
func TestTheVoiceCallOfALostStay(t *testing.T) {
	for name, first := range map[string]func(*world, *Stay){
		"disowned": func(w *world, s *Stay) { s.Disown(); w.stop() },
		"disowned with a charge": func(w *world, s *Stay) {
			w.clock.Advance(30 * time.Second)
			if x := s.DisownUnreplicated(ending.Evidence{SilentSince: w.clock.Now()}); x.Amount == 0 || x.Leg.Amount != 0 {
				w.t.Errorf("the old node charges %s, and %s for the voice call", x.Amount, x.Leg.Amount)
			}
			w.stop()
		},
		"recovered": func(w *world, _ *Stay) {
			w.flaky.unavailable.Store(true)
			w.stop()
			w.recover(Recover(context.Background(), w.db, w.run.Node, w.run.Incarnation+1, w.clock.Now(), NoLiveCalls, hclog.NewNullLogger()))
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, openSQLite(t), byMinute, money.Unit, 0)
			w.must(w.db.PutRate(t.Context(), store.Rate{TariffID: w.account.TariffID, Service: store.ServiceIncoming, Price: byMinute.Price}))
			p := w.participant()
			p.Leg.Since = began
			s, err := w.service.AuthorizeStay(t.Context(), p, dialled(w.number), "board")
			w.must(err)
			state := s.State(w.clock.Now())
			first(w, s)
			elsewhere := NewService(w.db, DefaultPolicy(), w.clock, hclog.NewNullLogger())
			taken, err := elsewhere.Resume(t.Context(), state, time.Time{}, store.Place{Site: "a", Node: "other"}, 77)
			w.must(err)
			w.clock.Advance(time.Minute)
			x := taken.Settle(w.clock.Now(), store.CauseHangup, nil)
			stopped, cancel := context.WithCancel(context.Background())
			cancel()
			w.must(elsewhere.Run(stopped))
			w.balanced(2)
			if paid := w.account.Balance - w.state(w.account.ID).Balance; paid != store.TotalOf(x) || x.Leg == nil || x.Leg.Amount == 0 {
				t.Errorf("%s was paid for %+v", paid, x)
			}
		})
	}
}

// The first node may have reserved more since the checkpoint, so the new node queries the store instead of ending the stay.
func TestStayIsTakenLate(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 100*money.Unit, 0)
	s, err := w.join()
	w.must(err)
	old := s.State(w.clock.Now())
	for range 11 {
		w.clock.Advance(time.Minute)
		if a := s.Tick(t.Context(), w.clock.Now()); a.Kind != Nothing {
			t.Fatalf("told %+v", a)
		}
	}
	if old.Reserved >= s.State(w.clock.Now()).Reserved {
		t.Fatalf("reserved are %s, and then %s", old.Reserved, s.State(w.clock.Now()).Reserved)
	}
	taken, err := NewService(w.db, DefaultPolicy(), w.clock, hclog.NewNullLogger()).Resume(t.Context(), old, time.Time{}, store.Place{Site: "a", Node: "other"}, 77)
	w.must(err)
	if a := taken.Tick(t.Context(), w.clock.Now()); a.Kind != Nothing {
		t.Errorf("told %+v", a)
	}
	if left := taken.Deadline().Sub(w.clock.Now()); left <= 0 {
		t.Errorf("something is due %v ago", -left)
	}
	w.stop()
}

// A restarted node skips the stays of its site's live calls, because their new node settles them.
func TestRecoverySkipsLiveCalls(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 100*money.Unit, 0)
	gone, err := w.join()
	w.must(err)
	kept, err := w.join()
	w.must(err)
	w.flaky.unavailable.Store(true)
	w.stop()
	goesOn := func(context.Context) (func(store.CallID) bool, error) {
		return func(c store.CallID) bool { return c == kept.Participant.CallID }, nil
	}
	left, err := Recover(t.Context(), w.db, w.run.Node, w.run.Incarnation+1, w.clock.Now(), goesOn, hclog.NewNullLogger())
	if err != nil || left != 1 {
		t.Fatalf("%d left, %v", left, err)
	}
	if got := w.xdrs(); len(got) != 1 || got[0].ID != gone.Participant.ID {
		t.Errorf("settled %+v", got)
	}
	left, err = Recover(t.Context(), w.db, w.run.Node, w.run.Incarnation+1, w.clock.Now(), NoLiveCalls, hclog.NewNullLogger())
	if err != nil || left != 0 {
		t.Errorf("%d left, %v", left, err)
	}
	w.balanced(2)
}

// A restarted node recovers a stay that another node has taken over and ended, but not yet reported. The other node's report wins.
func TestRecoveryIsAheadOfTheNodeThatTookTheCallOver(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 100*money.Unit, 0)
	s, err := w.join()
	w.must(err)
	w.flaky.unavailable.Store(true)
	w.stop()
	w.recover(Recover(t.Context(), w.db, w.run.Node, w.run.Incarnation+1, w.clock.Now(), NoLiveCalls, hclog.NewNullLogger()))
	elsewhere := NewService(w.db, DefaultPolicy(), w.clock, hclog.NewNullLogger())
	taken, err := elsewhere.Resume(t.Context(), s.State(w.clock.Now()), time.Time{}, store.Place{Site: "a", Node: "other"}, 77)
	w.must(err)
	x := w.hangUpElsewhere(elsewhere, taken)
	if got := w.xdrs()[0]; got.Correction.Amount != x.Amount || got.Correction.Cause != store.CauseHangup || x.Amount == 0 {
		t.Errorf("%+v is charged as %+v", x, got)
	}
}
