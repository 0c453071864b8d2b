package usage

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/billing/report"
	"github.com/conclave-voice/conclave/store"
)

// statements serves the monthly statements of customers and of single accounts.
type statements struct {
	store interface {
		lookup.Store
		store.Reports
	}
	now func() time.Time
}

// CustomerMonth selects a customer's statement.
type CustomerMonth struct {
	Customer string `path:"customer" maxLength:"255" doc:"Id or name"`
	Monthly
}

// AccountMonth selects an account's statement.
type AccountMonth struct {
	Account string `path:"account" maxLength:"255" doc:"Id or name"`
	Monthly
}

func registerStatements(s *rest.Server) {
	h := statements{store: s.Store, now: s.Now}
	show := func(path, id, summary string) rest.Endpoint {
		return rest.Endpoint{Method: http.MethodGet, Path: path, ID: id, Tag: rest.ReportsTag, Summary: summary,
			Doc:    "Sums the ledger entries whose time is in the month. Removed customers and accounts keep their statements.",
			Access: auth.Reader, Errors: []int{http.StatusNotFound}}
	}
	export := func(path, id, summary string) rest.Endpoint {
		e := show(path, id, summary)
		e.Doc, e.Export, e.Audited = "One row for each line of each account, without totals.", true, true
		return e
	}
	rest.Register(s, show("/customers/{customer}/statement", "get-statement", "Show a customer's monthly statement"), h.ofCustomer)
	rest.Register(s, show("/accounts/{account}/statement", "get-account-statement", "Show an account's monthly statement"), h.ofAccount)
	rest.Register(s, export("/customers/{customer}/statement/export", "export-statement", "Export a customer's statement as CSV or XLSX"),
		func(ctx context.Context, in *struct {
			CustomerMonth
			ReportFile
		}) (*huma.StreamResponse, error) {
			v, err := h.ofCustomer(ctx, &in.CustomerMonth)
			if err != nil {
				return nil, err
			}
			return in.Send(StatementRows(v.Body))
		})
	rest.Register(s, export("/accounts/{account}/statement/export", "export-account-statement",
		"Export an account's statement as CSV or XLSX"),
		func(ctx context.Context, in *struct {
			AccountMonth
			ReportFile
		}) (*huma.StreamResponse, error) {
			v, err := h.ofAccount(ctx, &in.AccountMonth)
			if err != nil {
				return nil, err
			}
			return in.Send(StatementRows(v.Body))
		})
}

func (h statements) ofCustomer(ctx context.Context, in *CustomerMonth) (*rest.Reply[v1.Statement], error) {
	c, err := lookup.Customer(ctx, h.store, in.Customer)
	if err != nil {
		return nil, err
	}
	return h.read(ctx, store.Scope{CustomerID: c.ID}, in.Monthly)
}

func (h statements) ofAccount(ctx context.Context, in *AccountMonth) (*rest.Reply[v1.Statement], error) {
	a, err := lookup.Account(ctx, h.store, in.Account)
	if err != nil {
		return nil, err
	}
	return h.read(ctx, store.Scope{CustomerID: a.CustomerID, AccountID: a.ID}, in.Monthly)
}

func (h statements) read(ctx context.Context, scope store.Scope, in Monthly) (*rest.Reply[v1.Statement], error) {
	now := h.now()
	m, err := in.month(now)
	if err != nil {
		return nil, err
	}
	s, err := report.NewStatement(ctx, h.store, scope, m)
	if err != nil {
		return nil, err
	}
	v := v1.Statement{CustomerID: string(scope.CustomerID), Month: m.String(), Zone: m.Zone(), From: m.Start(), To: m.End(), AsOf: now,
		Accounts: []v1.AccountStatement{}, Totals: []v1.StatementSummary{}, LateRecords: s.Late, MoreEntries: s.MoreEntries}
	entries := map[store.AccountID][]v1.StatementEntry{}
	for _, e := range s.Entries {
		entries[e.AccountID] = append(entries[e.AccountID],
			v1.StatementEntry{ID: string(e.ID), At: e.At, Kind: string(e.Kind), Amount: e.Amount, Reason: e.Reason})
	}
	for _, part := range s.Accounts {
		a := part.Account
		v.Accounts = append(v.Accounts, v1.AccountStatement{AccountID: string(a.ID), AccountName: a.Name, Removed: !a.RemovedAt.IsZero(),
			StatementSummary: summaryView(part.Summary), Entries: append([]v1.StatementEntry{}, entries[a.ID]...)})
	}
	for _, total := range s.Totals {
		v.Totals = append(v.Totals, summaryView(total))
	}
	return lookup.Labelled(ctx, h.store, v,
		func(v *v1.Statement) []lookup.Label { return []lookup.Label{{ID: v.CustomerID, Name: &v.CustomerName}} })
}

func summaryView(s report.Summary) v1.StatementSummary {
	v := v1.StatementSummary{Currency: s.Currency, Digits: s.Digits}
	for _, l := range s.Lines {
		v.Lines = append(v.Lines, v1.StatementLine{Kind: string(l.Kind), Service: string(l.Service), Count: l.Count,
			BilledSeconds: int64(l.Billed / time.Second), Amount: l.Amount, Rounded: l.Rounded})
	}
	return v
}

// StatementRows are the rows of an export. New columns are added at the end.
func StatementRows(s v1.Statement) [][]string {
	rows := [][]string{{"month", "zone", "customer", "account", "line", "service", "count", "billed_seconds", "currency", "amount",
		"rounded", "customer_id", "account_id"}}
	for _, a := range s.Accounts {
		for _, l := range a.Lines {
			rows = append(rows, []string{s.Month, s.Zone, s.CustomerName, a.AccountName, l.Kind, l.Service, fmt.Sprint(l.Count),
				fmt.Sprint(l.BilledSeconds), a.Currency, l.Amount.Fixed(a.Digits), l.Rounded.Fixed(a.Digits), s.CustomerID, a.AccountID})
		}
	}
	return rows
}
