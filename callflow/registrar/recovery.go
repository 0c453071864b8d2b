package registrar

import (
	"cmp"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Saved is the registrar's share of a call's checkpoint. Its JSON is the format between nodes.
type Saved struct {
	// Phone is set for an encrypted flow with an instance id. Nodes of gossip level 12 try no re-INVITE for such a call, so other
	// phones are in AnyPhone.
	Phone    *Phone `json:"Phone,omitempty"`
	AnyPhone *Phone `json:"AnyPhone,omitempty"`
}

// Phone identifies the registered phone of a call.
type Phone struct {
	User     string         `json:"User"`
	Proof    string         `json:"Proof"`
	Instance string         `json:"Instance"`
	Flow     signaling.Flow `json:"Flow"` // that the call has used
	// Without an instance id, a phone is known by its Contact or by the Call-ID of its REGISTER.
	URI    string `json:"URI,omitempty"`
	CallID string `json:"CallID,omitempty"`
}

// maxIdentifier keeps what a phone chooses from filling a checkpoint.
const maxIdentifier = 256

func phoneOf(b Binding, flow signaling.Flow) Phone {
	p := Phone{User: b.User, Proof: b.Proof, Instance: b.Instance, Flow: flow}
	if b.Instance == "" && len(b.URI)+len(b.CallID) <= maxIdentifier {
		p.URI, p.CallID = b.URI, b.CallID
	}
	return p
}

// has reports whether a binding is the phone's, and may carry its call.
func (p Phone) has(b Binding) bool {
	same := b.Instance == p.Instance && (p.Instance != "" || b.URI == p.URI || b.CallID == p.CallID)
	closed := b.Flow == p.Flow && b.Flow.Network != "UDP"
	return same && b.Proof == p.Proof && !closed && (b.Flow.Encrypted() || !p.Flow.Encrypted())
}

// flowRecovery finds another flow of a call's phone for a failover (RFC 5626). A phone behind a NAT, or one that accepts no
// connections, is reached only by a flow that it has opened. It is a call.Part and a call.Phone.
type flowRecovery struct {
	call.NopPart
	service *Service

	mu    sync.Mutex
	phone Phone
}

// Track enables flow recovery for a call, if it comes from or goes to the source of a registration.
func (s *Service) Track(c *call.Call, user string, flow signaling.Flow) {
	if s.sites == nil {
		return
	}
	all := s.Bindings.Of(user, s.node.Clock.Now())
	i := slices.IndexFunc(all, func(b Binding) bool { return b.Flow.Remote == flow.Remote && b.Flow.Network == flow.Network })
	if i < 0 && flow.Network != "UDP" { // a phone opens a connection to each node
		i = onlyPhoneAt(all, flow)
	}
	if i >= 0 {
		s.attach(c, phoneOf(all[i], flow))
	}
}

// onlyPhoneAt returns the index of a binding from the host of a flow, or -1 if that host has no phone or several.
func onlyPhoneAt(all []Binding, flow signaling.Flow) (found int) {
	found = -1
	for i, b := range all {
		switch {
		case b.Flow.Remote.Addr() != flow.Remote.Addr() || b.Flow.Network != flow.Network:
		case found < 0:
			found = i
		case b.Instance == "" || b.Instance != all[found].Instance:
			return -1
		}
	}
	return found
}

// Restore enables flow recovery for a call that fails over, if it had that.
func (s *Service) Restore(c *call.Call, cp *call.Checkpoint) error {
	var saved Saved
	err := cp.Decode(&saved)
	if phone := cmp.Or(saved.Phone, saved.AnyPhone); err == nil && phone != nil {
		s.attach(c, *phone)
	}
	return err
}

func (s *Service) attach(c *call.Call, phone Phone) {
	r := &flowRecovery{service: s, phone: phone}
	c.Attach(r)
	c.Failover.Phone = r
}

func (r *flowRecovery) current() Phone {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.phone
}

func (r *flowRecovery) Save() any {
	p := r.current()
	if p.Flow.Encrypted() && p.Instance != "" {
		return Saved{Phone: &p}
	}
	return Saved{AnyPhone: &p}
}

func (r *flowRecovery) Flow(except store.Place) (call.PhoneFlow, bool) {
	p, s := r.current(), r.service
	for _, b := range s.Bindings.Of(p.User, s.node.Clock.Now()) {
		if node, has := s.sites.NodeOf(b); has && node != except && p.has(b) {
			return call.PhoneFlow{Flow: b.Flow, Node: node}, true
		}
	}
	return call.PhoneFlow{}, false
}

func (r *flowRecovery) Use(flow signaling.Flow) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.phone.Flow = flow
}

// Reconnects relies on the instance id, by which a phone says that it manages its connections.
func (r *flowRecovery) Reconnects() bool {
	p := r.current()
	return p.Instance != "" && p.Flow.Network != "UDP"
}

func (r *flowRecovery) Disconnect() bool {
	flow := r.current().Flow
	r.service.Endpoint.Connection(flow).Close()
	return flow.Network != "UDP"
}
