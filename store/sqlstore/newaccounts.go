package sqlstore

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// newFor is how long after its id was made an account is looked for. That covers long imports and wrong clocks.
const newFor = 10 * time.Minute

// NewAccounts finds the accounts that anybody has just created. Use it from one goroutine.
type NewAccounts struct {
	s    *Store
	seen map[store.AccountID]bool
}

// NewAccounts returns a finder that has seen none.
func (s *Store) NewAccounts() *NewAccounts { return &NewAccounts{s, map[store.AccountID]bool{}} }

// Next returns the new accounts that it has not returned before. If there are none, that takes one round trip.
func (n *NewAccounts) Next(ctx context.Context) (found []store.NewAccount, err error) {
	const what = "look for new accounts"
	ms := time.Now().Add(-newFor).UnixMilli()
	oldest := store.AccountID(fmt.Sprintf("%08x-%04x", ms>>16, ms&0xffff)) // ids begin with their time
	maps.DeleteFunc(n.seen, func(id store.AccountID, _ bool) bool { return id < oldest })
	var there int64
	err = n.s.query(ctx, what, func(q querier) (err error) {
		there, err = count(ctx, q, "SELECT COUNT(*) FROM account WHERE id >= $1", oldest)
		return err
	})
	if err != nil || there == int64(len(n.seen)) {
		return nil, err
	}
	ids, err := all(ctx, n.s, what, scanValue[string], "SELECT id FROM account WHERE id >= $1", oldest)
	if err != nil {
		return nil, err
	}
	seen := map[store.AccountID]bool{}
	for _, id := range ids {
		seen[store.AccountID(id)] = true
	}
	for part := range slices.Chunk(slices.DeleteFunc(ids, func(id string) bool { return n.seen[store.AccountID(id)] }), newAtOnce) {
		more, err := n.read(ctx, part)
		if err != nil {
			return nil, err
		}
		found = append(found, more...)
	}
	n.seen = seen
	return found, nil
}

// newAtOnce accounts are read by one statement.
const newAtOnce = 5000

func (n *NewAccounts) read(ctx context.Context, ids []string) (found []store.NewAccount, err error) {
	customers, tariffs := map[store.CustomerID]store.Customer{}, map[store.TariffID]store.Tariff{}
	var openings map[store.AccountID][]store.LedgerEntry
	condition, args := among("id", ids)
	of := func(column string) string { return " IN (SELECT " + column + " FROM account WHERE " + condition + ")" }
	err = n.s.readAll(ctx, "read new accounts", func(p *pipeline) {
		found, openings = nil, map[store.AccountID][]store.LedgerEntry{}
		p.query(func(r scanner) error {
			c, err := scanCustomer(r)
			customers[c.ID] = c
			return err
		}, "SELECT "+customerColumns+" FROM customer WHERE id"+of("customer_id"), args...)
		p.query(func(r scanner) error {
			e, err := scanEntry(r)
			openings[e.AccountID] = append(openings[e.AccountID], e)
			return err
		}, "SELECT "+entryColumns+" FROM ledger_entry WHERE reason = '"+openingBalance+"' AND account_id"+of("id"), args...)
		p.query(func(r scanner) error {
			t, err := scanTariff(r)
			tariffs[t.ID] = t
			return err
		}, "SELECT "+tariffColumns+" FROM tariff WHERE id"+of("tariff_id"), args...)
		p.query(func(r scanner) error {
			a, err := scanAccount(r)
			found = append(found, store.NewAccount{Account: a, Customer: customers[a.CustomerID], Tariff: tariffs[a.TariffID], Opening: openings[a.ID]})
			return err
		}, "SELECT "+accountColumns+" FROM account WHERE "+condition, args...)
	})
	return found, err
}

// RecreateAccount restores an account that the database has lost, with its customer and tariff if needed. Existing rows are unchanged. The
// tariff gets no rates, and the account gets its product only if that exists.
func (s *Store) RecreateAccount(ctx context.Context, n store.NewAccount) error {
	a, c, t := n.Account, n.Customer, n.Tariff
	a.Balance, a.ProductID = 0, ""
	return s.pipelined(ctx, fmt.Sprintf("recreate account %q", a.Name), func(r runner) error {
		read, write := s.newPipeline(), s.newPipeline()
		ledger := readAccounts(read, []store.AccountID{a.ID})
		read.query(func(r scanner) error { return r.Scan(&a.ProductID) }, "SELECT id FROM product WHERE id = $1", n.Account.ProductID)
		if err := r.run(ctx, read); err != nil || ledger.accounts[a.ID] != nil {
			return err
		}
		const unlessThere = "ON CONFLICT DO NOTHING" // naming the id would let a concurrent insert fail on the name
		write.insert("customer", customerColumns, unlessThere, [][]any{customerRow(c)})
		write.insert("tariff", tariffColumns, unlessThere, [][]any{tariffRow(t)})
		write.insert("account", accountColumns, "ON CONFLICT (id) DO NOTHING", [][]any{accountRow(a)})
		write.insert("change", noteColumns, "", [][]any{noteRow(customers, c.ID), noteRow(tariffs, t.ID), noteRow(accounts, a.ID)})
		for _, e := range n.Opening {
			ledger.post(e) // if another node has been quicker, its guard fails
		}
		ledger.write(write)
		return r.run(ctx, write)
	})
}
