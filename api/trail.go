package api

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

type trailResource struct {
	store Trail
}

func registerTrail(s *server) {
	h := trailResource{store: s.Store}
	register(s, endpoint{method: http.MethodGet, path: "/audit", id: "list-audit", tag: "Audit trail",
		summary: "List changes and rejected requests",
		doc: "A customer sees the entries about its own objects. " +
			"For access codes, passwords and other secrets, an entry says only that they changed.",
		access: auth.Manager}, h.listTrail)
}

func (h trailResource) listTrail(ctx context.Context, in *struct {
	Window
	Tenant
	Recent
	Paging
	Who       string `query:"who" maxLength:"255" doc:"Only requests with this token: name or id"`
	Object    string `query:"object" maxLength:"255" doc:"Only requests about this room, account, node or other object: name or id"`
	Operation string `query:"operation" maxLength:"64" doc:"Only this operation, such as edit-room"`
}) (*reply[v1.Page[v1.TrailEntry]], error) {
	if err := in.check(); err != nil {
		return nil, err
	}
	who := auth.CallerOf(ctx)
	scope, err := in.scope(who)
	if err != nil {
		return nil, err
	}
	page := in.page()
	page.Newest = in.Newest
	rows, err := h.store.ListTrail(ctx, scope,
		store.TrailFilter{Who: in.Who, Object: in.Object, Operation: in.Operation, From: in.From, To: in.To}, page)
	if err != nil {
		return nil, err
	}
	return pageOf(page, rows, store.TrailEntry.Cursor, func(e store.TrailEntry) v1.TrailEntry { return trailView(e, who) }), nil
}

// trailView is an entry as somebody may see it.
func trailView(e store.TrailEntry, who auth.Caller) v1.TrailEntry {
	v := v1.TrailEntry{ID: string(e.ID), At: e.At, Who: e.By.Name, TokenID: string(e.By.TokenID), CustomerID: string(e.CustomerID),
		Address: e.By.Address, Node: placeView(e.Node), Operation: e.Operation, Kind: e.Object.Kind, ObjectID: e.Object.ID,
		ObjectName: e.Object.Name, Fields: []v1.FieldChange{}, Refused: e.Refused, Omitted: e.Omitted}
	if !who.Scope.Covers(e.By.CustomerID, "") {
		v.Address, v.TokenID = "", ""
	}
	for _, f := range e.Fields {
		v.Fields = append(v.Fields, v1.FieldChange(redacted(f)))
	}
	return v
}
