package personaldata

import (
	"cmp"
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// retention has the handlers of retention periods. The zero store.Customer stands for the operator's defaults.
type retention struct {
	store interface {
		Retention() store.Retention
		Names(ctx context.Context, ids []string) (map[string]string, error)
	}
	cluster backend.Cluster
}

func registerRetention(s *rest.Server) {
	const (
		tag     = "Retention"
		path    = "/customers/{customer}/retention"
		editDoc = "Pruning of the data that is already older begins within seconds, and cannot be undone."
	)
	h, findCustomer, notFound := retention{s.Store, s.Cluster}, lookup.Finder(s.Store, lookup.Customer), []int{http.StatusNotFound}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/retention", ID: "get-retention", Tag: tag, Access: auth.Operator,
		Summary: "Show the default retention periods", Doc: "Unauthorized requests are inbound calls without a customer or a SIP user."},
		func(ctx context.Context, _ *rest.Empty) (*rest.Reply[v1.Retention], error) {
			return h.get(ctx, store.Customer{}, nil)
		})
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/retention", ID: "edit-retention", Tag: tag, Access: auth.Operator,
		Summary: "Change the default retention periods", Doc: editDoc, Errors: []int{http.StatusConflict}},
		func(ctx context.Context, in *struct{ Body v1.RetentionPeriods }) (*rest.Reply[v1.Retention], error) {
			return h.edit(ctx, store.Customer{}, in.Body)
		})
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/retention/customers", ID: "list-customer-retention", Tag: tag,
		Access: auth.Operator, Summary: "List the customers with retention periods of their own"}, h.list)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: path, ID: "get-customer-retention", Tag: tag, Access: auth.Reader,
		Summary: "Show a customer's retention periods", Errors: notFound}, lookup.WithFound(findCustomer, h.get))
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: path, ID: "edit-customer-retention", Tag: tag, Access: auth.Operator,
		Summary: "Change a customer's retention periods", Doc: editDoc, Errors: []int{http.StatusNotFound, http.StatusConflict}},
		lookup.WithFound(findCustomer, func(ctx context.Context, c store.Customer, in *struct {
			lookup.InCustomer
			Body v1.RetentionPeriods
		}) (*rest.Reply[v1.Retention], error) {
			return h.edit(ctx, c, in.Body)
		}))
}

func PeriodsView(p store.Periods) v1.RetentionPeriods {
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
	return v1.Retention{CustomerID: string(own.CustomerID), CustomerName: customerName, RetentionPeriods: PeriodsView(own),
		Effective: PeriodsView(own.Effective(defaults))}
}

// defaultsOf returns the periods that a customer inherits. The operator inherits none.
func (h retention) defaultsOf(ctx context.Context, c store.Customer) (store.Periods, error) {
	if c.ID == "" {
		return store.Periods{}, nil
	}
	return h.store.Retention().Periods(ctx, "")
}

func (h retention) get(ctx context.Context, c store.Customer, _ *lookup.InCustomer) (*rest.Reply[v1.Retention], error) {
	defaults, err := h.defaultsOf(ctx, c)
	if err != nil {
		return nil, err
	}
	own, err := h.store.Retention().Periods(ctx, c.ID)
	return &rest.Reply[v1.Retention]{Body: retentionView(c.Name, own, defaults)}, err
}

func (h retention) edit(ctx context.Context, c store.Customer, body v1.RetentionPeriods) (*rest.Reply[v1.Retention], error) {
	rest.SetAuditObject(ctx, store.Object{Kind: "retention", ID: string(c.ID), Name: c.Name}, c.ID)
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
	return &rest.Reply[v1.Retention]{Body: retentionView(c.Name, own, defaults)}, err
}

func (h retention) list(ctx context.Context, in *rest.Paging) (*rest.Reply[v1.Page[v1.Retention]], error) {
	defaults, err := h.store.Retention().Periods(ctx, "")
	if err != nil {
		return nil, err
	}
	list, err := h.store.Retention().ListPeriods(ctx, in.Page())
	if err != nil {
		return nil, err
	}
	id := func(p store.Periods) string { return string(p.CustomerID) }
	var ids []string
	for _, p := range list {
		ids = append(ids, id(p))
	}
	names, err := h.store.Names(ctx, ids)
	return rest.PageOf(in.Page(), list, id, func(p store.Periods) v1.Retention { return retentionView(names[id(p)], p, defaults) }), err
}
