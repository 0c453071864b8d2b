package film

import (
	"context"
	"errors"
	"hash/crc32"
	"maps"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

const (
	sweepEvery, sweepTime = 15 * time.Second, 30 * time.Second
	keepUnused            = 30 * 24 * time.Hour
	// Each film is compared with its source once in so many sweeps, because that reads its transcript.
	sweepsPerRound = 60
)

// Run deletes the films that are no longer wanted. When ctx is done, it ends the work in progress.
func (m *Maker) Run(ctx context.Context) error {
	n, failing := uint64(0), false
	for range pacing.Every(ctx, m.config.Clock, sweepEvery) {
		err := m.sweep(ctx, n)
		if err != nil && !failing && ctx.Err() == nil {
			m.config.Logger.Warn("deleting outdated films failed; retrying", "error", err)
		}
		n, failing = n+1, err != nil
	}
	m.mu.Lock()
	m.stopped = true
	m.mu.Unlock()
	for _, j := range m.pruneJobs() {
		j.cancel()
	}
	m.working.Wait()
	return nil
}

// pruneJobs forgets old failures, and returns the remaining jobs.
func (m *Maker) pruneJobs() map[Key]*job {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.jobs, func(_ Key, j *job) bool { return j.status.State == Failed && !m.config.Clock.Now().Before(j.retryAt) })
	return maps.Clone(m.jobs)
}

func (m *Maker) sweep(ctx context.Context, n uint64) error {
	ctx, cancel := context.WithTimeout(ctx, sweepTime)
	defer cancel()
	return errors.Join(m.cache.makeRoom(0), m.deleteRemoved(ctx), m.deleteOutdated(ctx, n))
}

// deleteRemoved deletes the films of recordings that were removed, erased or have expired, and ends the work on them.
func (m *Maker) deleteRemoved(ctx context.Context) error {
	jobs, films := m.pruneJobs(), m.cache.list()
	var ids []store.RecordingID
	for key := range jobs {
		ids = append(ids, key.Recording)
	}
	for _, f := range films {
		ids = append(ids, f.Recording)
	}
	removed, err := m.config.Store.RemovedRecordings(ctx, ids)
	for key, j := range jobs {
		if slices.Contains(removed, key.Recording) {
			j.cancel()
		}
	}
	for _, f := range films {
		if slices.Contains(removed, f.Recording) {
			err = errors.Join(err, m.cache.remove(f))
		}
	}
	return err
}

// deleteOutdated deletes those films of the nth sweep that nobody uses, or whose source has changed.
func (m *Maker) deleteOutdated(ctx context.Context, n uint64) error {
	var errs []error
	for _, f := range m.cache.list() {
		if uint64(crc32.ChecksumIEEE([]byte(f.Recording)))%sweepsPerRound != n%sweepsPerRound {
			continue
		}
		source, err := Load(ctx, m.config.Store, store.Scope{}, f.Recording)
		if errors.Is(err, store.ErrNotFound) || err == nil && source.Key != f.Key || m.config.Clock.Since(f.usedAt) > keepUnused {
			err = m.cache.remove(f)
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}
