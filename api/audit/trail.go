package audit

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

type trailResource struct {
	store backend.Trail
}

// Register adds the package's operations.
func Register(s *rest.Server) {
	h := trailResource{store: s.Store}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/audit", ID: "list-audit", Tag: "Audit trail",
		Summary: "List changes and rejected requests",
		Doc: "A customer sees the entries about its own objects. " +
			"For access codes, passwords and other secrets, an entry says only that they changed.",
		Access: auth.Manager}, h.listTrail)
}

func (h trailResource) listTrail(ctx context.Context, in *struct {
	rest.Window
	rest.Tenant
	rest.Recent
	rest.Paging
	Who       string `query:"who" maxLength:"255" doc:"Only requests with this token: name or id"`
	Object    string `query:"object" maxLength:"255" doc:"Only requests about this room, account, node or other object: name or id"`
	Operation string `query:"operation" maxLength:"64" doc:"Only this operation, such as edit-room"`
}) (*rest.Reply[v1.Page[v1.TrailEntry]], error) {
	if err := in.Check(); err != nil {
		return nil, err
	}
	who := auth.CallerOf(ctx)
	scope, err := in.Scope(who)
	if err != nil {
		return nil, err
	}
	page := in.Page()
	page.Newest = in.Newest
	rows, err := h.store.ListTrail(ctx, scope,
		store.TrailFilter{Who: in.Who, Object: in.Object, Operation: in.Operation, From: in.From, To: in.To}, page)
	if err != nil {
		return nil, err
	}
	return rest.PageOf(page, rows, store.TrailEntry.Cursor, func(e store.TrailEntry) v1.TrailEntry { return rest.TrailView(e, who) }), nil
}
