package applications

import (
	"context"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/api/webhook"
	"github.com/conclave-voice/conclave/store"
)

type webhookResource struct {
	store interface {
		lookup.Store
		backend.Webhooks
	}
	reach webhook.Reach
	now   func() time.Time
}

func registerWebhooks(s *rest.Server) {
	h := webhookResource{store: s.Store, reach: s.Webhooks, now: s.Now}
	missing := []int{http.StatusNotFound}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/webhooks", ID: "list-webhooks", Tag: "Webhooks",
		Summary: "List webhooks", Access: auth.Reader}, rest.WithScope(h.listWebhooks))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/webhooks", ID: "add-webhook", Tag: "Webhooks",
		Summary: "Add a webhook", Doc: "Only this response contains its secret. Requests are signed according to Standard Webhooks.",
		Access: auth.Manager, Status: http.StatusCreated}, h.addWebhook)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/webhooks/{webhook}", ID: "remove-webhook", Tag: "Webhooks",
		Summary: "Remove a webhook and its pending events", Access: auth.Manager, Errors: missing}, h.removeWebhook)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/webhooks/{webhook}/secrets", ID: "rotate-webhook-secret", Tag: "Webhooks",
		Summary: "Rotate a webhook's secret",
		Doc:     "Only this response contains the new secret. During the overlap, requests are signed with both secrets.",
		Access:  auth.Manager, Status: http.StatusCreated, Errors: append(missing, http.StatusConflict)}, h.rotateSecret)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/webhooks/{webhook}/tests", ID: "test-webhook", Tag: "Webhooks",
		Summary: "Send a test event", Doc: "It is sent within seconds; the deliveries show the result.",
		Access: auth.Manager, Status: http.StatusAccepted, Errors: append(missing, http.StatusConflict)}, h.testWebhook)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/webhooks/{webhook}/deliveries", ID: "list-deliveries", Tag: "Webhooks",
		Summary: "List a webhook's pending deliveries and those of the last 30 days", Access: auth.Reader, Errors: missing}, h.listDeliveries)
}

// OfWebhook is a webhook in a path.
type OfWebhook struct {
	Webhook string `path:"webhook" maxLength:"64"`
}

func (w OfWebhook) ID() store.WebhookID { return store.WebhookID(w.Webhook) }

// webhookView shows a webhook without its address, which may have a secret in it, to who may not change it.
func webhookView(c auth.Caller) func(store.Webhook) v1.Webhook {
	return func(w store.Webhook) v1.Webhook {
		view := FullWebhookView(w)
		if !auth.Manager.Allows(c.Role) {
			view.URL = ""
		}
		return view
	}
}

// FullWebhookView includes the whole URL, which may contain a secret.
func FullWebhookView(w store.Webhook) v1.Webhook {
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
	rest.Tenant
	rest.SearchPaging
}) (*rest.Reply[v1.Page[v1.Webhook]], error) {
	if in.Search != "" && !auth.Manager.Allows(auth.CallerOf(ctx).Role) {
		return nil, problem.New(http.StatusForbidden, "search: read-only users cannot see the addresses of webhooks, or search them")
	}
	rows, err := h.store.ListWebhooks(ctx, scope, in.Page())
	if err != nil {
		return nil, err
	}
	out := rest.PageOf(in.Page(), rows, func(w store.Webhook) string { return string(w.ID) }, webhookView(auth.CallerOf(ctx)))
	return out, lookup.FillLabels(ctx, h.store, out.Body.Items,
		func(w *v1.Webhook) []lookup.Label { return []lookup.Label{{ID: w.CustomerID, Name: &w.CustomerName}} })
}

func (h webhookResource) addWebhook(ctx context.Context, in *struct{ Body v1.NewWebhook }) (*rest.Reply[v1.WebhookSecret], error) {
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
	return &rest.Reply[v1.WebhookSecret]{Body: v1.WebhookSecret{Webhook: FullWebhookView(w), Secret: w.Secret}}, nil
}

// overlap is how long an old secret is valid, if nothing is said.
const overlap = 24 * time.Hour

func (h webhookResource) rotateSecret(ctx context.Context, in *struct {
	OfWebhook
	Body v1.NewSecret
}) (*rest.Reply[v1.WebhookSecret], error) {
	now := h.now()
	until := now.Add(overlap)
	if in.Body.Overlap != nil {
		until = now.Add(time.Duration(*in.Body.Overlap) * time.Second)
	}
	w, err := h.store.RotateSecret(ctx, auth.CallerOf(ctx).Scope, in.ID(), webhook.NewSecret(), now, until)
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.WebhookSecret]{Body: v1.WebhookSecret{Webhook: FullWebhookView(w), Secret: w.Secret}}, nil
}

func (h webhookResource) removeWebhook(ctx context.Context, in *OfWebhook) (*rest.Empty, error) {
	return &rest.Empty{}, h.store.DeleteWebhook(ctx, auth.CallerOf(ctx).Scope, in.ID())
}

func (h webhookResource) testWebhook(ctx context.Context, in *OfWebhook) (*rest.Reply[v1.Delivery], error) {
	e, err := h.store.TestWebhook(ctx, auth.CallerOf(ctx).Scope, in.ID(), h.now())
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Delivery]{Body: deliveryView(e)}, nil
}

func (h webhookResource) listDeliveries(ctx context.Context, in *struct {
	OfWebhook
	rest.Recent
	rest.Paging
}) (*rest.Reply[v1.Page[v1.Delivery]], error) {
	page := in.Page()
	page.Newest = in.Newest
	rows, err := h.store.ListEvents(ctx, auth.CallerOf(ctx).Scope, in.ID(), page)
	if err != nil {
		return nil, err
	}
	return rest.PageOf(in.Page(), rows, func(e store.Event) string { return string(e.ID) }, func(e store.Event) v1.Delivery {
		v := deliveryView(e)
		if !auth.Manager.Allows(auth.CallerOf(ctx).Role) {
			v.Error = "" // it names the receiver's host
		}
		return v
	}), nil
}
