package outbound

import (
	"cmp"
	"context"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// Deflection sends a call that rings a user's phone elsewhere, as a redirect by that phone would. Its JSON is the format between
// nodes.
type Deflection struct {
	Call  store.CallID     `json:"Call"` // to the phone
	To    DeflectionTarget `json:"To"`
	By    string           `json:"By"` // for the trace
	Actor rights.Actor     `json:"Actor,omitzero"`
}

// DeflectionTarget has the field that its type names.
type DeflectionTarget struct {
	Type   string `json:"type"` // phone, user or sip
	Number string `json:"number,omitempty"`
	Name   string `json:"name,omitempty"`
	SIPURI string `json:"sipUri,omitempty"`
}

var errOffered = notNow("a queue or a park slot offers this call; transfer the caller's call instead")

// Deflector executes deflections. Any goroutine may use it.
type Deflector struct{ Dialer *Dialer }

// DeflectPhone deflects a call that this node makes to a phone.
func (x Deflector) DeflectPhone(ctx context.Context, c *call.Call, want Deflection) error {
	d := x.Dialer
	a, err := ringingPhone(c)
	if err != nil {
		return err
	}
	b := a.in.forked.branch
	want.Call = b.Ringing.Call
	if b.Fork == d.node.Place {
		return x.Deflect(ctx, want)
	}
	return d.config.Ringers.Deflect(ctx, b.Fork, want)
}

// Deflect stops a fork of this node, and has its caller sent elsewhere. After an error the phones ring on.
func (x Deflector) Deflect(ctx context.Context, want Deflection) error {
	d := x.Dialer
	d.forks.mu.Lock()
	f := d.forks.byCall[want.Call]
	d.forks.mu.Unlock()
	switch {
	case f == nil:
		return notNow(ErrAnswered)
	case f.claim != nil || f.in.Delivery != DeliverAsSet:
		return errOffered
	}
	ctx, cancel := d.node.StoreContext(ctx)
	defer cancel()
	user, _ := d.config.Directory.User(ctx, f.users[want.Call])
	next := f.in.redirectedBy(user, want.To.destination(), "")
	next.By = fmt.Sprintf("call %s, which %s has deflected", want.Call, want.By)
	next.Actor = want.Actor
	if want.Actor.IsEmployee() { // it asks in its own name, and a program in that of the phone
		next.User = ""
	}
	target, err := d.Check(ctx, next)
	if err = cmp.Or(err, next.checkPath(target)); err != nil {
		return CommandError(want.Actor, err)
	}
	if !d.forks.deflect(f, &next) {
		return notNow(ErrAnswered)
	}
	return nil
}

// destination reads a number as a phone dials it, so that it may also be a feature code.
func (to DeflectionTarget) destination() dialplan.Destination {
	switch to.Type {
	case "phone":
		return dialplan.Any(to.Number)
	case "user":
		return dialplan.User(to.Name)
	}
	return dialplan.URI(to.SIPURI)
}

// deflect refuses all later answers of a fork, and ends its wait. It returns false if the fork is decided already.
func (all *forks) deflect(f *fork, next *Invitation) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	if f.winner != "" {
		return false
	}
	f.winner, f.deflection = nobody, next
	f.deflected.Set()
	return true
}

// followDeflection makes the call that a deflection has asked for, and reports whether there was one. That call reports the outcome.
func (r forkResult) followDeflection(d *Dialer) bool {
	next := r.deflection
	if next == nil {
		return false
	}
	if pacing.IsClosed(next.Over) {
		next.notifyOutcome(store.Ending{Cause: store.CauseCancelled})
		return true
	}
	ctx, cancel := d.node.StoreContext(context.Background())
	defer cancel()
	if _, err := d.Invite(ctx, *next); err != nil {
		d.node.Logger.Warn("deflection refused", "by", next.By, "reason", err)
		next.notifyOutcome(refusalEnding(err))
	}
	return true
}
