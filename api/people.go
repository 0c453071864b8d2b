package api

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

type peopleResource struct {
	store interface {
		lookups
		store.People
	}
	auth   *auth.Service
	drafts drafter
}

func registerPeople(s *server) {
	h := peopleResource{store: s.Store, auth: s.auth, drafts: newDrafter(s)}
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
		summary: "Remove a portal user", doc: "The user's sessions end at once. Its rooms stay with the customer, and get new access codes.",
		access: auth.Manager, errors: []int{http.StatusNotFound}}, h.removePerson)
}

func personView(p store.Person) v1.Person {
	v := v1.Person{ID: string(p.ID), Name: p.Name, Email: p.Email, Role: string(p.Role), CustomerID: string(p.CustomerID),
		Password: p.Password != "", Authenticator: p.Authenticator != "", Provider: p.Identity != (store.Identity{}), CreatedAt: p.CreatedAt}
	v.AccountID = string(p.AccountID)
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
	return out, h.addNames(ctx, rows, out.Body.Items, scope.Customer() == "")
}

// addNames completes the views of people with the names of what they refer to.
func (h peopleResource) addNames(ctx context.Context, people []store.Person, views []v1.Person, withCustomer bool) error {
	for i := range views {
		u, err := h.auth.LinkedUser(ctx, people[i].CustomerID, people[i].UserKey)
		if err != nil {
			return err
		}
		views[i].SIPUser = u.Username
	}
	return named(ctx, h.store, views, func(p *v1.Person) []label {
		if withCustomer {
			return []label{{p.AccountID, &p.AccountName}, {p.CustomerID, &p.CustomerName}}
		}
		return []label{{p.AccountID, &p.AccountName}}
	})
}

// show returns the response with a person, unless there is an error.
func (h peopleResource) show(ctx context.Context, p store.Person, err error) (*reply[v1.Person], error) {
	if err != nil {
		return nil, err
	}
	views := []v1.Person{personView(p)}
	err = h.addNames(ctx, []store.Person{p}, views, false)
	return &reply[v1.Person]{views[0]}, err
}

func (h peopleResource) getPerson(ctx context.Context, in *OnePerson) (*reply[v1.Person], error) {
	p, err := h.auth.Person(ctx, in.Person)
	return h.show(ctx, p, err)
}

func (h peopleResource) addPerson(ctx context.Context, in *struct{ Body v1.NewPerson }) (*reply[v1.Person], error) {
	p, err := h.auth.AddPerson(ctx, in.Body)
	return h.show(ctx, p, err)
}

func (h peopleResource) editPerson(ctx context.Context, in *struct {
	OnePerson
	Body v1.EditPerson
}) (*reply[v1.Person], error) {
	old, err := h.auth.Person(ctx, in.Person)
	if err != nil {
		return nil, err
	}
	p, err := h.auth.EditPerson(ctx, old, in.Body)
	if err == nil && p.CustomerID != old.CustomerID {
		err = reclaimRooms(ctx, h.drafts, p.ID)
	}
	return h.show(ctx, p, err)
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
	if err := reclaimRooms(ctx, h.drafts, p.ID); err != nil { // first, so that the request can be repeated if this fails
		return nil, err
	}
	if err := h.store.DeletePerson(ctx, auth.CallerOf(ctx).Scope, p.ID); err != nil {
		return nil, err
	}
	return &empty{}, reclaimRooms(ctx, h.drafts, p.ID) // those that the person has created meanwhile
}
