package outbound

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/store"
)

// CausedBy names the SIP user who has caused the call, for its usage record. Unlike User, it changes no right and no payer.
func (in *Invitation) CausedBy(user string) { in.passed.causer = user }

// recordUser returns the user that a call's usage record names: the first of the paying customer's among the one who asks for the call,
// the caller, and the callee.
func (in *Invitation) recordUser(ctx context.Context, users directory.Directory, to dialplan.Target) store.RecordUser {
	for _, name := range []string{in.User, in.passed.causer, in.Caller.User} {
		if user := users.RecordUser(ctx, in.Room.CustomerID, name); user.Key != "" {
			return user
		}
	}
	callee := to.User
	if f := to.Handler.Feature; f.Feature == store.FeatureLeaveMessage {
		callee, _ = users.Colleague(ctx, in.Room.CustomerID, f.Argument)
	}
	return callee.ForRecords()
}

// userOfParticipant returns the SIP user whose phone is a participant at this node, or "".
func userOfParticipant(node *call.Node, id store.ParticipantID) string {
	if id == "" {
		return ""
	}
	c := node.Calls.Find(func(c *call.Call) bool { return c.Live() != nil && c.Live().Participant == id })
	if c == nil {
		return ""
	}
	return c.Live().User
}
