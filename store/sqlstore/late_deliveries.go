package sqlstore

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// lateness finds the earliest beginning among records that an erasure may have missed. Punctual ones cost no statement.
type lateness struct{ now, began time.Time }

// add takes a record about something that began at one time. It was made at the other, or else at that beginning.
func (l *lateness) add(began, made time.Time) {
	if made.IsZero() {
		made = began
	}
	if began.IsZero() || made.Before(began) {
		began = made
	}
	late := l.now.Sub(made).Abs() > personal.LateAfter || l.now.Sub(began) > personal.MaxWait
	if late && !began.IsZero() && (l.began.IsZero() || began.Before(l.began)) {
		l.began = began
	}
}

// write only inserts, so that deliveries do not wait for one another.
func (l *lateness) write(p *pipeline) {
	if !l.began.IsZero() {
		p.exec(`INSERT INTO late_delivery (id, began_at) SELECT CAST($1 AS TEXT), CAST($2 AS BIGINT)
			WHERE EXISTS (SELECT 1 FROM erasure WHERE dry_run = 0 AND until_at >= $2)`, uuid.NewString(), micros(l.began))
	}
}

// noteIfLate must be part of each write of personal data that a journal can deliver.
func noteIfLate(p *pipeline, began, made time.Time) {
	l := lateness{now: fault.Clock().Now()}
	l.add(began, made)
	l.write(p)
}

// noteBatchIfLate is noteIfLate for all records of a batch.
func noteBatchIfLate(p *pipeline, b store.Batch, stays *stayBook) {
	l := lateness{now: fault.Clock().Now()}
	for _, c := range b.Opened {
		l.add(c.StartedAt, c.EndedAt)
	}
	for _, c := range b.Calls {
		l.add(c.StartedAt, c.EndedAt)
	}
	for i, s := range b.Steps {
		if i+1 == len(b.Steps) || b.Steps[i+1].CallID != s.CallID { // a call gathers its steps
			l.add(timeOfID(s.CallID), s.At)
		}
	}
	for _, row := range stays.stays {
		// An update leaves a stay's numbers alone. One that rings has not joined yet.
		if row.guard == nil && row.JoinedAt.Before(l.now) {
			l.add(cmp.Or(timeOfID(row.ConferenceID), timeOfID(row.ID)), row.JoinedAt)
		}
	}
	for _, e := range b.Events {
		l.add(timeOfID(e.ConferenceID), e.At)
	}
	for _, x := range b.Ends {
		if len(stays.records.added)+len(stays.records.corrected) > 0 { // a repetition writes nothing
			l.add(x.StartedAt, x.EndedAt)
		}
	}
	for _, e := range b.Trail {
		l.add(e.At, e.At)
	}
	for _, s := range b.Spoken {
		l.add(s.Transcript.StartedAt, s.Line.EndedAt)
	}
	l.write(p)
}

// timeOfID returns when a UUIDv7 was made, and zero for any other id.
func timeOfID[ID ~string](id ID) time.Time {
	parsed, err := uuid.Parse(string(id))
	if err != nil || parsed.Version() != 7 {
		return time.Time{}
	}
	return time.Unix(parsed.Time().UnixTime())
}

// reopen turns some notes of late deliveries into passes of the erasures that they concern.
func (d PersonalData) reopen(ctx context.Context, now time.Time) error {
	const what = "reopen erasures for late records"
	ids, err := all(ctx, d.s, what, scanValue[string], "SELECT id FROM late_delivery LIMIT $1", idsPerQuery)
	if err != nil || len(ids) == 0 {
		return err
	}
	return d.s.transact(ctx, what, func(q tx) error {
		condition, args := among("id", ids)
		times, err := rows(ctx, q, scanValue[int64], "DELETE FROM late_delivery WHERE "+condition+" RETURNING began_at", args...)
		if err != nil || len(times) == 0 {
			return err
		}
		began := slices.Min(times)
		concerned, err := rows(ctx, q, scanErasure, "SELECT body FROM erasure WHERE dry_run = 0 AND until_at >= $1 ORDER BY id", began)
		for _, e := range concerned {
			e.Reopen(time.UnixMicro(began).UTC(), now)
			err = cmp.Or(err, d.save(ctx, q, e))
		}
		return err
	})
}
