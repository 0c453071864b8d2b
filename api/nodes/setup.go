package nodes

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/references"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/setup"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// checklist has the handlers of the first-run checklist.
type checklist struct {
	store   backend.Store
	cluster references.Cluster
	web     setup.Web
}

func registerSetup(s *rest.Server) {
	h := checklist{s.Store, references.ClusterOf(s), setup.Web{PortalURL: s.PortalURL, HTTPS: s.HTTPS, Proxied: s.Proxied, Demo: s.Open}}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/setup", ID: "get-setup", Tag: "Setup",
		Summary: "Show the first-run checklist", Access: auth.Operator,
		Doc: "Each step is computed from the database, and from the settings of the node that serves the request. " +
			"Open steps raise no alarm."},
		h.get)
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/setup", ID: "edit-setup", Tag: "Setup",
		Summary: "Skip an optional step of the checklist, or take that back", Access: auth.Operator}, h.edit)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/setup/warnings", ID: "list-warnings", Tag: "Setup",
		Summary: "List the settings that refer to something that does not exist", Access: auth.Operator,
		Doc: "It reads the whole configuration, and returns up to 1,000 warnings. Codecs and languages are those of this node."}, h.warnings)
}

func (h checklist) warnings(ctx context.Context, _ *rest.Empty) (*rest.Reply[v1.Page[v1.Warning]], error) {
	found, err := references.Dangling(ctx, h.store, h.cluster, store.Scope{})
	return rest.Unpaged(found, func(w v1.Warning) v1.Warning { return w }), err
}

func (h checklist) get(ctx context.Context, _ *rest.Empty) (*rest.Reply[v1.Setup], error) {
	have, err := h.store.Inventory(ctx)
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Setup]{Body: setup.Checklist(have, h.web)}, nil
}

func (h checklist) edit(ctx context.Context, in *struct{ Body v1.SetupEdit }) (*rest.Reply[v1.Setup], error) {
	if err := setup.CheckOptional(in.Body.Step); err != nil {
		return nil, err
	}
	if err := h.store.SkipSetupStep(ctx, in.Body.Step, in.Body.Skipped); err != nil {
		return nil, err
	}
	return h.get(ctx, nil)
}
