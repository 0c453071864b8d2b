package accounts

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

type CustomerResource struct {
	store interface {
		lookup.Store
		store.Customers
	}
	now func() time.Time
}

func NewCustomerResource(s *rest.Server) CustomerResource {
	return CustomerResource{store: s.Store, now: s.Now}
}

func registerCustomers(s *rest.Server) {
	h := NewCustomerResource(s)
	customer := lookup.Finder(s.Store, lookup.Customer)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/customers", ID: "list-customers", Tag: "Customers",
		Summary: "List customers", Access: auth.Reader}, h.ListCustomers)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/customers", ID: "add-customer", Tag: "Customers",
		Summary: "Add a customer", Access: auth.Operator, Status: http.StatusCreated, Errors: []int{http.StatusConflict}},
		drafts.Handler(drafts.New(s), AddCustomer))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/customers/{customer}", ID: "get-customer", Tag: "Customers",
		Summary: "Show a customer", Access: auth.Reader, Errors: []int{http.StatusNotFound}}, lookup.WithFound(customer, h.getCustomer))
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/customers/{customer}", ID: "edit-customer", Tag: "Customers",
		Summary: "Change a customer's name or SIP domain", Access: auth.Operator, Errors: []int{http.StatusNotFound, http.StatusConflict}},
		drafts.Handler(drafts.New(s), EditCustomer))
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/customers/{customer}", ID: "remove-customer", Tag: "Customers",
		Summary: "Remove a customer",
		Doc:     "It must have no accounts, numbers, portal users, tokens or webhooks. Its history stays readable, and it can be restored.",
		Access:  auth.Operator, Errors: []int{http.StatusNotFound, http.StatusConflict}}, lookup.WithFound(customer, h.removeCustomer))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/customers/{customer}/restore", ID: "restore-customer", Tag: "Customers",
		Summary: "Restore a removed customer", Access: auth.Operator, Errors: []int{http.StatusNotFound, http.StatusConflict}},
		h.restoreCustomer)
	registerBlocks(s)
}

func CustomerView(c store.Customer) v1.Customer {
	return v1.Customer{ID: string(c.ID), Name: c.Name, Domain: c.Domain, BlockedBy: string(c.BlockedBy),
		CreatedAt: c.CreatedAt, RemovedAt: c.RemovedAt}
}

func (h CustomerResource) ListCustomers(ctx context.Context, in *struct {
	rest.ByName
	rest.WithRemoved
	rest.SearchPaging
}) (*rest.Reply[v1.Page[v1.Customer]], error) {
	if in.Name != "" {
		rows, err := h.store.CustomersNamed(ctx, auth.CallerOf(ctx).Scope, in.Name)
		if err != nil {
			return nil, err
		}
		search := in.Text()
		return rest.Unpaged(slices.DeleteFunc(rows, func(c store.Customer) bool { return !search.Matches(c.Name) }), CustomerView), nil
	}
	page := in.Page()
	page.Removed = in.Removed
	rows, err := h.store.ListCustomers(ctx, auth.CallerOf(ctx).Scope, page)
	if err != nil {
		return nil, err
	}
	return rest.PageOf(page, rows, func(c store.Customer) string { return string(c.ID) }, CustomerView), nil
}

// AddCustomer validates a new customer and adds it to the draft.
func AddCustomer(ctx context.Context, d *drafts.Draft, in *struct{ Body v1.NewCustomer }) (*rest.Reply[v1.Customer], error) {
	name, err := store.CleanName(in.Body.Name)
	if err != nil {
		return nil, err
	}
	c := store.Customer{ID: store.NewCustomerID(), Name: name, CreatedAt: d.Now()}
	if c.Domain, err = d.CheckDomain(ctx, c, in.Body.Domain); err != nil {
		return nil, err
	}
	if err := d.CreateCustomer(ctx, c); err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Customer]{Body: CustomerView(c)}, nil
}

func (h CustomerResource) getCustomer(_ context.Context, c store.Customer, _ *lookup.InCustomer) (*rest.Reply[v1.Customer], error) {
	return &rest.Reply[v1.Customer]{Body: CustomerView(c)}, nil
}

// EditCustomer changes, in the draft, the fields that the request contains.
func EditCustomer(ctx context.Context, d *drafts.Draft, in *struct {
	lookup.InCustomer
	Body v1.CustomerEdit
}) (*rest.Reply[v1.Customer], error) {
	c, err := lookup.Customer(ctx, d, in.Customer)
	if err != nil {
		return nil, err
	}
	if in.Body.Name != nil {
		name, err := store.CleanName(*in.Body.Name)
		if err != nil {
			return nil, err
		}
		if c, err = d.RenameCustomer(ctx, c.ID, name); err != nil {
			return nil, err
		}
	}
	if in.Body.Domain != nil {
		domain, err := d.CheckDomain(ctx, c, *in.Body.Domain)
		if err != nil {
			return nil, err
		}
		if c, err = d.SetDomain(ctx, c.ID, domain); err != nil {
			return nil, err
		}
	}
	return &rest.Reply[v1.Customer]{Body: CustomerView(c)}, nil
}

func (h CustomerResource) removeCustomer(ctx context.Context, c store.Customer, _ *lookup.InCustomer) (*rest.Empty, error) {
	if !c.RemovedAt.IsZero() {
		return nil, problem.New(http.StatusNotFound, "customer %q is already removed", c.Name)
	}
	return &rest.Empty{}, h.store.DeleteCustomer(ctx, c.ID, h.now())
}

func (h CustomerResource) restoreCustomer(ctx context.Context, in *lookup.InCustomer) (*rest.Reply[v1.Customer], error) {
	c, err := lookup.Customer(ctx, h.store, in.Customer)
	if err == nil {
		err = lookup.Restorable("customer", in.Customer, c.Name, c.RemovedAt)
	}
	if err == nil {
		c, err = h.store.RestoreCustomer(ctx, c.ID)
	}
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Customer]{Body: CustomerView(c)}, nil
}
