package sqlstore

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/revision"
)

// The table count_change has differences, so that concurrent writers commute. Counts are worked back from the current rows, as closing
// balances are. So a change that was not noted, as by an older release, leaves all later times right.

// countChanges are those of one transaction. Each writer of SIP users and access numbers must make them. They are not in its
// revision: a replay makes its own, for what it really changes.
type countChanges map[countOwner]struct{ users, numbers int64 }

// countOwner leads to a customer by one of its ids.
type countOwner struct{ customer, account, room string }

// note adds the change of a row of any table.
func (c countChanges) note(t shape, change revision.Change) {
	c.noteRow(t, change.Before, -1)
	c.noteRow(t, change.After, 1)
}

func (c countChanges) noteRow(t shape, row revision.Row, n int64) {
	id := func(column string) string {
		text, _ := row[slices.Index(t.Columns, column)].(string) // or NULL
		return text
	}
	switch {
	case row == nil:
	case t.entity == sipUsers:
		c.add(countOwner{account: id("account_id")}, n, 0)
	case t.entity == accessNumbers:
		c.add(countOwner{customer: id("customer_id"), room: id("room_id")}, 0, n)
	}
}

func (c countChanges) add(of countOwner, users, numbers int64) {
	sum := c[of]
	sum.users, sum.numbers = sum.users+users, sum.numbers+numbers
	c[of] = sum
}

// write must follow the insertion of accounts and rooms, and precede the removal of rooms.
func (c countChanges) write(p *pipeline, at time.Time) {
	var rows [][]any
	for of, sum := range c {
		if of != (countOwner{}) && (sum.users != 0 || sum.numbers != 0) {
			rows = append(rows, []any{of.customer, of.account, of.room, micros(at), uuid.NewString(), sum.users, sum.numbers})
		}
	}
	p.each("customer_id, account_id, room_id, at, id, users, numbers", rows, `INSERT INTO count_change (customer_id, at, id, users, numbers)
		SELECT * FROM (
			SELECT COALESCE(account.customer_id, NULLIF(v.customer_id, ''), room.customer_id) AS customer_id, v.at, v.id, v.users, v.numbers
			FROM v LEFT JOIN account ON account.id = v.account_id LEFT JOIN room ON room.id = v.room_id
		) AS owned WHERE customer_id IS NOT NULL`)
}

// customerCounts is one statement, so that it sees one state. Its parts are the terms of the closing counts, the net change within the
// period, and the highest rise. A running sum includes all rows of the same time, so a move between two accounts makes no peak.
const customerCounts = `SELECT customer_id, 'closing', COUNT(*), 0 FROM account JOIN sip_user ON account_id = account.id
		WHERE customer_id%[1]s GROUP BY customer_id
	UNION ALL SELECT customer_id, 'closing', 0, COUNT(*) FROM access_number WHERE customer_id%[1]s GROUP BY customer_id
	UNION ALL SELECT room.customer_id, 'closing', 0, COUNT(*) FROM room JOIN access_number ON room_id = room.id
		WHERE room.customer_id%[1]s AND access_number.customer_id IS NULL GROUP BY room.customer_id
	UNION ALL SELECT customer_id, 'closing', CAST(-SUM(users) AS BIGINT), CAST(-SUM(numbers) AS BIGINT) FROM count_change
		WHERE customer_id%[1]s AND at >= $2 GROUP BY customer_id
	UNION ALL SELECT customer_id, 'net', CAST(SUM(users) AS BIGINT), CAST(SUM(numbers) AS BIGINT) FROM count_change
		WHERE customer_id%[1]s AND at >= $1 AND at < $2 GROUP BY customer_id
	UNION ALL SELECT customer_id, 'rise', CAST(MAX(users) AS BIGINT), CAST(MAX(numbers) AS BIGINT) FROM (
		SELECT customer_id, SUM(users) OVER so_far AS users, SUM(numbers) OVER so_far AS numbers FROM count_change
		WHERE customer_id%[1]s AND at >= $1 AND at < $2 WINDOW so_far AS (PARTITION BY customer_id ORDER BY at)
	) AS running GROUP BY customer_id`

func (s *Store) CustomerCounts(ctx context.Context, sc store.Scope, from, to time.Time, p store.Page) ([]store.CustomerCounts, error) {
	const what = "count users and numbers"
	since, err := find(ctx, s, what, func(r scanner) (t time.Time, err error) {
		err = r.Scan(instant{&t})
		return t, err
	}, "SELECT COALESCE(MAX(at), 0) FROM count_change WHERE customer_id = ''")
	switch {
	case err != nil:
		return nil, err
	case !to.After(since):
		return nil, fmt.Errorf("%w period: users and numbers are counted only since the upgrade of %s; choose a later one",
			store.ErrInvalid, since.Format(time.DateOnly))
	case since.After(from):
		from = since
	}
	var existed where
	existed.scope(sc, "id").and("created_at < ?", micros(to)).and("(removed_at = 0 OR removed_at >= ?)", micros(from))
	found, err := list(ctx, s, what, scanCustomer, customerColumns, "customer", *existed.search(p.Search, sc, "customer", inName), p)
	if err != nil || len(found) == 0 {
		return nil, err
	}
	counts, index, ids := make([]store.CustomerCounts, len(found)), map[store.CustomerID]int{}, make([]string, len(found))
	for i, c := range found {
		counts[i], index[c.ID], ids[i] = store.CustomerCounts{Customer: c, From: from}, i, string(c.ID)
	}
	type term struct {
		customer       store.CustomerID
		part           string
		users, numbers int64
	}
	w := where{args: []any{micros(from), micros(to)}}
	query := fmt.Sprintf(customerCounts, w.in("", ids).conditions[0])
	terms, err := all(ctx, s, what, func(r scanner) (t term, err error) {
		err = r.Scan(&t.customer, &t.part, &t.users, &t.numbers)
		return t, err
	}, query, w.args...)
	if err != nil {
		return nil, err
	}
	for _, t := range terms {
		addTerm(&counts[index[t.customer]].Users, t.part, t.users)
		addTerm(&counts[index[t.customer]].Numbers, t.part, t.numbers)
	}
	return counts, nil
}

// addTerm adds a row of customerCounts to a count.
func addTerm(c *store.Count, part string, n int64) {
	switch part {
	case "closing":
		c.Opening, c.Closing, c.Peak = c.Opening+n, c.Closing+n, c.Peak+n
	case "net":
		c.Opening, c.Peak = c.Opening-n, c.Peak-n
	case "rise":
		c.Peak += max(n, 0)
	}
}
