package call

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	// RecoveryTimeout is how long a takeover tries to reach its endpoint.
	RecoveryTimeout = ownership.RecoveryTimeout
	// reportTime is how long the node that has handed a call over may wait for the first attempt.
	reportTime = time.Second
)

// LastAlive returns the last sign of life of the node that a restored call comes from, or of its endpoint if that node was missing it.
func (f *Failover) LastAlive() time.Time { return f.lastAlive }

// Unreached reports whether a takeover has ended the call without any response from its endpoint.
func (f *Failover) Unreached() bool { return f.unreached }

// Resume continues a restored call, or ends it if it was ringing. It returns when the caller has answered the re-INVITE, or is slow to.
func (f *Failover) Resume(ctx context.Context, cp *Checkpoint) {
	c := f.call
	c.MarkPublished()
	c.Export(c.Node.Tracing.Tracer.Call(c.Row))
	if !c.Node.Calls.adopt(c) {
		return // this node stops, and the next one takes the call
	}
	t := &takeover{call: c, saved: &cp.Snapshot, began: c.Now()}
	if cp.Ringing != nil {
		c.Leg.Begin(t.decide, c.Close)
		return
	}
	c.Charge.arrive()
	c.restoreActivity(cp)
	c.Leg.Begin(t.run, c.Close)
	ctx, cancel := context.WithTimeout(ctx, reportTime)
	defer cancel()
	select {
	case <-t.attempted.Done():
	case <-ctx.Done():
	}
}

// takeover carries out the effects of the state ownership.Taking. It runs on the call's turn.
type takeover struct {
	call      *Call
	saved     *Snapshot
	began     time.Time
	attempted Latch
	outcome   outcome
	report    func(moved bool) // to the old site of a migration

	// The best route at the last attempt, the route that it took, and its result.
	best, used PhoneFlow
	err        error
	endedAt    time.Time
	responded  bool                   // to any attempt
	scouted    atomic.Pointer[string] // another node that reaches the next hop
}

// run is decide for an answered call, whose outcome is counted and reported.
func (t *takeover) run() {
	c, m := t.call, t.saved.Migration
	count := c.Node.Outcomes.begin(runID{t.saved.Call.Node, t.saved.Run}, t.saved.Handover)
	defer func() { t.attempted.Set(); count(t.outcome) }()
	if m.IsPending() {
		t.report = c.Node.Replication.Adopter.Attempt(c.Row.ID, m)
		defer func() {
			if t.outcome != moved {
				t.report(false)
			}
		}()
	} else if m.Term > 0 { // the node that could have told its old site may be lost
		c.Node.Replication.Adopter.Attempt(c.Row.ID, m)(true)
	}
	if m.PassesFence {
		t.saved.Dialog.LocalCSeq += signaling.PassingLeap
	}
	t.decide()
}

// decide returns when the call continues here, has ended, or is left to another node.
func (t *takeover) decide() {
	f, s := &t.call.Failover, t.saved
	e := ownership.Restored{
		Ringing: s.Ringing != nil, Unanswered: t.mayBeUnanswered(), NoGrace: s.NoGrace, Internal: s.Dialog.Network == signaling.Internal,
		Timeout:   cmp.Or(t.call.Node.Replication.Timeout, RecoveryTimeout),
		Migrating: s.Migration.IsPending(), WithAddress: s.Migration.WithAddress,
	}
	if s.Migration.Offered > 0 {
		e.OfferEnds = s.Migration.LastAlive.Add(s.Migration.Offered)
	}
	f.takeover = t
	f.step(e)
	f.takeover = nil
}

// predecessor describes the node of a snapshot. Any goroutine may call it.
func (r Replication) predecessor(s *Snapshot) ownership.Predecessor {
	run := r.Run(s.Call.Node, s.Run)
	siteAlive := s.Migration.IsPending() && r.Adopter.Alive(s.Migration.From)
	return ownership.Predecessor{Alive: run.Alive, Restarted: run.Restarted, SiteAlive: siteAlive}
}

// perform is as in Failover.
func (t *takeover) perform(effect ownership.Effect) ownership.Event {
	f := &t.call.Failover
	switch e := effect.(type) {
	case ownership.Wait:
		t.pause(context.Background())
		return ownership.Waited{NewRoute: t.err != nil && t.route() != t.best}
	case ownership.Attempt:
		if e.Far {
			t.saved.Dialog.LocalCSeq += signaling.ArrivalLeap
		}
		result := t.attempt(e.Until)
		t.endedAt = t.call.Now()
		if result.Response != ownership.NoResponse {
			t.responded = true
			t.creditOldNode()
		}
		return result
	case ownership.RejectInvite:
		t.rejectInvite()
	case ownership.Confirm:
		return ownership.Confirmed{Granted: t.confirm()}
	case ownership.Resume:
		t.reached()
	case ownership.GiveUp:
		t.giveUp(e.HungUp)
	case ownership.Terminate:
		f.ringing.terminate(t.saved)
	case ownership.ReportUnmigrated:
		t.unmigrated(e)
	}
	return nil
}

// confirm reports whether the call is still this node's, and makes the takeover final. A failover that has failed stays tentative until
// its checkpoint is released. Otherwise an old node that returns between those two Raft entries would drop a call that it still serves.
func (t *takeover) confirm() bool {
	f := &t.call.Failover
	if t.err != nil && t.saved.Handover == "" {
		return f.askOwner() != ownership.OtherNode
	}
	return f.custody().Confirm(t.call.Row.ID)
}

func (t *takeover) reached() {
	c, s, message := t.call, t.saved, "failover: call taken over"
	t.outcome = moved
	if s.Migration.IsPending() {
		t.report(true)
		t.noteAccepted()
		s.outrankOldSite()
		c.resumeActivity()
		message += " from another site"
	}
	c.Log().Info(message, "of", s.Call.Node.Node, "took", c.Now().Sub(t.began))
	if s.Stay != nil {
		c.Failover.resumeStays(s, t.began)
	}
	c.Charge.takenOver()
	c.beginReception()
	c.Step("take-over", OK, s.origin())
	c.Flush()
	c.Leg.Attach()
	c.Failover.Save()
	if s.Leaving != "" {
		c.Row.Cause = s.Leaving
		c.Charge.Settle(c.Failover.lastAlive, s.Leaving)
		c.hangUp()
		return
	}
	if !c.Emit(Resumed{}) && c.Active() {
		c.app.Start()
	}
}

// unreached ends the call as of Failover.LastAlive.
func (t *takeover) unreached(hungUp bool) {
	c, s := t.call, t.saved
	c.Log().Warn("failover failed: the caller cannot be reached", "of", s.Call.Node.Node, "error", t.err)
	t.outcome, c.Row.Cause, c.state = lost, store.CauseNodeFailure, ended
	c.Failover.unreached = !t.responded && !hungUp
	if hungUp {
		c.Row.Cause = store.CauseHangup
		c.Step("take-over", Failed, "the caller has hung up")
	} else {
		after := "the loss of node " + s.Call.Node.Node
		if s.Handover != "" {
			after = "its handover " + s.origin()
		}
		c.Step("take-over", Failed, t.refusal()+" after "+after)
		defer t.sendBye()
		defer c.Failover.discard() // before the BYE's timeout, or an old node that returns meanwhile could take the call back
	}
	// If that node failed before this one started, only its own journal knows how long the stay lasted, and its next run settles it.
	// The checkpoint of an absent endpoint knows better.
	saved := c.Node.Replication.savedAt(s)
	if s.Stay == nil || saved.IsZero() && s.Absent == 0 {
		return
	}
	e := ending.Evidence{At: c.Failover.lastAlive, Unanswered: t.mayBeUnanswered(), NoMedia: c.isWaived()}
	for _, stay := range s.stays() {
		c.Charge.settled(c.Node.Billing.SettleLost(stay, saved, e))
	}
}

// refusal describes the result of the last re-INVITE for the trace.
func (t *takeover) refusal() string {
	if refused, is := errors.AsType[*signaling.StatusError](t.err); is {
		return fmt.Sprintf("the endpoint refused the re-INVITE with %d", refused.Status)
	}
	return "our re-INVITE got no usable response"
}

// stays needs a Stay.
func (s *Snapshot) stays() []billing.StayState {
	all := append([]billing.StayState{*s.Stay}, s.Extras...)
	if s.Conferencing != nil {
		all = append(all, *s.Conferencing)
	}
	return all
}
