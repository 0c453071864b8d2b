package sqlstore

import (
	"context"
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

const applicationColumns = `id, customer_id, account_id, name, url, fallback_url, script, status_url, variables, secret, phones, trusted,
	home_site, created_at, refer_numbers, dialect, carriers`

func scanApplication(r scanner) (p store.Program, err error) {
	err = r.Scan(&p.ID, &p.CustomerID, &p.AccountID, &p.Name, &p.URL, &p.FallbackURL, &p.Script, &p.StatusURL, asJSON{&p.Variables}, &p.Secret, &p.Phones,
		words{&p.Trusted}, &p.HomeSite, instant{&p.CreatedAt}, &p.ReferNumbers, &p.Dialect, words{&p.Carriers})
	return p, err
}

func (s *Store) PutApplication(ctx context.Context, p store.Program) error {
	if err := p.Validate(); err != nil {
		return fmt.Errorf("put application: %w", err)
	}
	variables, err := jsonOf(p.Variables, len(p.Variables) == 0)
	if err != nil {
		return fmt.Errorf("put application: %w", err)
	}
	row := []any{p.ID, p.CustomerID, p.AccountID, p.Name, p.URL, p.FallbackURL, p.Script, p.StatusURL, variables, p.Secret, flag(p.Phones),
		strings.Join(p.Trusted, ","), p.HomeSite, micros(p.CreatedAt), flag(p.ReferNumbers), p.Dialect, strings.Join(p.Carriers, ",")}
	return s.transact(ctx, "put application "+p.Name, func(q tx) error {
		q.watch(ctx, applications, "id", p.ID)
		q.watch(ctx, applications, "account_id", p.AccountID)
		if err := requireExisting(ctx, q, accounts, p.AccountID); err != nil {
			return err
		}
		old, err := was(ctx, q, scanApplication, "SELECT "+applicationColumns+" FROM application WHERE id = $1", p.ID)
		if err != nil {
			return err
		}
		if _, err := insert(ctx, q, string(applications), applicationColumns, replaceByID(applicationColumns), row...); err != nil {
			return s.taken(err, "the name")
		}
		if p.Phones {
			if err := takePhones(ctx, q, p); err != nil {
				return err
			}
		}
		return auditAndNote(ctx, q, old, p, applications, p.ID)
	})
}

// takePhones makes an application the only one for its account's phones.
func takePhones(ctx context.Context, q tx, p store.Program) error {
	return changeRows(ctx, q, applications,
		"UPDATE application SET phones = 0 WHERE account_id = $1 AND phones = 1 AND id <> $2 RETURNING id", p.AccountID, p.ID)
}

func (s *Store) Application(ctx context.Context, sc store.Scope, idOrName string) (store.Program, error) {
	w := where{args: []any{idOrName}}
	w.is("(id = $1 OR name = $1)").accountScope(sc, ofAccount)
	what := fmt.Sprintf("application %q", idOrName)
	found, err := all(ctx, s, what, scanApplication, "SELECT "+applicationColumns+" FROM application"+w.text()+" ORDER BY CASE WHEN id = $1 THEN 0 ELSE 1 END LIMIT 2", w.args...)
	switch {
	case err != nil:
		return store.Program{}, err
	case len(found) == 0:
		return store.Program{}, fmt.Errorf("%s: %w", what, store.ErrNotFound)
	case len(found) > 1 && string(found[0].ID) != idOrName:
		return store.Program{}, fmt.Errorf("%s: %w: several customers have one of this name; give its id", what, store.ErrConflict)
	}
	return found[0], nil
}

func (s *Store) PhonesApplication(ctx context.Context, account store.AccountID) (store.Program, error) {
	return find(ctx, s, "application for the phones of account "+string(account), scanApplication,
		"SELECT "+applicationColumns+" FROM application WHERE account_id = $1 AND phones = 1", account)
}

func (s *Store) OldestApplication(ctx context.Context, account store.AccountID) (store.Program, error) {
	return find(ctx, s, "oldest application of account "+string(account), scanApplication,
		"SELECT "+applicationColumns+" FROM application WHERE account_id = $1 ORDER BY created_at, id LIMIT 1", account)
}

func (s *Store) ListApplications(ctx context.Context, sc store.Scope, p store.Page) ([]store.Program, error) {
	var w where
	w.accountScope(sc, ofAccount)
	w.search(p.Search, sc, "application", inNameAndOwner)
	return list(ctx, s, "list applications", scanApplication, applicationColumns, "application", w, p)
}

func (s *Store) DeleteApplication(ctx context.Context, sc store.Scope, id store.ApplicationID) error {
	return s.transact(ctx, "remove application", func(q tx) error {
		q.watch(ctx, applications, "id", id)
		var w where
		w.and("id = ?", id).accountScope(sc, ofAccount)
		old, err := scanApplication(queryRow(ctx, q, "SELECT "+applicationColumns+" FROM application"+w.text(), w.args...))
		if err != nil {
			return q.gone(err)
		}
		if err := unused(ctx, q, applications, id, old.Name, "remove these first"); err != nil {
			return err
		}
		if _, err := q.ExecContext(ctx, "DELETE FROM application WHERE id = $1", id); err != nil {
			return err
		}
		return auditAndNote(ctx, q, old, nil, applications, id)
	})
}
