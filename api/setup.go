package api

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/setup"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// checklist has the handlers of the first-run checklist.
type checklist struct {
	store store.Setup
	web   setup.Web
}

func registerSetup(s *server) {
	h := checklist{s.Store, setup.Web{PortalURL: s.PortalURL, HTTPS: s.HTTPS, Proxied: s.Proxied, Demo: s.Open}}
	register(s, endpoint{method: http.MethodGet, path: "/setup", id: "get-setup", tag: "Setup",
		summary: "Show the first-run checklist", access: auth.Operator,
		doc: "Each step is computed from the database, and from the settings of the node that serves the request. " +
			"Open steps raise no alarm."},
		h.get)
	register(s, endpoint{method: http.MethodPatch, path: "/setup", id: "edit-setup", tag: "Setup",
		summary: "Skip an optional step of the checklist, or take that back", access: auth.Operator}, h.edit)
}

func (h checklist) get(ctx context.Context, _ *empty) (*reply[v1.Setup], error) {
	have, err := h.store.Inventory(ctx)
	if err != nil {
		return nil, err
	}
	return &reply[v1.Setup]{setup.Checklist(have, h.web)}, nil
}

func (h checklist) edit(ctx context.Context, in *struct{ Body v1.SetupEdit }) (*reply[v1.Setup], error) {
	if err := setup.CheckOptional(in.Body.Step); err != nil {
		return nil, err
	}
	if err := h.store.SkipSetupStep(ctx, in.Body.Step, in.Body.Skipped); err != nil {
		return nil, err
	}
	return h.get(ctx, nil)
}
