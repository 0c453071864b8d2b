package call

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// A caller gets its 200 only when the site has the checkpoint of the answered call, so that the call can fail over from its first moment.
// If the node fails between the two, the caller refuses the next node's re-INVITE, and that node rejects the INVITE.
// The site must have the answer of its callee too, because the next node ends a call whose checkpoint still rings.

const (
	// commitTimeout bounds the delay of a response, in real time. It is well below SIP's first retransmission.
	commitTimeout = 100 * time.Millisecond
	// lateACK is a wait for an ACK in which the node may have stalled, and lost the call.
	lateACK = 400 * time.Millisecond
)

func (f *Failover) hasLeader() bool { return f.custody() != nil && !f.isCutOff() }

// awaitCommit waits briefly until the site has the call's checkpoint. saved, unless nil, is set once that has been made.
// other, unless nil, then names one more call to wait for, or none. Any goroutine may call it.
func (f *Failover) awaitCommit(saved *Latch, other func() store.CallID) {
	if !f.hasLeader() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), commitTimeout)
	defer cancel()
	if saved != nil {
		select {
		case <-saved.Done():
		case <-ctx.Done():
		}
	}
	f.custody().Replicated(ctx, f.call.Row.ID)
	if other == nil {
		return
	}
	if id := other(); id != "" {
		f.custody().Replicated(ctx, id)
	}
}

// AwaitCommit waits briefly until the site has the last checkpoint of a call.
func (c *Call) AwaitCommit() { c.Failover.awaitCommit(nil, nil) }

// AnswerAfter makes the 200 of Call.Answer also wait for the checkpoint of a callee. callee runs on another goroutine, and returns ""
// unless that call is at this node.
func (c *Call) AnswerAfter(callee func() store.CallID) {
	if !c.Answered() {
		c.Failover.answering.callee = callee
	}
}

// Committed returns a channel that is closed when the site has the call's last checkpoint, or a response can wait for that no longer.
func (f *Failover) Committed() <-chan struct{} {
	done := make(chan struct{})
	f.call.Node.Tasks.Go("failover", func() {
		defer close(done)
		f.awaitCommit(nil, nil)
	})
	return done
}

// answering is a call from the decision to answer it until the ACK.
type answering struct {
	call   *Call
	saved  Latch                    // the answered call has a checkpoint, or will get none
	callee func() store.CallID      // see AnswerAfter; may be nil
	invite *signaling.PendingInvite // of a call in early media
	covers bool                     // the checkpoint from before the 200 stands for the one that is being saved
}

func (a *answering) isReplicated(f signaling.Flow) bool {
	return a.call.Failover.custody() != nil && !f.Internal()
}

// delayAnswer is for a call with early media. Its turn does not wait, so the changes that follow the answer share its Raft entry.
func (a *answering) delayAnswer(in *signaling.Invite) {
	if a.isReplicated(in.Flow()) {
		in.BeforeAnswer(func(*signaling.Dialog, signaling.PendingInvite) { a.call.Failover.awaitCommit(&a.saved, a.callee) })
	}
}

func (a *answering) noteInvite() {
	d := a.call.Leg.Dialog()
	if !a.isReplicated(d.Flow()) {
		return
	}
	if invite, pending := d.Pending(); pending {
		invite.Dialog, a.invite = nil, &invite
	}
}

// unacknowledged returns Snapshot.Answering.
func (a *answering) unacknowledged() *signaling.PendingInvite {
	if a.call.Leg.Dialog().Confirmed() {
		a.invite = nil
	}
	return a.invite
}

// answerAtOnce answers a call without early media, and waits for the ACK. It returns false if the call is over at this node.
func (a *answering) answerAtOnce(ctx context.Context, in *signaling.Invite, description []byte) bool {
	c, f, began := a.call, &a.call.Failover, time.Now()
	if a.isReplicated(in.Flow()) {
		in.BeforeAnswer(a.commit)
	}
	acknowledged := c.AnswerInvite(ctx, in, description)
	saved := f.ringing.checkpoint.isOwn()
	if saved && time.Since(began) > lateACK && a.isTaken() {
		c.Row.AnsweredAt = c.Now()
		f.Lose("another node took it over before its ACK")
		return false
	}
	if acknowledged {
		a.covers = saved && in.Offer() != nil && f.site.standby() == nil // otherwise there is a codec or a standby site to add
		c.MarkAnswered(c.Leg.Agreement(), nil)
		a.covers = false
	}
	return acknowledged
}

// commit replicates the call as MarkAnswered will leave it.
func (a *answering) commit(d *signaling.Dialog, invite signaling.PendingInvite) {
	c, f := a.call, &a.call.Failover
	s := c.snapshot(c.Leg.StateIn(d))
	s.Call.AnsweredAt, s.Call.SIPStatus, s.Answered, s.Answering = c.Now(), 200, 0, &invite
	s.Steps++
	data, err := c.checkpoint(s)
	if err != nil {
		return // Save logs it
	}
	f.ringing.checkpoint.set(c.Node, c.Row.ID, data)
	f.note(ownership.AnswerSaved{})
	f.awaitCommit(nil, nil)
}

// isTaken reports whether another node has continued or ended the call.
func (a *answering) isTaken() bool {
	f := &a.call.Failover
	return f.hasLeader() && f.askOwner() == ownership.OtherNode || f.Superseded.IsSet()
}

// mayBeUnanswered reports whether the old node was last seen before its 200 was due.
func (t *takeover) mayBeUnanswered() bool {
	return t.saved.Answering != nil && !t.saved.Migration.IsPending() && t.call.Failover.lastAlive.Sub(t.call.answeredAt) <= commitTimeout
}

func (t *takeover) rejectInvite() {
	c := t.call
	ctx, cancel := context.WithTimeout(context.Background(), terminateTimeout)
	defer cancel()
	if err := c.Node.Legs.Terminate(ctx, *t.saved.Answering); err != nil {
		c.Log().Warn("failover: rejecting the caller's INVITE failed", "of", t.saved.Call.Node.Node, "error", err)
	}
}
