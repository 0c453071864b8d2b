package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Customers, accounts and tariffs stay when they are removed: usage records, ledgers and history refer to
// them. The name of a removed one is free: it is kept in removed_name.
const removalColumns = ", removed_at, removed_name"

// removal scans these columns, the second into name.
func removal(name *string, at *time.Time) []any { return []any{instant{at}, formerly{name}} }

// notRemoved appends the values of these columns for an object that is not removed.
func notRemoved(row []any) []any { return append(row, 0, "") }

// formerly scans a removed object's former name.
type formerly struct{ name *string }

func (f formerly) Scan(v any) error {
	text, ok := v.(string)
	if !ok {
		return fmt.Errorf("a name is stored as %T, not as text", v)
	}
	if text != "" {
		*f.name = text
	}
	return nil
}

// removed returns the conditions for listing either live or removed rows.
func removed(p store.Page) (w where) {
	if p.Removed {
		w.is("removed_at > 0")
	} else {
		w.is("removed_at = 0")
	}
	return w
}

// nameColumn returns the name column of the rows that removed selects.
func nameColumn(p store.Page) []string {
	if p.Removed {
		return []string{"removed_name"}
	}
	return []string{"name"}
}

// kind describes a table with soft deletion.
type kind[T any] struct {
	table   entity
	columns string
	scan    func(scanner) (T, error)
	name    func(T) string
}

var (
	customerKind = kind[store.Customer]{customers, customerColumns, scanCustomer, func(c store.Customer) string { return c.Name }}
	accountKind  = kind[store.Account]{accounts, accountColumns, scanAccount, func(a store.Account) string { return a.Name }}
	tariffKind   = kind[store.Tariff]{tariffs, tariffColumns, scanTariff, func(t store.Tariff) string { return t.Name }}
)

// read reads either a removed or a live row.
func (k kind[T]) read(ctx context.Context, q querier, id string, removed bool) (T, error) {
	is := "="
	if removed {
		is = ">"
	}
	return k.scan(queryRow(ctx, q, fmt.Sprintf("SELECT %s FROM %s WHERE id = $1 AND removed_at %s 0", k.columns, k.table, is), id))
}

// remove removes an unreferenced row. free checks for other obstacles.
//
// It runs at READ COMMITTED, because calls keep updating accounts. Changing the unique name waits for transactions that
// have written a reference to the row, and blocks new ones. So the checks are repeated behind it.
func (k kind[T]) remove(ctx context.Context, s *Store, id string, at time.Time, fix string, free func(tx, T) error) error {
	return s.transactAt(ctx, readCommitted, "remove "+string(k.table), func(q tx) error {
		q.watch(ctx, k.table, "id", id)
		old, err := k.read(ctx, q, id, false)
		if err != nil {
			return q.gone(err)
		}
		if err := unused(ctx, q, k.table, id, k.name(old), fix); err != nil {
			return err
		}
		if err := free(q, old); err != nil {
			return err
		}
		if err := auditAndNote(ctx, q, old, nil, k.table, id); err != nil {
			return err
		}
		return s.finish(ctx, q, func(p *pipeline) {
			p.expect("removed_id, was_called, at", [][]any{{id, k.name(old), micros(at)}}, "UPDATE "+string(k.table)+`
				SET removed_at = v.at, removed_name = name, name = name || ' (removed, ' || id || ')'
				FROM v WHERE id = v.removed_id AND name = v.was_called AND removed_at = 0`)
			requireUnused(p, k.table, id)
		})
	})
}

// restore undoes a removal, if the name is still free. free checks for other obstacles.
func (k kind[T]) restore(ctx context.Context, s *Store, id string, free func(tx, T) error) (restored T, err error) {
	err = s.transact(ctx, "restore "+string(k.table), func(q tx) error {
		q.watch(ctx, k.table, "id", id)
		old, err := k.read(ctx, q, id, true)
		if errors.Is(err, sql.ErrNoRows) {
			restored, err = k.read(ctx, q, id, false) // not removed: a repeated call
			return err
		}
		if err != nil {
			return err
		}
		if err := free(q, old); err != nil {
			return err
		}
		if _, err := q.ExecContext(ctx, "UPDATE "+string(k.table)+" SET removed_at = 0, name = removed_name, removed_name = '' WHERE id = $1", id); err != nil {
			return s.taken(err, "the name")
		}
		if restored, err = k.read(ctx, q, id, false); err != nil {
			return err
		}
		return auditAndNote(ctx, q, nil, restored, k.table, id)
	})
	return restored, err
}

func (k kind[T]) rename(ctx context.Context, s *Store, id, name string) (renamed T, err error) {
	if err := validateRename(k.table, name); err != nil {
		return renamed, err
	}
	err = s.transact(ctx, "rename "+string(k.table), func(q tx) error {
		q.watch(ctx, k.table, "id", id)
		old, err := k.read(ctx, q, id, false)
		if err != nil {
			return err
		}
		if err := requireFreeName(ctx, q, k.table, id, name); err != nil {
			return err
		}
		if _, err := q.ExecContext(ctx, "UPDATE "+string(k.table)+" SET name = $1 WHERE id = $2", name, id); err != nil {
			return s.taken(err, "the name")
		}
		if renamed, err = k.read(ctx, q, id, false); err != nil {
			return err
		}
		return auditAndNote(ctx, q, old, renamed, k.table, id)
	})
	return renamed, err
}

func validateRename(table entity, name string) error {
	clean, err := store.CleanName(name)
	if err == nil && clean != name {
		err = fmt.Errorf("%w name %q: it must be normalized by CleanName", store.ErrInvalid, name)
	}
	return failed(err, "rename %s", table)
}

// requireFreeName returns an error if another row has the name, in any spelling.
func requireFreeName(ctx context.Context, q querier, table entity, id, name string) error {
	var w where
	w.in("name", store.Spellings(name)).and("id <> ?", id)
	n, err := count(ctx, q, "SELECT COUNT(*) FROM "+string(table)+w.text(), w.args...)
	if err == nil && n > 0 {
		err = errTaken("the name")
	}
	return err
}

func free[T any](tx, T) error { return nil }

func (s *Store) RenameCustomer(ctx context.Context, id store.CustomerID, name string) (store.Customer, error) {
	return draftResult(ctx, s, "rename customer", func(d *draft) (store.Customer, error) {
		return d.RenameCustomer(ctx, id, name)
	})
}

func (s *Store) DeleteCustomer(ctx context.Context, id store.CustomerID, at time.Time) error {
	return customerKind.remove(ctx, s, string(id), at, "remove what uses it first", func(q tx, c store.Customer) (err error) {
		if err = deletePhoneBook(ctx, q, id); err == nil && c.Domain != "" {
			_, err = q.ExecContext(ctx, "UPDATE customer SET sip_domain = '' WHERE id = $1", id)
		}
		return err
	})
}

func (s *Store) RestoreCustomer(ctx context.Context, id store.CustomerID) (store.Customer, error) {
	return customerKind.restore(ctx, s, string(id), free[store.Customer])
}

func (s *Store) RenameTariff(ctx context.Context, id store.TariffID, name string) (store.Tariff, error) {
	return tariffKind.rename(ctx, s, string(id), name)
}

func (s *Store) DeleteTariff(ctx context.Context, id store.TariffID, at time.Time) error {
	return tariffKind.remove(ctx, s, string(id), at, "give those another tariff first", free[store.Tariff])
}

func (s *Store) RestoreTariff(ctx context.Context, id store.TariffID) (store.Tariff, error) {
	return tariffKind.restore(ctx, s, string(id), free[store.Tariff])
}

func (s *Store) DeleteAccount(ctx context.Context, id store.AccountID, at time.Time) error {
	return accountKind.remove(ctx, s, string(id), at, "remove what uses it first", func(q tx, a store.Account) error {
		open, err := count(ctx, q, "SELECT COUNT(*) FROM participant WHERE account_id = $1 AND left_at = 0", id)
		switch {
		case err != nil:
			return err
		case open > 0 || a.Reserved != 0:
			return fmt.Errorf("%s is %w: it pays for %d active calls; end them first", a.Name, store.ErrInUse, open)
		case a.Leased != 0:
			return fmt.Errorf("%s is %w: nodes lease %s %s of it for new calls; try again in a minute. "+
				"A node that is down keeps its lease: start it, or run conclave nodes remove", a.Name, store.ErrInUse, a.Leased, a.Currency)
		case a.Balance != 0:
			return fmt.Errorf("%s is %w: its balance is %s %s; refund or adjust that first", a.Name, store.ErrInUse, a.Balance, a.Currency)
		}
		return nil
	})
}

func (s *Store) RestoreAccount(ctx context.Context, id store.AccountID) (store.Account, error) {
	return accountKind.restore(ctx, s, string(id), func(q tx, a store.Account) error {
		if c, err := customerKind.read(ctx, q, string(a.CustomerID), false); err == nil && c.BlockedBy != "" {
			return errCustomerBlocked(c)
		}
		for _, of := range []struct {
			table entity
			id    string
		}{{customers, string(a.CustomerID)}, {tariffs, string(a.TariffID)}} {
			// An update and no mere read, so that it conflicts with a removal.
			err := one(q.ExecContext(ctx, "UPDATE "+string(of.table)+" SET removed_at = 0 WHERE id = $1 AND removed_at = 0", of.id))
			if errors.Is(err, store.ErrNotFound) {
				return fmt.Errorf("%w: the %s of %s is removed, too; restore that first", store.ErrInUse, of.table, a.Name)
			} else if err != nil {
				return err
			}
		}
		return nil
	})
}

func (s *Store) Names(ctx context.Context, ids []string) (map[string]string, error) {
	var found [][2]string
	err := s.readAll(ctx, "names", func(p *pipeline) {
		found = nil
		for _, e := range []entity{customers, accounts, tariffs, products, rooms, applications} {
			name := "name"
			if e == customers || e == accounts || e == tariffs {
				name = "CASE WHEN removed_at > 0 THEN removed_name ELSE name END"
			}
			queryAmong(p, collect(&found, scanPair), "SELECT id, "+name+" FROM "+string(e)+" WHERE id", ids)
		}
	})
	if err != nil {
		return nil, err
	}
	names := map[string]string{}
	for _, n := range found {
		names[n[0]] = n[1]
	}
	return names, nil
}
