package outbound

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/callflow/outbound/gate"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Ring makes one call of a fork of the node from. It does not wait.
func (d *Dialer) Ring(from store.Place, r Ringing) error {
	var a *attempt
	in := d.branchInvitation(from, r, func(report *Rung) { report.Redirects, report.Diverted = a.redirects, a.diverted })
	target := dialplan.Target{Kind: dialplan.SIPHost, Name: r.Room.Forward.Contact, URI: r.Room.Forward.Contact}
	if r.Phone != nil {
		target, in.forked.branch = dialplan.Target{Kind: dialplan.SIPUser, Name: r.Phone.User}, &Branch{from, r}
	} else if s := in.shown.IMS; s != nil {
		target = dialplan.Target{Kind: dialplan.SIPUser, Name: s.User}
	}
	a, err := d.newAttempt(gate.Delegated(target), in)
	if err == nil {
		a.call.Failover.NoGrace = (r.Answered || r.Transfer) && from == d.node.Place
		d.dialUntilUnring(a)
		d.unringIfLost(from, r.Call, r.tolerances()...)
	}
	return err
}

// branchInvitation returns the invitation of a call that reports to a fork of the node from. amend adds to each report.
func (d *Dialer) branchInvitation(from store.Place, r Ringing, amend func(*Rung)) Invitation {
	var hasStay, orphaned, unreached atomic.Bool
	report := func(progress Rung, waits func() bool) bool {
		amend(&progress)
		progress.Call, progress.HasStay = r.Call, hasStay.Load()
		if from == d.node.Place {
			return d.Rung(progress)
		}
		wanted, err := d.sendReport(from, r, progress, waits)
		if errors.Is(err, errOrphaned) {
			orphaned.Store(true)
			return true
		}
		if err != nil && !progress.Answered { // without it, the fork keeps its stay open until its ring time is over
			d.repeat(maxRepeats, func(ctx context.Context) error {
				_, err := d.config.Ringers.Rung(ctx, from, progress)
				return err
			})
		}
		unreached.Store(err != nil)
		return wanted && err == nil
	}
	refusal := func(waits func() bool) *signaling.Reason {
		switch {
		case report(Rung{Answered: true}, waits):
			return nil
		case unreached.Load():
			return new(signaling.NodeLost)
		}
		return new(answeredElsewhere)
	}
	in := Invitation{
		Room: r.Room, Role: r.Role, By: r.By, App: r.App, id: r.Call, root: r.Root, shown: identity.Presentation{Number: r.Caller},
		Parallel: r.Parallel, Waiting: d.waitingAt(from, r.Call, r.RingTime),
		forked:    forkedCall{phone: r.Phone, refusal: refusal},
		Joined:    func() { d.node.Tasks.Notify(func(context.Context) { report(Rung{}, nil) }) },
		OnOutcome: func(e store.Ending) { report(Rung{Cause: e.Cause, Status: e.Status, Q850: e.Q850}, nil) },
	}
	if r.Agent {
		in.Delivery = DeliverToAgent
	}
	if r.Shown != nil {
		in.shown = *r.Shown
	}
	if caller := r.Room.Forward.Caller; caller != nil { // for a redirect
		in.Caller = *caller
	}
	if r.Stay != nil {
		in.forked.takeStay = func(ctx context.Context, by store.Participant, at time.Time) *billing.Stay {
			if orphaned.Load() { // another node ends it, and the caller's record covers the call
				return nil
			}
			defer hasStay.Store(true)
			return d.node.Billing.AnsweredHere(ctx, *r.Stay, by, at)
		}
	}
	return in
}

// dialUntilUnring does not wait.
func (d *Dialer) dialUntilUnring(a *attempt) {
	id := a.call.Row.ID
	d.ringing.add(id, a.in)
	go func() {
		defer d.ringing.stop(id, signaling.Reason{})
		a.dial()
	}()
}

// unringIfLost cancels such a call if the node that waits for it is lost, or outlasts one of the tolerances.
func (d *Dialer) unringIfLost(node store.Place, id store.CallID, tolerances ...tolerance) {
	for _, waits := range tolerances {
		d.whenLost(node, waits, func() bool { return !d.ringing.has(id) }, func() { d.ringing.stop(id, signaling.NodeLost) })
	}
}
