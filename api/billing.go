package api

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
)

func (s *server) billing() {
	register(s, endpoint{method: http.MethodGet, path: "/billing/audit", id: "audit", tag: "Accounts",
		summary: "Reconcile balances, ledgers and xDRs",
		doc:     "Reads every ledger entry, open stay and xDR. With many millions it takes minutes.",
		access:  auth.Operator, streaming: true}, s.auditBooks)
	register(s, endpoint{method: http.MethodPost, path: "/billing/lost-nodes/{node}", id: "settle-lost-node", tag: "Accounts",
		summary: "Charge the open stays of a permanently lost node",
		doc: "The stays end at its last heartbeat, and their reservations are released. The xDRs are provisional: if the node returns, " +
			"its records correct them. Make sure that the node is gone, and not just cut off from the database.",
		access: auth.Operator, errors: []int{http.StatusNotFound, http.StatusConflict}}, s.settleLost)
}

func (s *server) settleLost(ctx context.Context, in *struct {
	Node string `path:"node" maxLength:"255"`
}) (*reply[v1.SettledStays], error) {
	n, err := s.Losses.Settle(ctx, in.Node)
	if err != nil {
		return nil, err
	}
	return &reply[v1.SettledStays]{v1.SettledStays{Stays: n}}, nil
}

func (s *server) auditBooks(ctx context.Context, _ *struct{}) (*reply[v1.Audit], error) {
	a, err := s.Store.Audit(ctx)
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
	evidence, err := s.Rewinds.Losses(ctx)
	for _, span := range evidence.Spans() {
		v.Lost, v.Pending = append(v.Lost, span.Lost()...), append(v.Pending, span.Pending()...)
	}
	return &reply[v1.Audit]{v}, err
}
