package api

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// holdResource has the handlers of legal holds. Their audit entries have no customer, so that only operators see them.
type holdResource struct {
	store   Store
	cluster Cluster
	country telephone.Country
	now     func() time.Time
}

func registerHolds(s *server) {
	const tag = "Retention"
	h := holdResource{s.Store, s.Cluster, s.Country, s.now}
	register(s, endpoint{method: http.MethodGet, path: "/holds", id: "list-holds", tag: tag, access: auth.Operator,
		summary: "List legal holds"}, h.list)
	register(s, endpoint{method: http.MethodPost, path: "/holds", id: "add-hold", tag: tag, access: auth.Operator,
		summary: "Put a customer or a number on legal hold",
		doc:     "Its records are not pruned, and erasures defer its usage records and traces. This needs all nodes upgraded.",
		status:  http.StatusCreated, errors: []int{http.StatusNotFound, http.StatusConflict}}, h.add)
	register(s, endpoint{method: http.MethodDelete, path: "/holds/{hold}", id: "remove-hold", tag: tag, access: auth.Operator,
		summary: "Lift a legal hold", doc: "Pruning and the deferred erasures continue within seconds, and cannot be undone.",
		errors: []int{http.StatusNotFound}}, h.remove)
}

// requireProtection refuses to promise a protection that an older node would ignore.
func requireProtection(c Cluster) error {
	if err := c.Supports(membership.Protection); err != nil {
		return problem.New(http.StatusConflict, "%v", err)
	}
	return nil
}

func holdView(h store.Hold, customerName string) v1.Hold {
	return v1.Hold{ID: string(h.ID), CustomerID: string(h.CustomerID), CustomerName: customerName, Number: h.Number(), Reason: h.Reason,
		CreatedAt: h.CreatedAt}
}

func (h holdResource) list(ctx context.Context, _ *none) (*reply[v1.Page[v1.Hold]], error) {
	holds, err := h.store.Retention().ListHolds(ctx)
	if err != nil {
		return nil, err
	}
	var customers []string
	for _, hold := range holds {
		if hold.CustomerID != "" {
			customers = append(customers, string(hold.CustomerID))
		}
	}
	names, err := h.store.Names(ctx, customers)
	return whole(holds, func(hold store.Hold) v1.Hold { return holdView(hold, names[string(hold.CustomerID)]) }), err
}

func (h holdResource) add(ctx context.Context, in *struct{ Body v1.NewHold }) (_ *reply[v1.Hold], err error) {
	if err := requireProtection(h.cluster); err != nil {
		return nil, err
	}
	var customer store.Customer
	if in.Body.Customer != "" {
		if customer, err = lookUpCustomer(ctx, h.store, in.Body.Customer); err != nil {
			return nil, err
		}
	}
	hold := store.Hold{ID: store.NewHoldID(), CustomerID: customer.ID, Reason: strings.TrimSpace(in.Body.Reason), CreatedAt: h.now()}
	if in.Body.Number != "" {
		if hold.Notations, err = personal.Notations(h.country, in.Body.Number); err != nil {
			return nil, err
		}
	}
	return &reply[v1.Hold]{holdView(hold, customer.Name)}, h.store.Retention().AddHold(ctx, hold)
}

func (h holdResource) remove(ctx context.Context, in *struct {
	Hold string `path:"hold" maxLength:"64" doc:"Id"`
}) (*empty, error) {
	return &empty{}, h.store.Retention().RemoveHold(ctx, store.HoldID(in.Hold))
}
