package rights

import "errors"

// Refusal is the only kind of error that Decide returns. Its text is for the actor.
type Refusal string

func (r Refusal) Error() string { return string(r) }

// Is makes every refusal match ErrRefused.
func (Refusal) Is(target error) bool { return target == ErrRefused }

// ErrRefused matches every Refusal.
var ErrRefused = errors.New("the actor lacks the right")

// Refusals of a target.
const (
	ErrCallsOut      Refusal = "the SIP user may not call outside numbers; allow it with conclave users edit --calls-out"
	ErrOwnerCallsOut Refusal = "the SIP user of the room's owner may not call outside numbers; allow it with conclave users edit --calls-out"
	ErrNoPhone       Refusal = "you have no phone; ask your administrator to link a SIP user to you"
	ErrReferNumbers  Refusal = "the application may not refer calls to telephone numbers; " +
		"use dial, or have an operator allow it with conclave applications edit --refer-numbers"
	ErrOwnedRoom Refusal = "the room belongs to a person; dial its access number, and enter a code"
	// ErrOthersRoom must look to the actor as if the room did not exist.
	ErrOthersRoom Refusal = "the room belongs to another account"
)

// AskForCallsOut is the text of ErrCallsOut for the user itself, who cannot run that command.
const AskForCallsOut = "you may not call outside numbers; ask your administrator"

// Refusals of an action on a call.
const (
	ErrOthersCall   Refusal = "another account's application controls this call; its payer may only end it"
	ErrOthersPhone  Refusal = "the phone belongs to a SIP user of another account"
	ErrNotOwnPhone  Refusal = "you can do that only for your own phone; name that phone, or its call"
	ErrOthersCost   Refusal = "another account would pay; make a new call from your own phone, with its account"
	ErrPrivate      Refusal = "the call leads into a conference to which you have not been admitted"
	ErrNoTransferor Refusal = "only the customer's SIP users, with their current password, and the account's own phones may transfer"
)

// Refusals to record a phone call.
const (
	ErrRecordingNotAllowed Refusal = "call recording is not allowed for this customer; ask the operator to allow it"
	ErrUserMayNotRecord    Refusal = "the SIP user may not record calls; ask your administrator"
	ErrNoUsersCall         Refusal = "no SIP user's phone has this call; name the call of the phone that is to record"
)

// Refusals that follow from the marks of a call, whoever asks.
const (
	ErrEmergencyCall  Refusal = "it is an emergency call, which only the operator can end"
	ErrIntercom       Refusal = "it is an intercom call, which nobody else may hear; make an ordinary call"
	ErrOpenMicrophone Refusal = "a colleague who was called by intercom cannot be transferred or parked"
)

// IsOfMarks reports whether an error is one of those refusals.
func IsOfMarks(err error) bool {
	return errors.Is(err, ErrEmergencyCall) || errors.Is(err, ErrIntercom) || errors.Is(err, ErrOpenMicrophone)
}
