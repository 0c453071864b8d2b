package sqlstore

import (
	"context"
	"database/sql"
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

const callbackColumns = "number, customer_id, account_id, leads_to, pin, created_at"

// Granted phones are in callback_phone, whose key is the number, and the others in customer_callback_phone.
const selectCallbacks = "SELECT " + callbackColumns + ", ungranted FROM (" +
	"SELECT " + callbackColumns + ", 0 AS ungranted FROM callback_phone UNION ALL " +
	"SELECT " + callbackColumns + ", 1 FROM customer_callback_phone) AS phone"

func callbackTable(p store.CallbackPhone) string {
	if p.Ungranted {
		return "customer_callback_phone"
	}
	return "callback_phone"
}

func scanCallback(r scanner) (p store.CallbackPhone, err error) {
	err = r.Scan(&p.Number, &p.CustomerID, &p.AccountID, &p.To, &p.PIN, instant{&p.CreatedAt}, &p.Ungranted)
	return p, err
}

func (s *Store) PutCallbackPhone(ctx context.Context, p store.CallbackPhone) error {
	if err := p.Validate(); err != nil {
		return fmt.Errorf("put callback: %w", err)
	}
	return s.transact(ctx, "put callback "+p.Number, func(q tx) error {
		q.watch(ctx, callbacks, "number", p.Number)
		q.watch(ctx, "customer_callback_phone", "number", p.Number)
		if err := requireExisting(ctx, q, accounts, p.AccountID); err != nil {
			return err
		}
		query, args := callbackQuery(store.Scope{CustomerID: p.CustomerID}, p.Number)
		own, err := rows(ctx, q, scanCallback, query, args...)
		if err != nil {
			return err
		}
		next, old := p, any(nil)
		if len(own) > 0 {
			if own[0].AccountID != p.AccountID {
				return refusal.Mark(fmt.Errorf("%w: another account of the customer has the number", store.ErrConflict), "number", "taken")
			}
			old, next.CreatedAt, next.Ungranted = own[0], own[0].CreatedAt, p.Ungranted && own[0].Ungranted
			if err := deleteCallback(ctx, q, own[0]); err != nil {
				return err
			}
		}
		n, err := insert(ctx, q, callbackTable(next), callbackColumns, "ON CONFLICT DO NOTHING",
			next.Number, next.CustomerID, next.AccountID, next.To, next.PIN, micros(next.CreatedAt))
		if err == nil && n == 0 {
			return fmt.Errorf("%w: the number is granted to another customer; remove that entry first", store.ErrConflict)
		}
		if err != nil {
			return err
		}
		return auditAndNote(ctx, q, old, next, callbacks, p.Number)
	})
}

// deleteCallback removes a customer's entry from both tables, because the previous release grants a number without knowing that the
// customer has listed it.
func deleteCallback(ctx context.Context, q tx, p store.CallbackPhone) error {
	for _, table := range []string{"callback_phone", "customer_callback_phone"} {
		if _, err := q.ExecContext(ctx, "DELETE FROM "+table+" WHERE number = $1 AND customer_id = $2", p.Number, p.CustomerID); err != nil {
			return err
		}
	}
	return nil
}

// callbackQuery selects the entries of a number from which chooseCallback picks.
func callbackQuery(sc store.Scope, number string) (query string, args []any) {
	var w where
	w.and("number = ?", number).scope(sc, "customer_id")
	return selectCallbacks + w.text() + " ORDER BY ungranted LIMIT 2", w.args
}

func chooseCallback(found []store.CallbackPhone) (store.CallbackPhone, error) {
	switch {
	case len(found) == 0:
		return store.CallbackPhone{}, store.ErrNotFound
	case len(found) > 1 && found[0].Ungranted:
		return store.CallbackPhone{}, fmt.Errorf("%w: several customers list the number; name the customer", store.ErrConflict)
	}
	return found[0], nil
}

func (s *Store) CallbackPhone(ctx context.Context, sc store.Scope, number string) (store.CallbackPhone, error) {
	query, args := callbackQuery(sc, number)
	found, err := all(ctx, s, "callback "+number, scanCallback, query, args...)
	if err != nil {
		return store.CallbackPhone{}, err
	}
	p, err := chooseCallback(found)
	if err != nil {
		return p, fmt.Errorf("callback %s: %w", number, err)
	}
	return p, nil
}

func (s *Store) ListCallbackPhones(ctx context.Context, sc store.Scope, p store.Page) ([]store.CallbackPhone, error) {
	limit, err := p.Size()
	if err != nil {
		return nil, fmt.Errorf("list callbacks: %w", err)
	}
	var w where
	if number, customer, whole := strings.Cut(p.After, "_"); whole {
		w.args = []any{number, customer}
		w.is("number >= $1 AND (number > $1 OR customer_id > $2)")
	} else {
		w.and("number > ?", number)
	}
	w.scope(sc, "customer_id")
	w.search(p.Search, sc, "phone", searched{numbers: []string{"number", "leads_to"}, owner: customers})
	query := fmt.Sprintf("%s%s ORDER BY number, customer_id LIMIT %d", selectCallbacks, w.text(), limit)
	return all(ctx, s, "list callbacks", scanCallback, query, w.args...)
}

func (s *Store) DeleteCallbackPhone(ctx context.Context, sc store.Scope, number string) error {
	return s.transact(ctx, "delete callback "+number, func(q tx) error {
		q.watch(ctx, callbacks, "number", number)
		q.watch(ctx, "customer_callback_phone", "number", number)
		query, args := callbackQuery(sc, number)
		found, err := rows(ctx, q, scanCallback, query, args...)
		if err != nil {
			return err
		}
		if len(found) == 0 {
			return q.gone(sql.ErrNoRows)
		}
		old, err := chooseCallback(found)
		if err != nil {
			return err
		}
		if err := deleteCallback(ctx, q, old); err != nil {
			return err
		}
		return auditAndNote(ctx, q, old, nil, callbacks, number)
	})
}
