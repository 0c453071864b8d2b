package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// use describes the rows of a table that refer to an object ($1).
type use struct {
	one, many string // singular and plural noun for the rows
	name      string // their name column, if any
	from      string // the table, and which of its rows
}

// usesOf lists the references that prevent a removal.
var usesOf = map[entity][]use{
	customers: {
		{"account", "accounts", "name", "account WHERE customer_id = $1 AND removed_at = 0"},
		{"access number", "access numbers", "number", "access_number WHERE customer_id = $1"},
		{"API token", "API tokens", "name", "api_token WHERE person_id = '' AND (customer_id = $1 OR customers LIKE '%' || $1 || '%')"},
		{"person", "people", "email", "person WHERE customer_id = $1"},
		{"webhook", "webhooks", "", "webhook WHERE customer_id = $1"},
		{"prompt", "prompts", "name", "customer_prompt WHERE customer_id = $1"},
	},
	accounts: {
		{"room", "rooms", "name", "room WHERE account_id = $1"},
		{"person", "people", "employee_name", "person WHERE account_id = $1"},
		{"SIP user", "SIP users", "username", "sip_user WHERE account_id = $1"},
		{"access number", "access numbers", "number", "access_number WHERE account_id = $1"},
		{"callback", "callbacks", "number", "callback_phone WHERE account_id = $1"},
		{"callback", "callbacks", "number", "customer_callback_phone WHERE account_id = $1"},
		{"application", "applications", "name", "application WHERE account_id = $1"},
		{"group", "groups", "name", "call_group WHERE account_id = $1"},
		{"API token", "API tokens", "name", "api_token WHERE account_id = $1"},
	},
	applications: {
		{"access number", "access numbers", "number", "access_number WHERE application_id = $1"},
	},
	tariffs: {
		{"account", "accounts", "name", "account WHERE tariff_id = $1 AND removed_at = 0"},
		{"product", "products", "name", "product WHERE id IN (SELECT product_id FROM product_service WHERE tariff_id = $1)"},
		{"carrier", "carriers", "name", "carrier WHERE tariff_id = $1"},
	},
	products: {
		{"account", "accounts", "name", "account WHERE product_id = $1 AND removed_at = 0"},
	},
}

// namedUses is how many referring rows an error names.
const namedUses = 3

// unused returns ErrInUse, with the advice fix, if anything refers to the object.
func unused[ID ~string](ctx context.Context, q tx, e entity, id ID, name, fix string) error {
	uses := usesOf[e]
	counts, names := make([][]int64, len(uses)), make([][]string, len(uses))
	p := &pipeline{}
	for i, u := range uses {
		p.query(collect(&counts[i], scanValue[int64]), "SELECT COUNT(*) FROM "+u.from, id)
		if u.name != "" {
			p.query(collect(&names[i], scanValue[string]),
				fmt.Sprintf("SELECT %s FROM %s ORDER BY 1 LIMIT %d", u.name, u.from, namedUses), id)
		}
	}
	if err := q.run(ctx, p); err != nil {
		return err
	}
	var by []string
	for i, u := range uses {
		if n := int(counts[i][0]); n > 0 {
			by = append(by, u.describe(n, names[i]))
		}
	}
	if len(by) == 0 {
		return nil
	}
	return errUsed(name, fix, by...)
}

// describe describes n such rows, given the first names.
func (u use) describe(n int, names []string) string {
	what := u.many
	if n == 1 {
		what = u.one
	}
	if len(names) == 0 {
		return fmt.Sprintf("%d %s", n, what)
	}
	list := strings.Join(names, ", ")
	if n > len(names) {
		list += ", …"
	}
	return fmt.Sprintf("%d %s (%s)", n, what, list)
}

func errUsed(name, fix string, by ...string) error {
	return fmt.Errorf("%s is %w by %s; %s", name, store.ErrInUse, strings.Join(by, ", "), fix)
}

// requireExisting returns an error if a referenced customer, account or tariff is missing or removed; the tables would accept removed
// ones. It locks the row against removal.
func requireExisting[ID ~string](ctx context.Context, q tx, e entity, id ID) error {
	if id == "" {
		return nil
	}
	query := "SELECT id FROM " + string(e) + " WHERE id = $1 AND removed_at = 0"
	if q.later.remote {
		query += forKeyShare
	}
	_, err := scanValue[string](queryRow(ctx, q, query, id))
	if errors.Is(err, sql.ErrNoRows) {
		err = errNotThere(e, id)
	}
	return err
}

// requireUnremoved is requireExisting for a pipeline, and for any number of customers, tariffs and accounts.
func requireUnremoved(p *pipeline, referred map[entity][]string) {
	for _, e := range []entity{customers, tariffs, accounts} {
		for part := range slices.Chunk(slices.Compact(slices.Sorted(slices.Values(referred[e]))), p.parameters) {
			condition, args := among("id", part)
			if p.remote {
				p.exec("SELECT 1 FROM "+string(e)+" WHERE "+condition+" ORDER BY id"+forKeyShare, args...)
			}
			p.require("NOT EXISTS (SELECT 1 FROM "+string(e)+" WHERE "+condition+" AND removed_at > 0)", args...)
		}
	}
}

// idle has the conditions under which no call uses a row ($1).
var idle = map[entity]string{
	accounts: `EXISTS (SELECT 1 FROM account WHERE id = $1 AND balance = 0 AND reserved = 0 AND leased = 0)
		AND NOT EXISTS (SELECT 1 FROM participant WHERE account_id = $1 AND left_at = 0)`,
	rooms: `NOT EXISTS (SELECT 1 FROM conference WHERE room_id = $1 AND ended_at = 0)`,
}

// requireUnused ends a pipeline that removes an object, if a row refers to the object or a call uses it.
func requireUnused(p *pipeline, e entity, id string) {
	for _, u := range usesOf[e] {
		p.require("NOT EXISTS (SELECT 1 FROM "+u.from+")", id)
	}
	if idle[e] != "" {
		p.require(idle[e], id)
	}
}

// forKeyShare is the lock that a foreign key takes on PostgreSQL. CockroachDB takes it for FOR SHARE.
const forKeyShare = " FOR KEY SHARE"

func errNotThere[ID ~string](e entity, id ID) error {
	return fmt.Errorf("%s %s: %w, or it has been removed", e, id, store.ErrNotFound)
}
