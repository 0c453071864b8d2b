package sqlstore

import (
	"context"
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// use is a way in which a thing ($1) is used: by the rows of a table, which have names.
type use struct {
	one, many string // what the rows are
	name      string // the column that people know them by; empty: there is none
	from      string // the table, and which of its rows
}

// leadsToRoom is the condition that callers of a number reach the room by a code.
const leadsToRoom = `code_space = room.code_space AND room_id IS NULL AND application = 'conference' AND (customer_id IS NULL OR customer_id = room.customer_id)`

// usesOf are those that keep a thing from being removed.
var usesOf = map[entity][]use{
	customers: {
		{"account", "accounts", "name", "account WHERE customer_id = $1 AND removed_at = 0"},
		{"access number", "access numbers", "number", "access_number WHERE customer_id = $1"},
		{"API token", "API tokens", "name", "api_token WHERE customer_id = $1 AND person_id = ''"},
		{"person", "people", "email", "person WHERE customer_id = $1"},
		{"webhook", "webhooks", "", "webhook WHERE customer_id = $1"},
		{"prompt", "prompts", "name", "customer_prompt WHERE customer_id = $1"},
	},
	accounts: {
		{"room", "rooms", "name", "room WHERE account_id = $1"},
		{"SIP user", "SIP users", "username", "sip_user WHERE account_id = $1"},
		{"access number", "access numbers", "number", "access_number WHERE account_id = $1"},
		{"callback", "callbacks", "number", "callback_phone WHERE account_id = $1"},
		{"application", "applications", "name", "application WHERE account_id = $1"},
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
	// A number is used by the rooms that no other one leads to.
	accessNumbers: {
		{"room", "rooms", "name", `room WHERE code_space = (SELECT code_space FROM access_number WHERE id = $1)
			AND EXISTS (SELECT 1 FROM access_number WHERE id = $1 AND ` + leadsToRoom + `)
			AND NOT EXISTS (SELECT 1 FROM access_number WHERE id <> $1 AND ` + leadsToRoom + `)`},
	},
}

// namedUses is how many of those that use a thing an error names.
const namedUses = 3

// unused says by whom a thing is used, as ErrInUse; nil: by nobody. fix is what to do.
func unused[ID ~string](ctx context.Context, q querier, e entity, id ID, name, fix string) error {
	var by []string
	for _, u := range usesOf[e] {
		n, err := count(ctx, q, "SELECT COUNT(*) FROM "+u.from, id)
		if err != nil {
			return err
		}
		if n == 0 {
			continue
		}
		what := u.many
		if n == 1 {
			what = u.one
		}
		if u.name == "" {
			by = append(by, fmt.Sprintf("%d %s", n, what))
			continue
		}
		names, err := rows(ctx, q, scanName, fmt.Sprintf("SELECT %s FROM %s ORDER BY 1 LIMIT %d", u.name, u.from, namedUses), id)
		if err != nil {
			return err
		}
		if int(n) > len(names) {
			names = append(names, "…")
		}
		by = append(by, fmt.Sprintf("%d %s (%s)", n, what, strings.Join(names, ", ")))
	}
	if len(by) == 0 {
		return nil
	}
	return fmt.Errorf("%s is %w by %s; %s", name, store.ErrInUse, strings.Join(by, ", "), fix)
}

// there says whether customers, accounts or tariffs that something new refers to are there, and have not been
// removed. The tables would take removed ones.
func there[ID ~string](ctx context.Context, q querier, e entity, id ID) error {
	if id == "" {
		return nil
	}
	n, err := count(ctx, q, "SELECT COUNT(*) FROM "+string(e)+" WHERE id = $1 AND removed_at = 0", id)
	if err == nil && n == 0 {
		err = fmt.Errorf("%s %s: %w, or it has been removed", e, id, store.ErrNotFound)
	}
	return err
}
