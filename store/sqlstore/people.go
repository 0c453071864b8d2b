package sqlstore

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

const personColumns = "id, name, email, role, customer_id, password, created_at, link, link_ends, " +
	"authenticator, last_code, recovery_codes, issuer, subject, shared_email, employee_role, employee_name, account_id, user_key"

func scanPerson(r scanner) (p store.Person, err error) {
	var shared string
	var t storedTitle
	err = r.Scan(&p.ID, &t.name, &p.Email, &t.role, reference[store.CustomerID]{&p.CustomerID}, &p.Password, instant{&p.CreatedAt},
		&p.Link, instant{&p.LinkEnds}, &p.Authenticator, &p.LastCode, words{&p.RecoveryCodes},
		&p.Identity.Issuer, &p.Identity.Subject, &shared, &t.employeeRole, &t.employeeName, &p.AccountID, &p.UserKey)
	p.Name, p.Role = cmp.Or(t.name, t.employeeName), cmp.Or(t.employeeRole, t.role)
	if shared != "" && p.Email == placeholderEmail(p.ID) {
		p.Email = shared
	}
	return p, err
}

// storedTitle is a person's name and role in the table. 00065_employees.sql says why an employee's have columns of their own.
type storedTitle struct {
	name, employeeName string
	role, employeeRole store.TokenRole
}

func titleOf(p store.Person) storedTitle {
	if p.Role.IsEmployee() {
		return storedTitle{role: store.TokenReadOnly, employeeRole: p.Role, employeeName: p.Name}
	}
	return storedTitle{role: p.Role, name: p.Name}
}

// placeholderDomain is in the unique column email of a person whose address is in shared_email.
const placeholderDomain = "@shared.invalid"

func placeholderEmail(id store.PersonID) string { return string(id) + placeholderDomain }

// personEmail is the expression for a person's address.
const personEmail = "CASE WHEN email = id || '" + placeholderDomain + "' THEN shared_email ELSE email END"

// hasEmail is the condition that a person has the address $1.
const hasEmail = "(email = $1 OR shared_email = $1 AND email = id || '" + placeholderDomain + "')"

// emailColumns returns the values of email and shared_email for a person. ErrConflict: its customer has the address already.
func emailColumns(ctx context.Context, q querier, p store.Person) (email, shared string, err error) {
	if strings.HasSuffix(p.Email, placeholderDomain) {
		return "", "", refusal.Mark(fmt.Errorf("%w e-mail address %q: this domain does not exist", store.ErrInvalid, p.Email),
			"email", "email", "text", p.Email)
	}
	others, err := rows(ctx, q, scanPerson, "SELECT "+personColumns+" FROM person WHERE "+hasEmail+" AND id <> $2", p.Email, p.ID)
	switch {
	case err != nil:
		return "", "", err
	case slices.ContainsFunc(others, func(other store.Person) bool { return other.CustomerID == p.CustomerID }):
		return "", "", errTaken(emailTaken)
	case len(others) > 0:
		return placeholderEmail(p.ID), p.Email, nil
	}
	return p.Email, "", nil
}

const emailTaken = "the e-mail address"

func (s *Store) CreatePerson(ctx context.Context, p store.Person) error {
	if err := p.Validate(); err != nil {
		return fmt.Errorf("create person: %w", err)
	}
	return s.transact(ctx, "create person "+p.Email, func(q tx) error {
		q.watch(ctx, "person", "id", p.ID)
		if err := requireExisting(ctx, q, customers, p.CustomerID); err != nil {
			return err
		}
		email, shared, err := emailColumns(ctx, q, p)
		if err != nil {
			return err
		}
		if err := requireExisting(ctx, q, accounts, p.AccountID); err != nil {
			return err
		}
		t := titleOf(p)
		n, err := insert(ctx, q, "person", personColumns, "ON CONFLICT (id) DO NOTHING",
			p.ID, t.name, email, t.role, optional(p.CustomerID), p.Password, micros(p.CreatedAt),
			p.Link, micros(p.LinkEnds), p.Authenticator, p.LastCode, strings.Join(p.RecoveryCodes, ","),
			p.Identity.Issuer, p.Identity.Subject, shared, t.employeeRole, t.employeeName, p.AccountID, p.UserKey)
		if err != nil || n == 0 {
			return s.taken(err, emailTaken)
		}
		return auditChange(ctx, q, nil, p)
	})
}

func (s *Store) Person(ctx context.Context, sc store.Scope, id store.PersonID) (store.Person, error) {
	var w where
	w.and("id = ?", id).scope(sc, "customer_id")
	return find(ctx, s, fmt.Sprintf("person %q", id), scanPerson, "SELECT "+personColumns+" FROM person"+w.text(), w.args...)
}

func (s *Store) PersonByEmail(ctx context.Context, sc store.Scope, email string) (store.Person, error) {
	w := where{conditions: []string{hasEmail}, args: []any{email}}
	w.scope(sc, "customer_id")
	doing := fmt.Sprintf("person %q", email)
	found, err := all(ctx, s, doing, scanPerson, "SELECT "+personColumns+" FROM person"+w.text()+" LIMIT 2", w.args...)
	switch {
	case err != nil:
		return store.Person{}, err
	case len(found) == 0:
		return store.Person{}, fmt.Errorf("%s: %w", doing, store.ErrNotFound)
	case len(found) > 1:
		return store.Person{}, fmt.Errorf("%s: %w: people of several customers have this address; give the id", doing, store.ErrConflict)
	}
	return found[0], nil
}

func (s *Store) PeopleByEmail(ctx context.Context, email string) ([]store.Person, error) {
	return all(ctx, s, "people by an e-mail address", scanPerson, "SELECT "+personColumns+" FROM person WHERE "+hasEmail+
		fmt.Sprint(" ORDER BY customer_id IS NOT NULL, id LIMIT ", store.MaxNamesakes), email)
}

func (s *Store) PersonByLink(ctx context.Context, hash string) (store.Person, error) {
	return find(ctx, s, "person by a link", scanPerson, "SELECT "+personColumns+" FROM person WHERE link = $1 AND link <> ''", hash)
}

func (s *Store) PersonByIdentity(ctx context.Context, id store.Identity) (store.Person, error) {
	return find(ctx, s, "person by an identity", scanPerson, "SELECT "+personColumns+" FROM person WHERE issuer = $1 AND subject = $2 AND subject <> ''", id.Issuer, id.Subject)
}

func (s *Store) ListPeople(ctx context.Context, sc store.Scope, p store.Page) ([]store.Person, error) {
	var w where
	w.scope(sc, "customer_id")
	w.search(p.Search, sc, "person", searched{texts: []string{"name", "employee_name", personEmail}, owner: customers})
	return list(ctx, s, "list people", scanPerson, personColumns, "person", w, p)
}

func (s *Store) EditPerson(ctx context.Context, sc store.Scope, id store.PersonID, change func(*store.Person) error, keep store.TokenID) (p store.Person, err error) {
	err = s.transact(ctx, "edit person "+string(id), func(q tx) error {
		q.watch(ctx, "person", "id", id)
		q.watch(ctx, apiTokens, "person_id", id)
		var w where
		w.and("id = ?", id).scope(sc, "customer_id")
		old, err := scanPerson(queryRow(ctx, q, "SELECT "+personColumns+" FROM person"+w.text(), w.args...))
		if err != nil {
			return err
		}
		p = old
		if err := change(&p); err != nil {
			return err
		}
		if err := p.Validate(); err != nil {
			return err
		}
		if err := moveEmail(ctx, q, old, p); err != nil {
			return s.taken(err, emailTaken)
		}
		// The link was issued for the person's former attributes.
		another := p.Role != old.Role || p.CustomerID != old.CustomerID || p.Email != old.Email
		if another && p.Link == old.Link && !fault.Planted(fault.LinkOutlives) {
			p.Link = ""
		}
		if p.AccountID != old.AccountID {
			if err := requireExisting(ctx, q, accounts, p.AccountID); err != nil {
				return err
			}
		}
		t := titleOf(p)
		if _, err := q.ExecContext(ctx, `UPDATE person SET name = $1, role = $2, customer_id = $3, password = $4,
			link = $5, link_ends = $6, authenticator = $7, last_code = $8, recovery_codes = $9, issuer = $10, subject = $11,
			employee_role = $12, employee_name = $13, account_id = $14, user_key = $15 WHERE id = $16`,
			t.name, t.role, optional(p.CustomerID), p.Password,
			p.Link, micros(p.LinkEnds), p.Authenticator, p.LastCode, strings.Join(p.RecoveryCodes, ","),
			p.Identity.Issuer, p.Identity.Subject, t.employeeRole, t.employeeName, p.AccountID, p.UserKey, id); err != nil {
			return s.taken(err, "the identity at the provider")
		}
		if err := auditChange(ctx, q, old, p); err != nil {
			return err
		}
		if !sameRights(p, old) {
			var others where
			if err := endSessions(ctx, q, *others.and("person_id = ?", id).and("id <> ?", keep)); err != nil {
				return err
			}
		}
		return renameSessions(ctx, q, id, p.Name)
	})
	return p, err
}

// moveEmail writes a person's address, if that or its customer has changed.
func moveEmail(ctx context.Context, q querier, old, p store.Person) error {
	if p.Email == old.Email && p.CustomerID == old.CustomerID {
		return nil
	}
	email, shared, err := emailColumns(ctx, q, p)
	if err == nil {
		_, err = q.ExecContext(ctx, "UPDATE person SET email = $1, shared_email = $2 WHERE id = $3", email, shared, p.ID)
	}
	return err
}

// sameRights reports whether the permissions and credentials, on which sessions depend, are equal.
func sameRights(a, b store.Person) bool {
	return a.Role == b.Role && a.CustomerID == b.CustomerID && a.Password == b.Password && a.Identity == b.Identity && a.UserKey == b.UserKey
}

// renameSessions attributes future actions to the person's current name.
func renameSessions(ctx context.Context, q tx, id store.PersonID, name string) error {
	return changeRows(ctx, q, apiTokens,
		"UPDATE api_token SET name = $1 WHERE person_id = $2 AND name <> $1 RETURNING id", name, id)
}

// endSessions deletes sessions.
func endSessions(ctx context.Context, q tx, w where) error {
	return changeRows(ctx, q, apiTokens, "DELETE FROM api_token"+w.text()+" RETURNING id", w.args...)
}

func (s *Store) DeletePerson(ctx context.Context, sc store.Scope, id store.PersonID) error {
	return s.transact(ctx, "remove person "+string(id), func(q tx) error {
		q.watch(ctx, "person", "id", id)
		q.watch(ctx, apiTokens, "person_id", id)
		var w, sessions where
		w.and("id = ?", id).scope(sc, "customer_id")
		old, err := scanPerson(queryRow(ctx, q, "DELETE FROM person"+w.text()+" RETURNING "+personColumns, w.args...))
		if err != nil {
			return q.gone(err)
		}
		if err := endSessions(ctx, q, *sessions.and("person_id = ?", id)); err != nil {
			return err
		}
		return auditChange(ctx, q, old, nil)
	})
}

func (s *Store) BeginSession(ctx context.Context, by store.Person, t store.APIToken) error {
	if err := t.Validate(); err != nil {
		return fmt.Errorf("begin a session: %w", err)
	}
	return s.transact(ctx, "begin a session", func(q tx) error {
		q.watch(ctx, apiTokens, "person_id", t.PersonID)
		p, err := scanPerson(queryRow(ctx, q, "SELECT "+personColumns+" FROM person WHERE id = $1", t.PersonID))
		if err != nil {
			return err
		}
		if !sameRights(p, by) {
			return store.ErrVersion // the session would escape the revocation of the others
		}
		if n, err := insert(ctx, q, "api_token", tokenColumns, "ON CONFLICT (id) DO NOTHING", tokenValues(t)...); err != nil || n == 0 {
			return err
		}
		var over where
		if err := endSessions(ctx, q, *over.and("person_id = ?", t.PersonID).and("expires_at <= ?", micros(t.CreatedAt))); err != nil {
			return err
		}
		all, err := rows(ctx, q, scanValue[string], "SELECT id FROM api_token WHERE person_id = $1 ORDER BY id DESC", t.PersonID)
		if err != nil {
			return err
		}
		if len(all) > store.MaxSessions {
			var oldest where
			if err := endSessions(ctx, q, *oldest.in("id", all[store.MaxSessions:])); err != nil {
				return err
			}
		}
		return auditAndNote(ctx, q, nil, t, apiTokens, t.ID)
	})
}

func (s *Store) RenewSession(ctx context.Context, id store.TokenID, until time.Time) error {
	return s.transact(ctx, "renew a session", func(q tx) error {
		q.watch(ctx, apiTokens, "id", id)
		n, err := affected(q.ExecContext(ctx, "UPDATE api_token SET expires_at = $1 WHERE id = $2 AND expires_at < $1 AND person_id <> ''", micros(until), id))
		return noted(q, apiTokens, id, n, err)
	})
}

func (s *Store) ListSessions(ctx context.Context, id store.PersonID) ([]store.APIToken, error) {
	return all(ctx, s, "list sessions", scanToken, "SELECT "+tokenColumns+" FROM api_token WHERE person_id = $1 AND person_id <> '' ORDER BY id", id)
}

func (s *Store) EndSession(ctx context.Context, id store.PersonID, session store.TokenID) error {
	return deleteRow(ctx, s, "end a session", apiTokens, session, scanToken,
		"DELETE FROM api_token WHERE id = $1 AND person_id = $2 AND person_id <> '' RETURNING "+tokenColumns, session, id)
}
