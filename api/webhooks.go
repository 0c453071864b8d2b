package api

import (
	"context"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/api/webhook"
	"github.com/conclave-voice/conclave/store"
)

type webhookResource struct {
	store interface {
		lookups
		Webhooks
	}
	reach webhook.Reach
	now   func() time.Time
}

func registerWebhooks(s *server) {
	h := webhookResource{store: s.Store, reach: s.Webhooks, now: s.now}
	missing := []int{http.StatusNotFound}
	register(s, endpoint{method: http.MethodGet, path: "/webhooks", id: "list-webhooks", tag: "Webhooks",
		summary: "List webhooks", access: auth.Reader}, withScope(h.listWebhooks))
	register(s, endpoint{method: http.MethodPost, path: "/webhooks", id: "add-webhook", tag: "Webhooks",
		summary: "Add a webhook", doc: "Only this response contains its secret. Requests are signed according to Standard Webhooks.",
		access: auth.Manager, status: http.StatusCreated}, h.addWebhook)
	register(s, endpoint{method: http.MethodDelete, path: "/webhooks/{webhook}", id: "remove-webhook", tag: "Webhooks",
		summary: "Remove a webhook and its pending events", access: auth.Manager, errors: missing}, h.removeWebhook)
	register(s, endpoint{method: http.MethodPost, path: "/webhooks/{webhook}/secrets", id: "rotate-webhook-secret", tag: "Webhooks",
		summary: "Rotate a webhook's secret",
		doc:     "Only this response contains the new secret. During the overlap, requests are signed with both secrets.",
		access:  auth.Manager, status: http.StatusCreated, errors: append(missing, http.StatusConflict)}, h.rotateSecret)
	register(s, endpoint{method: http.MethodPost, path: "/webhooks/{webhook}/tests", id: "test-webhook", tag: "Webhooks",
		summary: "Send a test event", doc: "It is sent within seconds; the deliveries show the result.",
		access: auth.Manager, status: http.StatusAccepted, errors: append(missing, http.StatusConflict)}, h.testWebhook)
	register(s, endpoint{method: http.MethodGet, path: "/webhooks/{webhook}/deliveries", id: "list-deliveries", tag: "Webhooks",
		summary: "List a webhook's pending deliveries and those of the last 30 days", access: auth.Reader, errors: missing}, h.listDeliveries)
}

// OfWebhook is a webhook in a path.
type OfWebhook struct {
	Webhook string `path:"webhook" maxLength:"64"`
}

func (w OfWebhook) id() store.WebhookID { return store.WebhookID(w.Webhook) }

// webhookView shows a webhook without its address, which may have a secret in it, to who may not change it.
func webhookView(c auth.Caller) func(store.Webhook) v1.Webhook {
	return func(w store.Webhook) v1.Webhook {
		view := wholeWebhook(w)
		if !auth.Manager.Allows(c.Role) {
			view.URL = ""
		}
		return view
	}
}

func wholeWebhook(w store.Webhook) v1.Webhook {
	v := v1.Webhook{ID: string(w.ID), CustomerID: string(w.CustomerID), URL: w.URL, Events: []string{}, CreatedAt: w.CreatedAt}
	for _, t := range w.Events {
		v.Events = append(v.Events, string(t))
	}
	for _, old := range w.Old {
		if old.Until.After(v.OldUntil) {
			v.OldUntil = old.Until
		}
	}
	return v
}

func deliveryView(e store.Event) v1.Delivery {
	v := v1.Delivery{ID: string(e.ID), Type: string(e.Type), At: e.At, State: "waiting", Attempts: e.Attempts, Next: e.DueAt,
		EndedAt: e.EndedAt, Error: e.Error}
	switch {
	case e.EndedAt.IsZero():
	case e.Error == "":
		v.State = "delivered"
	default:
		v.State = "given-up"
	}
	return v
}

func (h webhookResource) listWebhooks(ctx context.Context, scope store.Scope, in *struct {
	Tenant
	SearchPaging
}) (*reply[v1.Page[v1.Webhook]], error) {
	if in.Search != "" && !auth.Manager.Allows(auth.CallerOf(ctx).Role) {
		return nil, problem.New(http.StatusForbidden, "search: read-only users cannot see the addresses of webhooks, or search them")
	}
	rows, err := h.store.ListWebhooks(ctx, scope, in.page())
	if err != nil {
		return nil, err
	}
	out := pageOf(in.page(), rows, func(w store.Webhook) string { return string(w.ID) }, webhookView(auth.CallerOf(ctx)))
	return out, named(ctx, h.store, out.Body.Items, func(w *v1.Webhook) []label { return []label{{w.CustomerID, &w.CustomerName}} })
}

func (h webhookResource) addWebhook(ctx context.Context, in *struct{ Body v1.NewWebhook }) (*reply[v1.WebhookSecret], error) {
	b, scope := in.Body, auth.CallerOf(ctx).Scope
	switch own := scope.Customer(); {
	case b.CustomerID == "" && own == "":
		return nil, problem.New(http.StatusUnprocessableEntity, "customerId: give the customer whose events the webhook receives")
	case b.CustomerID == "":
		b.CustomerID = string(own)
	case !scope.Covers(store.CustomerID(b.CustomerID), ""):
		return nil, problem.Reference(store.ErrNotFound, "customer "+b.CustomerID)
	}
	if err := h.reach.CheckURL(b.URL); err != nil {
		return nil, err
	}
	w := store.Webhook{ID: store.NewWebhookID(), CustomerID: store.CustomerID(b.CustomerID), URL: b.URL, Secret: webhook.NewSecret(),
		CreatedAt: h.now()}
	for _, t := range b.Events {
		w.Events = append(w.Events, store.EventType(t))
	}
	if err := h.store.CreateWebhook(ctx, w); err != nil {
		return nil, problem.Reference(err, "customer "+b.CustomerID)
	}
	return &reply[v1.WebhookSecret]{v1.WebhookSecret{Webhook: wholeWebhook(w), Secret: w.Secret}}, nil
}

// overlap is how long an old secret is valid, if nothing is said.
const overlap = 24 * time.Hour

func (h webhookResource) rotateSecret(ctx context.Context, in *struct {
	OfWebhook
	Body v1.NewSecret
}) (*reply[v1.WebhookSecret], error) {
	now := h.now()
	until := now.Add(overlap)
	if in.Body.Overlap != nil {
		until = now.Add(time.Duration(*in.Body.Overlap) * time.Second)
	}
	w, err := h.store.RotateSecret(ctx, auth.CallerOf(ctx).Scope, in.id(), webhook.NewSecret(), now, until)
	if err != nil {
		return nil, err
	}
	return &reply[v1.WebhookSecret]{v1.WebhookSecret{Webhook: wholeWebhook(w), Secret: w.Secret}}, nil
}

func (h webhookResource) removeWebhook(ctx context.Context, in *OfWebhook) (*empty, error) {
	return &empty{}, h.store.DeleteWebhook(ctx, auth.CallerOf(ctx).Scope, in.id())
}

func (h webhookResource) testWebhook(ctx context.Context, in *OfWebhook) (*reply[v1.Delivery], error) {
	e, err := h.store.TestWebhook(ctx, auth.CallerOf(ctx).Scope, in.id(), h.now())
	if err != nil {
		return nil, err
	}
	return &reply[v1.Delivery]{deliveryView(e)}, nil
}

func (h webhookResource) listDeliveries(ctx context.Context, in *struct {
	OfWebhook
	Recent
	Paging
}) (*reply[v1.Page[v1.Delivery]], error) {
	page := in.page()
	page.Newest = in.Newest
	rows, err := h.store.ListEvents(ctx, auth.CallerOf(ctx).Scope, in.id(), page)
	if err != nil {
		return nil, err
	}
	return pageOf(in.page(), rows, func(e store.Event) string { return string(e.ID) }, func(e store.Event) v1.Delivery {
		v := deliveryView(e)
		if !auth.Manager.Allows(auth.CallerOf(ctx).Role) {
			v.Error = "" // it names the receiver's host
		}
		return v
	}), nil
}
