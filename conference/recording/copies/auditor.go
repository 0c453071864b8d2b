package copies

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

const (
	// A database that goes back in time loses its newest rows. So a quick audit looks at the newest segments and tombstones, and
	// at recent removals. If the database lacks anything, a full audit follows at once.
	quickAuditEvery = 15 * time.Second
	quickAuditSize  = 500
	fullAuditEvery  = 15 * time.Minute
	auditTimeout    = 5 * time.Minute
	// removalSlack covers clocks that differ, and removals that commit late.
	removalSlack = 5 * time.Minute
	// maxRemovals is the number of recent removals from which on a full audit is cheaper.
	maxRemovals = 10_000
	// deliveryTime is how long the writer's journal has to deliver a segment before the Auditor does.
	deliveryTime = 15 * time.Second
)

// Auditor deletes the files of removed recordings, and restores the segments and removals that the database has lost. Create one
// with NewAuditor, and call Run.
type Auditor struct {
	config Config
	disk   *Disk
	store  Store

	auditedAt, fullAt time.Time // when the last successful audits began
	bucket            bucketAudits
	purger            *purger
}

// NewAuditor returns an Auditor that compares d and its bucket with s.
func NewAuditor(d *Disk, s Store) *Auditor {
	return &Auditor{config: d.config, disk: d, store: s, bucket: bucketAudits{fullAt: d.config.Clock.Now()},
		purger: &purger{disk: d, refused: map[store.RecordingID]time.Time{}}}
}

// Run scans the disk, and then audits until ctx is done.
func (a *Auditor) Run(ctx context.Context) error {
	a.disk.Scan(ctx)
	var loops sync.WaitGroup
	if a.config.Bucket != nil {
		loops.Go(func() { a.repeat(ctx, "bucket", a.auditBucket) })
	}
	a.repeat(ctx, "disk", a.auditDisk)
	loops.Wait()
	return nil
}

// repeat logs the first of a series of failures.
func (a *Auditor) repeat(ctx context.Context, what string, audit func(context.Context) error) {
	failing := false
	every(ctx, a.config.Clock, quickAuditEvery, nil, func() {
		err := audit(ctx)
		if err != nil && !failing && ctx.Err() == nil {
			a.config.Logger.Warn("comparing the recordings in the "+what+" with the database failed; retrying", "error", err)
		}
		failing = err != nil
	})
}

func (a *Auditor) auditDisk(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, auditTimeout)
	defer cancel()
	now := a.config.Clock.Now()
	segments, tombstones := a.disk.filter(func(segment) bool { return true }), a.disk.tombstones()
	slices.SortFunc(segments, func(x, y segment) int { return y.endedAt.Compare(x.endedAt) })
	if now.Sub(a.fullAt) < fullAuditEvery {
		removed, err := a.store.RecordingsRemovedSince(ctx, a.auditedAt.Add(-removalSlack), maxRemovals)
		if err != nil {
			return err
		}
		if err := a.remove(setOf(removed)); err != nil {
			return err
		}
		restored, err := a.compare(ctx, segments[:min(len(segments), quickAuditSize)], tombstones[:min(len(tombstones), quickAuditSize)])
		if err != nil {
			return err
		}
		a.auditedAt = now
		if restored == 0 && len(removed) < maxRemovals {
			return nil
		}
		a.fullAt = time.Time{}
	}
	if _, err := a.compare(ctx, segments, tombstones); err != nil {
		return err
	}
	a.auditedAt, a.fullAt = now, now
	a.disk.expire(a.disk.removed, keepTombstones)
	a.disk.expire(a.disk.incoming, keepIncoming)
	return nil
}

// compare brings the disk and the database into agreement on some segments and tombstones. It returns how many the database lacked.
func (a *Auditor) compare(ctx context.Context, segments []segment, tombstones []store.RecordingID) (restored int, err error) {
	recordings := slices.Clone(tombstones)
	for _, r := range a.disk.transfers() {
		recordings = append(recordings, r.Recording)
	}
	for _, s := range segments {
		recordings = append(recordings, s.Recording)
	}
	list, err := a.store.RemovedRecordings(ctx, recordings)
	if err != nil {
		return 0, err
	}
	removed := setOf(list)
	lost := slices.DeleteFunc(slices.Clone(tombstones), func(id store.RecordingID) bool { return removed[id] })
	if len(lost) > 0 {
		if err := a.store.RestoreRemovals(ctx, lost, a.config.Clock.Now()); err != nil {
			return 0, err
		}
		a.config.Logger.Warn("restored recording tombstones that the database had lost", "recordings", len(lost))
	}
	if fault.Planted(fault.CopyKept) {
		clear(removed)
	}
	if err := a.remove(removed); err != nil {
		return 0, err
	}
	var ids []store.SegmentID
	for _, s := range segments {
		if !removed[s.Recording] && s.octets > 0 {
			ids = append(ids, s.Segment)
		}
	}
	restored, err = a.restoreMissing(ctx, ids, func(id store.SegmentID) (recording.Finished, error) {
		s, there := a.disk.find(id)
		if !there {
			return recording.Finished{}, store.ErrNotFound
		}
		return recording.ReadFinished(a.disk.root, s.folder)
	})
	return restored + len(lost), err
}

// remove deletes what this disk has of removed recordings.
func (a *Auditor) remove(removed map[store.RecordingID]bool) error {
	var errs []error
	for _, s := range a.disk.filter(func(s segment) bool { return removed[s.Recording] }) {
		// Files first: a full disk has no room for the tombstone.
		errs = append(errs, a.disk.drop(s), a.disk.addTombstone(s.Recording))
	}
	for _, r := range a.disk.transfers() {
		if folder, err := a.disk.staging(r); err == nil && removed[r.Recording] {
			errs = append(errs, a.disk.root.RemoveAll(folder), a.disk.addTombstone(r.Recording))
		}
	}
	return errors.Join(errs...)
}

// restoreMissing inserts the segments among ids that the database lacks, and returns how many.
func (a *Auditor) restoreMissing(ctx context.Context, ids []store.SegmentID,
	read func(store.SegmentID) (recording.Finished, error)) (restored int, err error) {
	list, err := a.store.FinishedSegments(ctx, ids)
	if err != nil {
		return 0, err
	}
	known := setOf(list)
	for _, id := range ids {
		if known[id] {
			continue
		}
		f, err := read(id)
		if err != nil {
			a.config.Logger.Debug("cannot read a recording segment that the database lacks", "segment", id, "error", err)
			continue
		}
		if f.Segment.Octets == 0 || a.config.Clock.Since(f.Segment.EndedAt) < deliveryTime || a.disk.hasTombstone(f.Recording.ID) {
			continue
		}
		switch err := a.restore(ctx, f); {
		case errors.Is(err, store.ErrNotFound), errors.Is(err, store.ErrInvalid):
			// Its customer is unknown. The files stay: the operator may yet restore a better backup.
			a.config.Logger.Debug("the database refused a recording segment", "segment", id, "error", err)
		case err != nil:
			return restored, err
		default:
			restored++
		}
	}
	if restored > 0 {
		a.config.Logger.Warn("restored recording segments that the database had lost, from their files", "segments", restored)
	}
	return restored, nil
}

func (a *Auditor) restore(ctx context.Context, f recording.Finished) error {
	r := f.Recording
	switch f.Segment.Reason {
	case store.RecordingMoved, store.RecordingFull, store.RecordingNodeFailure: // another segment may follow
	default:
		// Of two ends the later one counts, and the true one may still come from the writer's journal.
		r.StoppedAt, r.Reason = f.Segment.EndedAt.Add(-time.Second), f.Segment.Reason
		if r.StoppedAt.Before(r.StartedAt) {
			r.StoppedAt = r.StartedAt
		}
	}
	if err := a.store.PutRecording(ctx, r); err != nil {
		return fmt.Errorf("restore recording %s: %w", r.ID, err)
	}
	return a.store.PutSegment(ctx, f.Segment)
}
