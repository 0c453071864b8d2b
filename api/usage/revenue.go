package usage

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/billing/report"
	"github.com/conclave-voice/conclave/store"
)

// revenue serves the operator's revenue, carrier cost and margin.
type revenue struct {
	store store.Reports
	now   func() time.Time
}

// RevenueQuery selects rows of revenue.
type RevenueQuery struct {
	Monthly
	rest.Tenant
	Months int    `query:"months" minimum:"1" maximum:"12" default:"1" doc:"Number of months, counted back from month"`
	By     string `query:"by" enum:"customer,month" default:"customer" doc:"month: sum all customers"`
	Search string `query:"search" maxLength:"100" doc:"Only customers whose name contains this text. Not with by=month"`
}

func registerRevenue(s *rest.Server) {
	h := revenue{store: s.Store, now: s.Now}
	const doc = "One row for each month, customer and currency with usage: the latest month first, then by currency and descending " +
		"revenue. Usage records count at their end time, with corrections applied."
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/revenue", ID: "list-revenue", Tag: rest.ReportsTag,
		Summary: "List revenue, carrier cost and margin", Doc: doc, Access: auth.Operator}, h.list)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/revenue/export", ID: "export-revenue", Tag: rest.ReportsTag,
		Summary: "Export revenue as CSV or XLSX", Doc: doc, Access: auth.Operator, Export: true, Audited: true}, h.export)
}

func (h revenue) read(ctx context.Context, in RevenueQuery) (rows []v1.Revenue, err error) {
	last, err := in.month(h.now())
	if err != nil {
		return nil, err
	}
	scope, err := in.Scope(auth.CallerOf(ctx))
	if err != nil {
		return nil, err
	}
	search := strings.ToLower(strings.TrimSpace(in.Search))
	if search != "" && in.By == "month" {
		return nil, problem.New(http.StatusUnprocessableEntity, "search needs by=customer; to sum one customer's months, give customer")
	}
	for i := range in.Months {
		month, err := report.MonthlyRevenue(ctx, h.store, scope, last.Add(-i), in.By == "customer")
		if err != nil {
			return nil, err
		}
		for _, r := range month {
			if strings.Contains(strings.ToLower(r.CustomerName), search) {
				rows = append(rows, revenueView(r))
			}
		}
	}
	return rows, nil
}

func revenueView(r report.Revenue) v1.Revenue {
	v := v1.Revenue{Month: r.Month.String(), CustomerID: string(r.CustomerID), CustomerName: r.CustomerName, Currency: r.Currency,
		Records: r.Records, DurationSeconds: int64(r.Duration / time.Second), Revenue: r.Amount, Cost: r.Cost, CallsWithoutCost: r.WithoutCost}
	if margin, known := r.Margin(); known {
		v.Margin = &margin
	}
	for _, currency := range slices.Sorted(maps.Keys(r.OtherCosts)) {
		v.OtherCosts = append(v.OtherCosts, v1.Cost{Amount: r.OtherCosts[currency], Currency: currency})
	}
	return v
}

// list pages by position, because the rows are sums and have no ids.
func (h revenue) list(ctx context.Context, in *struct {
	RevenueQuery
	After string `query:"after" maxLength:"64" doc:"Cursor: the next field of the previous page"`
	Limit int    `query:"limit" minimum:"1" maximum:"1000" default:"100" doc:"Maximum number of items"`
}) (*rest.Reply[v1.Page[v1.Revenue]], error) {
	skip, err := strconv.Atoi(cmp.Or(in.After, "0"))
	if err != nil || skip < 0 {
		return nil, problem.New(http.StatusUnprocessableEntity, "invalid cursor %q; give the next field of the previous page", in.After)
	}
	rows, err := h.read(ctx, in.RevenueQuery)
	if err != nil {
		return nil, err
	}
	rows = rows[min(skip, len(rows)):]
	page := v1.Page[v1.Revenue]{Items: append([]v1.Revenue{}, rows[:min(in.Limit, len(rows))]...)}
	if len(rows) > in.Limit {
		page.Next = strconv.Itoa(skip + in.Limit)
	}
	return &rest.Reply[v1.Page[v1.Revenue]]{Body: page}, nil
}

func (h revenue) export(ctx context.Context, in *struct {
	RevenueQuery
	ReportFile
}) (*huma.StreamResponse, error) {
	list, err := h.read(ctx, in.RevenueQuery)
	if err != nil {
		return nil, err
	}
	rows := [][]string{{"month", "zone", "customer", "records", "duration_seconds", "currency", "revenue", "cost", "margin", "other_costs",
		"calls_without_cost", "customer_id"}}
	for _, r := range list {
		margin, others := "", []string{}
		if r.Margin != nil {
			margin = r.Margin.String()
		}
		for _, c := range r.OtherCosts {
			others = append(others, c.Amount.String()+" "+c.Currency)
		}
		rows = append(rows, []string{r.Month, in.Zone, r.CustomerName, fmt.Sprint(r.Records), fmt.Sprint(r.DurationSeconds), r.Currency,
			r.Revenue.String(), r.Cost.String(), margin, strings.Join(others, ", "), fmt.Sprint(r.CallsWithoutCost), r.CustomerID})
	}
	return in.Send(rows)
}
