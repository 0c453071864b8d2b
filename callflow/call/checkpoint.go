package call

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/cluster/envelope"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// maxCheckpoint is the size that still fits into the Raft log after encryption.
const maxCheckpoint = registry.MaxDialogState - envelope.Overhead

// Snapshot is the call's own share of a checkpoint. Its JSON is the format between nodes.
type Snapshot struct {
	leg.State
	Call     store.Call         `json:"Call"`
	Steps    int64              `json:"Steps"` // of its trace
	Target   dialplan.Handler   `json:"Number"`
	Hops     int                `json:"Hops"`
	Stay     *billing.StayState `json:"Stay,omitempty"`
	Leaving  store.ReleaseCause `json:"Leaving,omitempty"` // set while the call is being released
	Asserted bool               `json:"Asserted,omitempty"`
	User     string             `json:"User,omitempty"`
	Standing Standing           `json:"UserLogin,omitzero"`
	// Conferencing is as in Charge.
	Conferencing *billing.StayState `json:"Conferencing,omitempty"`
	// Extras are the open periods of extra services.
	Extras []billing.StayState `json:"Extras,omitempty"`
	// As in Party. The names differ, because the fields of all parts share one object.
	PartyName     string           `json:"PartyName,omitempty"`
	PartyCustomer store.CustomerID `json:"PartyCustomer,omitempty"`
	PartyOutside  string           `json:"PartyOutside,omitempty"`
	// Ringing is set instead of State until the call is answered.
	Ringing *signaling.PendingInvite `json:"Ringing,omitempty"`
	// ServiceAddress is set if the call uses one. It then fails over to the node that takes the address.
	ServiceAddress netip.Addr `json:"ServiceAddress,omitzero"`
	// NoGrace is Failover.NoGrace, for a call that rings.
	NoGrace bool `json:"NoGrace,omitempty"`
	// Forked is set if the checkpoint has only the Stay of a call to several phones.
	Forked bool `json:"Forked,omitempty"`
	// Migration is set if the call has come from another site, or may go to one.
	Migration Migration `json:"Migration,omitzero"`
	// Handover is set while the call's node hands it over. A node of 0.2.0 neither sets nor reads it.
	Handover ownership.Reason `json:"HandoverReason,omitempty"`
	// Serving is set if that node serves the call until the endpoint has accepted the next one.
	Serving bool `json:"ServedInHandover,omitempty"`

	// The clocks of two nodes differ, and either may be set. So durations count from the start of the saving process,
	// which the other nodes know by their own clocks.
	Run      int64         `json:"Run"`      // the incarnation of that process
	Uptime   time.Duration `json:"Uptime"`   // how long it had been running; 0 if unknown
	Answered time.Duration `json:"Answered"` // how long the call had been answered
	// Absent is how long the endpoint may have been gone. If it is not reached after a failover, that time is not charged.
	Absent time.Duration `json:"Absent,omitempty"`
	// Gaps are the call's outages. A stay that begins after a failover needs them, because its voice call is charged from the answer.
	Gaps []SavedGap `json:"Gaps,omitempty"`
}

// Standing is what entitles a party to stay in its call: a login that still holds, or an emergency.
type Standing struct {
	Login
	Emergency *store.Emergency `json:"Emergency,omitempty"`
}

// Checkpoint is the replicated state of a call: one JSON object with the fields of the Snapshot and of every part.
type Checkpoint struct {
	Snapshot
	text []byte
}

// Decode reads a part's state, as returned by Part.Save, into v.
func (cp *Checkpoint) Decode(v any) error { return json.Unmarshal(cp.text, v) }

// JSON returns the checkpoint without compression.
func (cp *Checkpoint) JSON() json.RawMessage { return cp.text }

func (cp *Checkpoint) sipCallID() string {
	if cp.Ringing != nil {
		return cp.Ringing.CallID
	}
	return cp.Dialog.CallID
}

// ReadCheckpoint parses a checkpoint, which may be compressed.
func ReadCheckpoint(data []byte) (*Checkpoint, error) {
	if r, notCompressed := gzip.NewReader(bytes.NewReader(data)); notCompressed == nil {
		var text json.RawMessage
		if err := json.NewDecoder(r).Decode(&text); err != nil {
			return nil, err
		}
		data = text
	}
	cp := &Checkpoint{text: data}
	return cp, cp.Decode(&cp.Snapshot)
}

// EncodeCheckpoint merges a snapshot and the states of parts into one JSON object. It skips nil states.
func EncodeCheckpoint(s Snapshot, states ...any) ([]byte, error) {
	text, err := json.Marshal(s)
	if err != nil {
		return nil, err
	}
	for _, state := range states {
		fields, err := json.Marshal(state)
		switch {
		case err != nil:
			return nil, err
		case string(fields) == "null" || string(fields) == "{}":
		case fields[0] != '{':
			return nil, fmt.Errorf("the state %T is no JSON object; wrap it in a struct", state)
		default:
			text[len(text)-1] = ','
			text = append(text, fields[1:]...)
		}
	}
	return text, nil
}

// checkpoint encodes the call. If the result is too large it is compressed or, failing that, compacted.
func (c *Call) checkpoint(s Snapshot) ([]byte, error) {
	var states []any
	for p := range c.handlers {
		states = append(states, p.Save())
	}
	text, err := EncodeCheckpoint(s, states...)
	if err != nil || len(text) <= maxCheckpoint {
		return text, err
	}
	if s.Answering != nil { // without it, a caller who has missed the 200 gives up by its own timeout
		s.Answering = nil
		return c.checkpoint(s)
	}
	if compressed, err := compress(text); err != nil || len(compressed) <= maxCheckpoint {
		return compressed, err
	}
	for i, p := range slices.Collect(c.handlers) {
		if compactor, can := p.(Compactor); can {
			states[i] = compactor.SaveCompact()
		}
	}
	return EncodeCheckpoint(s, states...)
}

func compress(text []byte) ([]byte, error) {
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, err := w.Write(text)
	err = errors.Join(err, w.Close())
	return compressed.Bytes(), err
}

func (c *Call) snapshot(st leg.State) Snapshot {
	n, now := c.Node, c.Now()
	s := Snapshot{
		State: st, Call: c.Row, Steps: c.trace.seq, Target: c.Target,
		Hops: c.Party.Hops, Asserted: c.Party.Asserted, User: c.Party.User,
		PartyName: c.Party.Name, PartyCustomer: c.Party.Customer, PartyOutside: c.Party.Outside,
		Standing: Standing{c.Party.Login, c.Party.Emergency.WithoutLocation()},
		Run:      n.Incarnation, Answered: now.Sub(c.answeredAt), ServiceAddress: c.Leg.ServiceAddress(), Gaps: c.Charge.saveGaps(now),
	}
	if c.Outgoing() { // the dialog has it. With it, a node of 0.2.0 would show the callee's address to the customer as its caller's.
		s.Call.SIPCallID = ""
	}
	if n.Replication.Began != nil {
		began, _ := n.Replication.Began(n.Place, n.Incarnation)
		s.Uptime = now.Sub(began)
	}
	if c.Charge.Stay != nil {
		s.Stay = new(c.Charge.Stay.State(now))
	}
	if c.Charge.Conferencing != nil {
		s.Conferencing = new(c.Charge.Conferencing.State(now))
	}
	for _, e := range c.Charge.extras {
		s.Extras = append(s.Extras, e.Stay.State(now))
	}
	if c.state == releasing {
		s.Leaving = c.Row.Cause
	}
	return s
}

// savedAt returns when a snapshot was taken, by this node's clock, or the zero time if that is unknown.
func (r Replication) savedAt(s *Snapshot) time.Time {
	if r.Began == nil || s.Uptime == 0 {
		return time.Time{}
	}
	began, known := r.Began(s.Call.Node, s.Run)
	if !known {
		return time.Time{}
	}
	return began.Add(s.Uptime)
}

// signs returns the signs of life of a snapshot's node.
func (r Replication) signs(s *Snapshot) ending.Signs {
	signs := ending.Signs{Recorded: s.Call.AnsweredAt.Add(s.Answered)}
	if s.Migration.IsPending() {
		signs.Heard = s.Migration.LastAlive
	} else if signs.Checkpoint = r.savedAt(s); !signs.Checkpoint.IsZero() {
		signs.Heard = r.Run(s.Call.Node, s.Run).Heard
	}
	if signs.Heard.IsZero() { // that node failed before this one started
		signs.Heartbeat = r.Heartbeat(s.Call.Node, s.Run)
	}
	return signs
}

// Restore recreates a call of another node. Restore its parts and its application, and then call Failover.Resume.
func (n *Node) Restore(cp *Checkpoint) *Call {
	row := cp.Call
	row.SIPCallID = cmp.Or(row.SIPCallID, cp.sipCallID())
	c := n.Continue(row, cp.Steps)
	c.Target, c.Party = cp.Target, Party{
		Hops: cp.Hops, Asserted: cp.Asserted, User: cp.User, Name: cp.PartyName, Customer: cp.PartyCustomer, Outside: cp.PartyOutside,
		Login: cp.Standing.Login, Emergency: cp.Standing.Emergency,
	}
	signs := n.Replication.signs(&cp.Snapshot)
	c.answeredAt, c.Failover.lastAlive = cp.Call.AnsweredAt, Earliest(signs.Last(), n.Clock.Now())
	if saved := n.Replication.savedAt(&cp.Snapshot); !saved.IsZero() {
		c.answeredAt = saved.Add(-cp.Answered)
	}
	c.Failover.site.migration = &Migration{From: cp.Migration.From, Term: cp.Migration.Term, Earlier: cp.Migration.Earlier}
	if cp.Migration.IsPending() {
		n.Outcomes.expectForeign(cp.Call.Node, cp.Run)
	}
	c.Charge.orphan(&cp.Snapshot, signs)
	c.Charge.restoreGaps(&cp.Snapshot)
	if cp.Absent > 0 {
		c.Failover.lastAlive = Earliest(c.Failover.lastAlive, c.answeredAt.Add(max(cp.Answered-cp.Absent, 0)))
	}
	return c
}

// Continue returns a call that continues the record and the trace of another node's call.
func (n *Node) Continue(row store.Call, steps int64) *Call {
	row.Node = n.Place
	c := n.NewCall(row)
	c.trace.seq = steps
	return c
}

// Steps returns the length of the trace so far, for Continue.
func (c *Call) Steps() int64 { return c.trace.seq }
