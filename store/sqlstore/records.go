package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func (s *Store) ListXDRs(ctx context.Context, sc store.Scope, f store.XDRFilter, p store.Page) ([]store.XDR, error) {
	var w where
	w.narrowest(sc, f).between("ended_at", f.From, f.To)
	if len(f.Calls) > 0 {
		w.meet(oneOf("call_id", f.Calls))
	}
	// A page begins behind a row that the scope may see: behind another's it would tell that there is one.
	after := func() (int64, string, error) {
		at, err := placeOf(ctx, s, "list xDRs", "xdr", "ended_at", sc, p.After)
		return at, p.After, err
	}
	list, err := listByTime(ctx, s, "list xDRs", scanXDR, xdrColumns+", "+correctionColumns, "xdr", "ended_at", w, p, after)
	return within(list, sc, f), err
}

// quarter is that of an hour, in the microseconds of the tables.
const quarter = "900000000"

func (s *Store) UsageByTime(ctx context.Context, sc store.Scope, f store.XDRFilter) ([]store.UsageSum, error) {
	const at = "ended_at - ended_at % " + quarter
	w := usageFilter(sc, f)
	return all(ctx, s, "add up usage", scanUsage, "SELECT "+at+", '', '', currency, "+usageSums+" FROM xdr"+w.text()+
		" GROUP BY "+at+", currency ORDER BY "+at+", currency", w.args...)
}

func (s *Store) UsageByRoom(ctx context.Context, sc store.Scope, f store.XDRFilter) ([]store.UsageSum, error) {
	// Each two-party call has a room id of its own. Unlike a removed room or an ad-hoc conference, it has no conferencing record.
	w := usageFilter(sc, f)
	return all(ctx, s, "add up usage", scanUsage, `WITH by_id (room_id, room_name, conferencing, currency, calls, secs, amount, video) AS (
		SELECT room_id, MAX(room_name), COUNT(CASE WHEN service = 'conferencing' THEN 1 END), currency, `+usageSums+`
		FROM xdr`+w.text()+` GROUP BY room_id, currency
	), by_room AS (
		SELECT CASE WHEN conferencing > 0 THEN room_id ELSE COALESCE(room.id, '') END AS id,
			room_name, by_id.currency, by_id.calls, by_id.secs, by_id.amount, by_id.video
		FROM by_id LEFT JOIN room ON room.id = by_id.room_id
	)
	SELECT 0, id, CASE WHEN id = '' THEN '' ELSE MAX(room_name) END, currency,
		CAST(SUM(calls) AS BIGINT), CAST(SUM(secs) AS BIGINT), CAST(SUM(amount) AS BIGINT), CAST(SUM(video) AS BIGINT)
	FROM by_room GROUP BY id, currency ORDER BY id, currency`, w.args...)
}

const correctedDuration = "CASE WHEN corrected_at = 0 THEN duration_s ELSE corrected_duration_s END"

const videoSum = "CAST(SUM(CASE WHEN service = 'video' THEN " + correctedDuration + " ELSE 0 END) AS BIGINT)"

// callCount counts xDRs without those of extra services.
const callCount = "COUNT(CASE WHEN NOT " + isExtra + " THEN 1 END)"

// correctedSums are the duration and the amount of xDRs after their corrections. An extra service adds no duration,
// because its call has that time already.
const correctedSums = "CAST(SUM(CASE WHEN " + isExtra + " THEN 0 ELSE " + correctedDuration + ` END) AS BIGINT),
	CAST(SUM(CASE WHEN corrected_at = 0 THEN amount ELSE corrected_amount END) AS BIGINT)`

// usageSums are the last four columns of scanUsage.
const usageSums = callCount + ", " + correctedSums + ", " + videoSum

func usageFilter(sc store.Scope, f store.XDRFilter) *where {
	var w where
	w.accountScope(sc, ofAccount).between("ended_at", f.From, f.To)
	named(&w, "account_id", f.AccountID)
	named(&w, "room_id", f.RoomID)
	named(&w, "conference_id", f.ConferenceID)
	return &w
}

func scanUsage(r scanner) (u store.UsageSum, err error) {
	err = r.Scan(instant{&u.At}, &u.RoomID, &u.RoomName, &u.Currency, &u.Stays, span{&u.Duration, time.Second}, &u.Amount,
		span{&u.Video, time.Second})
	return u, err
}

// narrowest limits to xDRs of a room, or else an account, or else a customer. A room is of one
// account, and that of one customer. Databases do not know, and expect fewer records the more is
// asked for, and then sort all of them: so within compares the others.
func (w *where) narrowest(sc store.Scope, f store.XDRFilter) *where {
	named(w, "account_id", sc.AccountID)
	named(w, "conference_id", f.ConferenceID)
	switch {
	case f.RoomID != "":
		return w.and("room_id = ?", f.RoomID)
	case f.AccountID != "":
		return w.and("account_id = ?", f.AccountID)
	case sc.AccountID != "":
		return w
	}
	return w.scope(sc, "customer_id")
}

// within leaves out what the scope may not see, or another account pays for.
func within(list []store.XDR, sc store.Scope, f store.XDRFilter) []store.XDR {
	return slices.DeleteFunc(list, func(x store.XDR) bool {
		return f.AccountID != "" && x.AccountID != f.AccountID || !sc.Covers(x.CustomerID, x.AccountID)
	})
}

// listByTime reads one page of a table by a time, and by id where that is the same. after resolves p.After to both.
func listByTime[T any](ctx context.Context, s *Store, what string, scan func(scanner) (T, error), columns, table, by string,
	w where, p store.Page, after func() (at int64, id string, err error),
) ([]T, error) {
	limit, err := p.Size()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", what, err)
	}
	behind, order := ">", ""
	if p.Newest {
		behind, order = "<", " DESC"
	}
	if p.After != "" {
		at, id, err := after()
		if err != nil {
			return nil, err
		}
		w.is(fmt.Sprintf("(%s, id) %s (%s, %s)", by, behind, w.parameter(at), w.parameter(id)))
	}
	args := append(w.args, limit)
	return all(ctx, s, what, scan, fmt.Sprintf("SELECT %s FROM %s%s ORDER BY %s%s, id%s LIMIT $%d", columns, table, w.text(), by, order, order, len(args)), args...)
}

// placeOf is the time by which a row stands in such a list.
func placeOf(ctx context.Context, s *Store, what, table, by string, sc store.Scope, id string) (int64, error) {
	var w where
	w.and("id = ?", id)
	if table == "xdr" {
		w.accountScope(sc, ofAccount)
	} else {
		w.scope(sc, "customer_id")
	}
	at, err := find(ctx, s, what, scanValue[int64], "SELECT "+by+" FROM "+table+w.text(), w.args...)
	if errors.Is(err, store.ErrNotFound) {
		return 0, fmt.Errorf("%w position %q: there is no such record; give the id of the last one that you have", store.ErrInvalid, id)
	}
	return at, err
}
