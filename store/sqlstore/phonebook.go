package sqlstore

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// The notes of these tables name the customer, so that an import is one change for the replicas.
const (
	contacts       entity = "contact"
	blockedCallers entity = "blocked_caller"

	contactColumns       = "id, customer_id, name, company, number, mobile"
	blockedCallerColumns = "id, customer_id, number, note"
)

func scanContact(r scanner) (c store.Contact, err error) {
	err = r.Scan(&c.ID, &c.CustomerID, &c.Name, &c.Company, &c.Number, &c.Mobile)
	return c, err
}

func scanBlockedCaller(r scanner) (b store.BlockedCaller, err error) {
	err = r.Scan(&b.ID, &b.CustomerID, &b.Number, &b.Note)
	return b, err
}

func (s *Store) ListContacts(ctx context.Context, sc store.Scope, p store.Page) ([]store.Contact, error) {
	limit, err := p.Size()
	if err != nil {
		return nil, fmt.Errorf("list contacts: %w", err)
	}
	var w where
	w.scope(sc, "customer_id")
	w.search(p.Search, sc, string(contacts), searched{texts: []string{"name", "company"}, numbers: []string{"number", "mobile"}})
	if id, name, _ := strings.Cut(p.After, ":"); id != "" {
		w.is("(lower(name), id) > (lower(" + w.parameter(name) + "), " + w.parameter(id) + ")")
	}
	query := fmt.Sprintf("SELECT %s FROM contact%s ORDER BY lower(name), id LIMIT %d", contactColumns, w.text(), limit)
	return all(ctx, s, "list contacts", scanContact, query, w.args...)
}

func (s *Store) ListBlockedCallers(ctx context.Context, sc store.Scope, p store.Page) ([]store.BlockedCaller, error) {
	var w where
	w.scope(sc, "customer_id").search(p.Search, sc, string(blockedCallers), searched{texts: []string{"note"}, numbers: []string{"number"}})
	return list(ctx, s, "list blocked callers", scanBlockedCaller, blockedCallerColumns, string(blockedCallers), w, p)
}

// HasContacts reports whether a customer's phone book has any.
func (s *Store) HasContacts(ctx context.Context, c store.CustomerID) (bool, error) {
	found, err := all(ctx, s, "look for contacts", scanValue[string], "SELECT id FROM contact WHERE customer_id = $1 LIMIT 1", c)
	return len(found) > 0, err
}

func (s *Store) ContactNames(ctx context.Context, c store.CustomerID, numbers []string) (map[string]string, error) {
	names, oldest := map[string]string{}, map[string]store.Contact{}
	for part := range slices.Chunk(numbers, keysAtOnce) {
		var byNumber, byMobile where // they have the same arguments, and an index each
		byNumber.and("customer_id = ?", c).in("number", part)
		byMobile.and("customer_id = ?", c).in("mobile", part)
		found, err := all(ctx, s, "find contacts", scanContact, "SELECT id, customer_id, name, company, number, '' FROM contact"+byNumber.text()+
			" UNION SELECT id, customer_id, name, company, mobile, '' FROM contact"+byMobile.text()+" ORDER BY 1", byNumber.args...)
		if err != nil {
			return nil, err
		}
		for _, contact := range found {
			switch first, shared := oldest[contact.Number]; {
			case !shared:
				names[contact.Number], oldest[contact.Number] = contact.Label(), contact
			case contact.ID != first.ID && contact.Company != "" && contact.Company == first.Company:
				names[contact.Number] = contact.Company
			}
		}
	}
	return names, nil
}

func (s *Store) BlockedAmong(ctx context.Context, c store.CustomerID, patterns []string) ([]string, error) {
	var w where
	w.and("customer_id = ?", c).in("number", patterns)
	return all(ctx, s, "find blocked callers", scanValue[string], "SELECT number FROM blocked_caller"+w.text(), w.args...)
}

// deletePhoneBook is for a customer's removal, after which nobody could remove these data of third parties.
func deletePhoneBook(ctx context.Context, q tx, c store.CustomerID) error {
	p := &pipeline{manyRows: q.manyRows}
	for _, table := range []entity{contacts, blockedCallers} {
		q.watch(ctx, table, "customer_id", c)
		p.exec("DELETE FROM "+string(table)+" WHERE customer_id = $1", c)
		changed(q, table, c)
	}
	return q.session.precede(ctx, p)
}
