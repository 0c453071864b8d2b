package transfer

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"math/rand/v2"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// Saved is a transferor's share of a checkpoint. Its JSON is the format between nodes.
type Saved struct {
	Transfer *Pending `json:"Transfer,omitempty"`
}

// Pending is a transfer that a focus runs.
type Pending struct {
	ID         uint32             `json:"ID"` // of the conference.Attempt
	Conference store.ConferenceID `json:"Conference"`
	EventID    string             `json:"EventID,omitempty"` // of the subscription
}

// transferor is the call.Part of a call whose endpoint has sent a REFER in a two-party call.
type transferor struct {
	call.NopPart
	service *Service
	call    *call.Call
	member  *member.Member

	sub      *subscription // of the latest transfer; nil after a failover, until it is needed
	deferred bool          // its REFER waits until the caller has joined
	pending  *Pending
	resumed  bool           // it has been brought along to another focus
	report   func(*Refusal) // takes the outcome in place of the endpoint; see Service.Request
	replaced bool           // the transfer has succeeded, and the call's verbs would go on
}

// transferorOf returns the call's transferor, and attaches one if it has none.
func (s *Service) transferorOf(c *call.Call) *transferor {
	t, found := call.Find[*transferor](c)
	if !found {
		t = &transferor{service: s, call: c, member: member.Of(c)}
		c.Attach(t)
	}
	return t
}

// Restore lets a call that fails over report the outcome of its transfer.
func (s *Service) Restore(c *call.Call, cp *call.Checkpoint) error {
	var saved Saved
	err := cp.Decode(&saved)
	if err == nil && saved.Transfer != nil {
		s.transferorOf(c).pending = saved.Transfer
	}
	return err
}

func (t *transferor) Save() any {
	if t.report != nil { // the next node would send the endpoint a NOTIFY
		return nil
	}
	return Saved{t.pending}
}

func (t *transferor) refer(sub *subscription) {
	if t.pending != nil || t.deferred {
		t.refuse(sub, busy)
		return
	}
	// A PBX may send its REFER right behind its answer.
	t.sub, t.deferred = sub, t.member.Arriving()
	if !t.deferred {
		t.begin()
	}
}

func (t *transferor) Ready() func() {
	switch {
	case t.deferred && !t.member.Arriving():
		t.deferred = false
		return t.begin
	case t.replaced:
		t.replaced = false
		return func() { t.call.Release(store.CauseLeft) }
	}
	return nil
}

func (t *transferor) begin() {
	if refusal := t.attempt(); refusal != nil {
		t.refuse(t.sub, refusal)
		return
	}
	t.call.Step("transfer", "begun", call.Readable(t.sub.to.URI))
	t.call.Failover.Save()
}

func (t *transferor) refuse(sub *subscription, r *Refusal) {
	t.call.Step("transfer", call.Refused, call.Readable(sub.to.URI)+": "+r.Reason)
	sub.notify(r.Status)
}

// attempt asks the focus to run the transfer.
func (t *transferor) attempt() *Refusal {
	s, m, to := t.service, t.member, t.sub.to
	ctx, cancel := s.node.StoreContext(context.Background())
	defer cancel()
	a, refusal := s.authorize(ctx, t.call)
	a.ID = 1 + rand.Uint32N(math.MaxUint32)
	switch {
	case refusal != nil:
		return refusal
	case to.Leaves:
		return &Refusal{403, "method=BYE is for the participants of a room"}
	case !m.Joined() || to.Replaces != nil && !m.State().Connected:
		return notConnected
	case to.Replaces != nil && to.Replaces.Is(t.call.Leg.Dialog()):
		return sameCall
	}
	other := Replaced{To: to.URI}
	if to.Replaces != nil {
		other = s.replaceAnywhere(Replacement{Call: *to.Replaces, Room: *m.Room(), Attempt: a, Peer: t.call.Leg.Dialog().State().Peer})
		if !other.found() && s.isAtHost(ctx, *m.Room(), &a, to) {
			other = Replaced{}
		}
		if other.Refusal != nil {
			return other.Refusal
		}
	}
	a.To, a.Into = other.To, other.Into
	if err := m.Transfer(conference.Transfer{Attempt: &a, Next: other.Next}); err != nil {
		return refusalOf(err)
	}
	t.pending = &Pending{ID: a.ID, Conference: cmp.Or(other.Conference, m.Conference()), EventID: to.EventID()}
	return nil
}

func (t *transferor) Handle(e call.Event) bool {
	switch e := e.(type) {
	case member.Changed:
		if f := e.State.Failure; t.pending != nil && f.ID == t.pending.ID {
			t.finish(statusOf(f.Ending), cmp.Or(f.Reason, string(f.Ending.Cause)))
		}
		if t.resumed {
			t.checkFocus()
		}
	case member.Joined:
		t.checkFocus()
	case member.Left:
		t.replaced = t.pending != nil && e.Cause == store.CauseLeft
		t.leave(e.Cause)
	case call.Releasing:
		t.leave(e.Cause)
		if t.sub != nil {
			t.sub.flush() // a phone that gets the BYE first takes the transfer for failed
		}
	}
	return false
}

// checkFocus ends a pending transfer that the bridge's new focus does not continue.
func (t *transferor) checkFocus() {
	if t.pending == nil || t.member.Conference() == t.pending.Conference {
		return
	}
	t.resumed = t.member.TransferResumes(t.pending.ID)
	if !t.resumed {
		t.finish(503, "the call has moved to another node")
	}
}

// leave ends a pending transfer because the transferor is out of the bridge.
func (t *transferor) leave(cause store.ReleaseCause) {
	switch {
	case t.pending == nil:
	case cause == store.CauseLeft:
		t.finish(200, "")
	default:
		t.finish(487, string(cause))
	}
}

// finish reports the outcome of the pending transfer.
func (t *transferor) finish(status int, reason string) {
	c := t.call
	t.reportStatus(status, reason)
	t.pending, t.resumed = nil, false
	if status == 200 {
		c.Step("transfer", call.OK, "")
		return
	}
	c.Step("transfer", call.Failed, fmt.Sprintf("%d: %s", status, reason))
	c.Failover.Save()
	c.Flush()
}

// statusOf returns the final status of a call that has not joined.
func statusOf(e store.Ending) int {
	if e.Status >= 400 {
		return e.Status
	}
	return cmp.Or(call.StatusOf(e.Cause), statuses[e.Cause], 503)
}

// statuses are for the causes that call.StatusOf does not know.
var statuses = map[store.ReleaseCause]int{
	store.CauseRefused: 403, store.CauseCancelled: 487, store.CauseHangup: 480,
}
