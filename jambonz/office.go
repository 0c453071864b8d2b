package jambonz

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/callrecord"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/callflow/transfer"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

const (
	// parkSlots are numbered from 1.
	parkSlots = 9
	// parkTimeout is how long the transfer to a slot may take.
	parkTimeout = 8 * time.Second
)

// officeCommand is a command that does what a SIP user could do at its phone, and so follows the rules of the office.
type officeCommand struct {
	app  *Application
	call *call.Call
	live callinfo.Call
	control.Command
}

// execute returns false if the command is left to the call's verbs.
func (k officeCommand) execute(ctx context.Context) (o control.Outcome, handled bool, err error) {
	rings := k.live.Direction == call.Outbound && k.live.Status == callinfo.Ringing
	switch handled = true; {
	case k.Verb == control.Answer && rings:
		err = outbound.AnswerPhone(ctx, k.call)
	case k.Verb == control.Deflect && rings:
		to := outbound.DeflectionTarget{Type: k.To.Type, Number: k.To.Number, Name: k.To.Name, SIPURI: k.To.SIPURI}
		want := outbound.Deflection{To: to, By: k.By + k.Text, Actor: k.Actor}
		err = outbound.Deflector{Dialer: k.app.config.Dialer}.DeflectPhone(ctx, k.call, want)
	case k.Verb == control.Deflect:
		handled, err = k.deflectCaller(ctx)
	case k.Verb == control.RecordPhone:
		if err = callrecord.Press(ctx, k.call, k.On); err != nil {
			err = notNow(err.Error())
		}
	case k.Verb == control.Park:
		o.Slot, err = k.park(ctx)
	case k.Verb == control.Refer:
		o.Status, err = k.refer(ctx)
	case k.Verb == control.Redirect && k.To.Type != "":
		handled, err = k.transferInside(ctx)
	default:
		handled = false
	}
	o.Call = k.live.Known
	if handled && err == nil && !rings && k.By != "" {
		k.call.Do(k.record)
	}
	return o, handled, err
}

// record enters the command in the trace, and its idempotency key in the checkpoint.
func (k officeCommand) record() {
	ctl := k.app.controllerOf(k.call)
	ctl.note("command", string(k.Verb)+" by "+k.By)
	if k.Key != "" {
		ctl.remember(k.Key)
	}
}

// checkPhone returns an error unless the command's sender may have the other party's phone pass the call on.
func (k officeCommand) checkPhone(ctx context.Context, peer callinfo.Call) error {
	return decide(rights.Request{Actor: k.Actor, Action: rights.PassOn, Call: k.app.factsOf(ctx, peer)})
}

// tellPeer sends a command to the other party's call.
func (k officeCommand) tellPeer(ctx context.Context, peer callinfo.Call, next control.Command) (control.Outcome, error) {
	next.Call, next.From, next.Room = peer.ID, k.live.ID, &conference.Spec{Room: store.Room{ID: k.live.Room}}
	next.Actor = k.Actor
	o, err := k.app.Board().Do(ctx, next)
	if errors.Is(err, callinfo.ErrNoCall) { // to the board it would mean that the command's own call is not at this node
		err = notNow("the other party has gone")
	}
	return o, err
}

// deflectCaller deflects the phone that rings for a caller. Without one, the command's dial verb connects the caller.
func (k officeCommand) deflectCaller(ctx context.Context) (handled bool, err error) {
	peer, err := k.app.peerOf(ctx, k.live)
	switch {
	case err != nil:
	case peer.User != "" && peer.Status == callinfo.Ringing && !peer.Pair && k.checkPhone(ctx, peer) == nil:
		_, err = k.tellPeer(ctx, peer, control.Command{Verb: control.Deflect, To: k.To, Text: k.By})
	case k.live.Status != callinfo.Ringing:
		err = notNow("the call has been answered; transfer it instead")
	default:
		return false, nil
	}
	return true, err
}

// transferInside lets a SIP user transfer its other party to a colleague or a group. So their mailbox applies, and the user is called
// back if nobody takes the call.
func (k officeCommand) transferInside(ctx context.Context) (handled bool, err error) {
	if !k.isPlainBridge() {
		return false, nil
	}
	storeCtx, cancel := k.app.node.StoreContext(ctx)
	defer cancel()
	target, err := k.app.config.Dialer.Resolve(storeCtx, dialplan.Request{
		Origin: dialplan.FromTransfer, To: destinationOf(k.To), Customer: k.live.Customer, Call: rights.Call{Account: k.live.Account},
	})
	if errors.Is(err, dialplan.ErrUnknown) {
		return true, err // the dial verb would find that out only after it has released the other party
	}
	if err != nil || target.Kind != dialplan.SIPUser && target.Kind != dialplan.Group {
		return false, nil
	}
	peer, err := k.app.peerOf(ctx, k.live)
	if err != nil || peer.User == "" || !peer.Pair || k.checkPhone(ctx, peer) != nil {
		return err != nil, err
	}
	_, err = k.tellPeer(ctx, peer, control.Command{Verb: control.Refer, Text: target.Name, On: true})
	if err == nil && k.live.Held { // the phone that is called next could not end the hold
		_, err = k.app.execute(ctx, k.call, control.Command{Verb: control.Hold, Actor: k.Actor, By: k.By})
	}
	return true, err
}

// isPlainBridge reports whether the call talks to one other, without a customer application.
func (k officeCommand) isPlainBridge() bool {
	return k.live.Pair && k.call.InTurn(func() error {
		if m := member.Of(k.call); !m.Joined() || !m.State().Connected || m.Policy().AppControlled {
			return errAlone
		}
		return nil
	}) == nil
}

// park has the other party transfer the call to a slot.
func (k officeCommand) park(ctx context.Context) (slot int, err error) {
	peer, err := k.app.peerOf(ctx, k.live)
	if err != nil {
		return 0, err
	}
	if !peer.Pair || !k.live.Pair || peer.User == "" {
		return 0, notNow("only a call that talks to a SIP user can be parked; name the call of that user's other party")
	}
	if err := k.checkPhone(ctx, peer); err != nil {
		return 0, err
	}
	storeCtx, cancel := k.app.node.StoreContext(ctx)
	defer cancel()
	code, _ := k.app.config.Directory.Settings(storeCtx, k.live.Customer).Code(store.FeaturePark)
	if code == "" {
		return 0, notNow("the office has turned the code of park off")
	}
	for slot := 1; slot <= parkSlots; slot++ {
		digit := strconv.Itoa(slot)
		occupied := len(k.app.node.Activity.Of(activity.Party{Customer: k.live.Customer, Name: activity.Slot(digit)})) > 0
		if occupied || k.Slot != 0 && k.Slot != slot {
			continue
		}
		switch o, err := k.tellPeer(ctx, peer, control.Command{Verb: control.Refer, Text: code + digit}); {
		case err != nil:
			return 0, err
		case o.Status == 200:
			return slot, nil
		}
	}
	if k.Slot != 0 {
		return 0, notNow(fmt.Sprintf("slot %d is occupied", k.Slot))
	}
	return 0, notNow("all park slots are occupied")
}

// refer returns the status of a transfer by this call: 200, or 486 for a busy target. Any other outcome is an error.
func (k officeCommand) refer(ctx context.Context) (status int, err error) {
	outcome := make(chan *transfer.Refusal, 1)
	var report func(*transfer.Refusal)
	if !k.On {
		report = func(r *transfer.Refusal) { outcome <- r }
	}
	err = k.call.InTurn(func() error {
		if r := k.app.config.Transfers.Request(k.call, k.Text, report); r != nil {
			return notNow(r.Reason)
		}
		if k.On {
			k.call.Release(store.CauseHangup)
		}
		return nil
	})
	if errors.Is(err, call.ErrEnded) {
		return 0, callinfo.ErrNoCall
	} else if err != nil || k.On {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, parkTimeout)
	defer cancel()
	select {
	case r := <-outcome:
		switch {
		case r == nil:
			return 200, nil
		case r.Status == 486:
			return r.Status, nil
		}
		return 0, notNow(fmt.Sprintf("the transfer has failed with %d: %s", r.Status, r.Reason))
	case <-ctx.Done():
		return 0, notNow("the transfer has had no outcome in time")
	}
}
