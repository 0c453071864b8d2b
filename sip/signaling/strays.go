package signaling

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
)

const (
	// maxStrays bounds the requests that wait for their dialog. Further ones get 481 at once.
	maxStrays = 256
	// strayTimeout bounds the search for a dialog.
	strayTimeout = 3 * time.Second
	// arrivalTime is how long the calls of a service address may take to follow it to this node.
	arrivalTime = 10 * time.Second
	// strayPollInterval is how often a waiting request looks for its dialog here, and strayAskInterval at the other nodes.
	strayPollInterval, strayAskInterval = 50 * time.Millisecond, 400 * time.Millisecond
)

// StrayRequest is a request that has arrived at another node than its dialog's. Its JSON is the format between nodes.
type StrayRequest struct {
	Method    string `json:"Method"`
	CallID    string `json:"CallID"`
	LocalTag  string `json:"LocalTag"`
	RemoteTag string `json:"RemoteTag"`
	Reason    string `json:"Reason,omitempty"`
	Encrypted bool   `json:"Encrypted,omitempty"`
	// Socket is set if it has come by a WebSocket. Config.Elsewhere adds the Node that has that.
	Socket Flow   `json:"Socket,omitzero"`
	Node   string `json:"Node,omitempty"`
}

// Strays handles requests for dialogs that are not here. A proxy may send them to any node of the site, and a service address moves just
// before its calls do. A 481 would make the peer drop a live call, and a lost BYE would leave it charged.
type Strays struct {
	endpoint *Endpoint
	waiting  atomic.Int32
}

// receive does not block.
func (s *Strays) receive(t *serverTx) {
	e := s.endpoint
	if e.config.Elsewhere == nil || isInternal(t.flow) || nodeOf(t.flow) != "" {
		t.reject(481, "")
		return
	}
	if s.waiting.Add(1) > maxStrays || !e.tasks.spawn(func() { defer s.waiting.Add(-1); s.search(t) }) {
		s.waiting.Add(-1)
		t.reject(481, "")
	}
}

func (s *Strays) search(t *serverTx) {
	e := s.endpoint
	ctx, cancel := context.WithTimeout(e.tasks.calls, strayTimeout)
	defer cancel()
	found := s.isElsewhere(ctx, t)
	if found && t.method == "BYE" {
		t.reject(200, "")
		return
	}
	switch d := s.await(ctx, t); {
	case d != nil:
		d.receive(t)
	case found:
		t.reject(500, "", retryAfter(time.Second)) // the dialog survives that
	default:
		t.reject(481, "")
	}
}

// isElsewhere reports whether another node has the request's dialog. No node has that of a call which is about to fail over, so a
// re-INVITE or a session refresh waits for one.
func (s *Strays) isElsewhere(ctx context.Context, t *serverTx) bool {
	e := s.endpoint
	r := StrayRequest{
		Method: t.method, CallID: t.callID, LocalTag: t.to.param("tag"), RemoteTag: t.from.param("tag"),
		Reason: reasonOf(t.message), Encrypted: nameOf(t.flow).Encrypted(),
	}
	if flow := nameOf(t.flow); flow.WebSocket() {
		r.Socket = flow
	}
	for !e.config.Elsewhere(ctx, r) {
		if t.method != "INVITE" && t.method != "UPDATE" || e.dialogs.find(r.CallID, r.LocalTag) != nil {
			return false
		}
		if !pacing.Sleep(ctx, e.config.Clock, strayAskInterval) {
			return false
		}
	}
	return true
}

// await returns the request's dialog, or nil. It waits for it if the request has come to a service address that is new here.
func (s *Strays) await(ctx context.Context, t *serverTx) *Dialog {
	e := s.endpoint
	arriving := e.config.Clock.Since(e.transport.service.arrival(t.flow.local().Addr())) < arrivalTime
	for {
		if d := e.dialogs.find(t.callID, t.to.param("tag")); d != nil || !arriving {
			return d
		}
		if !pacing.Sleep(ctx, e.config.Clock, strayPollInterval) {
			return nil
		}
	}
}

// Serve takes a request from another node, and reports whether its dialog is here. A BYE ends the dialog.
func (s *Strays) Serve(r StrayRequest) (found bool) {
	d := s.endpoint.dialogs.find(r.CallID, r.LocalTag)
	if d == nil {
		return false
	}
	d.mu.Lock()
	found = d.established && d.state.RemoteTag == r.RemoteTag && nodeOf(d.flow) == "" && !isInternal(d.flow) &&
		(d.state.TLSName == "" || r.Encrypted)
	d.mu.Unlock()
	if found && r.Method == "BYE" {
		d.finish(End{By: ByPeer, Cause: CauseBye, Reason: r.Reason, PassedOn: true}, false)
	}
	return found
}

// HasBye reports whether the peer has ended the dialog with a BYE.
func (d *Dialog) HasBye() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	end := d.end.Get()
	return d.finished && end.By == ByPeer && end.Cause == CauseBye
}

// PassOnBye repeats that BYE to the other nodes of the site. During a takeover two nodes have the dialog, and the peer tells only one.
func (d *Dialog) PassOnBye(ctx context.Context) {
	d.mu.Lock()
	st := d.state
	r := StrayRequest{
		Method: "BYE", CallID: st.CallID, LocalTag: st.LocalTag, RemoteTag: st.RemoteTag, Reason: d.end.Get().Reason,
		Encrypted: true, // the dialog has accepted it
	}
	d.mu.Unlock()
	if elsewhere := d.endpoint.config.Elsewhere; elsewhere != nil {
		elsewhere(ctx, r)
	}
}
