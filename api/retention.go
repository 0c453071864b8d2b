package api

import (
	"cmp"
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// retention has the handlers of retention periods. The zero store.Customer stands for the operator's defaults.
type retention struct {
	store interface {
		Retention() store.Retention
		Names(ctx context.Context, ids []string) (map[string]string, error)
	}
	cluster Cluster
}

func registerRetention(s *server) {
	const (
		tag     = "Retention"
		path    = "/customers/{customer}/retention"
		editDoc = "Pruning of the data that is already older begins within seconds, and cannot be undone."
	)
	h, findCustomer, notFound := retention{s.Store, s.Cluster}, finder(s.Store, lookUpCustomer), []int{http.StatusNotFound}
	register(s, endpoint{method: http.MethodGet, path: "/retention", id: "get-retention", tag: tag, access: auth.Operator,
		summary: "Show the default retention periods", doc: "Unauthorized requests are inbound calls without a customer or a SIP user."},
		func(ctx context.Context, _ *empty) (*reply[v1.Retention], error) {
			return h.get(ctx, store.Customer{}, nil)
		})
	register(s, endpoint{method: http.MethodPatch, path: "/retention", id: "edit-retention", tag: tag, access: auth.Operator,
		summary: "Change the default retention periods", doc: editDoc, errors: []int{http.StatusConflict}},
		func(ctx context.Context, in *struct{ Body v1.RetentionPeriods }) (*reply[v1.Retention], error) {
			return h.edit(ctx, store.Customer{}, in.Body)
		})
	register(s, endpoint{method: http.MethodGet, path: "/retention/customers", id: "list-customer-retention", tag: tag,
		access: auth.Operator, summary: "List the customers with retention periods of their own"}, h.list)
	register(s, endpoint{method: http.MethodGet, path: path, id: "get-customer-retention", tag: tag, access: auth.Reader,
		summary: "Show a customer's retention periods", errors: notFound}, withFound(findCustomer, h.get))
	register(s, endpoint{method: http.MethodPatch, path: path, id: "edit-customer-retention", tag: tag, access: auth.Operator,
		summary: "Change a customer's retention periods", doc: editDoc, errors: []int{http.StatusNotFound, http.StatusConflict}},
		withFound(findCustomer, func(ctx context.Context, c store.Customer, in *struct {
			InCustomer
			Body v1.RetentionPeriods
		}) (*reply[v1.Retention], error) {
			return h.edit(ctx, c, in.Body)
		}))
}

func periodsView(p store.Periods) v1.RetentionPeriods {
	v := v1.RetentionPeriods{Traces: new(int(p.Traces)), Histories: new(int(p.Histories)), UsageRecords: new(int(p.UsageRecords)),
		VoiceMail: new(int(p.VoiceMail))}
	if p.CustomerID == "" {
		v.Unauthorized, v.MaxUnauthorized = new(int(p.Unauthorized)), &p.MaxUnauthorized
	}
	if p.CustomerID == "" || p.Protection != 0 {
		v.Protection = new(max(int(p.Effective(store.Periods{}).Protection), 0))
	}
	return v
}

func retentionView(customerName string, own, defaults store.Periods) v1.Retention {
	return v1.Retention{CustomerID: string(own.CustomerID), CustomerName: customerName, RetentionPeriods: periodsView(own),
		Effective: periodsView(own.Effective(defaults))}
}

// defaultsOf returns the periods that a customer inherits. The operator inherits none.
func (h retention) defaultsOf(ctx context.Context, c store.Customer) (store.Periods, error) {
	if c.ID == "" {
		return store.Periods{}, nil
	}
	return h.store.Retention().Periods(ctx, "")
}

func (h retention) get(ctx context.Context, c store.Customer, _ *InCustomer) (*reply[v1.Retention], error) {
	defaults, err := h.defaultsOf(ctx, c)
	if err != nil {
		return nil, err
	}
	own, err := h.store.Retention().Periods(ctx, c.ID)
	return &reply[v1.Retention]{retentionView(c.Name, own, defaults)}, err
}

func (h retention) edit(ctx context.Context, c store.Customer, body v1.RetentionPeriods) (*reply[v1.Retention], error) {
	setAuditObject(ctx, store.Object{Kind: "retention", ID: string(c.ID), Name: c.Name}, c.ID)
	if body.Protection != nil && *body.Protection > 0 {
		if err := requireProtection(h.cluster); err != nil {
			return nil, err
		}
	}
	defaults, err := h.defaultsOf(ctx, c)
	if err != nil {
		return nil, err
	}
	own, err := h.store.Retention().EditPeriods(ctx, c.ID, func(p *store.Periods) {
		for period, days := range map[*store.Days]*int{&p.Traces: body.Traces, &p.Histories: body.Histories,
			&p.UsageRecords: body.UsageRecords, &p.VoiceMail: body.VoiceMail, &p.Unauthorized: body.Unauthorized} {
			if days != nil {
				*period = store.Days(*days)
			}
		}
		if body.Protection != nil {
			p.Protection = cmp.Or(store.Days(*body.Protection), store.NoProtection)
		}
		if body.MaxUnauthorized != nil {
			p.MaxUnauthorized = *body.MaxUnauthorized
		}
	})
	return &reply[v1.Retention]{retentionView(c.Name, own, defaults)}, err
}

func (h retention) list(ctx context.Context, in *Paging) (*reply[v1.Page[v1.Retention]], error) {
	defaults, err := h.store.Retention().Periods(ctx, "")
	if err != nil {
		return nil, err
	}
	list, err := h.store.Retention().ListPeriods(ctx, in.page())
	if err != nil {
		return nil, err
	}
	id := func(p store.Periods) string { return string(p.CustomerID) }
	var ids []string
	for _, p := range list {
		ids = append(ids, id(p))
	}
	names, err := h.store.Names(ctx, ids)
	return pageOf(in.page(), list, id, func(p store.Periods) v1.Retention { return retentionView(names[id(p)], p, defaults) }), err
}
