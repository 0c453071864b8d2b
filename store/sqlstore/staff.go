package sqlstore

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// Parts of the queries for a customer's staff. $1 is the customer, and $2 the realm.
const (
	staffPeople  = " FROM person WHERE customer_id = $1"
	staffUsers   = " FROM sip_user WHERE account_id IN (SELECT id FROM account WHERE customer_id = $1) AND realm = $2"
	staffUserKey = "COALESCE(NULLIF(id, ''), username)"
)

// staffRef has the keys of a store.StaffEntry, and the name by which it is sorted.
type staffRef struct{ name, person, user string }

func scanStaffRef(r scanner) (ref staffRef, err error) {
	err = r.Scan(&ref.name, &ref.person, &ref.user)
	return ref, err
}

// ListStaff has no join, because neither end of the link has an index. A database evaluates each of these subqueries once.
func (s *Store) ListStaff(ctx context.Context, c store.CustomerID, realm string, p store.Page) ([]store.StaffEntry, string, error) {
	limit, err := p.Size()
	if err != nil {
		return nil, "", fmt.Errorf("list employees: %w", err)
	}
	afterKeys, afterName, _ := strings.Cut(p.After, " ")
	w := where{args: []any{c, realm, afterName, afterKeys}}
	people, users := staffPeople, staffUsers
	if p.Search.Text != "" {
		contains := w.contains(p.Search.Text)
		users += " AND " + contains("COALESCE(NULLIF(name, ''), username) || '\n' || extension || '\n' || email")
		people += " AND (" + contains("name || employee_name || '\n' || "+personEmail) + " OR user_key IN (SELECT " + staffUserKey + users + "))"
	}
	query := fmt.Sprintf(`SELECT sort_name, person_id, user_key FROM (
		SELECT lower(name || employee_name) AS sort_name, id AS person_id, user_key %s
		UNION ALL SELECT lower(COALESCE(NULLIF(name, ''), username)), '', %s %s AND %[2]s NOT IN (SELECT user_key %[4]s)
	) AS staff WHERE (sort_name, person_id || user_key) > ($3, $4) ORDER BY sort_name, person_id || user_key LIMIT %d`,
		people, staffUserKey, users, staffPeople, limit+1)
	refs, err := all(ctx, s, "list employees", scanStaffRef, query, w.args...)
	if err != nil {
		return nil, "", err
	}
	next := ""
	if len(refs) > limit {
		last := refs[limit-1]
		refs, next = refs[:limit], last.person+last.user+" "+last.name
	}
	entries, err := s.staffEntries(ctx, c, realm, refs)
	return entries, next, err
}

func (s *Store) StaffEntry(ctx context.Context, c store.CustomerID, realm, name string) (store.StaffEntry, error) {
	const named = staffUsers + " AND $3 IN (id, username, extension) AND $3 <> ''"
	const query = "SELECT 'a', id, user_key" + staffPeople + " AND (id = $3 OR " + personEmail + " = $4)" +
		" UNION ALL SELECT 'b', id, user_key" + staffPeople + " AND user_key IN (SELECT " + staffUserKey + named + ")" +
		" UNION ALL SELECT 'c', '', " + staffUserKey + named + " ORDER BY 1, 2 LIMIT 1"
	doing := fmt.Sprintf("employee %q", name)
	refs, err := all(ctx, s, doing, scanStaffRef, query, c, realm, name, strings.ToLower(name))
	if err != nil {
		return store.StaffEntry{}, err
	}
	entries, err := s.staffEntries(ctx, c, realm, refs)
	if err != nil {
		return store.StaffEntry{}, err
	} else if len(entries) == 0 {
		return store.StaffEntry{}, fmt.Errorf("%s: %w", doing, store.ErrNotFound)
	}
	if byPhone := refs[0].name == "b"; byPhone && entries[0].Shared {
		return store.StaffEntry{}, fmt.Errorf("%w %s: several people share this phone; give an e-mail address", store.ErrInvalid, doing)
	}
	return entries[0], nil
}

// staffEntries reads the rows of entries in one round trip. It leaves out those that have just been removed.
func (s *Store) staffEntries(ctx context.Context, c store.CustomerID, realm string, refs []staffRef) ([]store.StaffEntry, error) {
	if len(refs) == 0 {
		return nil, nil
	}
	var ids, keys []string
	for _, ref := range refs {
		ids, keys = append(ids, ref.person), append(keys, ref.user)
	}
	var people []store.Person
	var users []store.SIPUser
	var shared []string
	err := s.readAll(ctx, "read employees", func(p *pipeline) {
		people, users, shared = nil, nil, nil
		byID, byKey := (&where{args: []any{c}}).in("id", ids), (&where{args: []any{c, realm}}).in(staffUserKey, keys)
		p.query(collect(&people, scanPerson), "SELECT "+personColumns+staffPeople+" AND "+byID.conditions[0], byID.args...)
		p.query(collect(&users, scanUser), "SELECT "+userColumns+staffUsers+" AND "+byKey.conditions[0], byKey.args...)
		p.query(collect(&shared, scanValue[string]), "SELECT user_key"+staffPeople+" GROUP BY user_key HAVING COUNT(*) > 1", c)
	})
	personByID, userByKey := map[string]store.Person{}, map[string]store.SIPUser{}
	for _, p := range people {
		personByID[string(p.ID)] = p
	}
	for _, u := range users {
		userByKey[u.Key()] = u
	}
	var entries []store.StaffEntry
	for _, ref := range refs {
		if e := (store.StaffEntry{Person: personByID[ref.person], User: userByKey[ref.user]}); e.ID() != "" {
			e.Shared = e.HasUser() && slices.Contains(shared, ref.user)
			entries = append(entries, e)
		}
	}
	return entries, err
}

func (s *Store) Extensions(ctx context.Context, c store.CustomerID) (ofUsers, others []string, _ error) {
	const query = `SELECT extension, username FROM sip_user WHERE account_id IN (SELECT id FROM account WHERE customer_id = $1)
		UNION ALL SELECT '', extension FROM call_group WHERE customer_id = $1`
	pairs, err := all(ctx, s, "list extensions", scanPair, query, c)
	for _, pair := range pairs {
		if pair[0] != "" {
			ofUsers = append(ofUsers, pair[0])
		}
		if name := store.LocalName(pair[1]); name != "" && strings.Trim(name, "0123456789") == "" {
			others = append(others, name)
		}
	}
	return ofUsers, others, err
}
