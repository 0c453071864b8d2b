package callcontrol

import (
	"context"
	"errors"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

func (h *liveCalls) registerDialOut(s *rest.Server) {
	h.registerDialPlan(s)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/rooms/{room}/calls", ID: "call-into-room", Tag: "Rooms",
		Summary: "Dial out from a room's conference",
		Doc: "Each callee hears an invitation, and presses 1 to join. The room's account pays. The response is sent when ringing starts; " +
			"the call traces show the results.",
		Access: auth.Manager, Asks: true, Status: http.StatusAccepted, Errors: []int{http.StatusNotFound}}, h.callIntoRoom)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/accounts/{account}/connections", ID: "connect-numbers", Tag: "Calls",
		Summary: "Connect two numbers (click to call)",
		Doc:     "Calls the first number and, once it answers, the second. When one leg ends, so does the other. The account pays for both.",
		Access:  auth.Manager, Asks: true, Status: http.StatusAccepted,
		Errors: []int{http.StatusPaymentRequired, http.StatusNotFound, http.StatusConflict}}, lookup.WithFound(h.findAccount, h.connectNumbers))
}

func (h *liveCalls) connectNumbers(ctx context.Context, account store.Account, in *struct {
	lookup.InAccount
	Body v1.NewConnection
}) (*rest.Reply[v1.Connecting], error) {
	id, err := h.inviter.Connect(ctx, outbound.Connection{
		Account: account, Actor: auth.CallerOf(ctx).Actor(), First: in.Body.From, Second: in.Body.To, By: rest.AuthorOf(ctx).String(),
	})
	return &rest.Reply[v1.Connecting]{Body: v1.Connecting{CallID: string(id)}}, asRefusal(err)
}

func (h *liveCalls) callIntoRoom(ctx context.Context, in *struct {
	lookup.InRoom
	Body v1.NewCalls
}) (*rest.Reply[v1.Page[v1.CalledNumber]], error) {
	room, err := h.replica.Room(ctx, auth.CallerOf(ctx).Scope, in.ID())
	if err != nil {
		return nil, err
	}
	var list []v1.CalledNumber
	for _, number := range in.Body.Numbers {
		called := v1.CalledNumber{Number: number}
		id, err := h.inviter.Invite(ctx,
			outbound.Invitation{Room: conference.Spec{Room: room}, Role: store.Role(in.Body.Role), To: dialplan.Number(number),
				Actor: auth.CallerOf(ctx).Actor(), By: rest.AuthorOf(ctx).String()})
		switch {
		case err == nil:
			called.CallID = string(id)
		case RefusesCall(err):
			called.Problem = err.Error()
		default:
			return nil, err
		}
		list = append(list, called)
	}
	return rest.Unpaged(list, func(c v1.CalledNumber) v1.CalledNumber { return c }), nil
}

// RefusesCall reports whether an error rejects the call to one number, rather than the whole request.
func RefusesCall(err error) bool {
	for _, refusal := range []error{dialplan.ErrEmergency, dialplan.ErrNoRoute, outbound.ErrNodeBusy, outbound.ErrClosed, rights.ErrRefused,
		billing.ErrNotCallable, billing.ErrTooExpensive, billing.ErrBlocked, billing.ErrOutage,
		store.ErrInsufficientFunds, store.ErrCallsAtOnce, store.ErrCallsADay, store.ErrAccountFull, store.ErrInvalid} {
		if errors.Is(err, refusal) {
			return true
		}
	}
	return false
}
