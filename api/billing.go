package api

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
)

type billingResource struct {
	store   Accounts
	losses  Losses
	rewinds Rewinds
}

func registerBilling(s *server) {
	h := billingResource{store: s.Store, losses: s.Losses, rewinds: s.Rewinds}
	register(s, endpoint{method: http.MethodGet, path: "/billing/audit", id: "audit", tag: "Accounts",
		summary: "Reconcile balances, ledgers and xDRs",
		doc:     "Reads every ledger entry, open stay and xDR. With many millions it takes minutes.",
		access:  auth.Operator, streaming: true}, h.auditBooks)
	register(s, endpoint{method: http.MethodPost, path: "/billing/lost-nodes/{node}", id: "settle-lost-node", tag: "Accounts",
		summary: "Charge the open stays of a permanently lost node",
		doc: "The stays end at its last heartbeat, and their reservations are released. The xDRs are provisional: if the node returns, " +
			"its records correct them. Make sure that the node is gone, and not just cut off from the database.",
		access: auth.Operator, errors: []int{http.StatusNotFound, http.StatusConflict}}, h.settleLost)
}

func (h billingResource) settleLost(ctx context.Context, in *struct {
	Node string `path:"node" maxLength:"255"`
}) (*reply[v1.SettledStays], error) {
	n, err := h.losses.Settle(ctx, in.Node)
	if err != nil {
		return nil, err
	}
	return &reply[v1.SettledStays]{v1.SettledStays{Stays: n}}, nil
}

func (h billingResource) auditBooks(ctx context.Context, _ *struct{}) (*reply[v1.Audit], error) {
	a, err := h.store.Audit(ctx)
	if err != nil {
		return nil, err
	}
	v := v1.Audit{Accounts: a.Accounts, Records: a.Records, Wrong: []v1.Discrepancy{}, Books: []v1.BookSum{}}
	for _, d := range a.Wrong {
		v.Wrong = append(v.Wrong,
			v1.Discrepancy{AccountID: string(d.Account), XDRID: string(d.Record), What: d.What, Says: d.Says, Sum: d.Sum})
	}
	for _, b := range a.Books {
		v.Books = append(v.Books, v1.BookSum{Currency: b.Currency, Book: string(b.Book), Sum: b.Sum})
	}
	evidence, err := h.rewinds.Losses(ctx)
	for _, span := range evidence.Spans() {
		v.Lost, v.Pending = append(v.Lost, span.Lost()...), append(v.Pending, span.Pending()...)
	}
	for _, gap := range evidence.Gaps {
		v.Lost = append(v.Lost, gap.Lost())
	}
	return &reply[v1.Audit]{v}, err
}
