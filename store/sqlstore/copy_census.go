package sqlstore

import (
	"context"
	"time"
)

// census counts the notes that a copy has followed. Notes are read by their times, so one is missed if its transaction
// took long or a clock is wrong. Then the source has more of them.
type census struct {
	from  time.Time // of the oldest that counts
	notes int64
	taken time.Time
}

const (
	censusEvery = 30 * time.Second
	// censusSpan is less than the time for which notes are kept.
	censusSpan = 12 * time.Hour
)

func newCensus(now time.Time) census { return census{from: now.Add(-censusSpan), taken: now} }

func (c census) due(now time.Time) bool {
	return !c.taken.IsZero() && (now.Sub(c.taken) >= censusEvery || now.Before(c.taken))
}

func (c census) count(ctx context.Context, source querier) (int64, error) {
	return count(ctx, source, "SELECT COUNT(*) FROM change WHERE at >= $1", micros(c.from))
}

// with adds the notes that were found in a snapshot of the source. When it is time it compares the count with the
// snapshot's, and returns ErrTooMany if some were missed.
func (c census) with(ctx context.Context, source querier, found []note, now time.Time) (census, error) {
	c.notes += int64(len(found))
	if !c.due(now) {
		return c, nil
	}
	there, err := c.count(ctx, source)
	if err == nil && there > c.notes {
		err = ErrTooMany
	}
	c.notes, c.taken = there, now
	return c, err
}
