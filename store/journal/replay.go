package journal

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal/retained"
	"github.com/conclave-voice/conclave/store/journal/wal"
)

// replay is one attempt to bring the store from its watermark to the end of the retained records.
type replay struct {
	*retention
	at       store.Watermark
	surveyed uint64 // up to this position the configuration and ledger entries are delivered
}

// watermarked is retained after each watermark. If the store has an earlier one, it has lost commits.
type watermarked struct{ Position uint64 }

func (*watermarked) deliver(context.Context, Store) error { return nil }

func (r *replay) run(ctx context.Context) error {
	if err := r.survey(ctx); err != nil {
		return err
	}
	for {
		end := r.log.Last()
		r.sync()
		if err := r.deliverUpTo(ctx, end); err != nil {
			return err
		}
		if r.finish(end) {
			return nil
		}
	}
}

// survey finds out whether commits are lost, and delivers the configuration and ledger entries ahead of all else: other nodes may be
// done sooner, and must not end calls for want of a top-up.
func (r *replay) survey(ctx context.Context) error {
	end := r.log.Last()
	r.sync()
	found := store.Rewind{Journal: r.id, From: r.at.At, NoticedAt: r.journal.clock.Now().UTC()}
	// The node has run before this journal: under an older release, or with another disk.
	found.Incomplete = r.at.Position == 0 && !r.at.At.IsZero() && r.log.Usage().Since.Sub(r.at.At) > store.WatermarkSlack
	var revisions, accounts, entries []record
	next, repeated := r.at.Position+1, r.rewound.Load()
	err := r.log.Read(r.at.Position, end, func(e retained.Entry) bool {
		found.Incomplete, next = found.Incomplete || e.Position != next, e.Position+1
		if !hasKind(e.Text, "checkpoint") && !goesFirst(e.Text) {
			return true
		}
		switch rec := r.open(e); b := rec.body.(type) {
		case *revised:
			revisions = append(revisions, rec)
		case *accountCreated:
			accounts = append(accounts, rec)
		case *entryPosted:
			entries = append(entries, rec)
		case *watermarked:
			if b.Position > r.at.Position {
				r.noticed()
				found.From, found.To = cmp.Or(found.From, rec.At), rec.At.Add(2*r.config.Interval)
			}
		}
		return true
	})
	if err != nil {
		return err
	}
	lost, err := r.lostRevisions(ctx, revisions)
	if err != nil {
		return err
	}
	if found.To.IsZero() { // no watermark shows the loss of the last second, or of a time in which the journal was not current
		lacks, err := r.lacksAny(ctx, entries)
		if err != nil {
			return err
		}
		if lacks || len(lost) > 0 {
			r.noticed()
			found.From, found.To = cmp.Or(found.From, found.NoticedAt), found.NoticedAt
		}
	}
	if !found.To.IsZero() {
		if repeated { // another rewind may have ended the last attempt, which has left no watermark to tell
			found.To = found.NoticedAt
		}
		r.journal.logger.Error("database lost commits (went back in time); replaying the journal", "lost_from", found.From, "lost_to", found.To,
			"records", end-r.at.Position, "complete", !found.Incomplete)
		if err := within(ctx, attemptTime, func(ctx context.Context) error { return r.config.Store.RecordRewind(ctx, found) }); err != nil {
			return err
		}
	}
	r.surveyed = end
	if r.rewound.Load() {
		if err := r.awaitRelease(ctx, lost); err != nil {
			return err
		}
	}
	if err := r.redo(ctx, lost, accounts); err != nil {
		return err
	}
	return r.deliverSingly(ctx, entries)
}

func goesFirst(text []byte) bool {
	return hasKind(text, "revision") || hasKind(text, "account-created") || hasKind(text, "ledger-entry")
}

// hasKind saves decoding a record, whose kind comes first.
func hasKind(text []byte, kind string) bool {
	rest, _ := bytes.CutPrefix(text, []byte(`{"kind":"`))
	return len(rest) > len(kind) && string(rest[:len(kind)]) == kind && rest[len(kind)] == '"'
}

// deliverUpTo delivers in chunks. The watermark advances, so that an interrupted replay can resume, but keeps its time, which is the
// start of the lost span.
func (r *replay) deliverUpTo(ctx context.Context, end uint64) (failed error) {
	var chunk []record
	flush := func(position uint64) bool {
		if failed = r.deliverChunk(ctx, chunk); failed == nil && position > r.at.Position {
			failed = r.advance(ctx, r.at.Position, position, r.at.At)
		}
		r.at.Position, chunk = position, nil
		return failed == nil
	}
	err := r.log.Read(r.at.Position, end, func(e retained.Entry) bool {
		if !hasKind(e.Text, "checkpoint") && (e.Position > r.surveyed || !goesFirst(e.Text)) {
			chunk = append(chunk, r.open(e))
		}
		return len(chunk) < maxBatch || flush(e.Position)
	})
	if err == nil && failed == nil {
		flush(end)
	}
	return cmp.Or(failed, err)
}

// deliverChunk begins with the records that no batch takes. A heartbeat depends on one of them, and none of them on a batch.
func (r *replay) deliverChunk(ctx context.Context, chunk []record) error {
	if err := r.deliverSingly(ctx, slices.DeleteFunc(slices.Clone(chunk), record.joins)); err != nil {
		return err
	}
	err := r.deliverBatch(ctx, slices.DeleteFunc(slices.Clone(chunk), func(rec record) bool { return !rec.joins() }))
	if err == nil {
		r.replayed.Add(uint64(len(chunk)))
	}
	return err
}

// replayAtOnce records that no batch takes are under way together. Calls need no connections meanwhile.
const replayAtOnce = 8

// deliverSingly keeps the order within each key.
func (r *replay) deliverSingly(ctx context.Context, records []record) error {
	lanes := map[string][]record{}
	for _, rec := range records {
		lanes[rec.Key] = append(lanes[rec.Key], rec)
	}
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(replayAtOnce)
	for _, lane := range lanes {
		g.Go(func() error {
			for _, rec := range lane {
				if err := r.deliverOne(ctx, rec); err != nil {
					return err
				}
			}
			return nil
		})
	}
	return g.Wait()
}

// deliverBatch halves a batch that is refused, or too large for the time.
func (r *replay) deliverBatch(ctx context.Context, batch []record) error {
	if len(batch) < 2 {
		return r.deliverSingly(ctx, batch)
	}
	var receipt store.Receipt
	err := r.try(ctx, batchTime, func(ctx context.Context) (err error) {
		receipt, err = deliverTogether(ctx, r.journal.store, batch)
		return err
	})
	if err == nil {
		return r.handOver(slices.DeleteFunc(slices.Clone(batch), func(rec record) bool { return outcome(rec.body, receipt) != errNoStay })...)
	}
	if err := r.storeFailed(ctx, err); err != nil {
		return err
	}
	if err := r.deliverBatch(ctx, batch[:len(batch)/2]); err != nil {
		return err
	}
	return r.deliverBatch(ctx, batch[len(batch)/2:])
}

func (r *replay) deliverOne(ctx context.Context, rec record) error {
	err := r.try(ctx, attemptTime, func(ctx context.Context) error { return rec.body.deliver(ctx, r.journal.store) })
	if err == nil || errors.Is(err, errSuperseded) {
		return nil
	}
	if err := r.storeFailed(ctx, err); err != nil {
		return err
	}
	if b, pays := rec.body.(*entryPosted); pays && r.config.Revisions != nil {
		name := func(ctx context.Context) error { return r.config.Revisions.RefuseEntry(ctx, b.Entry, err.Error()) }
		if err := within(ctx, attemptTime, name); err != nil {
			return err
		}
	}
	return r.handOver(rec)
}

// storeFailed returns nil if an error is the records' fault. It would stop each replay at this point.
func (r *replay) storeFailed(ctx context.Context, err error) error {
	if failed := r.verifyAt(ctx, r.at.Position); failed != nil {
		return errors.Join(err, failed)
	}
	return nil
}

func (r *replay) try(ctx context.Context, timeout time.Duration, deliver func(context.Context) error) error {
	return within(ctx, timeout, func(ctx context.Context) error {
		return store.Try(r.journal.logger, func() error { return deliver(ctx) })
	})
}

// replayedKey is put before the key of a record that is handed over, so that no record of a running call waits for it.
const replayedKey = "replayed/"

// handOver gives records that the store does not take now to the ordinary delivery. That waits for the records of other
// nodes, or makes dead letters.
func (r *retention) handOver(records ...record) (err error) {
	if len(records) == 0 {
		return nil
	}
	entries := make([]wal.Entry, len(records))
	for i := range records {
		rec := &records[i]
		if _, unread := rec.body.(unreadable); unread {
			entries[i].Body = rec.text
			continue
		}
		rec.Key = replayedKey + strings.TrimPrefix(rec.Key, replayedKey)
		if err == nil {
			entries[i].Body, err = encode(rec.Key, rec.At, rec.body)
		}
	}
	if err == nil {
		err = r.journal.put(context.Background(), true, records, entries...)
	}
	if err != nil {
		return fmt.Errorf("save a record that the database rejected: %w", err)
	}
	return nil
}

func within(ctx context.Context, timeout time.Duration, do func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return do(ctx)
}
