package copies

import (
	"context"
	"errors"
	"fmt"
	"io"
	"reflect"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/conference/recording/s3"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
	"github.com/conclave-voice/conclave/testenv/seaweedfs"
)

func (c *cluster) remove(r recorded) {
	c.must(c.db.RemoveRecording(c.Context(), store.Scope{}, r.Recording.ID, c.clock.Now(), "api:test"))
}

// lists checks that the database has the finished recording.
func (c *cluster) lists(r recorded) {
	c.Helper()
	got, segments, err := c.db.Recording(c.Context(), store.Scope{}, r.Recording.ID)
	if err != nil || got.Reason != store.RecordingStopped || !reflect.DeepEqual(segments, []store.RecordingSegment{r.Segment}) {
		c.Fatalf("the database has %+v with %+v, %v; want %+v", got, segments, err, r.Segment)
	}
}

func (c *cluster) listsNothing() {
	c.Helper()
	if list, err := c.db.ListRecordings(c.Context(), store.Scope{}, store.RecordingFilter{}, store.Page{}); err != nil || len(list) > 0 {
		c.Fatalf("the database has %+v, %v", list, err)
	}
}

func TestRemovalAndRetentionReachAHolderThatWasOff(t *testing.T) {
	c := newCluster(t, nil, "a1", "b1")
	removed, expired := c.node("a1").record(), c.node("a1").record()
	c.after(0)
	c.node("b1").off = true
	c.remove(removed)
	c.after(quickAuditEvery)
	c.heldBy(removed, "b1")
	c.heldBy(expired, "a1 b1")
	c.clock.Advance(24 * time.Hour)
	_, err := c.db.ExpireRecordings(t.Context(), c.clock.Now(), time.Hour)
	c.must(err)
	c.after(400 * 24 * time.Hour)
	c.node("b1").start()
	c.after(0)
	c.heldBy(removed, "")
	c.heldBy(expired, "")
	c.listsNothing()
}

func TestRemovalReachesAnUnfinishedTransfer(t *testing.T) {
	c := newCluster(t, nil, "a1", "b1")
	r, b1 := c.node("a1").record(), c.node("b1")
	c.onChunk = func(*Chunk) error { return errors.New("cut") }
	c.after(0)
	if len(b1.disk.transfers()) != 1 {
		t.Fatal("no transfer has begun")
	}
	c.remove(r)
	c.after(quickAuditEvery)
	if len(b1.disk.transfers()) != 0 {
		t.Error("a part of the removed recording is left")
	}
}

func TestHolderRestoresRowsThatWereLostWithTheWriter(t *testing.T) {
	c := newCluster(t, nil, "a1", "b1")
	r := c.node("a1").record()
	c.after(0)
	c.node("a1").off = true
	c.loseDatabase()
	c.after(quickAuditEvery)
	c.lists(r)
	c.deliver(r) // the writer is back
	if got, _, err := c.db.Recording(t.Context(), store.Scope{}, r.Recording.ID); err != nil || got != r.Recording {
		t.Errorf("%+v, %v; want %+v", got, err, r.Recording)
	}
}

func TestMissingRowsDeleteNothing(t *testing.T) {
	c := newCluster(t, nil, "a1", "b1")
	r := c.node("a1").record()
	c.db = sqltest.SQLite(t) // it lacks even the customer
	c.node("a1").start()
	c.node("b1").start()
	c.after(0)
	c.after(400 * 24 * time.Hour)
	c.heldBy(r, "a1 b1")
}

func TestRemovalOutlivesARestore(t *testing.T) {
	for _, replayFirst := range []bool{true, false} {
		c := newCluster(t, nil, "a1", "b1")
		r := c.node("a1").record()
		c.after(0)
		c.node("b1").off = true
		c.remove(r)
		c.after(quickAuditEvery)
		c.loseDatabase()
		if replayFirst {
			c.deliver(r)
		}
		c.node("b1").start() // with a copy, and unaware of the removal
		c.after(quickAuditEvery)
		c.deliver(r)
		c.listsNothing()
		c.heldBy(r, "")
	}
}

// cuttable is a bucket that the test can make unavailable.
type cuttable struct {
	*s3.Bucket
	cut bool
}

var errCut = fmt.Errorf("%w: cut", s3.ErrFailed)

func (b *cuttable) List(ctx context.Context, prefix, after string, each func(string, int64) error) error {
	if b.cut {
		return errCut
	}
	return b.Bucket.List(ctx, prefix, after, each)
}

func (b *cuttable) Put(ctx context.Context, key string, content io.Reader, size int64) error {
	if b.cut {
		return errCut
	}
	return b.Bucket.Put(ctx, key, content, size)
}

func TestLifeOfASegmentInABucket(t *testing.T) {
	server := seaweedfs.Start(t)
	real, err := s3.New(s3.Config{URL: server.URL, KeyFile: server.KeyFile})
	if err != nil {
		t.Fatal(err)
	}
	defer real.Close()
	bucket := &cuttable{Bucket: real, cut: true}
	c := newCluster(t, bucket, "a1", "a2", "b1")
	a1 := c.node("a1")
	objects := func(want int) {
		t.Helper()
		if keys, err := server.Keys(t.Context()); err != nil || len(keys) != want {
			t.Fatalf("the bucket has %q, %v; want %d objects", keys, err, want)
		}
	}

	c.node("a2").unmet, a1.isolated, c.node("b1").isolated = true, true, true
	r := a1.record()
	c.after(0)
	c.heldBy(r, "a1 b1") // while the bucket is unavailable
	if s := a1.replicator.Stats(); s.Single != 0 || s.Unuploaded != 1 || s.BucketFailingSince.IsZero() {
		t.Errorf("without the bucket: %+v", s)
	}
	bucket.cut = false
	c.after(retryAfter)
	objects(3)
	c.heldBy(r, "a1 b1") // an isolated node releases nothing
	c.node("a2").unmet, a1.isolated, c.node("b1").isolated = false, false, false
	c.after(0)
	c.heldBy(r, "")
	c.node("a2").plays(r)
	if s := a1.replicator.Stats(); s.Held != 0 || !s.BucketFailingSince.IsZero() || s.LastError != "" {
		t.Errorf("after the upload: %+v", s)
	}

	c.loseDatabase()
	c.after(recentListingEvery)
	c.lists(r)

	bucket.cut = true
	c.remove(r)
	c.after(24 * time.Hour)
	objects(3)
	bucket.cut = false
	c.after(quickAuditEvery)
	objects(0)
	c.loseDatabase()
	c.deliver(r)
	c.after(quickAuditEvery)
	c.listsNothing()
}
