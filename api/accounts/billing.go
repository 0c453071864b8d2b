package accounts

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
)

type billingResource struct {
	store   backend.Accounts
	losses  backend.Losses
	rewinds backend.Rewinds
}

func registerBilling(s *rest.Server) {
	h := billingResource{store: s.Store, losses: s.Losses, rewinds: s.Rewinds}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/billing/audit", ID: "audit", Tag: "Accounts",
		Summary: "Reconcile balances, ledgers and usage records",
		Doc:     "Reads every ledger entry, open stay and usage record. With many millions it takes minutes.",
		Access:  auth.Operator, Streaming: true}, h.auditBooks)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/billing/lost-nodes/{node}", ID: "settle-lost-node", Tag: "Accounts",
		Summary: "Charge the open stays of a permanently lost node",
		Doc: "The stays end at its last heartbeat, and their reservations are released. The usage records are provisional: if the node returns, " +
			"its records correct them. Make sure that the node is gone, and not just cut off from the database.",
		Access: auth.Operator, Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.settleLost)
}

func (h billingResource) settleLost(ctx context.Context, in *struct {
	Node string `path:"node" maxLength:"255"`
}) (*rest.Reply[v1.SettledStays], error) {
	n, err := h.losses.Settle(ctx, in.Node)
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.SettledStays]{Body: v1.SettledStays{Stays: n}}, nil
}

func (h billingResource) auditBooks(ctx context.Context, _ *struct{}) (*rest.Reply[v1.Audit], error) {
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
	return &rest.Reply[v1.Audit]{Body: v}, err
}
