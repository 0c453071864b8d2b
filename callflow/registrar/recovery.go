package registrar

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/signaling"
)

// flowPollInterval is how often a call that has failed over looks for the phone's new flow.
const flowPollInterval = 250 * time.Millisecond

var errUnregistered = errors.New("the phone has not registered again")

// Saved is the registrar's share of a call's checkpoint. Its JSON is the format between nodes.
type Saved struct {
	Phone *Phone `json:"Phone,omitempty"`
}

// Phone identifies the registered phone of a call.
type Phone struct {
	User     string         `json:"User"`
	Proof    string         `json:"Proof"`
	Instance string         `json:"Instance"`
	Flow     signaling.Flow `json:"Flow"` // that the call has used
}

// flowRecovery continues a call on another flow of its phone after a failover (RFC 5626). No node can open a TLS connection to
// a phone, because phones have no trusted certificate. But the phone registers again when its connection breaks, or already
// has a second one. It is a call.Part and a call.Recovery.
type flowRecovery struct {
	call.NopPart
	service *Service
	call    *call.Call
	phone   *Phone
}

// Track enables flow recovery for a call, if it uses the encrypted flow of a registration that names its instance.
func (s *Service) Track(c *call.Call, user string, flow signaling.Flow) {
	if !flow.Encrypted() {
		return
	}
	for _, b := range s.Bindings.Of(user, s.node.Clock.Now()) {
		if b.Flow == flow && b.Instance != "" {
			s.attach(c, &Phone{b.User, b.Proof, b.Instance, flow})
			return
		}
	}
}

// Restore enables flow recovery for a call that fails over, if it had that.
func (s *Service) Restore(c *call.Call, cp *call.Checkpoint) error {
	var saved Saved
	err := cp.Decode(&saved)
	if err == nil && saved.Phone != nil {
		s.attach(c, saved.Phone)
	}
	return err
}

func (s *Service) attach(c *call.Call, phone *Phone) {
	r := &flowRecovery{service: s, call: c, phone: phone}
	c.Attach(r)
	c.Failover.Recovery = r
}

func (r *flowRecovery) Save() any { return Saved{r.phone} }

// Recover resumes the call if the phone registers here, or hands it to the node at which it does.
func (r *flowRecovery) Recover(st leg.State) error {
	c := r.call
	for end := c.Now().Add(call.RecoveryTimeout); c.Now().Before(end) && !c.Failover.Superseded.IsSet(); {
		b, found := r.otherFlow()
		ctx, cancel := context.WithTimeout(context.Background(), call.ReinviteTimeout)
		switch {
		case found && b.Node == c.Node.Place:
			defer cancel()
			r.phone.Flow, c.Row.Source = b.Flow, b.Flow.Remote.String()
			st.Dialog.Network, st.Dialog.Peer, st.Dialog.Registered = b.Flow.Network, b.Flow.Remote, true
			return c.Leg.Resume(ctx, st, b.Flow.Remote.Addr())
		case found && c.Node.Replication.Custody.Give(ctx, c.Row.ID, b.Node.Node):
			c.Failover.Superseded.Set()
		}
		if cancel(); !c.Pause(flowPollInterval) {
			break
		}
	}
	if c.Failover.Superseded.IsSet() {
		return call.ErrSuperseded
	}
	return errUnregistered
}

func (r *flowRecovery) otherFlow() (Binding, bool) {
	p := r.phone
	for _, b := range r.service.Bindings.Of(p.User, r.call.Now()) {
		if b.Proof == p.Proof && b.Instance == p.Instance && b.Flow != p.Flow && b.Flow.Encrypted() && r.service.NodeOf(b) == b.Node {
			return b, true
		}
	}
	return Binding{}, false
}
