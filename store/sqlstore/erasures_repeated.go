package sqlstore

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// repeatIncomplete restarts the erasures on which a node of 0.2.0 has worked, as during a rollback. That release does not know packed
// traces. Its steps raise only an erasure's version, while those of later releases raise complete_version with it.
func (d PersonalData) repeatIncomplete(ctx context.Context, now time.Time) error {
	const what = "repeat the erasures of an older release"
	incomplete, err := all(ctx, d.s, what, scanErasure,
		"SELECT body FROM erasure WHERE dry_run = 0 AND complete_version <> version ORDER BY id LIMIT $1", reviewsAtOnce)
	for _, e := range incomplete {
		e.Restart(now)
		err := d.s.transactAt(ctx, readCommitted, what, func(q tx) error {
			q.later.exec("UPDATE erasure SET complete_version = version WHERE id = $1", e.ID)
			return d.save(ctx, q, e)
		})
		if err != nil && !errors.Is(err, store.ErrNotFound) { // otherwise another node has been faster
			return err
		}
	}
	return err
}
