package sqlstore

import (
	"context"
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

const groupColumns = "id, customer_id, account_id, name, folded_name, extension, settings, created_at"

func scanGroup(r scanner) (g store.Group, err error) {
	err = r.Scan(&g.ID, &g.CustomerID, &g.AccountID, &g.Name, new(string), &g.Extension, asJSON{&g.GroupSettings}, instant{&g.CreatedAt})
	return g, err
}

func groupRow(g store.Group) []any {
	settings := field{target: asJSON{&g.GroupSettings}}.argument()
	return []any{g.ID, g.CustomerID, g.AccountID, g.Name, strings.ToLower(g.Name), g.Extension, settings, micros(g.CreatedAt)}
}

func (s *Store) PutGroup(ctx context.Context, g store.Group) error {
	if err := g.Validate(); err != nil {
		return fmt.Errorf("put group: %w", err)
	}
	row := groupRow(g)
	return s.transact(ctx, "put group "+g.Name, func(q tx) error {
		q.watch(ctx, groups, "id", g.ID)
		if err := requireExisting(ctx, q, accounts, g.AccountID); err != nil {
			return err
		}
		if err := extensionFree(ctx, q, g); err != nil {
			return err
		}
		old, err := was(ctx, q, scanGroup, "SELECT "+groupColumns+" FROM call_group WHERE id = $1", g.ID)
		if err != nil {
			return err
		}
		if _, err := insert(ctx, q, string(groups), groupColumns, replaceByID(groupColumns), row...); err != nil {
			return s.taken(err, "the name")
		}
		return auditAndNote(ctx, q, old, g, groups, g.ID)
	})
}

// extensionFree returns ErrConflict if a user or another group of the customer has a group's extension.
func extensionFree(ctx context.Context, q tx, g store.Group) error {
	if g.Extension == "" {
		return nil
	}
	users, err := rows(ctx, q, scanUser, extensionQuery, g.CustomerID, g.Extension)
	if err != nil {
		return err
	}
	if len(users) > 0 {
		return errUsersExtension(g.Extension, users[0])
	}
	others, err := rows(ctx, q, scanValue[string], "SELECT name FROM call_group WHERE customer_id = $1 AND extension = $2 AND id <> $3",
		g.CustomerID, g.Extension, g.ID)
	if len(others) > 0 {
		return errGroupsExtension(g.Extension, others[0])
	}
	return err
}

func (s *Store) Group(ctx context.Context, c store.CustomerID, key string) (store.Group, error) {
	query := "SELECT " + groupColumns + ` FROM call_group WHERE customer_id = $1
		AND (id = $2 OR folded_name = $2 OR extension = $2 AND extension <> '')`
	return find(ctx, s, fmt.Sprintf("group %q", key), scanGroup, query, c, strings.ToLower(key))
}

func (s *Store) FindGroups(ctx context.Context, sc store.Scope, key string) ([]store.Group, error) {
	var w where
	w.and("? IN (id, folded_name, NULLIF(extension, ''))", strings.ToLower(key)).scope(sc, "customer_id")
	found, err := list(ctx, s, "find groups", scanGroup, groupColumns, string(groups), w, store.Page{Limit: 2})
	if err == nil && len(found) == 0 {
		err = fmt.Errorf("group %q: %w", key, store.ErrNotFound)
	}
	return found, err
}

func (s *Store) ListGroups(ctx context.Context, sc store.Scope, p store.Page) ([]store.Group, error) {
	var w where
	w.scope(sc, "customer_id")
	w.search(p.Search, sc, string(groups), searched{texts: []string{"name", "extension"}, owner: customers})
	return list(ctx, s, "list groups", scanGroup, groupColumns, string(groups), w, p)
}

func (s *Store) DeleteGroup(ctx context.Context, sc store.Scope, id store.GroupID) error {
	var w where
	w.and("id = ?", id).scope(sc, "customer_id")
	return deleteRow(ctx, s, "remove group", groups, id, scanGroup,
		"DELETE FROM call_group"+w.text()+" RETURNING "+groupColumns, w.args...)
}
