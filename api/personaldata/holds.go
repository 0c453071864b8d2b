package personaldata

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// holdResource has the handlers of legal holds. Their audit entries have no customer, so that only operators see them.
type holdResource struct {
	store   backend.Store
	cluster backend.Cluster
	country telephone.Country
	now     func() time.Time
}

func registerHolds(s *rest.Server) {
	const tag = "Retention"
	h := holdResource{s.Store, s.Cluster, s.Country, s.Now}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/holds", ID: "list-holds", Tag: tag, Access: auth.Operator,
		Summary: "List legal holds"}, h.list)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/holds", ID: "add-hold", Tag: tag, Access: auth.Operator,
		Summary: "Put a customer or a number on legal hold",
		Doc:     "Its records are not pruned, and erasures defer its usage records and traces. This needs all nodes upgraded.",
		Status:  http.StatusCreated, Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.add)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/holds/{hold}", ID: "remove-hold", Tag: tag, Access: auth.Operator,
		Summary: "Lift a legal hold", Doc: "Pruning and the deferred erasures continue within seconds, and cannot be undone.",
		Errors: []int{http.StatusNotFound}}, h.remove)
}

// requireProtection refuses to promise a protection that an older node would ignore.
func requireProtection(c backend.Cluster) error {
	if err := c.Supports(membership.Protection); err != nil {
		return problem.New(http.StatusConflict, "%v", err)
	}
	return nil
}

func HoldView(h store.Hold, customerName string) v1.Hold {
	return v1.Hold{ID: string(h.ID), CustomerID: string(h.CustomerID), CustomerName: customerName, Number: h.Number(), Reason: h.Reason,
		CreatedAt: h.CreatedAt}
}

func (h holdResource) list(ctx context.Context, _ *rest.None) (*rest.Reply[v1.Page[v1.Hold]], error) {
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
	return rest.Unpaged(holds, func(hold store.Hold) v1.Hold { return HoldView(hold, names[string(hold.CustomerID)]) }), err
}

func (h holdResource) add(ctx context.Context, in *struct{ Body v1.NewHold }) (_ *rest.Reply[v1.Hold], err error) {
	if err := requireProtection(h.cluster); err != nil {
		return nil, err
	}
	var customer store.Customer
	if in.Body.Customer != "" {
		if customer, err = lookup.Customer(ctx, h.store, in.Body.Customer); err != nil {
			return nil, err
		}
	}
	hold := store.Hold{ID: store.NewHoldID(), CustomerID: customer.ID, Reason: strings.TrimSpace(in.Body.Reason), CreatedAt: h.now()}
	if in.Body.Number != "" {
		if hold.Notations, err = personal.Notations(h.country, in.Body.Number); err != nil {
			return nil, err
		}
	}
	return &rest.Reply[v1.Hold]{Body: HoldView(hold, customer.Name)}, h.store.Retention().AddHold(ctx, hold)
}

func (h holdResource) remove(ctx context.Context, in *struct {
	Hold string `path:"hold" maxLength:"64" doc:"Id"`
}) (*rest.Empty, error) {
	return &rest.Empty{}, h.store.Retention().RemoveHold(ctx, store.HoldID(in.Hold))
}
