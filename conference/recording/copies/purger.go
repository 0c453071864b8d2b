package copies

import (
	"cmp"
	"context"
	"maps"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/store"
)

const (
	purgePage = 500
	// purgeRetry is how long a recording waits after the bucket has refused to delete it, as under a legal hold. Requests cost money.
	purgeRetry = 5 * time.Minute
)

// Undeleted describes the removed recordings that the bucket refuses to delete.
type Undeleted struct {
	Recordings int
	LastError  string
}

// purger deletes removed recordings from the bucket. Except for undeleted, one goroutine owns it.
type purger struct {
	disk      *Disk
	refused   map[store.RecordingID]time.Time
	lastError string
	undeleted atomic.Pointer[Undeleted]
}

// Undeleted returns the result of the last audit of the bucket. Any goroutine may call it.
func (a *Auditor) Undeleted() Undeleted { return *cmp.Or(a.purger.undeleted.Load(), &Undeleted{}) }

// purgeAll purges the recordings that the database lists as removed.
func (p *purger) purgeAll(ctx context.Context, s Store) error {
	waiting := map[store.RecordingID]bool{}
	for after := store.RecordingID(""); ; {
		page, err := s.UnpurgedRecordings(ctx, after, purgePage)
		if err == nil {
			err = p.purge(ctx, s, page)
		}
		if err != nil {
			return err
		}
		for _, after = range page {
			if _, refused := p.refused[after]; refused {
				waiting[after] = true
			}
		}
		if len(page) < purgePage {
			break
		}
	}
	maps.DeleteFunc(p.refused, func(id store.RecordingID, _ time.Time) bool { return !waiting[id] }) // another node has succeeded
	status := Undeleted{Recordings: len(p.refused)}
	if status.Recordings > 0 {
		status.LastError = p.lastError
	}
	p.undeleted.Store(&status)
	return nil
}

// purge skips an object that cannot be deleted. It stops if the bucket cannot be listed.
func (p *purger) purge(ctx context.Context, s Store, removed []store.RecordingID) error {
	config := p.disk.config
	for _, id := range removed {
		last, known := p.refused[id]
		if known && config.Clock.Since(last) < purgeRetry {
			continue
		}
		var refusal error
		err := config.Bucket.List(ctx, string(id)+"/", "", func(key string, _ int64) error {
			_ = p.disk.addTombstone(id) // a full disk must not keep the recording in the bucket
			refusal = cmp.Or(config.Bucket.Delete(ctx, key), refusal)
			return nil
		})
		if err != nil {
			return err
		}
		if refusal != nil {
			p.refused[id], p.lastError = config.Clock.Now(), refusal.Error()
			if !known {
				config.Logger.Warn("deleting a removed recording from the bucket failed; retrying", "recording", id, "error", refusal)
			}
			continue
		}
		if err := s.MarkRecordingPurged(ctx, id); err != nil {
			return err
		}
		delete(p.refused, id)
	}
	return nil
}
