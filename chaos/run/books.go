package run

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
)

// readBooks adds the database's records and the nodes' logs to the history.
func (r *runner) readBooks(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	b := books{ctx: ctx, db: r.system.Store(), name: r.name, sights: r.sights}
	if r.sights != nil {
		b.err = r.sights.look(ctx, r)
	}
	r.seen.Tenures = b.tenures()
	r.seen.Stays = b.stays()
	r.seen.Accounts = b.accounts()
	r.seen.Entries = b.entries()
	if r.seen.Users != nil {
		r.seen.Users.Charges = b.charges()
	}
	r.seen.Locates = locates(r.seen)
	if err := cmp.Or(b.err, r.database.readChanges(ctx)); err != nil {
		return fmt.Errorf("read the database: %w", err)
	}
	if r.seen.Logs, err = r.system.Logs(ctx, r.seen.Began); err != nil {
		return err
	}
	return nil
}

// books reads tables. After the first error it does nothing any more.
type books struct {
	ctx  context.Context
	db   *sql.DB
	name string // of the run's customer and account, and before that of its rooms
	err  error

	sights sights
}

// rows calls take for each row. $1 is the run's name.
func (b *books) rows(query string, take func(scan func(...any) error) error) {
	if b.err != nil {
		return
	}
	rows, err := b.db.QueryContext(b.ctx, query, b.name)
	if err != nil {
		b.err = err
		return
	}
	defer rows.Close()
	for rows.Next() {
		if b.err = take(rows.Scan); b.err != nil {
			return
		}
	}
	b.err = rows.Err()
}

// instant is a time as the tables have it: µs since 1970; 0 is none.
type instant struct{ to *time.Time }

// Scan implements [sql.Scanner].
func (i instant) Scan(value any) error {
	n, ok := value.(int64)
	if !ok && value != nil {
		return fmt.Errorf("a time is %T", value)
	}
	*i.to = time.Time{}
	if n != 0 {
		*i.to = time.UnixMicro(n)
	}
	return nil
}

// tenures leaves out the bridges of two-party calls, which have no room of the run.
func (b *books) tenures() (all []history.Tenure) {
	b.rows(`SELECT id, substr(room_name, length($1) + 2), kind, site, node, epoch, started_at, ended_at, end_reason FROM conference
		WHERE account_id IN (SELECT id FROM account WHERE name = $1) AND substr(room_name, 1, length($1)) = $1 ORDER BY started_at`,
		func(scan func(...any) error) error {
			var t history.Tenure
			err := scan(&t.ID, &t.Room, &t.Kind, &t.Site, &t.Node, &t.Epoch, instant{&t.From}, instant{&t.To}, &t.End)
			if seen := b.sights[t.ID]; seen != nil {
				t.From, t.To = seen.began, seen.ended
			}
			all = append(all, t)
			return err
		})
	return all
}

// stays are in the order of their beginnings, with their seats and records.
func (b *books) stays() (all []history.Stay) {
	index := map[string]int{}
	b.rows(`SELECT p.id, c.sip_call_id, p.caller, substr(f.room_name, length($1) + 2), p.ingress_node, p.joined_at, p.left_at
		FROM participant p JOIN call c ON c.id = p.call_id JOIN conference f ON f.id = p.conference_id
		WHERE p.account_id IN (SELECT id FROM account WHERE name = $1) ORDER BY p.joined_at, p.id`,
		func(scan func(...any) error) error {
			var s history.Stay
			err := scan(&s.ID, &s.SIPCallID, &s.From, &s.Room, &s.Node, instant{&s.Joined}, instant{&s.Left})
			index[s.ID] = len(all)
			all = append(all, s)
			return err
		})
	// A seat ends when its participant leaves, or with the conference.
	b.rows(`SELECT e.participant_id, e.conference_id, e.seq, e.kind, e.at, c.ended_at
		FROM conference_event e JOIN conference c ON c.id = e.conference_id
		WHERE e.kind IN ('joined', 'returned', 'left') AND c.account_id IN (SELECT id FROM account WHERE name = $1) ORDER BY e.conference_id, e.seq`,
		func(scan func(...any) error) error {
			var who, conference, kind string
			var number int
			var at, ended time.Time
			if err := scan(&who, &conference, &number, &kind, instant{&at}, instant{&ended}); err != nil {
				return err
			}
			if seen := b.sights[conference]; seen != nil {
				at, ended = seen.event(number), seen.ended
			}
			i, known := index[who]
			if !known {
				return nil
			}
			stay := &all[i]
			if kind != "left" {
				stay.Seats = append(stay.Seats, history.Seat{Conference: conference, From: at, To: ended})
				return nil
			}
			for n := len(stay.Seats) - 1; n >= 0; n-- {
				if stay.Seats[n].Conference == conference {
					stay.Seats[n].To = at
					break
				}
			}
			return nil
		})
	for _, s := range all {
		slices.SortStableFunc(s.Seats, func(a, b history.Seat) int { return a.From.Compare(b.From) })
	}
	b.records(all, index)
	return all
}

func (b *books) records(stays []history.Stay, index map[string]int) {
	b.xdrs("name = $1", func(id string, c history.Charge) {
		if i, known := index[id]; known {
			stays[i].Record = &c.Record
		}
	})
}

// charges are the usage records of the users' accounts that cost money.
func (b *books) charges() (all []history.Charge) {
	b.xdrs(`name LIKE $1 || ' %'`, func(_ string, c history.Charge) {
		if c.Amount != 0 || c.Charged != 0 {
			all = append(all, c)
		}
	})
	slices.SortFunc(all, func(a, b history.Charge) int { return a.Began.Compare(b.Began) })
	return all
}

// xdrs reads the usage records of the matching accounts, with corrections applied to provisional ones.
func (b *books) xdrs(accounts string, take func(id string, c history.Charge)) {
	b.rows(`SELECT x.id, substr(a.name, length($1) + 2), x.service, x.rate_per_minute, x.called,
			x.started_at, CASE WHEN x.corrected_at > 0 THEN x.corrected_ended_at ELSE x.ended_at END,
			CASE WHEN x.corrected_at > 0 THEN x.corrected_duration_s ELSE x.duration_s END, CASE WHEN x.corrected_at > 0 THEN x.corrected_cause ELSE x.cause END,
			CASE WHEN x.corrected_at > 0 THEN x.corrected_amount ELSE x.amount END,
			(SELECT -coalesce(sum(e.amount), 0) FROM ledger_entry e WHERE e.xdr_id = x.id),
			(SELECT count(*) FROM ledger_entry e WHERE e.xdr_id = x.id AND e.kind = 'usage')
		FROM xdr x JOIN account a ON a.id = x.account_id WHERE a.`+accounts,
		func(scan func(...any) error) error {
			var id string
			var c history.Charge
			var seconds int64
			err := scan(&id, &c.Payer, &c.Service, &c.PerMinute, &c.Called, instant{&c.Began}, instant{&c.Ended},
				&seconds, &c.Cause, &c.Amount, &c.Charged, &c.Entries)
			c.Lasted = time.Duration(seconds) * time.Second
			take(id, c)
			return err
		})
}

func (b *books) accounts() (all []history.Account) {
	b.rows(`SELECT a.name, a.balance, (SELECT coalesce(sum(e.amount), 0) FROM ledger_entry e WHERE e.account_id = a.id),
			a.credit_limit, a.reserved, (SELECT coalesce(sum(p.reserved), 0) FROM participant p WHERE p.account_id = a.id AND p.left_at = 0) +
			(SELECT coalesce(sum(l.amount), 0) FROM lease l WHERE l.account_id = a.id)
		FROM account a WHERE a.name = $1 OR a.name LIKE $1 || ' %'`,
		func(scan func(...any) error) error {
			var a history.Account
			err := scan(&a.Name, &a.Balance, &a.Ledger, &a.Credit, &a.Reserved, &a.Promised)
			all = append(all, a)
			return err
		})
	return all
}

// entries leaves out the first one, which is the opening balance.
func (b *books) entries() (all []history.Entry) {
	b.rows(`SELECT reason, amount FROM ledger_entry WHERE xdr_id = ''
		AND account_id IN (SELECT id FROM account WHERE name = $1) ORDER BY at`,
		func(scan func(...any) error) error {
			var e history.Entry
			err := scan(&e.Reason, &e.Amount)
			all = append(all, e)
			return err
		})
	if len(all) > 0 && all[0].Amount == openingBalance {
		return all[1:]
	}
	return all
}

// locates derives focus lookups from the history: each admission implies that the caller's node looked up the focus.
func locates(seen history.Run) (all []history.Locate) {
	calls, tenures := map[string]history.Call{}, map[string]history.Tenure{}
	for _, c := range seen.Calls {
		for _, site := range seen.Sites {
			if slices.Contains(site.Nodes, c.Node) {
				c.Site = site.Name // the caller may be elsewhere
			}
		}
		calls[c.SIPCallID] = c
	}
	for _, t := range seen.Tenures {
		tenures[t.ID] = t
	}
	for _, s := range seen.Stays {
		call, known := calls[s.SIPCallID]
		if !known || len(s.Seats) == 0 || call.Answered.IsZero() {
			continue
		}
		first := s.Seats[0]
		t := tenures[first.Conference]
		all = append(all, history.Locate{Client: call.ID, Site: call.Site, Room: s.Room, Asked: call.Answered, Told: first.From, Node: t.Node, Epoch: t.Epoch})
	}
	return all
}
