package call

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/callflow/call/tracing"
	"github.com/conclave-voice/conclave/sip/ladder"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/outbox"
)

// Outcomes of trace steps.
const (
	OK      = "ok"
	Refused = "refused"
	Failed  = "failed"
)

// trace has the steps of a call, each with its time and outcome.
type trace struct {
	steps     []store.CallStep // not written yet
	queued    *traceWrite      // the last write, or nil
	seq       int64
	connected store.CallID   // see Call.ConnectTo
	span      *tracing.Trail // nil without OpenTelemetry
	messages  *ladder.Log    // nil if this node does not keep the SIP messages
	logArgs   atomic.Pointer[[]any]
}

// Log returns a logger that names the call. It is made on demand, because most calls log nothing. Any goroutine may call it.
func (b *Base) Log() hclog.Logger {
	logger := b.Node.Logger.With("call", b.Row.ID, "from", b.Row.From, "to", b.Row.To, "site", b.Node.Place.Site)
	if args := b.trace.logArgs.Load(); args != nil {
		return logger.With(*args...)
	}
	return logger
}

// LogWith sets further keys and values for the call's log lines, replacing the previous ones.
func (b *Base) LogWith(args ...any) { b.trace.logArgs.Store(&args) }

// Step adds a step to the trace. The detail must not contain an access code, a password or a digest.
func (b *Base) Step(step, outcome, detail string) {
	t := &b.trace
	t.seq++
	s := store.CallStep{CallID: b.Row.ID, Seq: t.seq, At: b.Now(), Step: step, Outcome: outcome, Detail: detail}
	t.steps = append(t.steps, s)
	t.span.Step(s)
	if b.Node.Logger.IsDebug() {
		b.Log().Debug("call step", "step", step, "outcome", outcome, "detail", detail)
	}
}

// note adds a step for programs, which is numbered by its time. So it needs no checkpoint, and cannot take the number of a step of the
// call's next node. It costs a row in the database, so it is for rare events.
func (b *Base) note(step, outcome, detail string) {
	t, now := &b.trace, b.Now()
	t.steps = append(t.steps, store.CallStep{CallID: b.Row.ID, Seq: b.Node.traces.noteNumber(now), At: now, Step: step, Outcome: outcome, Detail: detail})
}

// writeNotes writes the notes and the new SIP messages without the record, which may be another node's by now.
func (b *Base) writeNotes(last bool) {
	t := &b.trace
	if detail := t.messages.Take(last); detail != "" {
		b.note(ladder.Step, OK, detail)
	}
	var notes []store.CallStep
	t.steps = slices.DeleteFunc(t.steps, func(s store.CallStep) bool {
		if s.IsTimed() {
			notes = append(notes, s)
		}
		return s.IsTimed()
	})
	if len(notes) > 0 && t.queued != nil { // the database refuses steps without a record
		b.Node.appendSteps(notes...)
	}
}

// AddStep adds a step to the trace of a call that has been flushed, numbered as a note. Any goroutine may call it. It ignores the calls of
// other nodes, because the database refuses a step that arrives before its record.
func (n *Node) AddStep(id store.CallID, step, outcome, detail string) {
	if now := n.Clock.Now(); n.Calls.Get(id) != nil {
		n.appendSteps(store.CallStep{CallID: id, Seq: n.traces.noteNumber(now), At: now, Step: step, Outcome: outcome, Detail: detail})
	}
}

func (n *Node) appendSteps(steps ...store.CallStep) {
	n.Write(outbox.Write{What: "steps of call " + string(steps[0].CallID), Do: func(ctx context.Context) error {
		return n.Tracing.Store.AppendCallSteps(ctx, steps)
	}})
}

// Export sends the steps to OpenTelemetry as well, beginning with the first.
func (b *Base) Export(span *tracing.Trail) {
	b.trace.span = span
	for _, s := range b.trace.steps {
		span.Step(s)
	}
}

// FollowDialog adds the SIP messages of another dialog to the trace.
func (b *Base) FollowDialog(sipCallID string, peer ladder.Peer) {
	b.trace.messages.Follow(sipCallID, peer)
}

// write queues the record and the new steps for the database.
func (t *trace) write(n *Node, row store.Call) {
	if detail := t.messages.Take(!row.EndedAt.IsZero()); detail != "" {
		t.seq++
		t.steps = append(t.steps, messageStep(row.ID, t.seq, n.Clock.Now(), detail))
	}
	steps := t.steps
	t.steps = nil
	// The end does not wait, because no other node would write it after a crash.
	ends := !row.EndedAt.IsZero()
	if !ends && t.queued.extend(row, steps) {
		return
	}
	t.queued = &traceWrite{row: &row, steps: steps}
	take := sync.OnceValues(t.queued.take) // the write may be tried again
	n.Write(outbox.Write{What: "trace of call " + string(row.ID), Urgent: ends, Do: func(ctx context.Context) error {
		row, steps := take()
		return n.Tracing.Store.PutTrace(ctx, *row, steps)
	}})
}

func messageStep(id store.CallID, seq int64, at time.Time, detail string) store.CallStep {
	return store.CallStep{CallID: id, Seq: seq, At: at, Step: ladder.Step, Outcome: OK, Detail: detail}
}
