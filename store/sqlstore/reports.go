package sqlstore

import (
	"context"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// ledgerTotals is one statement, so that it sees one state of the ledger. Its first part has the closing balances, with an empty
// kind. They are counted back from the current balance, because recent months are read most. LedgerEntry.Balance is of no use here:
// it follows the order of arrival, which differs from that of the times after an outage.
const ledgerTotals = `SELECT id, '', '', '', 0, 0, 0,
		CAST(balance - COALESCE((SELECT SUM(amount) FROM ledger_entry WHERE account_id = account.id AND at >= $2), 0) AS BIGINT)
	FROM account WHERE %s
	UNION ALL
	SELECT entry.account_id, kind, book, COALESCE(service, ''), COUNT(*), CAST(COALESCE(SUM(billed_s), 0) AS BIGINT),
		COUNT(CASE WHEN arrived_at >= $2 THEN 1 END), CAST(SUM(entry.amount) AS BIGINT)
	FROM ledger_entry AS entry LEFT JOIN xdr ON xdr.id = xdr_id AND kind = 'usage'
	WHERE %s AND at >= $1 AND at < $2 GROUP BY entry.account_id, kind, book, service`

func (s *Store) LedgerTotals(ctx context.Context, sc store.Scope, from, to time.Time) ([]store.LedgerTotals, error) {
	const what = "sum the ledgers"
	var scope where
	scope.accountScope(sc, isAccount)
	found, err := all(ctx, s, what, scanAccount,
		fmt.Sprintf("SELECT %s FROM account%s ORDER BY id LIMIT %d", accountColumns, scope.text(), store.MaxReportAccounts+1), scope.args...)
	if err != nil || len(found) == 0 {
		return nil, err
	}
	if len(found) > store.MaxReportAccounts {
		return nil, fmt.Errorf("%w statement: there are more than %d accounts; request the statement of each account instead",
			store.ErrInvalid, store.MaxReportAccounts)
	}
	totals, index, ids := make([]store.LedgerTotals, len(found)), map[store.AccountID]int{}, make([]string, len(found))
	for i, a := range found {
		totals[i].Account, index[a.ID], ids[i] = a, i, string(a.ID)
	}
	w := where{args: []any{micros(from), micros(to)}}
	listed := w.in("", ids).conditions[0]
	type row struct {
		account store.AccountID
		store.EntrySum
	}
	sums, err := reportAll(ctx, s, what, func(r scanner) (x row, err error) {
		var book store.Book
		err = r.Scan(&x.account, &x.Kind, &book, &x.Service, &x.Count, span{&x.Billed, time.Second}, &x.Late, &x.Amount)
		x.Kind = kindOf(x.Kind, book)
		return x, err
	}, fmt.Sprintf(ledgerTotals, "id"+listed, "entry.account_id"+listed), w.args...)
	if err != nil {
		return nil, err
	}
	for _, x := range sums {
		if t := &totals[index[x.account]]; x.Kind == "" {
			t.Closing = x.Amount
		} else {
			t.Sums = append(t.Sums, x.EntrySum)
		}
	}
	return totals, nil
}

func (s *Store) ManualEntries(ctx context.Context, sc store.Scope, from, to time.Time, limit int) ([]store.LedgerEntry, error) {
	var scope where
	scope.accountScope(sc, isAccount)
	w := where{args: scope.args}
	w.is("account_id IN (SELECT id FROM account"+scope.text()+")").between("at", from, to)
	w.is("kind <> 'usage'").is("book <> 'revenue'")
	return reportAll(ctx, s, "list manual ledger entries", scanEntry,
		fmt.Sprintf("SELECT %s FROM ledger_entry%s ORDER BY at, id LIMIT %d", entryColumns, w.text(), limit), w.args...)
}

func (s *Store) Revenue(ctx context.Context, sc store.Scope, from, to time.Time, byCustomer bool) ([]store.RevenueSum, error) {
	var w where
	w.accountScope(sc, ofAccount).between("ended_at", from, to)
	customer, groups := "'', ''", "currency, cost_currency"
	if byCustomer {
		customer = "customer_id, (SELECT CASE WHEN removed_at > 0 THEN removed_name ELSE name END FROM customer WHERE id = xdr.customer_id)"
		groups = "customer_id, " + groups
	}
	return reportAll(ctx, s, "sum the revenue", func(r scanner) (u store.RevenueSum, err error) {
		err = r.Scan(&u.CustomerID, &u.CustomerName, &u.Currency, &u.CostCurrency, &u.Records, &u.Carried, span{&u.Duration, time.Second},
			&u.Amount, &u.Cost)
		return u, err
	}, "SELECT "+customer+", currency, cost_currency, "+callCount+", COUNT(CASE WHEN carrier <> '' THEN 1 END), "+correctedSums+
		", CAST(SUM(cost) AS BIGINT) FROM xdr"+w.text()+" GROUP BY "+groups+" ORDER BY "+groups, w.args...)
}
