package outbound

import (
	"errors"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound/gate"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// Refusals of invitations, besides those of the packages dialplan, rights and gate.
var (
	ErrNodeBusy = errors.New("this node cannot place the call now")
	ErrClosed   = roster.ErrClosed
	ErrSIPCalls = fmt.Errorf("%w: the account has %d calls to SIP users and addresses here, which is the limit", ErrNodeBusy, MaxSIPCalls)

	errNodeFull = fmt.Errorf("%w: it has reached its limit of calls", ErrNodeBusy)
)

// refusals has the SIP status of each refusal. The first match counts.
var refusals = []struct {
	status int
	errs   []error
}{
	{402, []error{store.ErrInsufficientFunds}},
	{403, []error{
		billing.ErrBlocked, billing.ErrNotCallable, billing.ErrTooExpensive, store.ErrCallsAtOnce, store.ErrCallsADay, store.ErrAccountFull,
		ErrClosed, dialplan.ErrEmergency, rights.ErrRefused, dialplan.ErrUntrusted, dialplan.ErrNumberAtCarrier,
	}},
	{404, []error{dialplan.ErrUnknown, dialplan.ErrNoRoute}},
	{483, []error{gate.ErrHops}},
	{484, []error{store.ErrInvalid}},
}

// StatusOf returns the SIP status for an error of Invite or Check. It is 503 for a failure of the node or the database.
func StatusOf(err error) int {
	for _, r := range refusals {
		if slices.ContainsFunc(r.errs, func(refusal error) bool { return errors.Is(err, refusal) }) {
			return r.status
		}
	}
	return 503
}

// CommandError returns the error of a command for one of Check or of rights.Decide, or nil. It keeps its meaning in an RPC.
func CommandError(by rights.Actor, err error) error {
	switch {
	case err == nil, errors.Is(err, store.ErrInvalid), errors.Is(err, store.ErrInsufficientFunds):
		return err
	case by.IsEmployee() && errors.Is(err, rights.ErrCallsOut):
		return conference.Forbidden(rights.AskForCallsOut)
	case by.IsEmployee() && errors.Is(err, rights.ErrRefused) && !rights.IsOfMarks(err):
		return conference.Forbidden(err.Error())
	}
	return notNow(err)
}

// RefusalPrompt returns the announcement for an error of Invite or Check.
func RefusalPrompt(err error) prompt.ID {
	switch {
	case errors.Is(err, dialplan.ErrEmergency):
		return prompt.NoEmergency
	case StatusOf(err) == 503:
		return prompt.CalledFailed
	}
	return prompt.NotCallable
}

// RefusalWarning returns a sentence for the screen of a SIP user whose own call is refused, or "". The softphone translates it.
func RefusalWarning(err error) string {
	switch {
	case errors.Is(err, rights.ErrCallsOut):
		return "You may not call outside numbers. Your manager can allow it. In an emergency, use another phone."
	case errors.Is(err, billing.ErrNotCallable), errors.Is(err, billing.ErrTooExpensive):
		return "Your account may not call this destination. Your provider can allow it. In an emergency, use another phone."
	case errors.Is(err, billing.ErrBlocked):
		return "Your account is blocked. Ask your provider. In an emergency, use another phone."
	}
	return ""
}

// refusalEnding returns the outcome of a call for an error of Invite or Check.
func refusalEnding(err error) store.Ending {
	e := store.Ending{Cause: store.CauseRefused, Status: StatusOf(err)}
	if errors.Is(err, billing.ErrOutage) {
		e.Cause = store.CauseOutage
	} else if e.Status == 503 {
		e.Cause = store.CauseError
	}
	return e
}
