package journal

import (
	"cmp"
	"context"
	"fmt"

	"github.com/conclave-voice/conclave/store"
)

// Direct makes writes that need the store's answer and have no place in an outage. It retains them like the
// journal's records.
type Direct struct{ j *Journal }

// Direct returns the journal's direct writer.
func (j *Journal) Direct() Direct { return Direct{j} }

// PostEntry wraps the store's method. When it returns, the entry and its audit entry are on this node's disk and on the reachable nodes.
func (d Direct) PostEntry(ctx context.Context, e store.LedgerEntry) (store.LedgerEntry, error) {
	var audit store.TrailEntry
	if clerk := store.AuditorOf(ctx); clerk != nil {
		ctx = store.WithAuditor(ctx, func(before, after any) (store.TrailEntry, bool) {
			entry, changed := clerk(before, after)
			if changed { // the store may ask again, to retry or to correct the balance
				entry.ID = cmp.Or(audit.ID, entry.ID)
				audit = entry
			}
			return entry, changed
		})
	}
	retain := d.j.retention.begin()
	posted, err := d.j.store.PostEntry(ctx, e)
	if err == nil {
		e = posted
	}
	records := []record{{Key: accountKey(e.AccountID), body: &entryPosted{e}}}
	if audit.ID != "" {
		records = append(records, record{Key: trailKey(audit.ID), body: &trailEntered{audit}})
	}
	if err != nil {
		if !store.Answered(err) {
			d.j.retention.markInDoubt(e.ID, records)
		}
		return posted, err
	}
	retain(records...)
	d.j.retention.sync()
	d.j.retention.share(ctx, records...)
	return posted, nil
}

// SettleStay wraps the store's method.
func (d Direct) SettleStay(ctx context.Context, x store.XDR) (settled bool, err error) {
	err = d.j.retaining(roomKey(x.RoomID), &staySettled{x}, func(ctx context.Context) error {
		settled, err = d.j.store.SettleStay(ctx, x)
		return err
	})(ctx)
	if err == nil {
		d.j.copyCharge(&staySettled{x})
	}
	return settled, err
}

// KeepBatch retains the batch of exports that make returns. It makes none while the store may lack this journal's records.
func (d Direct) KeepBatch(ctx context.Context, make func() (store.ExportBatch, error)) error {
	retain := d.j.retention.begin()
	if err := d.j.retention.verify(ctx); err != nil {
		return fmt.Errorf("%w: %w", store.ErrUnreached, err)
	}
	b, err := make()
	if err == nil && len(b.Places) > 0 {
		retain(record{Key: fmt.Sprint("export/", b.Number), body: (*exportBatched)(&b)})
		d.j.retention.sync()
	}
	return err
}

// retaining wraps a write to the store, so that a record with the same effect is retained if it succeeds.
func (j *Journal) retaining(key string, b body, write func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		retain := j.retention.begin()
		err := write(ctx)
		if err == nil {
			retain(record{Key: key, body: b})
		}
		return err
	}
}

// confirming wraps a query, so that "not found" is not definite if the store may have lost the row.
func (j *Journal) confirming(ask func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error { return j.retention.confirm(ctx, ask(ctx)) }
}
