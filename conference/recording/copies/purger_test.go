package copies

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/conclave-voice/conclave/conference/recording/s3"
	"github.com/conclave-voice/conclave/store"
)

// heldBucket is in memory, and refuses to delete the objects of one recording.
type heldBucket struct {
	mu      sync.Mutex
	objects map[string][]byte
	held    store.RecordingID
}

func (b *heldBucket) Put(_ context.Context, key string, content io.Reader, _ int64) (err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.objects[key], err = io.ReadAll(content)
	return err
}

func (b *heldBucket) Open(_ context.Context, key string) (io.ReadSeekCloser, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	content, found := b.objects[key]
	if !found {
		return nil, store.ErrNotFound
	}
	return struct {
		io.ReadSeeker
		io.Closer
	}{bytes.NewReader(content), io.NopCloser(nil)}, nil
}

func (b *heldBucket) List(_ context.Context, prefix, after string, each func(string, int64) error) error {
	b.mu.Lock()
	objects := maps.Clone(b.objects)
	b.mu.Unlock()
	for _, key := range slices.Sorted(maps.Keys(objects)) {
		if strings.HasPrefix(key, prefix) && key > after {
			if err := each(key, int64(len(objects[key]))); err != nil {
				return err
			}
		}
	}
	return nil
}

func (b *heldBucket) Delete(_ context.Context, key string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if strings.HasPrefix(key, string(b.held)+"/") {
		return fmt.Errorf("%w: legal hold", s3.ErrFailed)
	}
	delete(b.objects, key)
	return nil
}

func TestHeldRecordingStopsNoOtherDeletion(t *testing.T) {
	bucket := &heldBucket{objects: map[string][]byte{}}
	c := newCluster(t, bucket, "a1")
	a1 := c.node("a1")
	held, other := a1.record(), a1.record()
	c.after(0)
	bucket.held = held.Recording.ID
	c.remove(held)
	c.remove(other)
	c.after(quickAuditEvery)
	if u := a1.auditor.Undeleted(); len(bucket.objects) != 3 || u.Recordings != 1 || !strings.Contains(u.LastError, "legal hold") {
		t.Errorf("under the hold: %d objects, %+v", len(bucket.objects), u)
	}
	bucket.held = ""
	c.after(purgeRetry)
	if len(bucket.objects) != 0 || a1.auditor.Undeleted() != (Undeleted{}) {
		t.Errorf("after the hold: %d objects, %+v", len(bucket.objects), a1.auditor.Undeleted())
	}
}
