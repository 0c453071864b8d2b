package callflow

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/emergency"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// entrance admits a new call, and adds it to the node's table.
type entrance func(context.Context, *call.Call, *signaling.Invite) *call.Rejection

// enter spends no work on a call for which the node has no room.
func (e *Engine) enter(ctx context.Context, c *call.Call, in *signaling.Invite) *call.Rejection {
	if rejection := e.Node.Enlist(c); rejection != nil {
		return rejection
	}
	return e.admit(ctx, c, in)
}

// enterUrgent is for what may be an emergency call. If it turns out not to be one, it meets the node's limits afterwards.
func (e *Engine) enterUrgent(ctx context.Context, c *call.Call, in *signaling.Invite) *call.Rejection {
	if rejection := e.admit(store.Urgent(ctx), c, in); rejection != nil {
		return rejection
	}
	switch {
	case emergency.HasPriority(c) && e.Node.Calls.AddUrgent(c):
		return nil
	case in.Drained:
		return &call.Rejection{Status: 503, Cause: store.CauseLimit, Step: "capacity", Detail: "the node drains", RetryAfter: call.RetryAfter}
	case !e.admission.Intake.Admit(ctx, func() string { return e.senderOf(ctx, in) }):
		return &call.Rejection{Status: 503, Cause: store.CauseLimit, Step: "capacity", Detail: "overload"}
	}
	return e.Node.Enlist(c)
}

// MayBeUrgent implements signaling.Prioritizer.
func (e *Engine) MayBeUrgent(dialled string) bool {
	return e.Emergency.HasRoutes() && e.Emergency.MayBeUrgent(e.Node.Country.Read(dialled))
}
