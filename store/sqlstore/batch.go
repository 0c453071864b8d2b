package sqlstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/store"
)

// Deliver reads the rows that the batch is about, works out in memory what becomes of them, and writes that with one
// pipeline. Writes to stays and accounts are guarded by what was read, and begin again if that has changed. Only a
// takeover or a low-balance warning makes two nodes compete for that; all else commutes.
func (s *Store) Deliver(ctx context.Context, b store.Batch) error {
	return s.deliver(ctx, "deliver a batch", b)
}

func (s *Store) deliver(ctx context.Context, what string, b store.Batch) error {
	if err := b.Validate(); err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	refusal := writeBatch(ctx, s, what, b)
	if !errors.Is(refusal, store.ErrNotFound) || s.tx != nil { // the refusal has aborted a caller's transaction
		return refusal
	}
	rest, changed, err := withoutPruned(ctx, s, b)
	if !changed {
		return cmp.Or(err, refusal)
	}
	return writeBatch(ctx, s, what, rest)
}

func writeBatch(ctx context.Context, s *Store, what string, b store.Batch) error {
	if b.Empty() {
		return nil
	}
	charges := make([][]store.LedgerEntry, len(b.Ends))
	for i, x := range b.Ends {
		charges[i] = chargesOf(x)
	}
	traces, steps := s.pack(b)
	var receipt store.Receipt
	err := s.pipelined(ctx, what, func(r runner) error {
		receipt = store.Receipt{}
		read, write := s.newPipeline(), s.newPipeline()
		conferences := readConferences(read, b)
		stays := readStays(read, b, charges, r.unsure)
		beats := readRuns(read, b.Beats)
		if err := r.run(ctx, read); err != nil {
			return err
		}
		if b.CreateStays {
			for _, x := range b.Ends {
				stays.create(x, conferences)
			}
		}
		if err := stays.apply(b, charges, &receipt); err != nil {
			return err
		}
		if err := s.stillLocked(ctx, stays.money.changes); err != nil {
			return err
		}
		if err := stays.money.warn(ctx, s, r, write); err != nil {
			return err
		}
		noteBatchIfLate(write, b, stays)
		// Rows that other nodes write too come last, so that they are locked briefly.
		putCalls(write, b.Calls, traces)
		insertSteps(write, steps)
		if err := queueTrail(write, b.Trail...); err != nil {
			return err
		}
		if err := beats.write(write); err != nil {
			return err
		}
		if err := conferences.write(write, b, &receipt); err != nil {
			return err
		}
		insertEvents(write, b.Events)
		insertSpoken(write, b.Spoken)
		if len(stays.money.changes) > 0 {
			write.limitLockWaits()
		}
		stays.write(write)
		return s.explainLockTimeout(ctx, r.run(ctx, write), stays.money.changes)
	})
	if err == nil && b.Receipt != nil {
		*b.Receipt = receipt
	}
	return err
}
