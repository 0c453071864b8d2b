package tracing

import (
	"context"
	"time"

	"github.com/google/uuid"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	"github.com/conclave-voice/conclave/store"
)

// Trail is one node's part of a call's trace. A nil Trail does nothing. It is not safe for concurrent use.
type Trail struct {
	tracer trace.Tracer
	call   trace.Span // the whole call, or the focus's part of it
	whole  bool
	part   trace.Span // the call's current phase, or nil
}

// Call starts a call's trace, or continues it after a failover.
func (t *Tracer) Call(c store.Call) *Trail {
	id, traced := t.traced(c.ID)
	if !traced {
		return nil
	}
	ctx := context.WithValue(context.Background(), spanIDsKey{}, id)
	_, span := t.tracer.Start(ctx, "call", trace.WithNewRoot(), trace.WithTimestamp(c.StartedAt), trace.WithSpanKind(trace.SpanKindServer),
		trace.WithAttributes(
			attribute.String("conclave.call", string(c.ID)),
			attribute.String("sip.call_id", c.SIPCallID),
			attribute.String("sip.from", c.From),
			attribute.String("sip.to", c.To),
			attribute.String("network.transport", c.Transport),
			attribute.String("client.address", c.Source),
		))
	return &Trail{tracer: t.tracer, call: span, whole: true}
}

// Focus starts the focus's span for a caller of another node.
func (t *Tracer) Focus(call store.CallID, p store.ParticipantID, from store.Place, at time.Time) *Trail {
	id, traced := t.traced(call)
	if !traced {
		return nil
	}
	whole := trace.NewSpanContext(trace.SpanContextConfig{TraceID: trace.TraceID(id), SpanID: rootOf(id),
		TraceFlags: trace.FlagsSampled, Remote: true})
	_, span := t.tracer.Start(trace.ContextWithRemoteSpanContext(context.Background(), whole), "focus", trace.WithTimestamp(at),
		trace.WithSpanKind(trace.SpanKindServer), trace.WithAttributes(
			attribute.String("conclave.participant", string(p)),
			attribute.String("conclave.ingress", from.Node),
		))
	return &Trail{tracer: t.tracer, call: span}
}

func (t *Tracer) traced(call store.CallID) (uuid.UUID, bool) {
	if t == nil {
		return uuid.UUID{}, false
	}
	id, err := uuid.Parse(string(call))
	return id, err == nil && t.isSampled(id)
}

// Step outcomes that indicate a failure.
const (
	refused = "refused"
	failed  = "failed"
)

// parts maps a step to the phase that its success begins.
var parts = map[string]string{
	"invite": "setup", "answer": "dialogue", "join": "conference", "forward": "conference",
	"move": "conference", "take-over": "move", "release": "farewell",
}

// partOf returns the phase that a step begins, or "".
func partOf(s store.CallStep) string {
	switch {
	case s.Outcome == refused || s.Outcome == failed:
		return ""
	case s.Step == "move" && s.Outcome == "begun":
		return "move"
	}
	return parts[s.Step]
}

// Step records a step of the call.
func (t *Trail) Step(s store.CallStep) {
	if t == nil {
		return
	}
	if name := partOf(s); name != "" && t.whole {
		t.endPart(s.At)
		_, t.part = t.tracer.Start(trace.ContextWithSpan(context.Background(), t.call), name, trace.WithTimestamp(s.At))
	}
	span := t.call
	if t.part != nil {
		span = t.part
	}
	about := []attribute.KeyValue{attribute.String("outcome", s.Outcome)}
	if s.Detail != "" {
		about = append(about, attribute.String("detail", s.Detail))
	}
	span.AddEvent(s.Step, trace.WithTimestamp(s.At), trace.WithAttributes(about...))
	if s.Outcome == refused || s.Outcome == failed {
		span.SetStatus(codes.Error, s.Step+" "+s.Outcome+": "+s.Detail)
	}
}

func (t *Trail) endPart(at time.Time) {
	if t.part != nil {
		t.part.End(trace.WithTimestamp(at))
		t.part = nil
	}
}

// End ends the call's trace.
func (t *Trail) End(c store.Call) {
	if t == nil {
		return
	}
	t.endPart(c.EndedAt)
	t.call.SetAttributes(attribute.String("conclave.cause", string(c.Cause)))
	if c.SIPStatus != 0 {
		t.call.SetAttributes(attribute.Int("sip.status", c.SIPStatus))
	}
	if c.Q850 != 0 {
		t.call.SetAttributes(attribute.Int("sip.q850", int(c.Q850)))
	}
	if c.CustomerID != "" {
		t.call.SetAttributes(attribute.String("conclave.customer", string(c.CustomerID)))
	}
	if c.Cause == store.CauseError || c.Cause == store.CauseLost || c.Cause == store.CausePeerLost || c.Cause == store.CauseNodeFailure {
		t.call.SetStatus(codes.Error, string(c.Cause))
	}
	t.call.End(trace.WithTimestamp(c.EndedAt))
}

// Leave ends this node's part. Another node continues the trace, and ends it.
func (t *Trail) Leave(at time.Time) {
	if t == nil {
		return
	}
	t.endPart(at)
	if !t.whole {
		t.call.End(trace.WithTimestamp(at))
	}
}
