package callcontrol

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/outbound"
)

func (h *liveCalls) registerDialPlan(s *rest.Server) {
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/dial-plan/{destination}", ID: "explain-destination",
		Tag:     "Calls to the outside",
		Summary: "Explain where a call would go",
		Doc: "Runs the dial plan and, with an account or a user, the checks that are known before dialling. " +
			"Funds and the limits of concurrent calls and daily spending are checked only when a call is made.",
		Access: auth.Operator, Asks: true, Errors: []int{http.StatusNotFound}}, h.explainDestination)
}

func (h *liveCalls) explainDestination(ctx context.Context, in *struct {
	Destination string `path:"destination" minLength:"1" maxLength:"256" example:"+4989123456"`
	Account     string `query:"account" maxLength:"200" doc:"The account that calls, by id or name"`
	User        string `query:"user" maxLength:"200" doc:"The SIP user that dials"`
}) (*rest.Reply[v1.Destination], error) {
	if in.Account != "" && in.User != "" {
		return nil, problem.New(http.StatusUnprocessableEntity, "give either account or user")
	}
	q := outbound.Query{Dialled: in.Destination, User: in.User}
	if in.Account != "" {
		account, err := h.findAccount(ctx, in.Account)
		if err != nil {
			return nil, err
		}
		q.Account = account.ID
	}
	target, err := h.inviter.Explain(ctx, q)
	v := v1.Destination{Kind: string(target.Kind), Target: target.CallerID(), CallerID: target.Presented, Carriers: []string{}}
	switch {
	case err == nil:
		v.Allowed, v.Explanation = true, target.String()
	case outbound.StatusOf(err) == http.StatusServiceUnavailable:
		return nil, err
	default:
		v.Explanation = err.Error()
	}
	for _, route := range target.Routes {
		v.Carriers = append(v.Carriers, route.Carrier.Name)
	}
	return &rest.Reply[v1.Destination]{Body: v}, nil
}
