package sqlstore

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// reviewsAtOnce bounds the erasures that one poll reviews.
const reviewsAtOnce = 100

func (d PersonalData) Protection(ctx context.Context, now time.Time) (personal.Protection, error) {
	e, err := d.s.Retention().Expiry(ctx, store.PruningLease{}, now)
	return personal.NewProtection(e), err
}

func (d PersonalData) Review(ctx context.Context, p personal.Protection, now time.Time) (reviewed int, err error) {
	const what = "review deferred erasures"
	outdated, err := all(ctx, d.s, what, scanErasure, `SELECT body FROM erasure
		WHERE deferred_under <> '' AND (deferred_under <> $1 OR review_at > 0 AND review_at <= $2) LIMIT $3`,
		p.Version, micros(p.Now()), reviewsAtOnce)
	for _, e := range outdated {
		e.Review(p, now)
		err := d.s.transactAt(ctx, readCommitted, what, func(q tx) error { return d.save(ctx, q, e) })
		if err != nil && !errors.Is(err, store.ErrNotFound) { // otherwise another node has been faster
			return 0, err
		}
	}
	return len(outdated), err
}

// lockProtection keeps the periods and holds as they are until the transaction ends, and reports whether they are still those of p.
// So no evidence is erased once the operator has been told that its hold is in place.
func lockProtection(ctx context.Context, q tx, p personal.Protection) (current bool, err error) {
	if _, err := q.ExecContext(ctx, "UPDATE pruning SET term = term"); err != nil {
		return false, err
	}
	periods, err := rows(ctx, q, scanPeriods, periodQuery)
	if err != nil {
		return false, err
	}
	holds, err := rows(ctx, q, scanHold, holdQuery)
	return personal.NewProtection(store.Expiry{Periods: periodsByCustomer(periods), Holds: holds}).Version == p.Version, err
}
