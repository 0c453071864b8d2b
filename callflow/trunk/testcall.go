package trunk

import (
	"context"
	"fmt"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/sip/ladder"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	// TestRingTime bounds the ringing.
	TestRingTime = 30 * time.Second
	// testTalkTime bounds the call: the announcement takes half of it.
	testTalkTime = 10 * time.Second
	// trailingSilence precedes the BYE, on which phones discard their jitter buffers.
	trailingSilence = 300 * time.Millisecond
	// traceTime bounds the writing of the trace.
	traceTime = 5 * time.Second
)

// Traces stores call traces.
type Traces interface {
	PutCall(ctx context.Context, c store.Call) error
	AppendCallSteps(ctx context.Context, steps []store.CallStep) error
}

// Tester makes test calls from a node.
type Tester struct {
	Legs    leg.Config
	Health  *CarrierHealth
	Place   store.Place
	Prompts *prompt.Library
	Traces  Traces
	// Messages records the calls' SIP messages. It may be nil.
	Messages *ladder.Tracker
	Clock    clockwork.Clock
	Logger   hclog.Logger
}

// TestReport is the result of a test call.
type TestReport struct {
	Call  store.CallID
	Tries []Try
	Codec string // negotiated, if the call was answered
	// Received and Sent count audio packets.
	Received, Sent uint64
	// HungUp is set if the callee hung up before the announcement ended.
	HungUp bool
}

// Outcome returns the outcome of the last attempt, or Failed if there was none.
func (r TestReport) Outcome() Outcome {
	if len(r.Tries) == 0 {
		return Failed
	}
	return r.Tries[len(r.Tries)-1].Outcome
}

// Call calls a number over the routes, plays a test announcement, and hangs up.
func (c *Tester) Call(ctx context.Context, routes []routing.Route, to Call) (TestReport, error) {
	t := &testCall{caller: c, testTrace: c.begin(to)}
	messages := c.Messages.Claim("", ladder.Peer{})
	defer messages.Close()
	t.leg = leg.New(&c.Legs, t)
	t.leg.Dialer = messages.Dials(t.recordsDialogs(t.leg.Dialer), ladder.Carrier)
	defer t.leg.Close()
	if err := t.leg.Open(leg.Peer{}); err != nil {
		return TestReport{}, fmt.Errorf("call %s: %w", to.To, err)
	}
	tries, done := c.Health.Dial(ctx, t.leg, routes, to, TestRingTime)
	defer done()
	r := TestReport{Call: t.row.ID, Tries: tries}
	for _, try := range r.Tries {
		t.step("carrier", string(try.Outcome), fmt.Sprintf("%s: %d %s", try.Carrier, try.Status, try.Reason))
	}
	if r.Outcome() == Answered {
		t.row.AnsweredAt = r.Tries[len(r.Tries)-1].Ended
		r.Codec = t.leg.Media().Agreed().Format.Name
		t.step("answer", "ok", r.Codec)
		t.speak(ctx)
		stats := t.leg.Media().Stats()
		r.HungUp, r.Received, r.Sent = t.hungUp, stats.Received, stats.Sent
		t.step("media", "ok", fmt.Sprintf("%d packets received, %d sent", r.Received, r.Sent))
	}
	if seen := messages.Take(true); seen != "" {
		t.step(ladder.Step, "ok", seen)
	}
	c.end(t.testTrace, r)
	return r, nil
}

// testCall is the leg.Application of an answered test call.
type testCall struct {
	leg.Idle
	*testTrace
	caller *Tester
	leg    *leg.Leg
	until  time.Time
	hungUp bool // by the called person
	over   bool
}

// speak plays the announcement, and returns when the call is over.
func (t *testCall) speak(ctx context.Context) {
	over := make(chan struct{})
	defer context.AfterFunc(ctx, func() { t.leg.Do(t.hangUp) })()
	t.leg.Begin(func() {
		t.until = t.clock.Now().Add(testTalkTime)
		t.leg.Attach()
		t.leg.Play(1, t.caller.Prompts.Recording(prompt.DefaultLanguage, prompt.TestCall), mixer.Pause(trailingSilence))
	}, func() { close(over) })
	<-over
}

func (t *testCall) hangUp() {
	t.over = true
	t.leg.Hangup(200, "the test is over")
}

// Played hangs up after the announcement.
func (t *testCall) Played(int) { t.hangUp() }

// Ended records that the callee has hung up.
func (t *testCall) Ended(signaling.End, time.Time) { t.hungUp, t.over = true, true }

func (t *testCall) Tick() {
	if !t.clock.Now().Before(t.until) {
		t.hangUp()
	}
}

func (t *testCall) AudioFailed()      { t.hangUp() }
func (t *testCall) Broken()           { t.hangUp() }
func (t *testCall) Over() bool        { return t.over }
func (t *testCall) Log() hclog.Logger { return t.caller.Logger.With("call", t.row.ID, "to", t.row.To) }

// testTrace collects the call's record and steps.
type testTrace struct {
	row   store.Call
	steps []store.CallStep
	clock clockwork.Clock
}

func (c *Tester) begin(to Call) *testTrace {
	t := &testTrace{clock: c.Clock, row: store.Call{ID: store.NewCallID(), Direction: "out", From: to.From, To: to.To, Node: c.Place,
		StartedAt: c.Clock.Now().UTC()}}
	t.step("test-call", "ok", "by an operator")
	return t
}

func (t *testTrace) step(step, outcome, detail string) {
	t.steps = append(t.steps, store.CallStep{CallID: t.row.ID, Seq: int64(len(t.steps) + 1), At: t.clock.Now().UTC(), Step: step,
		Outcome: outcome, Detail: detail})
}

// end stores the trace. A failure does not affect the test's result.
func (c *Tester) end(t *testTrace, r TestReport) {
	t.row.EndedAt, t.row.Cause = c.Clock.Now().UTC(), store.CauseRefused
	if r.Outcome() == Answered {
		t.row.Cause = store.CauseHangup
	}
	if n := len(r.Tries); n > 0 {
		t.row.SIPStatus = r.Tries[n-1].Status
	}
	ctx, cancel := context.WithTimeout(context.Background(), traceTime)
	defer cancel()
	err := c.Traces.PutCall(ctx, t.row)
	if err == nil {
		err = c.Traces.AppendCallSteps(ctx, t.steps)
	}
	if err != nil {
		c.Logger.Warn("storing the trace of a test call failed", "call", t.row.ID, "error", err)
	}
}

// recordsDialogs makes the trace findable by the Call-ID of each attempt.
func (t *testTrace) recordsDialogs(dial ladder.Dial) ladder.Dial {
	return func(ctx context.Context, r signaling.DialRequest, h signaling.DialogHandler) (*signaling.Dialog, []byte, error) {
		if earlier := t.row.SIPCallID; earlier != "" {
			t.step(store.KeyStep, store.KeyDialog, store.DialogKey(earlier))
		}
		t.row.SIPCallID = r.CallID
		return dial(ctx, r, h)
	}
}
