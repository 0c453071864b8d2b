package sqlstore

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// postings are the changes of money that one pipeline makes. They are relative to the balance that the account has
// when the pipeline runs, so that the pipelines of many nodes commute.
type postings struct {
	accounts map[store.AccountID]*store.Account // as they were read
	changes  map[store.AccountID]*accountChange
	spent    map[accountDay]money.Amount
}

type accountChange struct {
	amount, reserved money.Amount
	entries          []store.LedgerEntry // with Balance relative to that before the first
	// Entries take the balance down from highest at most, to lowest at least; both are relative.
	lowest, highest money.Amount
	exact           bool // it relies on the balance that was read
}

// isFree reports whether the account's row stays as it is throughout, as after a call between colleagues.
func (c *accountChange) isFree() bool {
	return c.amount == 0 && c.reserved == 0 && c.lowest == 0 && c.highest == 0
}

type accountDay struct {
	account store.AccountID
	day     int64
}

// readAccounts reads the accounts that may get ledger entries.
func readAccounts(p *pipeline, ids []store.AccountID) *postings {
	m := &postings{map[store.AccountID]*store.Account{}, map[store.AccountID]*accountChange{}, map[accountDay]money.Amount{}}
	queryAmong(p, func(r scanner) error {
		a, err := scanAccount(r)
		m.accounts[a.ID] = &a
		return err
	}, "SELECT "+accountColumns+" FROM account WHERE id", ids)
	return m
}

func (m *postings) of(id store.AccountID) *accountChange {
	if m.changes[id] == nil {
		m.changes[id] = &accountChange{}
	}
	return m.changes[id]
}

// reserve adds to what an account has reserved, whether or not it has so much.
func (m *postings) reserve(id store.AccountID, amount money.Amount) {
	if amount > 0 || amount < 0 && !fault.Planted(fault.ReservationKept) {
		m.of(id).reserved += amount
	}
}

// post adds a ledger entry.
func (m *postings) post(e store.LedgerEntry) {
	c := m.of(e.AccountID)
	if e.Amount < 0 {
		c.highest, c.lowest = max(c.highest, c.amount), min(c.lowest, c.amount+e.Amount)
	}
	c.amount += e.Amount
	e.At, e.Balance = kept(e.At), c.amount
	c.entries = append(c.entries, e)
}

// spend counts toward the daily limit what a record costs, if it is of a call to the outside.
func (m *postings) spend(x store.XDR, amount money.Amount) {
	if x.Service == store.ServiceOutgoing && amount != 0 {
		m.spent[accountDay{x.AccountID, dayOf(x.EndedAt)}] += amount
	}
}

// dayOf counts the days since 1970.
func dayOf(t time.Time) int64 { return t.Unix() / int64(24*time.Hour/time.Second) }

// warn adds the events for balances that fall below their warning. They name the balance, so such an account must be
// as it was read when the pipeline runs. Reading the webhooks costs a round trip, in this case alone.
func (m *postings) warn(ctx context.Context, s *Store, r runner, write *pipeline) error {
	type warning struct {
		store.Account
		at time.Time
	}
	var warnings []warning
	var customers []store.CustomerID
	for _, id := range slices.Sorted(maps.Keys(m.changes)) {
		a, c := m.accounts[id], m.changes[id]
		if a == nil || a.LowBalance == nil {
			continue
		}
		low := *a.LowBalance - a.Balance
		c.exact = c.lowest < low && low <= c.highest
		for _, e := range c.entries {
			if e.Balance < low && low <= e.Balance-e.Amount {
				after := *a
				after.Balance, after.Reserved = a.Balance+c.amount, a.Reserved+c.reserved
				warnings, customers = append(warnings, warning{after, e.At}), append(customers, a.CustomerID)
			}
		}
	}
	read := s.newPipeline()
	slices.Sort(customers)
	webhooks := readWebhooks(read, slices.Compact(customers))
	if err := r.run(ctx, read); err != nil {
		return err
	}
	for _, w := range warnings {
		about := store.LowBalance{AccountID: w.ID, AccountName: w.Name, Balance: w.Balance,
			Threshold: *w.LowBalance, Currency: w.Currency, Funds: w.Funds()}
		if err := notifyCustomer(write, webhooks[w.CustomerID], store.EventLowBalance, w.at, about); err != nil {
			return err
		}
	}
	return nil
}

// write changes each account once, and adds its entries with the balance after each. Call warn before.
func (m *postings) write(p *pipeline) {
	ids := slices.Sorted(maps.Keys(m.changes))
	var changes, entries, spent [][]any
	for _, id := range ids {
		c := m.changes[id]
		amount, read := c.amount, money.Amount(0)
		if amount < 0 && fault.Planted(fault.ChargedTwice) {
			amount *= 2
		}
		if c.exact {
			read = m.accounts[id].Balance
		}
		if !c.isFree() || m.accounts[id] == nil { // the update's guard reports an account that is missing
			changes = append(changes, []any{id, amount, c.reserved, flag(c.exact), read, c.lowest, c.highest})
		}
		for _, e := range c.entries {
			e.Balance -= c.amount // relative to that after the last
			entries = append(entries, entryRow(e))
		}
	}
	for key, amount := range m.spent {
		spent = append(spent, []any{key.account, key.day, amount})
	}
	lockRows(p, "account", "id", ids)
	p.expect("id, amount, reserved, is_exact, balance, lowest, highest", changes, `UPDATE account
		SET balance = account.balance + v.amount, reserved = account.reserved + v.reserved
		FROM v WHERE account.id = v.id AND account.id IN (SELECT id FROM v) AND (v.is_exact = 1 AND account.balance = v.balance OR
		v.is_exact = 0 AND (low_balance IS NULL OR low_balance <= account.balance + v.lowest OR low_balance > account.balance + v.highest))`)
	p.expect(entryColumns, entries, "INSERT INTO ledger_entry ("+entryColumns+`)
		SELECT id, account_id, at, kind, amount, balance + (SELECT account.balance FROM account WHERE account.id = v.account_id),
		xdr_id, reason, author, book FROM v WHERE TRUE ON CONFLICT (id) DO NOTHING`)
	p.insert("call_spending", "account_id, day, spent",
		"ON CONFLICT (account_id, day) DO UPDATE SET spent = call_spending.spent + excluded.spent", spent)
	p.each("account_id, day, spent", spent, `DELETE FROM call_spending WHERE account_id IN (SELECT account_id FROM v)
		AND day < (SELECT MAX(v.day) - 1 FROM v WHERE v.account_id = call_spending.account_id)`)
}
