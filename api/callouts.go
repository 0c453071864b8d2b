package api

import (
	"context"
	"errors"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// Inviter places outbound calls. outbound.Dialer implements it.
type Inviter interface {
	Invite(ctx context.Context, in outbound.Invitation) (store.CallID, error)
	Connect(ctx context.Context, want outbound.Connection) (store.CallID, error)
	Explain(ctx context.Context, q outbound.Query) (dialplan.Target, error)
}

func (h *liveCalls) registerDialOut(s *server) {
	h.registerDialPlan(s)
	register(s, endpoint{method: http.MethodPost, path: "/rooms/{room}/calls", id: "call-into-room", tag: "Rooms",
		summary: "Dial out from a room's conference",
		doc: "Each callee hears an invitation, and presses 1 to join. The room's account pays. The response is sent when ringing starts; " +
			"the call traces show the results.",
		access: auth.Manager, asks: true, status: http.StatusAccepted, errors: []int{http.StatusNotFound}}, h.callIntoRoom)
	register(s, endpoint{method: http.MethodPost, path: "/accounts/{account}/connections", id: "connect-numbers", tag: "Calls",
		summary: "Connect two numbers (click to call)",
		doc:     "Calls the first number and, once it answers, the second. When one leg ends, so does the other. The account pays for both.",
		access:  auth.Manager, asks: true, status: http.StatusAccepted,
		errors: []int{http.StatusPaymentRequired, http.StatusNotFound, http.StatusConflict}}, withFound(h.findAccount, h.connectNumbers))
}

func (h *liveCalls) connectNumbers(ctx context.Context, account store.Account, in *struct {
	Named
	Body v1.NewConnection
}) (*reply[v1.Connecting], error) {
	id, err := h.inviter.Connect(ctx, outbound.Connection{
		Account: account, Actor: auth.CallerOf(ctx).Actor(), First: in.Body.From, Second: in.Body.To, By: authorOf(ctx).String(),
	})
	return &reply[v1.Connecting]{v1.Connecting{CallID: string(id)}}, asRefusal(err)
}

func (h *liveCalls) callIntoRoom(ctx context.Context, in *struct {
	InRoom
	Body v1.NewCalls
}) (*reply[v1.Page[v1.CalledNumber]], error) {
	room, err := h.replica.Room(ctx, auth.CallerOf(ctx).Scope, in.id())
	if err != nil {
		return nil, err
	}
	var list []v1.CalledNumber
	for _, number := range in.Body.Numbers {
		called := v1.CalledNumber{Number: number}
		id, err := h.inviter.Invite(ctx,
			outbound.Invitation{Room: conference.Spec{Room: room}, Role: store.Role(in.Body.Role), To: dialplan.Number(number),
				Actor: auth.CallerOf(ctx).Actor(), By: authorOf(ctx).String()})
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
	return whole(list, func(c v1.CalledNumber) v1.CalledNumber { return c }), nil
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
