package people

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/rooms"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

type peopleResource struct {
	store interface {
		lookup.Store
		store.People
	}
	auth   *auth.Service
	drafts drafts.Drafter
}

func registerPeople(s *rest.Server) {
	h := peopleResource{store: s.Store, auth: s.Auth, drafts: drafts.New(s)}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/people", ID: "list-people", Tag: "People",
		Summary: "List portal users", Access: auth.Manager}, rest.WithScope(h.listPeople))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/people", ID: "add-person", Tag: "People",
		Summary: "Add a portal user", Access: auth.Manager, Status: http.StatusCreated, Errors: []int{http.StatusConflict}}, h.addPerson)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/people/{person}", ID: "get-person", Tag: "People",
		Summary: "Show a portal user", Access: auth.Manager, Errors: []int{http.StatusNotFound}}, h.getPerson)
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/people/{person}", ID: "edit-person", Tag: "People",
		Summary: "Change a portal user's name, e-mail address, role or credentials", Access: auth.Manager,
		Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.editPerson)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/people/{person}/invitation", ID: "invite-person", Tag: "People",
		Summary: "Create a link for choosing a password, and optionally e-mail it",
		Doc:     "The link replaces any earlier one, and can be used once.",
		Access:  auth.Manager, Errors: []int{http.StatusNotFound, http.StatusConflict, http.StatusTooManyRequests}}, h.invitePerson)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/people/{person}", ID: "remove-person", Tag: "People",
		Summary: "Remove a portal user", Doc: "The user's sessions end at once. Its rooms stay with the customer, and get new access codes.",
		Access: auth.Manager, Errors: []int{http.StatusNotFound}}, h.removePerson)
}

func View(p store.Person) v1.Person {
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
	rest.Tenant
	rest.SearchPaging
}) (*rest.Reply[v1.Page[v1.Person]], error) {
	rows, err := h.store.ListPeople(ctx, scope, in.Page())
	if err != nil {
		return nil, err
	}
	out := rest.PageOf(in.Page(), rows, func(p store.Person) string { return string(p.ID) }, View)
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
	return lookup.FillLabels(ctx, h.store, views, func(p *v1.Person) []lookup.Label {
		if withCustomer {
			return []lookup.Label{{ID: p.AccountID, Name: &p.AccountName}, {ID: p.CustomerID, Name: &p.CustomerName}}
		}
		return []lookup.Label{{ID: p.AccountID, Name: &p.AccountName}}
	})
}

// show returns the response with a person, unless there is an error.
func (h peopleResource) show(ctx context.Context, p store.Person, err error) (*rest.Reply[v1.Person], error) {
	if err != nil {
		return nil, err
	}
	views := []v1.Person{View(p)}
	err = h.addNames(ctx, []store.Person{p}, views, false)
	return &rest.Reply[v1.Person]{Body: views[0]}, err
}

func (h peopleResource) getPerson(ctx context.Context, in *OnePerson) (*rest.Reply[v1.Person], error) {
	p, err := h.auth.Person(ctx, in.Person)
	return h.show(ctx, p, err)
}

func (h peopleResource) addPerson(ctx context.Context, in *struct{ Body v1.NewPerson }) (*rest.Reply[v1.Person], error) {
	p, err := h.auth.AddPerson(ctx, in.Body)
	return h.show(ctx, p, err)
}

func (h peopleResource) editPerson(ctx context.Context, in *struct {
	OnePerson
	Body v1.EditPerson
}) (*rest.Reply[v1.Person], error) {
	old, err := h.auth.Person(ctx, in.Person)
	if err != nil {
		return nil, err
	}
	p, err := h.auth.EditPerson(ctx, old, in.Body)
	if err == nil && p.CustomerID != old.CustomerID {
		err = rooms.ReclaimRooms(ctx, h.drafts, p.ID)
	}
	return h.show(ctx, p, err)
}

func (h peopleResource) invitePerson(ctx context.Context, in *struct {
	OnePerson
	Body v1.InvitePerson
}) (*rest.Reply[v1.PersonLink], error) {
	link, err := h.auth.Invite(ctx, in.Person, in.Body.Mail)
	return &rest.Reply[v1.PersonLink]{Body: link}, err
}

func (h peopleResource) removePerson(ctx context.Context, in *OnePerson) (*rest.Empty, error) {
	p, err := h.auth.Person(ctx, in.Person)
	if err != nil {
		return nil, err
	}
	if err := rooms.ReclaimRooms(ctx, h.drafts, p.ID); err != nil { // first, so that the request can be repeated if this fails
		return nil, err
	}
	if err := h.store.DeletePerson(ctx, auth.CallerOf(ctx).Scope, p.ID); err != nil {
		return nil, err
	}
	return &rest.Empty{}, rooms.ReclaimRooms(ctx, h.drafts, p.ID) // those that the person has created meanwhile
}
