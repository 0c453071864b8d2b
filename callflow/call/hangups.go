package call

import (
	"errors"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Hangups tells whether an endpoint that refuses another site's takeover with 481 has hung up. One that accepts only its own server
// responds alike, and its call may continue there.
type Hangups interface {
	// Accepted notes that the endpoint of a dialog has accepted a takeover by this node.
	Accepted(signaling.DialogState)
	// HasHungUp may block for some seconds.
	HasHungUp(UnknownDialog) bool
}

// UnknownDialog is a dialog of a lost site that its endpoint has not continued.
type UnknownDialog struct {
	Call   store.CallID
	Site   string
	Dialog signaling.DialogState
	// Phone is set if the endpoint is a registered phone.
	Phone bool
	// Certain is set if the endpoint takes this node for its own server.
	Certain bool
}

// passesForOwnServer reports whether an endpoint that is reached by a route takes this node for its own server.
func (t *takeover) passesForOwnServer(r PhoneFlow) bool {
	return t.saved.Migration.WithAddress || t.isOwnFlow(r)
}

// noteAccepted is for a migration that has succeeded. That an endpoint accepts its own server says nothing about other sources.
func (t *takeover) noteAccepted() {
	if !t.passesForOwnServer(t.used) {
		t.call.Node.Replication.Adopter.Accepted(t.saved.Dialog)
	}
}

// hasHungUp is for an endpoint that has denied the call of a migration.
func (t *takeover) hasHungUp() bool {
	c, m := t.call, t.saved.Migration
	_, sentBye := errors.AsType[*signaling.EndedError](t.err)
	return c.Node.Replication.Adopter.HasHungUp(UnknownDialog{
		Call: c.Row.ID, Site: m.From, Dialog: t.saved.Dialog, Phone: c.Failover.Phone != nil,
		Certain: sentBye || t.passesForOwnServer(t.route()),
	})
}
