package employees

import (
	"cmp"
	"context"
	"net/http"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/people"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/rooms"
	"github.com/conclave-voice/conclave/api/sipusers"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

type resource struct {
	store       backend.Store
	auth        *auth.Service
	users       sipusers.UserResource
	drafts      drafts.Drafter
	realm       string
	phoneServer string
	country     telephone.Country
}

// Register adds the package's operations.
func Register(s *rest.Server) {
	h := resource{store: s.Store, auth: s.Auth, users: sipusers.NewUserResource(s), drafts: drafts.New(s),
		phoneServer: s.PhoneServer, realm: s.Realm, country: s.Country}
	const all, one = "/customers/{customer}/employees", "/customers/{customer}/employees/{employee}"
	customer := lookup.Finder(s.Store, lookup.Customer)
	missing, refused := []int{http.StatusNotFound}, []int{http.StatusNotFound, http.StatusConflict}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: all, ID: "list-employees", Tag: "People",
		Summary: "List a customer's people and SIP users together, by name", Access: auth.Manager, Errors: missing},
		lookup.WithFound(customer, h.list))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/customers/{customer}/employee-defaults", ID: "get-employee-defaults",
		Tag: "People", Summary: "Suggest the extension of a new employee", Access: auth.Manager, Errors: missing},
		lookup.WithFound(customer, h.defaults))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: all, ID: "add-employee", Tag: "People",
		Summary: "Add an employee, with extension, mailbox and sign-in", Doc: "Then invite its person.",
		Access: auth.Manager, Status: http.StatusCreated, Errors: refused}, lookup.WithFound(customer, h.add))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: one, ID: "get-employee", Tag: "People",
		Summary: "Show an employee", Access: auth.Manager, Errors: missing}, lookup.WithFound(customer, h.get))
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: one, ID: "edit-employee", Tag: "People",
		Summary: "Change an employee's name, e-mail address, role or extension", Access: auth.Manager, Errors: refused},
		lookup.WithFound(customer, h.edit))
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: one, ID: "remove-employee", Tag: "People",
		Summary: "Remove an employee's person and SIP user",
		Doc:     "Its sessions, links, passwords and devices stop working, and its rooms get new codes. Active calls are not affected.",
		Access:  auth.Manager, Errors: refused}, lookup.WithFound(customer, h.remove))
}

// InEmployee selects an employee by the path.
type InEmployee struct {
	lookup.InCustomer
	Employee string `path:"employee" maxLength:"255" doc:"Id, e-mail address, SIP username or extension" example:"101"`
}

func (h resource) list(ctx context.Context, c store.Customer, in *struct {
	lookup.InCustomer
	rest.Searchable
	After string `query:"after" maxLength:"800" doc:"Cursor: the next field of the previous page"`
	Limit int    `query:"limit" minimum:"1" maximum:"1000" default:"100" doc:"Maximum number of items"`
}) (*rest.Reply[v1.Page[v1.Employee]], error) {
	entries, next, err := h.store.ListStaff(ctx, c.ID, h.realm, store.Page{After: in.After, Limit: in.Limit, Search: in.Text()})
	if err != nil {
		return nil, err
	}
	views, err := h.views(ctx, entries...)
	return &rest.Reply[v1.Page[v1.Employee]]{Body: v1.Page[v1.Employee]{Items: views, Next: next}}, err
}

func (h resource) get(ctx context.Context, c store.Customer, in *InEmployee) (*rest.Reply[v1.Employee], error) {
	e, err := h.store.StaffEntry(ctx, c.ID, h.realm, in.Employee)
	if err != nil {
		return nil, err
	}
	views, err := h.views(ctx, e)
	return &rest.Reply[v1.Employee]{Body: views[0]}, err
}

// views returns one for each entry, also with an error.
func (h resource) views(ctx context.Context, entries ...store.StaffEntry) ([]v1.Employee, error) {
	var users []store.SIPUser
	for _, e := range entries {
		if e.HasUser() {
			users = append(users, e.User)
		}
	}
	userView, views := h.users.WithPhones(ctx, users...), make([]v1.Employee, len(entries))
	for i, e := range entries {
		views[i] = v1.Employee{ID: e.ID(), Name: e.Name(), Shared: e.Shared}
		if e.HasPerson() {
			views[i].Person = new(people.View(e.Person))
			views[i].Person.SIPUser = e.User.Username
		}
		if e.HasUser() {
			views[i].SIPUser = new(userView(e.User))
		}
	}
	return views, lookup.FillLabels(ctx, h.store, views, func(v *v1.Employee) (labels []lookup.Label) {
		if p := v.Person; p != nil {
			labels = append(labels, lookup.Label{ID: p.AccountID, Name: &p.AccountName})
		}
		if u := v.SIPUser; u != nil {
			labels = append(labels, lookup.Label{ID: u.AccountID, Name: &u.AccountName})
		}
		return labels
	})
}

func (h resource) add(ctx context.Context, c store.Customer, in *struct {
	lookup.InCustomer
	Body v1.NewEmployee
}) (_ *rest.Reply[v1.Employee], err error) {
	b := in.Body
	edit := v1.EmployeeEdit{Name: &b.Name, Extension: &b.Extension, Account: b.Account}
	if strings.TrimSpace(b.Email) != "" {
		edit.Email = &b.Email
	}
	if b.Role != "" {
		edit.Role = &b.Role
	}
	if strings.TrimSpace(b.Extension) == "" {
		if b.Extension, err = h.freeExtension(ctx, c.ID); err != nil {
			return nil, err
		}
	}
	return h.save(ctx, c, store.StaffEntry{}, edit)
}

func (h resource) edit(ctx context.Context, c store.Customer, in *struct {
	InEmployee
	Body v1.EmployeeEdit
}) (*rest.Reply[v1.Employee], error) {
	old, err := h.store.StaffEntry(ctx, c.ID, h.realm, in.Employee)
	if err != nil {
		return nil, err
	}
	return h.save(ctx, c, old, in.Body)
}

func (h resource) remove(ctx context.Context, c store.Customer, in *InEmployee) (*rest.Empty, error) {
	e, err := h.store.StaffEntry(ctx, c.ID, h.realm, in.Employee)
	if err != nil {
		return nil, err
	}
	if err := checkNotCaller(ctx, e); err != nil {
		return nil, err
	}
	err = h.drafts.Run(ctx, func(ctx context.Context, d *drafts.Draft) (err error) {
		if e.HasPerson() {
			d.WritePerson(func(p store.People) error { return p.DeletePerson(ctx, store.Scope{CustomerID: c.ID}, e.Person.ID) })
			err = rooms.ReclaimRoomsIn(ctx, d, e.Person.ID)
		}
		if e.HasUser() && !e.Shared {
			err = cmp.Or(err, sipusers.RemoveUser(ctx, d, c.ID, e.User.Username))
		} else if e.Shared && e.User.Email == e.Person.Email {
			noEmail := v1.SIPUserOffice{Email: new("")} // or the person would still get its voice messages
			err = cmp.Or(err, editUser(ctx, d, e.User, v1.SIPUserEdit{SIPUserOffice: noEmail}))
		}
		return err
	})
	if err == nil && e.HasPerson() {
		err = rooms.ReclaimRooms(ctx, h.drafts, e.Person.ID) // those that the person has created meanwhile
	}
	return &rest.Empty{}, err
}

// checkNotCaller keeps a customer's last manager from locking everybody out.
func checkNotCaller(ctx context.Context, e store.StaffEntry) error {
	if e.HasPerson() && e.Person.ID == auth.CallerOf(ctx).Person {
		return problem.New(http.StatusConflict, "you cannot remove yourself, or change your own role; ask another manager")
	}
	return nil
}
