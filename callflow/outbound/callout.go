package outbound

import (
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// CallOut makes a call that a conference asks for, and reports a failure to it. It does not wait.
func (d *Dialer) CallOut(want conference.CallOut) {
	if want.Transfer != nil {
		d.node.Tasks.Go("transfer", func() { d.callTarget(want) })
		return
	}
	d.node.Tasks.Go("call out", func() { d.callOut(want) })
}

// invitationOf returns the call that a conference asks for.
func (d *Dialer) invitationOf(want conference.CallOut) Invitation {
	in := Invitation{
		Room: want.Room, Origin: dialplan.FromRoom, To: dialplan.Number(want.Number), By: "the room",
		Inviter: want.Name, InviterNumber: d.InviterNumber(want.Caller), OnOutcome: want.Failed, Over: want.Over,
		Reason: CancelReason(want.Waiter, nil), passed: history{causer: want.User},
	}
	if conference.PolicyOf(want.Room).TwoParty {
		in.Waiting = Waiting{RingTime: d.node.RingTime, Progress: want.Progress, answered: want.Answered, placed: want.Placed}
		forward(&in, want.Caller)
		in.continueEmergency()
	} else {
		in.Actor.Role = rights.Moderator
		in.CausedBy(userOfParticipant(d.node, want.By))
	}
	if want.By != "" {
		in.By = "participant " + string(want.By)
	}
	if want.Say != nil {
		in.OnOutcome = func(e store.Ending) {
			if id, known := failurePrompts[e.Cause]; known {
				want.Say(id)
			}
		}
	}
	return in
}

func (d *Dialer) callOut(want conference.CallOut) {
	in := d.invitationOf(want)
	ctx, cancel := d.node.StoreContext(in.Caller.Emergency.Context())
	defer cancel()
	if _, err := d.Invite(ctx, in); err != nil {
		d.node.Logger.Info("dial-out refused", "room", want.Room.ID, "by", in.By, "reason", err)
		d.traceRefusal(want.Room, err)
		if want.Say != nil {
			want.Say(RefusalPrompt(err))
		}
		if want.Failed != nil {
			want.Failed(refusalEnding(err))
		}
	}
}

// forward makes an invitation the second call of a two-party room, whose first party has a name.
func forward(in *Invitation, name string) {
	f := in.Room.Forward
	in.Waiting.covered = true
	switch {
	case f.Caller != nil:
		in.Caller = *f.Caller
	case name == call.Anonymous:
		in.Caller.Withheld = f.Contact != ""
	default:
		in.Caller.Number = name
	}
	if len(in.Caller.Diversions) == 0 { // the first party has dialled the second itself
		in.User, in.Waiting.dialled = in.Caller.User, in.Caller.User != ""
	}
	if number := in.Room.Calls; in.Waiting.dialled && len(number) == 1 && len(number[0]) <= store.MaxExtension {
		in.To = dialplan.Any(number[0]) // an access number comes before an extension
	}
	if f.Contact != "" {
		in.Origin, in.To = dialplan.FromForwarding, dialplan.URI(f.Contact)
	}
}

// InviterNumber returns the Invitation.InviterNumber for a participant's name, or "" if that is no telephone number.
func (d *Dialer) InviterNumber(name string) string {
	if n := d.node.Country.Read(name); n.Known() {
		return n.Key()
	}
	return ""
}

// failurePrompts tell a moderator why a callee has not joined. A callee who joins and then hangs up is heard leaving instead.
var failurePrompts = map[store.ReleaseCause]prompt.ID{
	store.CauseBusy:     prompt.CalledBusy,
	store.CauseNoAnswer: prompt.CalledNoAnswer,
	store.CauseDeclined: prompt.CalledDeclined,
	store.CauseNoInput:  prompt.CalledDeclined,
	store.CauseNoNumber: prompt.CalledNoNumber,
	store.CauseError:    prompt.CalledFailed,
}
