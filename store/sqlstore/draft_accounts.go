package sqlstore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// accountDraft is the part of a draft for accounts.
type accountDraft struct {
	d                  *draft
	accounts           *table[store.Account]
	accountNames       nameIndex[store.Account]
	accountsByCustomer *index[store.Account]
}

func newAccountDraft(d *draft) *accountDraft {
	t := newTable(d, accounts, accountColumns, scanAccount, "id", func(a store.Account) key { return keyOf(a.ID) })
	t.values = accountRow
	t.compared = []string{"removed_at"} // calls change the money all the time, and no edit depends on it
	names := newNameIndex(t, func(a store.Account) string { return a.Name }, func(a store.Account) time.Time { return a.RemovedAt })
	byCustomer := t.index("customer_id", "", func(a store.Account) key { return keyOf(a.CustomerID) })
	return &accountDraft{d, t, names, byCustomer}
}

// openingBalance is the reason of an account's first ledger entry.
const openingBalance = "opening balance"

func (p *accountDraft) Account(_ context.Context, sc store.Scope, id store.AccountID) (store.Account, error) {
	a, found := p.accounts.get(keyOf(id))
	if !found || !sc.Covers(a.CustomerID, a.ID) {
		return store.Account{}, failed(store.ErrNotFound, "account %q", id)
	}
	return a, nil
}

func (p *accountDraft) AccountByName(_ context.Context, sc store.Scope, name string) (store.Account, error) {
	seen := func(a store.Account) bool { return sc.Covers(a.CustomerID, a.ID) }
	found := p.accountNames.present.find([]string{name}, seen)
	if len(found) == 0 {
		spellings := store.Spellings(name)
		if found = p.accountNames.present.find(spellings, seen); len(found) == 0 {
			found = p.accountNames.formerly(spellings, seen)
		}
	}
	if len(found) == 0 {
		return store.Account{}, failed(store.ErrNotFound, "account %q", name)
	}
	return found[0], nil
}

func (p *accountDraft) CreateAccount(ctx context.Context, a store.Account, author string) error {
	if err := a.Validate(); err != nil {
		return failed(err, "create account")
	}
	again := repeated(p.d, p.accounts, a.ID)
	err := cmp.Or(p.needTariff(a.TariffID, a.Currency), p.needProduct(a.ProductID, a.Currency), p.d.needCustomer(a.CustomerID),
		p.accountNames.free(keyOf(a.ID), a.Name))
	if err != nil || again {
		return failed(err, "create account %q", a.Name)
	}
	if c, _ := p.d.customers.get(keyOf(a.CustomerID)); c.BlockedBy != "" {
		return fmt.Errorf("create account %q: %w", a.Name, errCustomerBlocked(c))
	}
	p.d.record(ctx, nil, a, accounts, string(a.ID))
	a.CreatedAt, a.RemovedAt, a.Reserved, a.Leased = kept(a.CreatedAt), time.Time{}, 0, 0
	p.accounts.put(a)
	if a.Balance != 0 {
		p.d.ledger = append(p.d.ledger, entryRow(store.LedgerEntry{ID: store.NewEntryID(), AccountID: a.ID, At: a.CreatedAt,
			Kind: store.EntryTopUp, Amount: a.Balance, Balance: a.Balance, Reason: openingBalance, Author: author}))
	}
	return nil
}

func (p *accountDraft) EditAccount(ctx context.Context, sc store.Scope, id store.AccountID, e store.AccountEdit) (store.Account, error) {
	a, err := p.edit(ctx, sc, id, e)
	return a, failed(err, "edit account %s", id)
}

func (p *accountDraft) edit(ctx context.Context, sc store.Scope, id store.AccountID, e store.AccountEdit) (store.Account, error) {
	if err := e.Validate(); err != nil {
		return store.Account{}, err
	}
	var tariff, product, removed, name error
	if e.Name != nil { // before the account is known, to share its round trip
		name = p.accountNames.free(keyOf(id), *e.Name)
	}
	old, found := p.accounts.get(keyOf(id))
	if !found || !visible(sc, old.CustomerID) {
		return store.Account{}, store.ErrNotFound
	}
	if e.TariffID != nil {
		tariff = p.needTariff(*e.TariffID, old.Currency)
	}
	if e.ProductID != nil {
		product = p.needProduct(*e.ProductID, old.Currency)
	}
	if !old.RemovedAt.IsZero() {
		removed = fmt.Errorf("%w: it has been removed; restore it first", store.ErrClosed)
	}
	if err := cmp.Or(tariff, product, removed, name); err != nil {
		return store.Account{}, err
	}
	a := e.Applied(old)
	if old.Blocked && !a.Blocked {
		if c, _ := p.d.customers.get(keyOf(a.CustomerID)); c.BlockedBy != "" {
			return store.Account{}, errCustomerBlocked(c)
		}
	}
	p.accounts.put(a)
	p.d.record(ctx, old, a, accounts, string(id))
	return a, nil
}

func errCustomerBlocked(c store.Customer) error {
	return fmt.Errorf("%w: the customer %s is blocked; unblock it first", store.ErrInvalid, c.Name)
}

// blockWithCustomer blocks or unblocks the accounts of a customer.
func (p *accountDraft) blockWithCustomer(ctx context.Context, id store.CustomerID, blocked bool) {
	for _, old := range slices.Collect(p.accountsByCustomer.rows(keyOf(id))) {
		if old.RemovedAt.IsZero() && (blocked || old.BlockedBy == store.BlockedWithCustomer) {
			a := store.AccountEdit{Blocked: &blocked, BlockedBy: store.BlockedWithCustomer, EndsCalls: true}.Applied(old)
			p.accounts.put(a)
			p.d.record(ctx, old, a, accounts, string(a.ID))
		}
	}
}

func (p *accountDraft) needTariff(id store.TariffID, currency string) error {
	t, found := p.d.tariffs.get(keyOf(id))
	err := usableTariff(id, t, found, currency)
	if err == nil {
		refer(p.d, tariffs, id)
	}
	return err
}

func (p *accountDraft) needProduct(id store.ProductID, currency string) error {
	if id == "" {
		return nil
	}
	product, found := p.d.products.get(keyOf(id))
	return fits("product", string(id), product.Name, product.Currency, found, currency)
}

// needAccount is [there] for a draft.
func (p *accountDraft) needAccount(id store.AccountID) error {
	if a, found := p.accounts.get(keyOf(id)); !found || !a.RemovedAt.IsZero() {
		return errNotThere(accounts, id)
	}
	refer(p.d, accounts, id)
	return nil
}
