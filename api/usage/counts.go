package usage

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/billing/report"
	"github.com/conclave-voice/conclave/store"
)

// customerCounts serves the monthly counts of SIP users and access numbers, for fees that are invoiced elsewhere.
type customerCounts struct {
	store store.Reports
	now   func() time.Time
}

func registerCounts(s *rest.Server) {
	h := customerCounts{store: s.Store, now: s.Now}
	const doc = "One row for each customer that existed in the month, even if it or its users have been removed since."
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/counts", ID: "list-counts", Tag: rest.ReportsTag,
		Summary: "List a month's counts of SIP users and numbers", Doc: doc, Access: auth.Operator}, rest.WithScope(h.list))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/counts/export", ID: "export-counts", Tag: rest.ReportsTag,
		Summary: "Export a month's counts of SIP users and numbers as CSV or XLSX", Doc: doc, Access: auth.Operator,
		Export: true, Audited: true}, rest.WithScope(h.export))
}

func (h customerCounts) page(
	ctx context.Context, s store.Scope, m report.Month, p store.Page,
) (*rest.Reply[v1.Page[v1.CustomerCounts]], error) {
	rows, err := h.store.CustomerCounts(ctx, s, m.Start(), m.End(), p)
	view := func(c store.CustomerCounts) v1.CustomerCounts {
		return v1.CustomerCounts{Month: m.String(), CustomerID: string(c.Customer.ID), CustomerName: c.Customer.Name, From: c.From,
			Users: v1.MonthlyCount(c.Users), Numbers: v1.MonthlyCount(c.Numbers)}
	}
	return rest.PageOf(p, rows, func(c store.CustomerCounts) string { return string(c.Customer.ID) }, view), err
}

func (h customerCounts) list(ctx context.Context, scope store.Scope, in *struct {
	Monthly
	rest.Tenant
	rest.SearchPaging
}) (*rest.Reply[v1.Page[v1.CustomerCounts]], error) {
	month, err := in.month(h.now())
	if err != nil {
		return nil, err
	}
	return h.page(ctx, scope, month, in.Page())
}

func (h customerCounts) export(ctx context.Context, scope store.Scope, in *struct {
	Monthly
	rest.Tenant
	ReportFile
}) (*huma.StreamResponse, error) {
	month, err := in.month(h.now())
	if err != nil {
		return nil, err
	}
	rows := [][]string{{"month", "zone", "customer", "users_opening", "users_closing", "users_peak",
		"numbers_opening", "numbers_closing", "numbers_peak", "from", "customer_id"}}
	for p := (store.Page{Limit: rest.MaxPage}); ; {
		page, err := h.page(ctx, scope, month, p)
		if err != nil {
			return nil, err
		}
		for _, c := range page.Body.Items {
			row := []string{c.Month, in.Zone, c.CustomerName}
			for _, n := range []v1.MonthlyCount{c.Users, c.Numbers} {
				row = append(row, fmt.Sprint(n.Opening), fmt.Sprint(n.Closing), fmt.Sprint(n.Peak))
			}
			rows = append(rows, append(row, rfc3339(c.From), c.CustomerID))
		}
		if page.Body.Next == "" {
			return in.Send(rows)
		}
		p.After = page.Body.Next
	}
}
