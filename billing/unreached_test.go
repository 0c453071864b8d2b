package billing

import (
	"context"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/losses"
	"github.com/conclave-voice/conclave/store/money"
)

// elsewhere runs work with the billing of another node, and waits until the database has its records.
func (w *world) elsewhere(work func(*Service)) {
	w.t.Helper()
	other := NewService(w.db, DefaultPolicy(), w.clock, hclog.NewNullLogger())
	work(other)
	stopped, cancel := context.WithCancel(context.Background())
	cancel()
	w.must(other.Run(stopped))
}

func TestAnOutageIsNotBilled(t *testing.T) {
	for name, c := range map[string]struct{ talk, outage time.Duration }{
		"a lost quorum":    {9 * time.Second, 76 * time.Second},
		"a night's outage": {2 * time.Minute, 8 * time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, openSQLite(t), byMinute, 100*money.Unit, 0)
			defer w.stop()
			s, err := w.join()
			w.must(err)
			saved, state := w.clock.Now(), s.State(w.clock.Now())
			w.clock.Advance(c.talk + c.outage)
			w.elsewhere(func(other *Service) { other.SettleLost(state, saved, ending.Evidence{At: saved.Add(c.talk)}) })
			if x := w.xdrs()[0]; x.Duration != c.talk || x.Cause != store.CauseNodeFailure || !x.Provisional {
				t.Errorf("a call of %v has the record %+v", c.talk, x)
			}
			w.balanced(1)
		})
	}
}

func TestALostStayCostsAtMostItsReservation(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 100*money.Unit, 0)
	defer w.stop()
	s, err := w.join()
	w.must(err)
	saved, state := w.clock.Now(), s.State(w.clock.Now())
	w.clock.Advance(5 * time.Hour)
	w.elsewhere(func(other *Service) { other.SettleLost(state, saved, ending.Evidence{At: w.clock.Now()}) })
	if x := w.xdrs()[0]; x.Amount != state.Reserved || x.Amount == 0 {
		t.Errorf("charged %v with a reservation of %v", x.Amount, state.Reserved)
	}
	w.balanced(1)
}

// The node was only cut off from its site, and its caller talked on.
func TestALostStayIsCorrectedByItsNode(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 100*money.Unit, 0)
	s, err := w.join()
	w.must(err)
	saved, state := w.clock.Now(), s.State(w.clock.Now())
	w.clock.Advance(3 * time.Minute)
	w.elsewhere(func(other *Service) { other.SettleLost(state, saved, ending.Evidence{At: saved.Add(10 * time.Second)}) })
	s.Settle(w.clock.Now(), store.CauseHangup, nil)
	w.stop()
	if c := w.xdrs()[0].Correction; c.Duration != 3*time.Minute || c.Cause != store.CauseHangup {
		t.Errorf("the correction is %+v", c)
	}
	w.balanced(1)
}

func TestTheAuditFindsABilledOutage(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 100*money.Unit, 0)
	defer w.stop()
	s, err := w.join()
	w.must(err)
	saved, state := w.clock.Now(), s.State(w.clock.Now())
	w.clock.Advance(2 * time.Minute) // without a heartbeat
	w.elsewhere(func(other *Service) { other.SettleLost(state, saved, ending.Evidence{At: w.clock.Now()}) })
	w.balanced(1) // the node's journal may still hold heartbeats
	w.must(w.db.StartRun(t.Context(), store.NodeRun{Place: w.run.Place, Incarnation: w.run.Incarnation + 1, StartedAt: w.clock.Now()}))
	audit, err := w.db.Audit(t.Context())
	w.must(err)
	if len(audit.Wrong) != 1 || audit.Wrong[0].What != "outage" || audit.Wrong[0].Says != w.xdrs()[0].Amount {
		t.Errorf("found %+v", audit.Wrong)
	}
	// The heartbeats are lost with a disk, and another node's copy shows how long the node has lived.
	for i, lived := range []time.Duration{time.Minute, 2 * time.Minute} {
		w.must(w.db.Watermarks().RecordCopy(t.Context(), losses.Copy{Node: w.run.Node, From: saved, Until: saved.Add(lived)}))
		if audit, err = w.db.Audit(t.Context()); err != nil || len(audit.Wrong) != 1-i {
			t.Errorf("with a copy of %v: %+v, %v", lived, audit.Wrong, err)
		}
	}
}

func TestAThawedStayAsksForMoneyBeforeItEnds(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 100*money.Unit, 0)
	defer w.stop()
	s, err := w.join()
	w.must(err)
	w.clock.Advance(30 * time.Minute) // far beyond its reservation
	s.Thawed(w.clock.Now())
	if _, ended := w.runOut(s, time.Minute); ended {
		t.Error("a stay with funds ends after a stall")
	}
	s.Settle(w.clock.Now(), store.CauseHangup, nil)
}

// The caller had keyed the code and hung up while its node stalled.
func TestAMissedStayChargesOnlyItsVoiceCall(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 100*money.Unit, 0)
	w.must(w.db.PutRate(t.Context(), store.Rate{TariffID: w.account.TariffID, Service: store.ServiceIncoming, Price: byMinute.Price}))
	answered := w.clock.Now()
	w.clock.Advance(5 * time.Minute)
	p := w.participant()
	p.JoinedAt, p.Leg.Since = w.clock.Now(), answered
	s, err := w.service.AuthorizeStay(t.Context(), p, dialled(w.number), "board")
	w.must(err)
	x, _ := s.End(ending.Evidence{At: w.clock.Now(), Cause: store.CauseHangup, StalledSince: answered.Add(10 * time.Second)}, nil)
	w.stop()
	if x.Amount != 0 || x.Leg.Duration != 10*time.Second || x.Leg.Amount == 0 {
		t.Errorf("the stay costs %s, and its voice call %s for %v", x.Amount, x.Leg.Amount, x.Leg.Duration)
	}
	w.balanced(2)
}
