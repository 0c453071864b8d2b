package api

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

type peopleResource struct {
	store interface {
		lookups
		store.People
	}
	auth *auth.Service
}

func registerPeople(s *server) {
	h := peopleResource{store: s.Store, auth: s.auth}
	register(s, endpoint{method: http.MethodGet, path: "/people", id: "list-people", tag: "People",
		summary: "List portal users", access: auth.Manager}, withScope(h.listPeople))
	register(s, endpoint{method: http.MethodPost, path: "/people", id: "add-person", tag: "People",
		summary: "Add a portal user", access: auth.Manager, status: http.StatusCreated, errors: []int{http.StatusConflict}}, h.addPerson)
	register(s, endpoint{method: http.MethodGet, path: "/people/{person}", id: "get-person", tag: "People",
		summary: "Show a portal user", access: auth.Manager, errors: []int{http.StatusNotFound}}, h.getPerson)
	register(s, endpoint{method: http.MethodPatch, path: "/people/{person}", id: "edit-person", tag: "People",
		summary: "Change a portal user's name, e-mail address, role or credentials", access: auth.Manager,
		errors: []int{http.StatusNotFound, http.StatusConflict}}, h.editPerson)
	register(s, endpoint{method: http.MethodPost, path: "/people/{person}/invitation", id: "invite-person", tag: "People",
		summary: "Create a link for choosing a password, and optionally e-mail it",
		doc:     "The link replaces any earlier one, and can be used once.",
		access:  auth.Manager, errors: []int{http.StatusNotFound, http.StatusConflict, http.StatusTooManyRequests}}, h.invitePerson)
	register(s, endpoint{method: http.MethodDelete, path: "/people/{person}", id: "remove-person", tag: "People",
		summary: "Remove a portal user", doc: "The user's sessions end at once.", access: auth.Manager, errors: []int{http.StatusNotFound}},
		h.removePerson)
}

func personView(p store.Person) v1.Person {
	v := v1.Person{ID: string(p.ID), Name: p.Name, Email: p.Email, Role: string(p.Role), CustomerID: string(p.CustomerID),
		Password: p.Password != "", Authenticator: p.Authenticator != "", Provider: p.Identity != (store.Identity{}), CreatedAt: p.CreatedAt}
	if p.Link != "" {
		v.LinkEndsAt = p.LinkEnds
	}
	return v
}

// OnePerson names a person in a path.
type OnePerson struct {
	Person string `path:"person" maxLength:"255" doc:"Id or e-mail address" example:"ann@example.com"`
}

func (h peopleResource) listPeople(ctx context.Context, scope store.Scope, in *struct {
	Tenant
	SearchPaging
}) (*reply[v1.Page[v1.Person]], error) {
	rows, err := h.store.ListPeople(ctx, scope, in.page())
	if err != nil {
		return nil, err
	}
	out := pageOf(in.page(), rows, func(p store.Person) string { return string(p.ID) }, personView)
	if scope.Customer() == "" {
		err = named(ctx, h.store, out.Body.Items, func(p *v1.Person) []label { return []label{{p.CustomerID, &p.CustomerName}} })
	}
	return out, err
}

func (h peopleResource) getPerson(ctx context.Context, in *OnePerson) (*reply[v1.Person], error) {
	p, err := h.auth.Person(ctx, in.Person)
	return &reply[v1.Person]{personView(p)}, err
}

func (h peopleResource) addPerson(ctx context.Context, in *struct{ Body v1.NewPerson }) (*reply[v1.Person], error) {
	p, err := h.auth.AddPerson(ctx, in.Body)
	return &reply[v1.Person]{personView(p)}, err
}

func (h peopleResource) editPerson(ctx context.Context, in *struct {
	OnePerson
	Body v1.EditPerson
}) (*reply[v1.Person], error) {
	p, err := h.auth.EditPerson(ctx, in.Person, in.Body)
	return &reply[v1.Person]{personView(p)}, err
}

func (h peopleResource) invitePerson(ctx context.Context, in *struct {
	OnePerson
	Body v1.InvitePerson
}) (*reply[v1.PersonLink], error) {
	link, err := h.auth.Invite(ctx, in.Person, in.Body.Mail)
	return &reply[v1.PersonLink]{link}, err
}

func (h peopleResource) removePerson(ctx context.Context, in *OnePerson) (*empty, error) {
	p, err := h.auth.Person(ctx, in.Person)
	if err != nil {
		return nil, err
	}
	return &empty{}, h.store.DeletePerson(ctx, auth.CallerOf(ctx).Scope, p.ID)
}
