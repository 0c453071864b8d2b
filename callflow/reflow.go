package callflow

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/callflow/signaling"
)

// No node can connect to a telephone that has called by TLS: it has no certificate that anybody believes. But it registers again when
// its connection breaks, or has a second one already (RFC 5626). The node that has that flow goes on with the call.

// keptPhone is the registered telephone of a call.
type keptPhone struct {
	User, Proof, Instance string
	Flow                  signaling.Flow // that the call has had
}

// phoneBy is the telephone of a user that has registered by an encrypted flow, and names itself; nil: there is none.
func (e *Engine) phoneBy(user string, f signaling.Flow) *keptPhone {
	if !f.Encrypted() {
		return nil
	}
	for _, b := range e.bindings.Of(user, e.config.Clock.Now()) {
		if b.Flow == f && b.Instance != "" {
			return &keptPhone{b.User, b.Proof, b.Instance, f}
		}
	}
	return nil
}

// otherFlow is where the telephone can be reached now.
func (e *Engine) otherFlow(p *keptPhone) (registrar.Binding, bool) {
	for _, b := range e.bindings.Of(p.User, e.config.Clock.Now()) {
		if b.Proof == p.Proof && b.Instance == p.Instance && b.Flow != p.Flow && b.Flow.Encrypted() && e.config.Registrars.StandIn(b.Node) == b.Node {
			return b, true
		}
	}
	return registrar.Binding{}, false
}

var errUnregistered = errors.New("the telephone has not registered again")

// awaitFlow goes on with the call when the telephone has registered here, or gives it to the node where it has.
func (c *call) awaitFlow(st leg.State) error {
	e := c.engine
	for end := c.now().Add(awayTime); c.now().Before(end) && !isClosed(c.overtaken.closed); {
		b, found := e.otherFlow(c.phone)
		ctx, cancel := context.WithTimeout(context.Background(), reachTime)
		switch {
		case found && b.Node == e.config.Place:
			defer cancel()
			c.phone.Flow, c.row.Source = b.Flow, b.Flow.Remote.String()
			st.Dialog.Network, st.Dialog.Peer, st.Dialog.Registered = b.Flow.Network, b.Flow.Remote, true
			return c.leg.Resume(ctx, st, c.signalsFrom())
		case found && e.config.Custody.Give(ctx, c.row.ID, b.Node.Node):
			c.overtaken.close()
		}
		if cancel(); !c.pause(time.Second / 4) {
			break
		}
	}
	if isClosed(c.overtaken.closed) {
		return errOvertaken
	}
	return errUnregistered
}
