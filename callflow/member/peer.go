package member

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

const (
	// relayInterval is how often a node asks whether a bridge that its caller has left still needs the call that rings.
	relayInterval = 500 * time.Millisecond
	// relayTimeout is how long the second party rings on for a transferee.
	relayTimeout = 45 * time.Second
)

// peerWait is a caller's wait for the second party of its bridge. The caller's own node places that call and waits for it, and not
// the focus. So the focus may move or fail while it rings.
type peerWait struct {
	ringing bool
	call    *peerCall // nil if the application has placed it
	until   time.Time // when the caller gives that call up
	callee  calleeWait
}

// expire fails a call that has rung for as long as the node allows, however often it was forwarded.
func (w *peerWait) expire(now time.Time) {
	if w.ringing && w.call != nil && !w.until.IsZero() && !now.Before(w.until) {
		w.until = time.Time{}
		w.call.fail(store.Ending{Cause: store.CauseNoAnswer, Status: 480})
		w.call.cancelled.Set()
	}
}

// peerCall connects a member with the call that it has placed. Any goroutine may use it.
type peerCall struct {
	cancelled call.Latch

	mu      sync.Mutex
	failure *store.Ending
}

func (p *peerCall) fail(e store.Ending) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.failure = cmp.Or(p.failure, &e)
}

// failed returns nil unless the call has failed. p may be nil.
func (p *peerCall) failed() *store.Ending {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.failure
}

// PeerWatcher is a call.Part that learns when the call to the second party goes to a carrier.
type PeerWatcher interface {
	call.Part
	// PeerCalled runs outside the call's turn, maybe more than once, and even after the caller has hung up. It must not block.
	PeerCalled()
}

// callsPeer reports whether the member is to call the second party.
func (m *Member) callsPeer() bool {
	return m.Policy().Dial == conference.DialPeer && m.role == store.RoleModerator && m.Options.Resume == nil
}

// callPeer places the call, once the caller has its seat.
func (m *Member) callPeer(a conference.Admission) {
	c, p := m.call, new(peerCall)
	m.peer = peerWait{ringing: true, call: p, until: c.Now().Add(c.Party.Emergency.Timeout(c.Node.RingTime))}
	want := conference.PeerCall(a.Room, a.Participant, a.Caller)
	want.Over, want.Waiter, want.Progress = p.cancelled.Done(), c, c.Progress()
	want.Answered, want.Room.Forward.AudioCodec = c.Answered(), m.Identity.Codecs()
	want.User = c.Charge.User().Name
	if w, found := call.Find[PeerWatcher](c); found {
		want.Placed = w.PeerCalled
	}
	want.Failed = func(e store.Ending) {
		p.fail(e)
		c.Leg.Wake()
	}
	c.Failover.Save()
	m.service.config.CallOut(want)
}

// AwaitPeer notes that the application of a joined caller has called the second party. The bridge then waits for the answer even
// after a move. If the caller's own node fails, that call is lost, and the caller leaves the bridge.
func (m *Member) AwaitPeer() {
	if m.HasJoined() && !m.State().Connected {
		m.peer.ringing = true
		m.call.Failover.Save()
	}
}

// giveUp takes the caller out of the bridge, after the call to the second party has failed.
func (m *Member) giveUp() {
	failure := *m.peer.call.failed()
	m.peer = peerWait{}
	if m.Latest().Connected {
		return
	}
	switch dialled := m.call.Target.ID == "" && !m.call.Outgoing(); {
	case failure.Cause == store.CauseHangup: // the callee has answered, and has hung up before it had joined
		m.call.Answer()
	case failure.Cause == store.CauseOutage && dialled: // it is about the caller's own account
	default:
		failure = failure.ForCaller()
	}
	m.call.PassOn(failure)
	m.seat.Leave(failure.Cause)
}

// cancelPeer stops the ringing, because the caller has gone.
func (m *Member) cancelPeer() {
	if m.peer.call != nil {
		m.peer.call.cancelled.Set()
	}
	m.peer = peerWait{}
}

// leavePeer lets the second party ring on for a party that replaces the caller by a transfer. The focus is told of a failure, and
// the ringing stops when the bridge ends.
func (m *Member) leavePeer() {
	p, ringing := m.peer.call, m.peer.ringing
	m.peer = peerWait{}
	if p == nil || !ringing {
		return
	}
	s, node, bridge := m.service, m.route.where.Focus, m.conference
	s.node.Tasks.Go("call", func() {
		defer p.cancelled.Set()
		for end := s.node.Clock.Now().Add(relayTimeout); !s.node.Tasks.Closed(); {
			if !s.node.Clock.Now().Before(end) {
				p.fail(store.Ending{Cause: store.CauseNoAnswer, Status: 480}) // the focus ignores it if the callee has joined
			}
			failure := p.failed()
			if !s.reportPeer(node, focus.PeerReport{Conference: bridge, Failure: failure}) || failure != nil {
				return
			}
			s.node.Clock.Sleep(relayInterval)
		}
	})
}

// reportPeer reports whether the bridge is still open.
func (s *Service) reportPeer(node store.Place, r focus.PeerReport) bool {
	if node == s.node.Place {
		return s.config.Focus.PeerReport(r)
	}
	ctx, cancel := context.WithTimeout(context.Background(), focus.RPCTimeout)
	defer cancel()
	open, err := s.config.Foci.PeerReport(ctx, node, r)
	return open && err == nil
}
