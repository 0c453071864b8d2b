package sqlstore

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
)

// On CockroachDB a foreign key takes a shared lock that blocks all writes to the row that it refers to. An import would so hold its
// accounts until it commits, and two nodes that insert a stay and then update its account would deadlock. So the tables that calls and
// imports write have no foreign key to account there. Accounts are never deleted, and keep their customer and currency, so a check
// without a lock does as well.

// accountReferences are these tables, with the columns that must match an account's besides account_id.
var accountReferences = map[string][]string{
	"conference":    {"customer_id"},
	"participant":   {"customer_id", "currency"},
	"room":          {"customer_id"},
	"sip_user":      nil,
	"access_number": nil,
}

// referToAccounts stands in for the foreign key of a table's new rows. The pipeline fails by the square root of a negative number,
// which [classifySQLState] tells from a failed guard.
func (p *pipeline) referToAccounts(table string, columns []string, rows [][]any) {
	others, refers := accountReferences[table]
	if !p.cockroach || !refers {
		return
	}
	key, condition := append([]string{"account_id"}, others...), "account.id = v.account_id"
	for _, column := range others {
		condition += fmt.Sprintf(" AND account.%s = v.%[1]s", column)
	}
	distinct := map[string][]any{}
	for _, row := range rows {
		var values []any
		for _, column := range key {
			values = append(values, row[slices.Index(columns, column)])
		}
		if values[0] != nil {
			distinct[fmt.Sprintf("%q", values)] = values
		}
	}
	p.each(strings.Join(key, ", "), slices.Collect(maps.Values(distinct)),
		"SELECT sqrt(CAST(-COUNT(*) AS FLOAT)) FROM v WHERE NOT EXISTS (SELECT 1 FROM account WHERE "+condition+")")
}

// AccountKeys are the foreign keys to account that a CockroachDB database should not have. Other databases have none such.
type AccountKeys struct{ s *Store }

// AccountKeys returns the store's.
func (s *Store) AccountKeys() AccountKeys { return AccountKeys{s} }

// find returns the names of tables and of their constraints.
func (k AccountKeys) find(ctx context.Context) (found [][2]string, err error) {
	if k.s.dialect.cockroach() {
		found, err = all(ctx, k.s, "list the foreign keys to account", scanPair, `SELECT CAST(relname AS TEXT), CAST(conname AS TEXT)
			FROM pg_catalog.pg_constraint JOIN pg_catalog.pg_class ON pg_class.oid = conrelid
			WHERE contype = 'f' AND confrelid = CAST('account' AS REGCLASS) ORDER BY 1, 2`)
	}
	return slices.DeleteFunc(found, func(key [2]string) bool {
		_, listed := accountReferences[key[0]]
		return !listed || !k.s.dialect.cockroach() // the query may have made the first connection
	}), err
}

// Present reports whether the database has any.
func (k AccountKeys) Present(ctx context.Context) (bool, error) {
	found, err := k.find(ctx)
	return len(found) > 0, err
}

// Drop drops them. Nodes of release 0.1.0 rely on them.
func (k AccountKeys) Drop(ctx context.Context) error {
	found, err := k.find(ctx)
	if err != nil {
		return err
	}
	return k.s.despiteSchemaLocks(ctx, func() error {
		for _, key := range found {
			statement := "ALTER TABLE " + key[0] + " DROP CONSTRAINT IF EXISTS " + pgx.Identifier{key[1]}.Sanitize()
			if _, err := k.s.write.ExecContext(ctx, statement); err != nil {
				return fmt.Errorf("%s: %w", statement, err)
			}
		}
		return nil
	})
}
