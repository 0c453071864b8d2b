package browser

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

var (
	errInvalidNumber = errors.New("this is not a phone number; enter it with its country code")
	errNotCallable   = errors.New("the room may not call this number")
	errCallFailed    = errors.New("the call has failed")
)

// outcomeCodes say why a callee has not joined.
var outcomeCodes = map[store.ReleaseCause]string{
	store.CauseBusy:     "busy",
	store.CauseNoAnswer: "no-answer",
	store.CauseDeclined: "declined",
	store.CauseNoInput:  "declined",
	store.CauseHangup:   "declined",
	store.CauseNoNumber: "no-number",
	store.CauseFunds:    "no-funds",
	store.CauseLimit:    "limit",
}

// dialOut calls somebody into the conference, as a moderator's key does. It does not wait.
func (p *page) dialOut(r request) error {
	m, dialer, node := member.Of(p.call), p.service.config.Dialer, p.call.Node
	switch {
	case !m.Joined():
		return errUnavailable
	case !selfOf(p.call, m).CanCall:
		return roster.ErrForbidden
	case r.Number == "":
		return errInvalidNumber
	}
	in := outbound.Invitation{
		Room: *m.Room(), Origin: dialplan.FromRoom, To: dialplan.Number(r.Number), By: "participant " + string(m.Participant()),
		Actor: rights.Actor{Role: rights.Moderator},
	}
	in.Report(func(e store.Ending) {
		outcome := result{Do: r.Do, Number: r.Number}
		if e.Cause != "" {
			outcome.Error, outcome.Text = cmp.Or(outcomeCodes[e.Cause], "failed"), "the callee has not joined: "+string(e.Cause)
		}
		p.results.add(outcome)
	})
	node.Tasks.Go("call out", func() {
		ctx, cancel := node.StoreContext(context.Background())
		defer cancel()
		if _, err := dialer.Invite(ctx, in); err != nil {
			node.Logger.Info("dial-out refused", "room", in.Room.ID, "by", in.By, "reason", err)
			p.results.add(resultOf(r, fmt.Errorf("%w: %w", classOf(err), err)))
		}
	})
	return nil
}

// classOf returns the general reason for a refusal of the dialer.
func classOf(err error) error {
	switch outbound.StatusOf(err) {
	case 484:
		return errInvalidNumber
	case 503:
		return errCallFailed
	}
	return errNotCallable
}
