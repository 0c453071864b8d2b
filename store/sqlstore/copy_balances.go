package sqlstore

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// The money of an account changes while it has open stays, and with each entry of its ledger.
const (
	payingQuery = "SELECT DISTINCT account_id FROM participant WHERE left_at = 0"
	// Entry ids begin with the time, and nodes generate them just before writing. Clients may choose those of manual entries.
	postedQuery = `SELECT account_id FROM ledger_entry WHERE id >= $1
		UNION SELECT account_id FROM ledger_entry WHERE at >= $2 AND kind <> 'usage'`
)

// Balances copies the accounts whose money may have changed since the time that Times gives for
// balances. An account that had an open stay then is read again, however late the stay's end was
// written.
func (c *Copier) Balances(ctx context.Context, since, now time.Time) error {
	var paying []string
	err := c.transfer(ctx, "replicate balances", false, func(ctx context.Context, from, to querier) (err error) {
		if paying, err = rows(ctx, from, scanValue[string], payingQuery); err != nil {
			return err
		}
		since := since.Add(-c.overlap)
		posted, err := rows(ctx, from, scanValue[string], postedQuery, idsFrom(since), micros(since))
		if err != nil {
			return err
		}
		var changes []note
		for _, id := range slices.Concat(c.paying, paying, posted) {
			changes = append(changes, note{entity: accounts, name: id})
		}
		// The previous release notes no changes of carriers, which are few.
		for _, side := range []querier{from, to} {
			ids, err := rows(ctx, side, scanValue[string], "SELECT id FROM carrier")
			if err != nil {
				return err
			}
			for _, id := range ids {
				changes = append(changes, note{entity: carriers, name: id})
			}
		}
		if err := follow(ctx, from, to, changes); err != nil {
			return err
		}
		if err := copySpending(ctx, from, to); err != nil {
			return err
		}
		return stamp(ctx, to, now, stateBalances)
	})
	if err == nil {
		c.paying = paying
	}
	return err
}

// copySpending gives the replica the same CallSpending as the source. The replica has no stays and leases, so their amounts count as
// spent: today, and tomorrow, in case the outage lasts past midnight.
func copySpending(ctx context.Context, from, to querier) error {
	type spending struct {
		account     string
		held, spent int64
	}
	day := today()
	list, err := rows(ctx, from, func(r scanner) (s spending, err error) {
		err = r.Scan(&s.account, &s.held, &s.spent)
		return s, err
	}, "SELECT id, "+totalUsage.spendHeld("TRUE")+", "+spentOn(day)+` FROM account WHERE id IN (SELECT account_id FROM call_spending WHERE day = $1
		UNION SELECT account_id FROM participant WHERE left_at = 0 AND called_out = 1)`, day)
	if err != nil {
		return err
	}
	if _, err := to.ExecContext(ctx, "DELETE FROM call_spending"); err != nil {
		return err
	}
	const both = "INSERT INTO call_spending (account_id, day, spent) VALUES ($1, $2, $3), ($1, $4, $5)"
	for _, s := range list {
		if _, err := to.ExecContext(ctx, both, s.account, day, s.held+s.spent, day+1, s.held); err != nil {
			return err
		}
	}
	return nil
}

// idsFrom returns the lower bound of the UUIDv7s generated at t or later.
func idsFrom(t time.Time) string {
	ms := max(t.UnixMilli(), 0)
	return fmt.Sprintf("%08x-%04x", ms>>16, ms&0xffff)
}
