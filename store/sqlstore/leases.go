package sqlstore

import (
	"context"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

const requestColumns = `account_id, node, incarnation, site, revision,
	keep_amount, keep_seats, keep_calls, keep_spend, want_amount, want_seats, want_calls, want_spend`

// leaseLimits returns the table v, with a quarter of each account's remainder apart from the requested lease. It shifts, because
// CockroachDB's division does not truncate.
func leaseLimits() string {
	const own = "lease.node = v.node AND lease.incarnation = v.incarnation"
	const others = "NOT (" + own + ")"
	used := usageFor("v.node", "v.incarnation")
	quarter := func(part, left string) string {
		return fmt.Sprintf(", CASE WHEN v.want_%s = 0 THEN 0 ELSE (%s) >> 2 END AS limit_%[1]s", part, left)
	}
	return "(SELECT v.*" +
		quarter("amount", fundsLeft+" + "+leased("amount", own)) +
		quarter("seats", "account.max_participants - "+used.seats(others)) +
		quarter("calls", "account.calls_at_once - "+used.calls(others)) +
		quarter("spend", "account.calls_a_day - "+used.spend(others)) +
		" FROM v JOIN account ON account.id = v.account_id) AS asked"
}

// granted is a part of a lease: what it wants within its limit, and no less than it keeps.
func granted(part string) string {
	return fmt.Sprintf("CASE WHEN limit_%s <= keep_%[1]s THEN keep_%[1]s WHEN limit_%[1]s < want_%[1]s THEN limit_%[1]s ELSE want_%[1]s END", part)
}

func (s *Store) RenewLeases(ctx context.Context, requests []store.LeaseRequest) (leases []store.Lease, err error) {
	var rows [][]any
	var accounts []store.AccountID
	for _, r := range requests {
		keep, want := r.Keep, r.Keep.Plus(r.More)
		rows = append(rows, []any{r.Account, r.Holder.Node, r.Holder.Incarnation, r.Holder.Site, r.Revision,
			keep.Money, keep.Seats, keep.Calls, keep.Spend, want.Money, want.Seats, want.Calls, want.Spend})
		accounts = append(accounts, r.Account)
	}
	unlessLate := " WHERE lease.revision < excluded.revision"
	if fault.Planted(fault.LeaseUnfenced) {
		unlessLate = ""
	}
	err = s.pipelined(ctx, "renew leases", func(r runner) error {
		leases = nil
		p := s.newPipeline()
		lockRows(p, "account", "id", accounts)
		p.each(requestColumns, rows, `INSERT INTO lease (account_id, node, incarnation, site, revision, amount, seats, calls, spend)
			SELECT account_id, node, incarnation, site, revision, `+granted("amount")+", "+granted("seats")+", "+granted("calls")+", "+granted("spend")+`
			FROM `+leaseLimits()+`
			WHERE NOT EXISTS (SELECT 1 FROM node_run AS later WHERE later.node = asked.node AND later.incarnation > asked.incarnation)
			ON CONFLICT (account_id, node, incarnation) DO UPDATE SET revision = excluded.revision,
			amount = excluded.amount, seats = excluded.seats, calls = excluded.calls, spend = excluded.spend`+unlessLate)
		reserveLeases(p, accounts)
		p.queryEach(func(r scanner) error {
			var l store.Lease
			err := r.Scan(&l.Account, &l.Revision, &l.Held.Money, &l.Held.Seats, &l.Held.Calls, &l.Held.Spend,
				&l.Limit.Money, &l.Limit.Seats, &l.Limit.Calls, &l.Limit.Spend)
			l.Limit = l.Limit.Beyond(store.Allowance{})
			leases = append(leases, l)
			return err
		}, requestColumns, rows, `SELECT held.account_id, held.revision, amount, seats, calls, spend, limit_amount, limit_seats, limit_calls, limit_spend
			FROM `+leaseLimits()+` JOIN lease AS held
			ON held.account_id = asked.account_id AND held.node = asked.node AND held.incarnation = asked.incarnation`)
		return r.run(ctx, p)
	})
	return leases, err
}

// reserveLeases has locked accounts reserve what their leases hold now.
func reserveLeases(p *pipeline, accounts []store.AccountID) {
	held := leased("amount", "TRUE")
	for part := range slices.Chunk(accounts, p.parameters) {
		condition, args := among("id", part)
		p.exec("UPDATE account SET reserved = reserved - leased + "+held+", leased = "+held+" WHERE leased <> "+held+" AND "+condition, args...)
	}
}

// leaseHeld is the condition that a lease has not been returned.
const leaseHeld = "amount + seats + calls + spend > 0"

func (s *Store) LeaseHolders(ctx context.Context, accounts []store.AccountID) (holders map[store.AccountID][]store.LeaseHolder, err error) {
	err = s.readAll(ctx, "holders of leases", func(p *pipeline) {
		holders = map[store.AccountID][]store.LeaseHolder{}
		readHolders(p, accounts, holders)
	})
	return holders, err
}

func readHolders(p *pipeline, accounts []store.AccountID, into map[store.AccountID][]store.LeaseHolder) {
	queryAmong(p, func(r scanner) error {
		var account store.AccountID
		var h store.LeaseHolder
		err := r.Scan(&account, &h.Site, &h.Node, &h.Incarnation)
		into[account] = append(into[account], h)
		return err
	}, "SELECT account_id, site, node, incarnation FROM lease WHERE "+leaseHeld+" AND account_id", accounts)
}

// LeasedAccounts are those of which a run holds a lease.
func (s *Store) LeasedAccounts(ctx context.Context, h store.LeaseHolder) ([]store.AccountID, error) {
	return all(ctx, s, "leases of node "+h.Node, scanValue[store.AccountID],
		"SELECT account_id FROM lease WHERE node = $1 AND incarnation = $2 AND "+leaseHeld, h.Node, h.Incarnation)
}

func (s *Store) DropLeasesOfDeadRuns(ctx context.Context, node string, incarnation int64) error {
	return s.pipelined(ctx, "drop the leases of earlier runs of node "+node, func(r runner) error {
		read, write := s.newPipeline(), s.newPipeline()
		var accounts []store.AccountID
		var rows [][]any
		read.query(func(r scanner) error {
			var account store.AccountID
			var run int64
			err := r.Scan(&account, &run)
			accounts, rows = append(accounts, account), append(rows, []any{account, node, run})
			return err
		}, "SELECT account_id, incarnation FROM lease WHERE node = $1 AND incarnation <> $2", node, incarnation)
		if err := r.run(ctx, read); err != nil {
			return err
		}
		lockRows(write, "account", "id", accounts)
		write.each("account_id, node, incarnation", rows, "DELETE FROM lease WHERE (account_id, node, incarnation) IN (SELECT * FROM v)")
		reserveLeases(write, accounts)
		return r.run(ctx, write)
	})
}
