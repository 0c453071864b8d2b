package api

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/conclave-voice/conclave/api/auth"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/api/webhook"
	"github.com/conclave-voice/conclave/store"
)

type pushGatewayResource struct {
	gateways store.PushGateways
}

func registerPushGateways(s *server) {
	h := pushGatewayResource{s.Phones.Push}
	register(s, endpoint{method: http.MethodGet, path: "/push-gateways", id: "list-push-gateways", tag: "Callers",
		summary: "List push gateways", access: auth.Operator}, h.list)
	register(s, endpoint{method: http.MethodPut, path: "/push-gateways/{gateway}", id: "put-push-gateway", tag: "Callers",
		summary: "Add or replace a push gateway", doc: "It wakes a sleeping mobile app (RFC 8599), from that app's next registration on.",
		access: auth.Operator, errors: []int{http.StatusConflict}}, h.put)
	register(s, endpoint{method: http.MethodDelete, path: "/push-gateways/{gateway}", id: "remove-push-gateway", tag: "Callers",
		summary: "Remove a push gateway", access: auth.Operator, errors: []int{http.StatusNotFound}}, h.remove)
}

func pushGatewayView(g store.PushGateway) v1.PushGateway {
	return v1.PushGateway{Name: string(g.ID), Provider: g.Provider, App: g.App, URL: g.URL}
}

func (h pushGatewayResource) list(ctx context.Context, _ *none) (*reply[v1.Page[v1.PushGateway]], error) {
	rows, err := h.gateways.List(ctx)
	if err != nil {
		return nil, err
	}
	return whole(rows, pushGatewayView), nil
}

func (h pushGatewayResource) put(ctx context.Context, in *struct {
	Gateway string `path:"gateway" maxLength:"64"`
	Body    v1.PutPushGateway
}) (*reply[v1.PushGateway], error) {
	stored, err := h.gateways.List(ctx)
	if err != nil {
		return nil, err
	}
	b := in.Body
	g := store.PushGateway{ID: store.PushGatewayID(in.Gateway), Provider: b.Provider, App: b.App, URL: b.URL, Secret: b.Secret}
	view := pushGatewayView(g)
	switch i := slices.IndexFunc(stored, func(old store.PushGateway) bool { return old.ID == g.ID }); {
	case g.Secret != "":
	case i >= 0:
		g.Secret = stored[i].Secret
	default:
		g.Secret = webhook.NewSecret()
		view.Secret = g.Secret
	}
	return &reply[v1.PushGateway]{view}, h.gateways.Put(ctx, g)
}

func (h pushGatewayResource) remove(ctx context.Context, in *struct {
	Gateway string `path:"gateway" maxLength:"64"`
}) (*empty, error) {
	return &empty{}, h.gateways.Delete(ctx, store.PushGatewayID(in.Gateway))
}

// pushAlarms raises one alarm for each gateway that fails.
func pushAlarms(sites []v1.SiteDetail) (list []v1.Alarm) {
	nodes, details := map[string]*affected{}, map[string]string{}
	for _, s := range sites {
		for _, n := range s.Members {
			if n.Carriers == nil {
				continue
			}
			for _, p := range n.Carriers.PushGateways {
				if nodes[p.Gateway] == nil {
					nodes[p.Gateway], details[p.Gateway] = &affected{}, p.Detail
				}
				nodes[p.Gateway].add(n, 1, p.Since)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(nodes)) {
		what := fmt.Sprintf("Push gateway %s fails for %s, so sleeping apps do not ring.", name, nodes[name].names())
		list = append(list, nodes[name].alarm(false, what, "Check its URL and secret. The error: "+details[name])...)
	}
	return list
}
