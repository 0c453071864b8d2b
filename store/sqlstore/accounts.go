package sqlstore

import (
	"context"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func accountFields(a *store.Account) fields {
	return fields{
		{"id", &a.ID},
		{"customer_id", &a.CustomerID},
		{"name", &a.Name},
		{"currency", &a.Currency},
		{"tariff_id", &a.TariffID},
		{"balance", &a.Balance},
		{"credit_limit", &a.CreditLimit},
		{"reserved", &a.Reserved},
		{"blocked", &a.Blocked},
		{"max_participants", &a.MaxParticipants},
		{"created_at", instant{&a.CreatedAt}},
		{"product_id", reference[store.ProductID]{&a.ProductID}},
		{"low_balance", &a.LowBalance},
		{"offline_credit", &a.OfflineCredit},
		{"calls_to", words{&a.Calls.To}},
		{"calls_price", &a.Calls.Price},
		{"calls_at_once", &a.Calls.AtOnce},
		{"calls_a_day", &a.Calls.ADay},
		{"calls_from", &a.Calls.From},
		{"ad_hoc_off", &a.AdHocOff},
		{"video_off", &a.VideoOff},
		{"max_video_participants", &a.MaxVideoParticipants},
		{"blocked_by", &a.BlockedBy},
		{"ends_calls", &a.EndsCalls},
		{"max_call_s", span{&a.MaxCallTime, time.Second}},
		{"max_inbound", &a.MaxInbound},
		{"leased", &a.Leased},
	}
}

var accountColumns = accountFields(new(store.Account)).columns() + removalColumns

// accountRow leaves out reservations and the removal, which other statements write.
func accountRow(a store.Account) []any {
	a.Reserved, a.Leased = 0, 0
	return notRemoved(accountFields(&a).arguments())
}

func scanAccount(r scanner) (a store.Account, err error) {
	err = accountFields(&a).scan(r, removal(&a.Name, &a.RemovedAt)...)
	a.Reserved -= a.Leased // the column has both
	if !a.Blocked {        // the previous release unblocks without clearing them
		a.BlockedBy, a.EndsCalls = "", false
	}
	a.Blocked = a.Blocked || !a.RemovedAt.IsZero()
	return a, err
}

func (s *Store) CreateAccount(ctx context.Context, a store.Account, author string) error {
	return draftOne(ctx, s, fmt.Sprintf("create account %q", a.Name), func(d *draft) error { return d.CreateAccount(ctx, a, author) })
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
