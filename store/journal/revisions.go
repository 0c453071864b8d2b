package journal

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal/wal"
	"github.com/conclave-voice/conclave/store/revision"
)

// Revisions replays configuration changes. sqlstore.Revisions has the contracts.
type Revisions interface {
	Missing(context.Context, []revision.Header) ([]revision.Header, error)
	MissingEntries(context.Context, []store.EntryID) ([]store.EntryID, error)
	Redo(context.Context, revision.Revision) error
	LeaveOut(context.Context, []revision.Header) error
	RefuseEntry(ctx context.Context, e store.LedgerEntry, reason string) error
}

// Sealer encrypts the rows of revisions on this node's disk.
type Sealer interface {
	Seal(label string, data []byte) []byte
	Open(label string, data []byte) ([]byte, error)
}

const (
	// maxRevision is the size of the largest compressed rows that are retained.
	maxRevision = 32 << 20
	// redoTime allows for a large price list.
	redoTime = 10 * time.Minute
)

// revised is a configuration change. Its rows are sealed on the disk, and plain on their way to another node.
type revised struct {
	revision.Revision
	config *Retention // set when the record is read
}

func (b *revised) deliver(ctx context.Context, _ Store) (err error) {
	if b.config == nil || b.config.Revisions == nil {
		return fmt.Errorf("%w: this journal replays no configuration changes", store.ErrInvalid)
	}
	plain := b.Revision
	if plain.Rows, err = b.config.Sealer.Open(string(b.ID), b.Rows); err != nil {
		return fmt.Errorf("%w: %s: decrypt its rows: %w", store.ErrInvalid, b.Header, err)
	}
	return b.config.Revisions.Redo(ctx, plain)
}

func (r *retention) seal(rev revision.Revision) record {
	if len(rev.Rows) > 0 {
		rev.Rows = r.config.Sealer.Seal(string(rev.ID), rev.Rows)
	}
	return record{Key: revisionKey, body: &revised{Revision: rev}}
}

func (r *retention) announce(rev revision.Revision) {
	if r.config.Revised != nil {
		r.config.Revised(rev)
	}
}

// revisionKey keeps requeued revisions in their order.
const revisionKey = "configuration"

// Revise is a sqlstore.Recorder. The change is on this node's disk and on the reachable nodes when keep returns.
func (d Direct) Revise() (keep func(context.Context, revision.Revision)) {
	r := d.j.retention
	retain := r.begin()
	return func(ctx context.Context, rev revision.Revision) {
		r.announce(rev)
		if len(rev.Rows) > maxRevision {
			d.j.logger.Warn("configuration change too large to retain; it cannot be replayed", "change", rev.Header.String())
			rev.Rows = nil
		}
		retain(r.seal(rev))
		r.sync()
		r.share(ctx, record{Key: revisionKey, body: &revised{Revision: rev}})
	}
}

// lostRevisions returns the revisions that the store lacks, in their order.
func (r *replay) lostRevisions(ctx context.Context, retained []record) ([]record, error) {
	byID := map[revision.ID]record{}
	var headers []revision.Header
	for _, rec := range retained {
		h := rec.body.(*revised).Header
		if _, again := byID[h.ID]; !again && r.journal.clock.Since(h.At) < revision.Lifetime {
			byID[h.ID], headers = rec, append(headers, h)
		}
	}
	if len(headers) == 0 {
		return nil, nil
	}
	slices.SortStableFunc(headers, func(a, b revision.Header) int { return cmp.Compare(a.Number, b.Number) })
	var lost []record
	err := within(ctx, batchTime, func(ctx context.Context) error {
		missing, err := r.config.Revisions.Missing(ctx, headers)
		for _, h := range missing {
			lost = append(lost, byID[h.ID])
		}
		return err
	})
	return lost, err
}

// lacksAny reports whether the store lacks one of some payments.
func (r *replay) lacksAny(ctx context.Context, entries []record) (lacks bool, err error) {
	if len(entries) == 0 || r.config.Revisions == nil {
		return false, nil
	}
	var ids []store.EntryID
	for _, rec := range entries {
		ids = append(ids, rec.body.(*entryPosted).Entry.ID)
	}
	err = within(ctx, batchTime, func(ctx context.Context) error {
		missing, err := r.config.Revisions.MissingEntries(ctx, ids)
		lacks = len(missing) > 0
		return err
	})
	return lacks, err
}

// redo replays revisions, and then the accounts that older nodes have created. A revision that is refused may need one of those.
func (r *replay) redo(ctx context.Context, lost, accounts []record) error {
	try := func(records []record, onRefusal func(record, error) error) error {
		for _, rec := range records {
			refusal := r.try(ctx, redoTime, func(ctx context.Context) error { return rec.body.deliver(ctx, nil) })
			if refusal == nil {
				r.replayed.Add(1)
			} else if err := r.storeFailed(ctx, refusal); err != nil {
				return err
			} else if err := onRefusal(rec, refusal); err != nil {
				return err
			}
		}
		return nil
	}
	var refused []record
	err := try(lost, func(rec record, _ error) error { refused = append(refused, rec); return nil })
	if err == nil {
		err = r.deliverSingly(ctx, accounts)
	}
	if err == nil {
		err = try(refused, r.makeDeadLetter)
	}
	return err
}

func (r *replay) makeDeadLetter(rec record, refusal error) error {
	b := *rec.body.(*revised)
	if len(rec.text) > wal.MaxEntry { // it could not be requeued
		b.Rows = nil
	}
	text, err := encode(rec.Key, rec.At, &b)
	if err == nil {
		err = r.journal.saveDeadLetter(refusal, json.RawMessage(text))
	}
	if err != nil {
		return errors.Join(refusal, err)
	}
	r.journal.dying.Add(1)
	r.journal.logger.Error("a lost configuration change was not replayed; moved to the dead letters", "error", refusal)
	return nil
}
