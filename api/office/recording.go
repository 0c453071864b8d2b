package office

import (
	"context"
	"errors"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/internal/problem"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// RecordingGate checks the settings that turn call recording on.
type RecordingGate struct {
	Cluster backend.Cluster
	Offices store.Offices
}

// Check refuses to have a user or a queue recorded if that would have no effect. An operator may set it up before it allows it.
func (g RecordingGate) Check(ctx context.Context, customer store.CustomerID) error {
	if err := g.checkNodes(); err != nil || auth.CallerOf(ctx).Role == store.TokenOperator {
		return err
	}
	o, err := g.Offices.Office(ctx, customer)
	if errors.Is(err, store.ErrNotFound) || err == nil && !o.Recording.Allowed {
		return refusal.Mark(problem.New(http.StatusConflict, "%s", rights.ErrRecordingNotAllowed), "recordCalls", "recording-not-allowed")
	}
	return err
}

func (g RecordingGate) checkNodes() error {
	if g.Cluster.Supports(membership.CallRecording) != nil { // its error names a node, which is not for customers
		return problem.New(http.StatusConflict, "calls can be recorded once the operator has upgraded all nodes")
	}
	return nil
}

// apply changes a customer's settings. b may be nil.
func (g RecordingGate) apply(ctx context.Context, r *store.CallRecording, b *v1.CallRecordingEdit) error {
	if b == nil {
		return nil
	}
	old := *r
	fields.Apply(&r.Allowed, b.Allowed)
	fields.Apply(&r.Retention, b.RetentionDays)
	if b.Announce != nil {
		r.Silent = !*b.Announce
	}
	switch {
	case r.Allowed != old.Allowed && auth.CallerOf(ctx).Role != store.TokenOperator:
		return problem.New(http.StatusForbidden, "only an operator may allow or forbid call recording")
	case *r == old, old.Allowed && !r.Allowed:
		return nil
	}
	return g.checkNodes()
}

func recordingView(r store.CallRecording) v1.CallRecording {
	return v1.CallRecording{Allowed: r.Allowed, Announce: !r.Silent, RetentionDays: r.Retention}
}
