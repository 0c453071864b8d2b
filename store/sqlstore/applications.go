package sqlstore

import (
	"context"
	"fmt"

	"github.com/conclave-voice/conclave/store"
)

func applicationFields(p *store.Program) fields {
	return fields{
		{"id", &p.ID},
		{"customer_id", &p.CustomerID},
		{"account_id", &p.AccountID},
		{"name", &p.Name},
		{"url", &p.URL},
		{"fallback_url", &p.FallbackURL},
		{"script", &p.Script},
		{"status_url", &p.StatusURL},
		{"variables", asJSON{&p.Variables}},
		{"secret", &p.Secret},
		{"phones", &p.Phones},
		{"trusted", words{&p.Trusted}},
		{"home_site", &p.HomeSite},
		{"created_at", instant{&p.CreatedAt}},
		{"refer_numbers", &p.ReferNumbers},
		{"dialect", &p.Dialect},
		{"carriers", words{&p.Carriers}},
	}
}

var applicationColumns = applicationFields(new(store.Program)).columns()

func scanApplication(r scanner) (p store.Program, err error) {
	err = applicationFields(&p).scan(r)
	return p, err
}

func applicationRow(p store.Program) []any {
	if len(p.Variables) == 0 { // an empty map is stored like none
		p.Variables = nil
	}
	return applicationFields(&p).arguments()
}

func (s *Store) PutApplication(ctx context.Context, p store.Program) error {
	if err := p.Validate(); err != nil {
		return fmt.Errorf("put application: %w", err)
	}
	row := applicationRow(p)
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
