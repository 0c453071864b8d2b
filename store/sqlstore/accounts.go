package sqlstore

import (
	"context"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
)

const accountColumns = `id, customer_id, name, currency, tariff_id, balance, credit_limit, reserved, blocked,
	max_participants, created_at, product_id, low_balance, offline_credit,
	calls_to, calls_price, calls_at_once, calls_a_day, calls_from, ad_hoc_off, video_off, max_video_participants,
	blocked_by, ends_calls, max_call_s, max_inbound, leased` + removalColumns

func scanAccount(r scanner) (a store.Account, err error) {
	err = r.Scan(append([]any{&a.ID, &a.CustomerID, &a.Name, &a.Currency, &a.TariffID, &a.Balance, &a.CreditLimit, &a.Reserved, &a.Blocked,
		&a.MaxParticipants, instant{&a.CreatedAt}, reference[store.ProductID]{&a.ProductID}, &a.LowBalance, &a.OfflineCredit,
		words{&a.Calls.To}, &a.Calls.Price, &a.Calls.AtOnce, &a.Calls.ADay, &a.Calls.From, &a.AdHocOff,
		&a.VideoOff, &a.MaxVideoParticipants, &a.BlockedBy, &a.EndsCalls, span{&a.MaxCallTime, time.Second}, &a.MaxInbound, &a.Leased},
		removal(&a.Name, &a.RemovedAt)...)...)
	a.Reserved -= a.Leased // the column has both
	if !a.Blocked {        // the previous release unblocks without clearing them
		a.BlockedBy, a.EndsCalls = "", false
	}
	a.Blocked = a.Blocked || !a.RemovedAt.IsZero()
	return a, err
}

func (s *Store) CreateAccount(ctx context.Context, a store.Account, author string) error {
	return s.draftOne(ctx, fmt.Sprintf("create account %q", a.Name), func(d *draft) error { return d.CreateAccount(ctx, a, author) })
}

// usableTariff returns an error unless the tariff was found, and can charge in the currency.
func usableTariff(id store.TariffID, t store.Tariff, found bool, currency string) error {
	if found && !t.RemovedAt.IsZero() {
		return fmt.Errorf("%w tariff %q: it has been removed; restore it, or use another", store.ErrInvalid, t.Name)
	}
	return fits("tariff", string(id), t.Name, t.Currency, found, currency)
}

// fits returns an error unless the object was found and has the currency.
func fits(kind, id, name, has string, found bool, currency string) error {
	switch {
	case !found:
		return fmt.Errorf("%s %q: %w", kind, id, store.ErrNotFound)
	case has != currency:
		return fmt.Errorf("%w currency %q: %s %q is in %s; use its currency, or another %s", store.ErrInvalid, currency, kind, name, has, kind)
	}
	return nil
}

func (s *Store) Account(ctx context.Context, sc store.Scope, id store.AccountID) (store.Account, error) {
	var w where
	w.and("id = ?", id).accountScope(sc, isAccount)
	return find(ctx, s, fmt.Sprintf("account %q", id), scanAccount, "SELECT "+accountColumns+" FROM account"+w.text(), w.args...)
}

func (s *Store) AccountsEndingCalls(ctx context.Context) ([]store.AccountID, error) {
	return all(ctx, s, "list the accounts whose calls are to end", scanValue[store.AccountID],
		"SELECT id FROM account WHERE ends_calls = 1 AND blocked = 1 AND removed_at = 0")
}

func (s *Store) AccountByName(ctx context.Context, sc store.Scope, name string) (store.Account, error) {
	return draftResult(ctx, s, fmt.Sprintf("account %q", name), func(d *draft) (store.Account, error) {
		return d.AccountByName(ctx, sc, name)
	})
}

func (s *Store) ListAccounts(ctx context.Context, sc store.Scope, p store.Page) ([]store.Account, error) {
	w := removed(p)
	w.accountScope(sc, isAccount)
	w.search(p.Search, sc, "account", searched{texts: nameColumn(p), owner: customers})
	return list(ctx, s, "list accounts", scanAccount, accountColumns, "account", w, p)
}

func (s *Store) EditAccount(ctx context.Context, sc store.Scope, id store.AccountID, e store.AccountEdit) (store.Account, error) {
	return draftResult(ctx, s, "edit account "+string(id), func(d *draft) (store.Account, error) {
		return d.EditAccount(ctx, sc, id, e)
	})
}
