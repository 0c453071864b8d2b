package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

const accountColumns = `id, customer_id, name, currency, tariff_id, balance, credit_limit, reserved, blocked,
	max_participants, created_at, product_id, low_balance, offline_credit,
	calls_to, calls_price, calls_at_once, calls_a_day, calls_from, leased` + removalColumns

func scanAccount(r scanner) (a store.Account, err error) {
	err = r.Scan(append([]any{&a.ID, &a.CustomerID, &a.Name, &a.Currency, &a.TariffID, &a.Balance, &a.CreditLimit, &a.Reserved, &a.Blocked,
		&a.MaxParticipants, instant{&a.CreatedAt}, reference[store.ProductID]{&a.ProductID}, &a.LowBalance, &a.OfflineCredit,
		words{&a.Calls.To}, &a.Calls.Price, &a.Calls.AtOnce, &a.Calls.ADay, &a.Calls.From, &a.Leased}, removal(&a.Name, &a.RemovedAt)...)...)
	a.Reserved -= a.Leased // the column has both
	a.Blocked = a.Blocked || !a.RemovedAt.IsZero()
	return a, err
}

func (s *Store) CreateAccount(ctx context.Context, a store.Account, author string) error {
	if err := a.Validate(); err != nil {
		return fmt.Errorf("create account: %w", err)
	}
	return s.transact(ctx, fmt.Sprintf("create account %q", a.Name), func(q tx) error {
		if err := paysBy(ctx, q, a.TariffID, a.ProductID, a.Currency); err != nil {
			return err
		}
		if err := there(ctx, q, customers, a.CustomerID); err != nil {
			return err
		}
		if err := alone(ctx, q, accounts, string(a.ID), a.Name); err != nil {
			return err
		}
		n, err := insert(ctx, q, "account", accountColumns, "ON CONFLICT (id) DO NOTHING", a.ID, a.CustomerID, a.Name, a.Currency,
			a.TariffID, 0, a.CreditLimit, 0, flag(a.Blocked), a.MaxParticipants, micros(a.CreatedAt), optional(a.ProductID), perhaps(a.LowBalance), perhaps(a.OfflineCredit),
			strings.Join(a.Calls.To, ","), a.Calls.Price, a.Calls.AtOnce, a.Calls.ADay, a.Calls.From, 0, 0, "")
		if err != nil || n == 0 {
			return s.taken(err, "the name")
		}
		if err := enter(ctx, q, nil, a); err != nil {
			return err
		}
		if err := changed(ctx, q, accounts, a.ID); err != nil || a.Balance == 0 {
			return err
		}
		_, err = post(ctx, q, store.LedgerEntry{ID: store.NewEntryID(), AccountID: a.ID, At: a.CreatedAt,
			Kind: store.EntryTopUp, Amount: a.Balance, Reason: "opening balance", Author: author}, 0)
		return err
	})
}

// paysBy says whether an account in a currency can be charged by a tariff and a product. The
// tables would refuse some of it too, but not say why.
func paysBy(ctx context.Context, q querier, tariff store.TariffID, product store.ProductID, currency string) error {
	if err := tariffFits(ctx, q, tariff, currency); err != nil {
		return err
	}
	return productFits(ctx, q, product, currency)
}

func productFits(ctx context.Context, q querier, product store.ProductID, currency string) error {
	if product == "" {
		return nil
	}
	p, err := scanProduct(q.QueryRowContext(ctx, "SELECT "+productColumns+" FROM product WHERE id = $1", product))
	return fits("product", string(product), p.Name, p.Currency, currency, err)
}

func tariffFits(ctx context.Context, q querier, id store.TariffID, currency string) error {
	t, err := scanTariff(q.QueryRowContext(ctx, "SELECT "+tariffColumns+" FROM tariff WHERE id = $1", id))
	if err == nil && !t.RemovedAt.IsZero() {
		return fmt.Errorf("%w tariff %q: it has been removed; restore it, or use another", store.ErrInvalid, t.Name)
	}
	return fits("tariff", string(id), t.Name, t.Currency, currency, err)
}

// fits says whether what was looked for is there, and in the currency.
func fits(kind, id, name, has, currency string, err error) error {
	switch {
	case errors.Is(err, sql.ErrNoRows):
		return fmt.Errorf("%s %q: %w", kind, id, store.ErrNotFound)
	case err == nil && has != currency:
		return fmt.Errorf("%w currency %q: %s %q is in %s; use its currency, or another %s", store.ErrInvalid, currency, kind, name, has, kind)
	}
	return err
}

func (s *Store) Account(ctx context.Context, sc store.Scope, id store.AccountID) (store.Account, error) {
	var w where
	w.and("id = ?", id).scope(sc, "customer_id")
	return find(ctx, s, fmt.Sprintf("account %q", id), scanAccount, "SELECT "+accountColumns+" FROM account"+w.text(), w.args...)
}

func (s *Store) AccountByName(ctx context.Context, sc store.Scope, name string) (found store.Account, err error) {
	err = s.query(ctx, fmt.Sprintf("account %q", name), func(q querier) error {
		alike, err := accountsNamed(ctx, q, sc, name)
		if err == nil && len(alike) == 0 {
			alike, err = accountKind.removedNamed(ctx, q, sc, "customer_id", name)
		}
		if err == nil && len(alike) == 0 {
			return sql.ErrNoRows
		} else if err == nil {
			found = alike[0]
		}
		return err
	})
	return found, err
}

// accountsNamed are those whose names look like this one, by the order of its spellings.
func accountsNamed(ctx context.Context, q querier, sc store.Scope, name string) ([]store.Account, error) {
	spellings := store.Spellings(name)
	w := spelled(spellings)
	w.scope(sc, "customer_id")
	alike, err := rows(ctx, q, scanAccount, "SELECT "+accountColumns+" FROM account"+w.text(), w.args...)
	slices.SortFunc(alike, func(a, b store.Account) int {
		return slices.Index(spellings, a.Name) - slices.Index(spellings, b.Name)
	})
	return alike, err
}

// spelled finds what has one of these names.
func spelled(spellings []string) (w where) {
	for _, s := range spellings {
		w.args = append(w.args, s)
	}
	w.conditions = []string{"name IN (" + placeholders(len(spellings)) + ")"}
	return w
}

func (s *Store) ListAccounts(ctx context.Context, sc store.Scope, p store.Page) ([]store.Account, error) {
	w := removed(p)
	w.scope(sc, "customer_id")
	return list(ctx, s, "list accounts", scanAccount, accountColumns, "account", w, p)
}

func (s *Store) EditAccount(ctx context.Context, sc store.Scope, id store.AccountID, e store.AccountEdit) (a store.Account, err error) {
	if err := e.Validate(); err != nil {
		return a, fmt.Errorf("edit account %s: %w", id, err)
	}
	err = s.transact(ctx, "edit account "+string(id), func(q tx) error {
		if err := editFits(ctx, q, sc, id, e); err != nil {
			return err
		}
		var at where
		at.and("id = ?", id).scope(sc, "customer_id")
		old, err := scanAccount(q.QueryRowContext(ctx, "SELECT "+accountColumns+" FROM account"+at.text(), at.args...))
		switch {
		case err != nil:
			return err
		case !old.RemovedAt.IsZero():
			return fmt.Errorf("%w: it has been removed; restore it first", store.ErrClosed)
		case e.Name != nil:
			if err := alone(ctx, q, accounts, string(id), *e.Name); err != nil {
				return err
			}
		}
		columns, args := given(e)
		w := where{args: args}
		w.and("id = ?", id).scope(sc, "customer_id")
		a, err = scanAccount(q.QueryRowContext(ctx, "UPDATE account SET "+strings.Join(columns, ", ")+w.text()+" RETURNING "+accountColumns, w.args...))
		if err != nil {
			return err
		}
		if err := enter(ctx, q, old, a); err != nil {
			return err
		}
		return changed(ctx, q, accounts, id)
	})
	return a, err
}

// editFits says whether the account can be charged by the tariff and the product that it is to
// have, as paysBy does.
func editFits(ctx context.Context, q querier, sc store.Scope, id store.AccountID, e store.AccountEdit) error {
	if e.TariffID == nil && e.ProductID == nil {
		return nil
	}
	var w where
	w.and("id = ?", id).scope(sc, "customer_id")
	var currency string
	if err := q.QueryRowContext(ctx, "SELECT currency FROM account"+w.text(), w.args...).Scan(&currency); err != nil {
		return err
	}
	if e.TariffID != nil {
		if err := tariffFits(ctx, q, *e.TariffID, currency); err != nil {
			return err
		}
	}
	if e.ProductID == nil {
		return nil
	}
	return productFits(ctx, q, *e.ProductID, currency)
}

// given are the columns that an edit changes, as an UPDATE sets them, and their values.
func given(e store.AccountEdit) (columns []string, args []any) {
	columns = []string{"created_at = created_at"} // an edit may change nothing
	set := func(column string, value any) {
		args = append(args, value)
		columns = append(columns, fmt.Sprintf("%s = $%d", column, len(args)))
	}
	if e.Name != nil {
		set("name", *e.Name)
	}
	if e.TariffID != nil {
		set("tariff_id", *e.TariffID)
	}
	if e.ProductID != nil {
		set("product_id", optional(*e.ProductID))
	}
	if e.CreditLimit != nil {
		set("credit_limit", *e.CreditLimit)
	}
	if e.LowBalance != nil {
		set("low_balance", perhaps(*e.LowBalance))
	}
	if e.OfflineCredit != nil {
		set("offline_credit", perhaps(*e.OfflineCredit))
	}
	if e.MaxParticipants != nil {
		set("max_participants", *e.MaxParticipants)
	}
	if e.CallsTo != nil {
		set("calls_to", strings.Join(*e.CallsTo, ","))
	}
	if e.CallsPrice != nil {
		set("calls_price", *e.CallsPrice)
	}
	if e.CallsAtOnce != nil {
		set("calls_at_once", *e.CallsAtOnce)
	}
	if e.CallsADay != nil {
		set("calls_a_day", *e.CallsADay)
	}
	if e.CallsFrom != nil {
		set("calls_from", *e.CallsFrom)
	}
	if e.Blocked != nil {
		set("blocked", flag(*e.Blocked))
	}
	return columns, args
}

func (s *Store) SetAccountLimits(ctx context.Context, sc store.Scope, id store.AccountID, creditLimit money.Amount, maxParticipants int, blocked bool) error {
	_, err := s.EditAccount(ctx, sc, id, store.AccountEdit{CreditLimit: &creditLimit, MaxParticipants: &maxParticipants, Blocked: &blocked})
	return err
}

func (s *Store) SetLowBalance(ctx context.Context, sc store.Scope, id store.AccountID, below *money.Amount) error {
	_, err := s.EditAccount(ctx, sc, id, store.AccountEdit{LowBalance: &below})
	return err
}

func (s *Store) SetOfflineCredit(ctx context.Context, sc store.Scope, id store.AccountID, sum *money.Amount) error {
	_, err := s.EditAccount(ctx, sc, id, store.AccountEdit{OfflineCredit: &sum})
	return err
}

func (s *Store) SetAccountTariff(ctx context.Context, id store.AccountID, tariff store.TariffID, product store.ProductID) error {
	_, err := s.EditAccount(ctx, store.Scope{}, id, store.AccountEdit{TariffID: &tariff, ProductID: &product})
	return err
}
