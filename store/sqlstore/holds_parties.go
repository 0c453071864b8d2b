package sqlstore

import (
	"context"
	"fmt"
	"time"
)

// A phone's leg and the history of a two-party call name a SIP user. Only the call's usage record has the number of that user, which
// may be on hold.

// A usage record ends within these times before and after the other leg of its call. It ends early if a party has disappeared.
const recordEarlier, recordLater = 2 * time.Minute, 10 * time.Second

// recordedParties returns an expression with the numbers of the usage records x that meet a condition, and end no later than a row.
func recordedParties(row, condition string) string {
	return fmt.Sprintf(`COALESCE((SELECT string_agg(x.caller || ',' || x.called, ',') FROM xdr x WHERE %[2]s
		AND x.ended_at <= %[1]s.ended_at + %[3]d), '')`, row, condition, recordLater.Microseconds())
}

var (
	usersParties = recordedParties("call", fmt.Sprintf(`call.user_key NOT IN ('', '@') AND x.customer_id = call.customer_id
		AND x.user_key = call.user_key AND x.ended_at >= call.ended_at - %d`, recordEarlier.Microseconds()))
	roomsParties = recordedParties("conference", "x.room_id = conference.room_id AND x.ended_at >= conference.started_at")
)

// addUsersParties completes the parties of rows whose keys begin with a call's id.
func (s *Store) addUsersParties(ctx context.Context, found []personalRow) error {
	var calls []any
	parties := map[any]string{}
	for _, row := range found {
		if _, listed := parties[row.key[0]]; !listed {
			calls, parties[row.key[0]] = append(calls, row.key[0]), ""
		}
	}
	if calls == nil {
		return nil
	}
	err := s.readAll(ctx, "read the numbers of SIP users' calls", func(p *pipeline) {
		p.query(func(r scanner) error {
			var id, numbers string
			err := r.Scan(&id, &numbers)
			parties[id] = numbers
			return err
		}, "SELECT id, "+usersParties+" FROM call WHERE id IN ("+placeholders(len(calls))+")", calls...)
	})
	for i, row := range found {
		found[i].parties += "," + parties[row.key[0]]
	}
	return err
}
