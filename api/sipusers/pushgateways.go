package sipusers

import (
	"context"
	"net/http"
	"slices"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/api/webhook"
	"github.com/conclave-voice/conclave/store"
)

type pushGatewayResource struct {
	gateways store.PushGateways
}

func registerPushGateways(s *rest.Server) {
	h := pushGatewayResource{s.Phones.Push}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/push-gateways", ID: "list-push-gateways", Tag: "Callers",
		Summary: "List push gateways", Access: auth.Operator}, h.list)
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: "/push-gateways/{gateway}", ID: "put-push-gateway", Tag: "Callers",
		Summary: "Add or replace a push gateway", Doc: "It wakes a sleeping mobile app (RFC 8599), from that app's next registration on.",
		Access: auth.Operator, Errors: []int{http.StatusConflict}}, h.put)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/push-gateways/{gateway}", ID: "remove-push-gateway", Tag: "Callers",
		Summary: "Remove a push gateway", Access: auth.Operator, Errors: []int{http.StatusNotFound}}, h.remove)
}

func PushGatewayView(g store.PushGateway) v1.PushGateway {
	return v1.PushGateway{Name: string(g.ID), Provider: g.Provider, App: g.App, URL: g.URL}
}

func (h pushGatewayResource) list(ctx context.Context, _ *rest.None) (*rest.Reply[v1.Page[v1.PushGateway]], error) {
	rows, err := h.gateways.List(ctx)
	if err != nil {
		return nil, err
	}
	return rest.Unpaged(rows, PushGatewayView), nil
}

func (h pushGatewayResource) put(ctx context.Context, in *struct {
	Gateway string `path:"gateway" maxLength:"64"`
	Body    v1.PutPushGateway
}) (*rest.Reply[v1.PushGateway], error) {
	stored, err := h.gateways.List(ctx)
	if err != nil {
		return nil, err
	}
	b := in.Body
	g := store.PushGateway{ID: store.PushGatewayID(in.Gateway), Provider: b.Provider, App: b.App, URL: b.URL, Secret: b.Secret}
	view := PushGatewayView(g)
	switch i := slices.IndexFunc(stored, func(old store.PushGateway) bool { return old.ID == g.ID }); {
	case g.Secret != "":
	case i >= 0:
		g.Secret = stored[i].Secret
	default:
		g.Secret = webhook.NewSecret()
		view.Secret = g.Secret
	}
	return &rest.Reply[v1.PushGateway]{Body: view}, h.gateways.Put(ctx, g)
}

func (h pushGatewayResource) remove(ctx context.Context, in *struct {
	Gateway string `path:"gateway" maxLength:"64"`
}) (*rest.Empty, error) {
	return &rest.Empty{}, h.gateways.Delete(ctx, store.PushGatewayID(in.Gateway))
}
