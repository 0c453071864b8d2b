package invariants

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
)

// Rule is something that must hold. Its query finds what breaks it: a row with the name
// of the thing, and one with what is wrong with it.
type Rule struct {
	Says  string
	query string
}

// OneStay is a rule that is broken for a moment when the record of a call's last attempt to get
// into a room arrives after the next one: a node that cannot write it soon lets the caller in all
// the same.
const OneStay = "a call has one stay at a time"

// Always are the rules that hold at every moment (invariants 1, 2, 4 and 5 of ARCHITECTURE.md).
func Always() []Rule {
	return []Rule{
		{"the sum of an account's ledger is its balance", `
			SELECT a.name, 'balance ' || a.balance || ', ledger ' || coalesce(sum(e.amount), 0)
			FROM account a LEFT JOIN ledger_entry e ON e.account_id = a.id
			GROUP BY a.id, a.name, a.balance HAVING a.balance <> coalesce(sum(e.amount), 0)`},
		{"an account has reserved what its open stays have", `
			SELECT a.name, 'reserved ' || (a.reserved - a.leased) || ', its stays ' || coalesce(sum(p.reserved), 0)
			FROM account a LEFT JOIN participant p ON p.account_id = a.id AND p.left_at = 0
			GROUP BY a.id, a.name, a.reserved, a.leased HAVING a.reserved - a.leased <> coalesce(sum(p.reserved), 0)`},
		{"an account has leased what its leases have", `
			SELECT a.name, 'leased ' || a.leased || ', its leases ' || coalesce(sum(l.amount), 0)
			FROM account a LEFT JOIN lease l ON l.account_id = a.id
			GROUP BY a.id, a.name, a.leased HAVING a.leased <> coalesce(sum(l.amount), 0)`},
		{"a stay has a record exactly when it has ended", `
			SELECT p.id, 'left at ' || p.left_at || ', record ' || coalesce(x.id, 'none')
			FROM participant p LEFT JOIN xdr x ON x.id = p.id WHERE (p.left_at = 0) <> (x.id IS NULL)
			AND NOT (x.id IS NULL AND p.left_at = p.joined_at)`}, // one that was refused has none
		{"a record is charged once, with its amount", `
			SELECT x.id, 'amount ' || x.amount || ', charged ' || coalesce(sum(e.amount), 0) || ' in ' || count(e.id)
			FROM xdr x LEFT JOIN ledger_entry e ON e.xdr_id = x.id AND e.kind = 'usage'
			GROUP BY x.id, x.amount HAVING coalesce(sum(e.amount), 0) <> -x.amount OR count(e.id) > 1`},
		{"a room has one open main conference", `
			SELECT room_id, 'open: ' || count(*) FROM conference
			WHERE kind = 'main' AND ended_at = 0 GROUP BY room_id HAVING count(*) > 1`},
		{"a room's epoch has one focus in a site", `
			SELECT room_id, kind || ' at ' || site || ', epoch ' || epoch || ': ' || min(node) || ' and ' || max(node)
			FROM conference GROUP BY room_id, kind, site, epoch HAVING count(DISTINCT node) > 1`},
		{"a room's epoch is opened once", `
			SELECT room_id, kind || ' at ' || site || '/' || node || ', epoch ' || epoch || ': opened ' || count(*) || ' times'
			FROM conference GROUP BY room_id, kind, site, node, epoch HAVING count(*) > 1`},
		{OneStay, `
			SELECT call_id, 'open stays: ' || count(*) FROM participant
			WHERE left_at = 0 GROUP BY call_id, service = 'video' HAVING count(*) > 1`},
	}
}

// AtRest are the rules that hold besides when all calls and faults are over, and all
// nodes run (invariant 7 of ARCHITECTURE.md).
func AtRest() []Rule {
	return []Rule{
		{"no stay is open", `SELECT id, 'at ' || ingress_node || ', joined at ' || joined_at FROM participant WHERE left_at = 0`},
		{"no money is reserved", `SELECT name, 'reserved ' || (reserved - leased) FROM account WHERE reserved <> leased`},
		{"no run that is over has a lease", `
			SELECT l.node, 'of account ' || l.account_id FROM lease l WHERE l.amount + l.seats + l.calls + l.spend > 0
			AND EXISTS (SELECT 1 FROM node_run r WHERE r.node = l.node AND r.incarnation > l.incarnation)`},
		{"no conference is open", `SELECT id, kind || ' of room ' || room_id || ' at ' || node FROM conference WHERE ended_at = 0`},
		{"no call is open", `SELECT id, 'at ' || node || ' from ' || from_user FROM call WHERE ended_at = 0`},
	}
}

// CheckStore reads the database in one snapshot and returns what breaks the rules.
func CheckStore(ctx context.Context, db *sql.DB, rules []Rule) (broken []string, err error) {
	tx, err := db.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelRepeatableRead, ReadOnly: true})
	if err != nil {
		return nil, fmt.Errorf("check the database: %w", err)
	}
	defer tx.Rollback() // it has only read
	for _, r := range rules {
		found, err := r.find(ctx, tx)
		if err != nil {
			return nil, fmt.Errorf("check that %s: %w", r.Says, err)
		}
		if len(found) > 0 {
			broken = append(broken, fmt.Sprintf("%s: %s", r.Says, strings.Join(found, "; ")))
		}
	}
	return broken, nil
}

// mostNamed is how many things that break a rule are named.
const mostNamed = 10

func (r Rule) find(ctx context.Context, tx *sql.Tx) (found []string, err error) {
	rows, err := tx.QueryContext(ctx, r.query)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() && len(found) < mostNamed {
		var name, what string
		if err := rows.Scan(&name, &what); err != nil {
			return nil, err
		}
		found = append(found, name+" ("+what+")")
	}
	return found, rows.Err()
}
