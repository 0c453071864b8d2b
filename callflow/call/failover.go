package call

import (
	"context"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/internal/intern"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Custody replicates the checkpoints of a node's calls within its site; a custody.Custody.
type Custody interface {
	// Keep replaces the checkpoint of a call. It does not wait.
	Keep(call store.CallID, state []byte)
	// Replicated waits until the site has the call's last checkpoint. It returns false if ctx ends first, or the call is another node's.
	Replicated(ctx context.Context, call store.CallID) bool
	// IsReplicated reports whether the site has that checkpoint now.
	IsReplicated(call store.CallID) bool
	// Release deletes the checkpoint of a call that has ended. It does not wait.
	Release(call store.CallID)
	// Offer hands a call over to another node of the site, if that reaches its endpoint before ctx ends.
	Offer(ctx context.Context, call store.CallID) error
	// Give hands a call over to another node of the site, or to one of those named, whether or not that reaches the endpoint. It
	// returns false if none takes the call.
	Give(ctx context.Context, call store.CallID, to ...string) bool
	// Confirm makes a takeover final. It returns false if the old node has taken the call back.
	Confirm(call store.CallID) bool
	// Owner asks the site whose a call of this node is.
	Owner(ctx context.Context, call store.CallID) custody.Ownership
	// Exists asks the site whether any node has a checkpoint of the call.
	Exists(ctx context.Context, call store.CallID) (bool, error)
	// State returns the checkpoint of any node's call, or nil. It does not wait, and may be stale.
	State(call store.CallID) []byte
	// Claim makes calls take over another node's call, if its checkpoint is accepted. It returns false if there is no such call.
	Claim(ctx context.Context, calls custody.Calls, call store.CallID, accept func(state []byte) bool) (bool, error)
}

// Replication connects a node to its site for failover. It is the zero value outside a cluster.
type Replication struct {
	Custody Custody
	// Standby is nil if the site has no standby site. Adopter may be nil if no site has this one for that.
	Standby Standby
	Adopter Adopter
	// Began returns when a run of a node started, by this node's clock, if that is known.
	Began func(node store.Place, incarnation int64) (time.Time, bool)
	// Run returns what gossip knows of a run of a node.
	Run func(node store.Place, incarnation int64) NodeRun
	// Heartbeat returns the last sign of life that other nodes or the database have of a run, or the zero time.
	Heartbeat func(node store.Place, incarnation int64) time.Time
	// Leaderless reports whether this node knows no leader of its site's Raft group.
	Leaderless func() bool
	// TakeoverWithin returns how long a site that this node has just lost may need to take over a call of that age, or 0. It may be nil.
	TakeoverWithin func(age time.Duration) time.Duration
	// Holder returns the node that serves a service address, or "".
	Holder func(netip.Addr) (node string)
	// Scout returns another node that reaches a server which this one does not, or "". It may be nil.
	Scout func(context.Context, signaling.NextHop) (node string)
	// Timeout is how long a takeover tries to reach its endpoint. 0 means RecoveryTimeout.
	Timeout time.Duration
}

// IsLeaderless is Leaderless, also outside a cluster.
func (r *Replication) IsLeaderless() bool { return r.Leaderless != nil && r.Leaderless() }

// NodeRun is the state of one run of a node.
type NodeRun struct {
	Heard     time.Time // its last sign of life, by this node's clock; zero if this node has had none
	Alive     bool
	Restarted bool // a later run of the node is alive
	// FailedAgain is set if a later run of the node has failed.
	FailedAgain bool
}

// Failover saves the checkpoints of a call, and moves the call between nodes as package ownership decides.
type Failover struct {
	// Recovery replaces the re-INVITE if it is set.
	Recovery Recovery
	// Phone is set if the endpoint is a registered phone, or the page of a call link.
	Phone Phone
	// Superseded is set as soon as another node is known to own the call.
	Superseded Latch
	// Withdrawn is set if a takeover must stop trying, because the call is another site's.
	Withdrawn Latch
	// NoGrace is set for a call that rings for an answered caller of this node. That one fails over without it.
	NoGrace bool

	absent    bool // as the checkpoint has it
	unreached bool // see Unreached
	call      *Call
	claim     claim
	saved     intern.Value[mark]
	ringing   ringing
	answering answering
	handover  handover
	site      siteGuard
	takeover  *takeover   // nil unless one is under way
	lastAlive time.Time   // see LastAlive
	awake     time.Time   // in real time; see Awake
	forbidden atomic.Bool // the call is to end rather than fail over
	over      atomic.Bool // another node has ended it
}

// mark is the state that changes without an event.
type mark struct {
	leg      leg.Mark
	reserved money.Amount
	stays    int
	handover ownership.Reason
}

func (f *Failover) mark(of leg.Mark) mark {
	m := mark{leg: of, handover: f.handover.reason()}
	for stay := range f.call.Charge.stays {
		m.reserved += stay.Reserved()
		m.stays++
	}
	return m
}

func (f *Failover) custody() Custody { return f.call.Node.Replication.Custody }

// Save replicates a checkpoint of an answered call. Call it whenever the result of a Part.Save changes. It does not wait.
func (f *Failover) Save() {
	c := f.call
	if c.Leg.Dialog() == nil || !c.Answered() || f.Superseded.IsSet() {
		return
	}
	f.handover.noteCalling()
	f.note(ownership.Saved{Internal: c.Leg.Dialog().Flow().Internal()})
	if f.custody() == nil {
		return
	}
	f.ringing.checkpoint.stop()
	data, err := f.encode()
	if err != nil {
		c.Log().Error("encoding the call's checkpoint failed; the call cannot fail over", "error", err)
		return
	}
	if !f.answering.covers {
		c.Charge.noteReplication()
		f.custody().Keep(c.Row.ID, data)
		c.Charge.replicated.saved(c.Now())
	}
}

func (f *Failover) encode() ([]byte, error) {
	s := f.call.snapshot(f.call.Leg.State())
	s.Absent, s.Answering = f.absence(), f.answering.unacknowledged()
	f.site.saving(&s)
	f.saved, f.absent = intern.Of(f.mark(s.Mark())), s.Absent > 0
	s.Handover, s.Serving = f.saved.Get().handover, f.owner().ServesOffered()
	return f.call.checkpoint(s)
}

// saveChanges saves if the endpoint's address or presence, the negotiated media or the reserved amount has changed.
func (f *Failover) saveChanges() {
	switch {
	case f.custody() == nil || f.call.state == ended:
	case !f.call.Answered():
		f.ringing.saveInbound()
	case f.saved.Get() != f.mark(f.call.Leg.Mark()), f.absenceChanged():
		f.Save()
	}
}

func (f *Failover) discard() {
	if f.custody() != nil {
		f.custody().Release(f.call.Row.ID)
	}
}

// Gone reports whether another node continues the call.
func (f *Failover) Gone() bool { return f.owner().State() == ownership.Gone }

// EndedElsewhere reports whether another node has ended the call.
func (f *Failover) EndedElsewhere() bool { return f.over.Load() }

// Disown notes that another node places the outbound call, and has its stay.
func (f *Failover) Disown() {
	f.note(ownership.Rerouted{})
	f.forgetStays()
}

func (f *Failover) forgetStays() {
	for stay := range f.call.Charge.stays {
		stay.HandedOver()
	}
	f.call.Charge.Stay, f.call.Charge.Conferencing, f.call.Charge.extras = nil, nil, nil
}
