package sqlstore

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

const (
	officeColumns = "customer_id, settings"
	officeQuery   = "SELECT " + officeColumns + " FROM office WHERE customer_id = $1"
)

func scanOffice(r scanner) (o store.Office, err error) {
	err = r.Scan(&o.CustomerID, asJSON{&o})
	return o, err
}

func (s *Store) Office(ctx context.Context, c store.CustomerID) (store.Office, error) {
	return find(ctx, s, "office of customer "+string(c), scanOffice, officeQuery, c)
}

func (s *Store) ListOffices(ctx context.Context, sc store.Scope, p store.Page) ([]store.Office, error) {
	limit, err := p.Size()
	if err != nil {
		return nil, fmt.Errorf("list offices: %w", err)
	}
	var w where
	w.and("customer_id > ?", p.After).scope(sc, "customer_id")
	query := fmt.Sprintf("SELECT %s FROM office%s ORDER BY customer_id LIMIT %d", officeColumns, w.text(), limit)
	return all(ctx, s, "list offices", scanOffice, query, w.args...)
}

func (s *Store) EditOffice(ctx context.Context, c store.CustomerID, edit func(*store.Office) error) (store.Office, error) {
	return s.editOffice(ctx, c, func(_ tx, o *store.Office) error { return edit(o) })
}

func (s *Store) editOffice(ctx context.Context, c store.CustomerID, edit func(tx, *store.Office) error) (o store.Office, err error) {
	err = s.transact(ctx, "edit the office settings", func(q tx) error {
		q.watch(ctx, offices, "customer_id", c)
		if err := requireExisting(ctx, q, customers, c); err != nil {
			return err
		}
		stored, err := rows(ctx, q, scanOffice, officeQuery, c)
		if err != nil {
			return err
		}
		old := append(stored, store.Office{CustomerID: c})[0]
		o = old.Clone()
		if err := edit(q, &o); err != nil {
			return err
		}
		if err := o.Validate(); err != nil {
			return err
		}
		settings, err := jsonOf(o, false)
		if err != nil {
			return err
		}
		upsert := "ON CONFLICT (customer_id) DO UPDATE SET settings = excluded.settings"
		if _, err := insert(ctx, q, string(offices), officeColumns, upsert, c, settings); err != nil {
			return err
		}
		return auditAndNote(ctx, q, old, o, offices, c)
	})
	return o, err
}

// extensionQuery checks the account too, because a node of an earlier release may have moved the user to another customer.
var extensionQuery = "SELECT " + userColumns + ` FROM sip_user WHERE extension_owner = $1 AND extension = $2 AND extension <> ''
	AND account_id IN (SELECT id FROM account WHERE customer_id = $1)`

func (s *Store) SIPUserByExtension(ctx context.Context, c store.CustomerID, extension string) (store.SIPUser, error) {
	return find(ctx, s, fmt.Sprintf("extension %q", extension), scanUser, extensionQuery, c, extension)
}

var likeEscaper = strings.NewReplacer("!", "!!", "%", "!%", "_", "!_")

func (s *Store) SearchSIPUsers(ctx context.Context, search store.UserSearch) ([]store.SIPUser, error) {
	limit, err := store.Page{Limit: search.Limit}.Size()
	if err != nil {
		return nil, fmt.Errorf("search SIP users: %w", err)
	}
	query := "SELECT " + userColumns + ` FROM sip_user WHERE account_id IN (SELECT id FROM account WHERE customer_id = $1) AND realm = $2
		AND ($4 = '' OR COALESCE(NULLIF(id, ''), username) = $4)
		AND LOWER(REPLACE(username, '@' || (SELECT c.sip_domain FROM customer c WHERE c.id = $1), '') || ' ' || name || ' ' || extension)
			LIKE LOWER($3) ESCAPE '!'
		ORDER BY LOWER(COALESCE(NULLIF(name, ''), username)), username LIMIT ` + strconv.Itoa(limit)
	return all(ctx, s, "search SIP users", scanUser, query, search.Customer, search.Realm, "%"+likeEscaper.Replace(search.Text)+"%", search.Key)
}

func errUsersExtension(extension string, u store.SIPUser) error {
	return errExtensionTaken(extension, "SIP user "+u.Username, cmp.Or(u.Name, u.LocalName()))
}

func errGroupsExtension(extension, group string) error {
	return errExtensionTaken(extension, "group "+group, group)
}

func errExtensionTaken(extension, holder, displayName string) error {
	return refusal.Mark(fmt.Errorf("%w: the %s has the extension %s; choose another", store.ErrConflict, holder, extension),
		"extension", "taken-by", "name", displayName)
}
