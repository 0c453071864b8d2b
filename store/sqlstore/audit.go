package sqlstore

import (
	"context"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// maxDiscrepancies bounds the reported discrepancies of each kind.
const maxDiscrepancies = 1000

// checks find discrepancies, by name (store.Discrepancy). Each selects the account, the record, and the stored and expected values. An
// adjustment with a record is a correction (storedKind). Sums are cast, because PostgreSQL sums integers as NUMERIC.
var checks = []struct{ what, statement string }{
	{"balance", `SELECT account.id, '', balance, CAST(COALESCE(total, 0) AS BIGINT) FROM account
		LEFT JOIN (SELECT account_id, SUM(amount) AS total FROM ledger_entry GROUP BY account_id) AS entries ON account_id = account.id
		WHERE balance <> COALESCE(total, 0) ORDER BY account.id LIMIT $1`},
	{"reserved", `SELECT account.id, '', account.reserved, CAST(COALESCE(total, 0) + COALESCE(held, 0) AS BIGINT) FROM account
		LEFT JOIN (SELECT account_id, SUM(reserved) AS total FROM participant WHERE left_at = 0 GROUP BY account_id) AS stays
			ON stays.account_id = account.id
		LEFT JOIN (SELECT account_id, SUM(amount) AS held FROM lease GROUP BY account_id) AS leases ON leases.account_id = account.id
		WHERE account.reserved <> COALESCE(total, 0) + COALESCE(held, 0) OR leased <> COALESCE(held, 0) ORDER BY account.id LIMIT $1`},
	{"charge", `SELECT account_id, id, amount, CAST(COALESCE(total, 0) AS BIGINT) FROM xdr
		LEFT JOIN (SELECT xdr_id, -SUM(amount) AS total FROM ledger_entry WHERE kind = 'usage' AND xdr_id <> '' GROUP BY xdr_id) AS entries ON xdr_id = id
		WHERE total IS NULL OR amount <> total ORDER BY id LIMIT $1`},
	{"correction", `SELECT account_id, id, owed, CAST(COALESCE(total, 0) AS BIGINT) FROM
		(SELECT account_id, id, CASE WHEN corrected_at = 0 THEN 0 ELSE corrected_amount - amount END AS owed FROM xdr) AS record
		LEFT JOIN (SELECT xdr_id, -SUM(amount) AS total FROM ledger_entry WHERE kind = 'adjustment' AND xdr_id <> '' GROUP BY xdr_id) AS entries ON xdr_id = id
		WHERE owed <> COALESCE(total, 0) ORDER BY id LIMIT $1`},
	{"record", `SELECT entry.account_id, entry.xdr_id, -entry.amount, 0 FROM ledger_entry AS entry LEFT JOIN xdr ON xdr.id = entry.xdr_id
		WHERE (entry.kind = 'usage' OR entry.xdr_id <> '') AND xdr.id IS NULL ORDER BY entry.id LIMIT $1`},
	{"account", `SELECT entry.account_id, xdr.id, -entry.amount, 0 FROM ledger_entry AS entry JOIN xdr ON xdr.id = entry.xdr_id
		WHERE xdr.account_id <> entry.account_id ORDER BY entry.id LIMIT $1`},
	{"currency", `SELECT account.id, xdr.id, xdr.amount, 0 FROM xdr JOIN account ON account.id = xdr.account_id
		WHERE xdr.currency <> account.currency ORDER BY xdr.id LIMIT $1`},
	{"book", `SELECT account_id, xdr_id, -amount, 0 FROM ledger_entry WHERE book <> '' AND NOT (
		kind = 'usage' AND book = 'revenue' OR kind = 'top-up' AND book = 'payments' OR
		kind = 'adjustment' AND (xdr_id <> '' AND book = 'revenue' OR xdr_id = '' AND (book = 'adjustments' OR book = 'payments' AND amount <= 0)))
		ORDER BY id LIMIT $1`},
	// Only a later run proves that all heartbeats of a run have been delivered. The tolerance is twice store.MaxHeartbeat.
	// Where they are lost with a disk, the copies of its charges show how long the node has lived.
	{"outage", `SELECT xdr.account_id, xdr.id, CASE WHEN corrected_at = 0 THEN xdr.amount ELSE corrected_amount END, 0 FROM xdr
		JOIN participant AS stay ON stay.id = xdr.id
		JOIN node_run AS run ON run.node = stay.ingress_node AND run.incarnation = stay.incarnation
		WHERE stay.cause = 'node-failure' AND CASE WHEN corrected_at = 0 THEN xdr.amount ELSE corrected_amount END > 0
		AND EXISTS (SELECT 1 FROM node_run AS later WHERE later.node = run.node AND later.incarnation > run.incarnation)
		AND CASE WHEN corrected_at = 0 THEN xdr.ended_at ELSE corrected_ended_at END - 10000000 >
			CASE WHEN joined_steady <> 0 AND heartbeat_steady <> 0 THEN joined_at + heartbeat_steady - joined_steady ELSE heartbeat_at END
		AND NOT EXISTS (SELECT 1 FROM journal_copy WHERE journal_copy.node = run.node
			AND CASE WHEN corrected_at = 0 THEN xdr.ended_at ELSE corrected_ended_at END BETWEEN copied_from AND copied_until + 10000000)
		ORDER BY xdr.id LIMIT $1`},
}

// Audit reconciles in the database. Each comparison is one statement, so it is consistent under concurrent writes.
func (s *Store) Audit(ctx context.Context) (a store.Audit, err error) {
	err = s.report(ctx, "audit the ledgers", func(q querier) error {
		a = store.Audit{}
		if err := q.QueryRowContext(ctx, "SELECT (SELECT COUNT(*) FROM account), (SELECT COUNT(*) FROM xdr)").Scan(&a.Accounts, &a.Records); err != nil {
			return err
		}
		for _, check := range checks {
			wrong, err := rows(ctx, q, func(r scanner) (d store.Discrepancy, err error) {
				d.What = check.what
				err = r.Scan(&d.Account, &d.Record, &d.Says, &d.Sum)
				return d, err
			}, check.statement, maxDiscrepancies)
			if err != nil {
				return err
			}
			a.Wrong = append(a.Wrong, wrong...)
		}
		return s.addBooks(ctx, q, &a)
	})
	return a, err
}

// addBooks adds the carrier's side.
func (s *Store) addBooks(ctx context.Context, q querier, a *store.Audit) error {
	type part struct {
		currency string
		kind     store.EntryKind
		book     store.Book
		sum      money.Amount
	}
	parts, err := rows(ctx, q, func(r scanner) (p part, err error) {
		err = r.Scan(&p.currency, &p.kind, &p.book, &p.sum)
		return p, err
	}, `SELECT currency, kind, book, CAST(-SUM(amount) AS BIGINT) FROM ledger_entry JOIN account ON account.id = account_id
		GROUP BY currency, kind, book ORDER BY currency, book, kind`)
	for _, p := range parts {
		if p.book == "" {
			p.book = p.kind.Book()
		}
		a.Books = merged(a.Books, store.BookSum{Currency: p.currency, Book: p.book, Sum: p.sum})
	}
	return err
}

func merged(books []store.BookSum, b store.BookSum) []store.BookSum {
	for i := range books {
		if books[i].Currency == b.Currency && books[i].Book == b.Book {
			books[i].Sum += b.Sum
			return books
		}
	}
	return append(books, b)
}
