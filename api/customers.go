package api

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

type customerResource struct {
	store interface {
		lookups
		store.Customers
	}
	now func() time.Time
}

func newCustomerResource(s *server) customerResource {
	return customerResource{store: s.Store, now: s.now}
}

func registerCustomers(s *server) {
	h := newCustomerResource(s)
	customer := finder(s.Store, lookUpCustomer)
	register(s, endpoint{method: http.MethodGet, path: "/customers", id: "list-customers", tag: "Customers",
		summary: "List customers", access: auth.Reader}, h.listCustomers)
	register(s, endpoint{method: http.MethodPost, path: "/customers", id: "add-customer", tag: "Customers",
		summary: "Add a customer", access: auth.Operator, status: http.StatusCreated, errors: []int{http.StatusConflict}},
		drafted(newDrafter(s), addCustomer))
	register(s, endpoint{method: http.MethodGet, path: "/customers/{customer}", id: "get-customer", tag: "Customers",
		summary: "Show a customer", access: auth.Reader, errors: []int{http.StatusNotFound}}, withFound(customer, h.getCustomer))
	register(s, endpoint{method: http.MethodPatch, path: "/customers/{customer}", id: "edit-customer", tag: "Customers",
		summary: "Rename a customer", access: auth.Operator, errors: []int{http.StatusNotFound, http.StatusConflict}},
		drafted(newDrafter(s), editCustomer))
	register(s, endpoint{method: http.MethodDelete, path: "/customers/{customer}", id: "remove-customer", tag: "Customers",
		summary: "Remove a customer",
		doc:     "It must have no accounts, numbers, portal users, tokens or webhooks. Its history stays readable, and it can be restored.",
		access:  auth.Operator, errors: []int{http.StatusNotFound, http.StatusConflict}}, withFound(customer, h.removeCustomer))
	register(s, endpoint{method: http.MethodPost, path: "/customers/{customer}/restore", id: "restore-customer", tag: "Customers",
		summary: "Restore a removed customer", access: auth.Operator, errors: []int{http.StatusNotFound, http.StatusConflict}},
		h.restoreCustomer)
	registerBlocks(s)
}

// InCustomer is a customer in a path.
type InCustomer struct {
	Customer string `path:"customer" maxLength:"255" doc:"Id or name" example:"Acme"`
}

func (in InCustomer) idOrName() string { return in.Customer }

// Gone lets a list show what has been removed.
type Gone struct {
	Removed bool `query:"removed" doc:"List the removed objects, which can be restored, instead of the current ones"`
}

func customerView(c store.Customer) v1.Customer {
	return v1.Customer{ID: string(c.ID), Name: c.Name, BlockedBy: string(c.BlockedBy), CreatedAt: c.CreatedAt, RemovedAt: c.RemovedAt}
}

func (h customerResource) listCustomers(ctx context.Context, in *struct {
	Called
	Gone
	SearchPaging
}) (*reply[v1.Page[v1.Customer]], error) {
	if in.Name != "" {
		rows, err := h.store.CustomersNamed(ctx, auth.CallerOf(ctx).Scope, in.Name)
		if err != nil {
			return nil, err
		}
		search := in.search()
		return whole(slices.DeleteFunc(rows, func(c store.Customer) bool { return !search.Matches(c.Name) }), customerView), nil
	}
	page := in.page()
	page.Removed = in.Removed
	rows, err := h.store.ListCustomers(ctx, auth.CallerOf(ctx).Scope, page)
	if err != nil {
		return nil, err
	}
	return pageOf(page, rows, func(c store.Customer) string { return string(c.ID) }, customerView), nil
}

func addCustomer(ctx context.Context, d *draft, in *struct{ Body v1.NewCustomer }) (*reply[v1.Customer], error) {
	name, err := store.CleanName(in.Body.Name)
	if err != nil {
		return nil, err
	}
	c := store.Customer{ID: store.NewCustomerID(), Name: name, CreatedAt: d.now()}
	if err := d.CreateCustomer(ctx, c); err != nil {
		return nil, err
	}
	return &reply[v1.Customer]{customerView(c)}, nil
}

func (h customerResource) getCustomer(_ context.Context, c store.Customer, _ *InCustomer) (*reply[v1.Customer], error) {
	return &reply[v1.Customer]{customerView(c)}, nil
}

func editCustomer(ctx context.Context, d *draft, in *struct {
	InCustomer
	Body v1.Rename
}) (*reply[v1.Customer], error) {
	c, err := lookUpCustomer(ctx, d, in.Customer)
	if err != nil {
		return nil, err
	}
	name, err := store.CleanName(in.Body.Name)
	if err != nil {
		return nil, err
	}
	if c, err = d.RenameCustomer(ctx, c.ID, name); err != nil {
		return nil, err
	}
	return &reply[v1.Customer]{customerView(c)}, nil
}

func (h customerResource) removeCustomer(ctx context.Context, c store.Customer, _ *InCustomer) (*empty, error) {
	if !c.RemovedAt.IsZero() {
		return nil, problem.New(http.StatusNotFound, "customer %q is already removed", c.Name)
	}
	return &empty{}, h.store.DeleteCustomer(ctx, c.ID, h.now())
}

func (h customerResource) restoreCustomer(ctx context.Context, in *InCustomer) (*reply[v1.Customer], error) {
	c, err := lookUpCustomer(ctx, h.store, in.Customer)
	if err == nil {
		err = restorable("customer", in.Customer, c.Name, c.RemovedAt)
	}
	if err == nil {
		c, err = h.store.RestoreCustomer(ctx, c.ID)
	}
	if err != nil {
		return nil, err
	}
	return &reply[v1.Customer]{customerView(c)}, nil
}
