package copies

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/store"
)

const (
	// Listing a bucket costs money. So recordings of the last days are compared often, and all of them once a day.
	recentListingEvery = 5 * time.Minute
	recentListingSpan  = 3 * 24 * time.Hour
	fullListingEvery   = 24 * time.Hour
	listingTimeout     = time.Hour
	// maxMetadata bounds a segment.json that is read from the bucket.
	maxMetadata = 1 << 20
)

// bucketAudits are the times at which the last successful listings began.
type bucketAudits struct{ recentAt, fullAt time.Time }

// stored is a segment in the bucket.
type stored struct {
	Ref
	files []string
}

func (a *Auditor) auditBucket(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, listingTimeout)
	defer cancel()
	if err := a.purger.purgeAll(ctx, a.store); err != nil {
		return err
	}
	switch now := a.config.Clock.Now(); {
	case now.Sub(a.bucket.fullAt) >= fullListingEvery:
		if err := a.compareBucket(ctx, ""); err != nil {
			return err
		}
		a.bucket = bucketAudits{now, now}
	case now.Sub(a.bucket.recentAt) >= recentListingEvery:
		if err := a.compareBucket(ctx, firstIDAt(now.Add(-recentListingSpan))); err != nil {
			return err
		}
		a.bucket.recentAt = now
	}
	return nil
}

// firstIDAt sorts before every UUIDv7 that was made at t or later (RFC 9562, section 5.7).
func firstIDAt(t time.Time) string {
	return fmt.Sprintf("%08x-%04x", t.UnixMilli()>>16, t.UnixMilli()&0xffff)
}

// compareBucket checks the segments whose keys sort behind after. It finds rows that the database has lost, and uploads that ended after
// their recording was purged.
func (a *Auditor) compareBucket(ctx context.Context, after string) error {
	var batch []stored
	err := a.config.Bucket.List(ctx, "", after, func(key string, _ int64) error {
		id, rest, _ := strings.Cut(key, "/")
		segment, name, _ := strings.Cut(rest, "/")
		ref := Ref{store.RecordingID(id), store.SegmentID(segment)}
		if !ref.valid() || !recording.IsSegmentFile(name) {
			return nil // not ours
		}
		if len(batch) == 0 || batch[len(batch)-1].Ref != ref {
			if len(batch) == quickAuditSize {
				if err := a.compareStored(ctx, batch); err != nil {
					return err
				}
				batch = nil
			}
			batch = append(batch, stored{Ref: ref})
		}
		last := &batch[len(batch)-1]
		last.files = append(last.files, name)
		return nil
	})
	if err != nil {
		return err
	}
	return a.compareStored(ctx, batch)
}

func (a *Auditor) compareStored(ctx context.Context, batch []stored) error {
	var recordings []store.RecordingID
	for _, s := range batch {
		recordings = append(recordings, s.Recording)
	}
	removed, err := a.store.RemovedRecordings(ctx, recordings)
	if err != nil {
		return err
	}
	if err := a.purger.purge(ctx, a.store, removed); err != nil {
		return err
	}
	var ids []store.SegmentID
	complete := map[store.SegmentID]stored{}
	for _, s := range batch {
		if !slices.Contains(removed, s.Recording) && slices.Contains(s.files, recording.MetadataFile) {
			ids, complete[s.Segment] = append(ids, s.Segment), s
		}
	}
	_, err = a.restoreMissing(ctx, ids, func(id store.SegmentID) (recording.Finished, error) {
		s := complete[id]
		object, err := a.config.Bucket.Open(ctx, s.prefix()+recording.MetadataFile)
		if err != nil {
			return recording.Finished{}, err
		}
		defer object.Close()
		metadata, err := io.ReadAll(io.LimitReader(object, maxMetadata))
		if err != nil {
			return recording.Finished{}, err
		}
		return recording.ParseFinished(metadata, s.files)
	})
	return err
}
