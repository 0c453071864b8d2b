package copies

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/conference/recording/s3"
	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/store"
)

const (
	passEvery  = 2 * time.Second
	retryAfter = 15 * time.Second
	// A pass starts at most passSize segments, and none after passTime. Then newer segments get their turn.
	passSize = 100
	passTime = time.Minute
	// bucketPause is how long the bucket is left alone after a failure, so that copies to nodes do not each wait for it.
	bucketPause = 10 * time.Second
	// warnEvery bounds the log: a full disk fails every segment.
	warnEvery = time.Minute
)

// lane is a class of segments with workers of its own: a voice mail does not wait behind hours of audio.
type lane struct {
	prompt  bool
	workers int
}

var promptLane, bulkLane = lane{prompt: true, workers: 4}, lane{workers: 2}

func (l lane) has(s segment, now time.Time) bool {
	return l.prompt == (now.Sub(s.endedAt) < time.Hour && s.octets < 32<<20)
}

// Replicator replicates the segments of a Disk to the bucket or to other nodes. Create one with NewReplicator, and call Run.
type Replicator struct {
	config  Config
	disk    *Disk
	holders *holders

	sent     atomic.Int64
	failures atomic.Uint64

	mu       sync.Mutex
	stats    Stats
	warnedAt time.Time
	paused   error // the result of the last upload
	pausedAt time.Time
}

// NewReplicator returns a Replicator for the segments of d.
func NewReplicator(d *Disk) *Replicator {
	return &Replicator{config: d.config, disk: d, holders: newHolders(d)}
}

// Run replicates until ctx is done.
func (r *Replicator) Run(ctx context.Context) error {
	var loops sync.WaitGroup
	for l, wake := range map[lane]chan struct{}{promptLane: r.disk.added, bulkLane: nil} {
		loops.Go(func() {
			if r.disk.awaitScan(ctx) != nil {
				return
			}
			every(ctx, r.config.Clock, passEvery, wake, func() {
				for r.pass(ctx, l) {
				}
			})
		})
	}
	every(ctx, r.config.Clock, passEvery, nil, func() {
		r.holders.verify(ctx)
		r.count()
	})
	loops.Wait()
	return nil
}

// pass works on the newest segments of a lane that need it, and reports whether any has made progress.
func (r *Replicator) pass(ctx context.Context, l lane) bool {
	v, now, release := r.holders.view(), r.config.Clock.Now(), r.mayRelease()
	due := r.disk.filter(func(s segment) bool {
		switch {
		case !l.has(s, now) || now.Before(s.retryAt):
			return false
		case r.config.Bucket != nil:
			return !s.inBucket || release
		}
		return len(v.destinations(s)) > 0 || v.surplus(s)
	})
	// Those that have never failed go first, or failing ones could fill every pass.
	slices.SortFunc(due, func(a, b segment) int {
		return cmp.Or(a.retryAt.Compare(b.retryAt), b.endedAt.Compare(a.endedAt))
	})
	var progress atomic.Bool
	var workers errgroup.Group
	workers.SetLimit(l.workers)
	for _, s := range due[:min(len(due), passSize)] {
		if ctx.Err() != nil || r.config.Clock.Since(now) > passTime {
			break
		}
		workers.Go(func() error {
			err := contain.Do("recording", r.config.Logger, func() error { return r.place(ctx, s.Segment) })
			if err == nil {
				progress.Store(true)
			} else if ctx.Err() == nil {
				r.failed(s, err)
			}
			return nil
		})
	}
	_ = workers.Wait() // they return no errors
	return progress.Load() && ctx.Err() == nil
}

// mayRelease reports whether files that are in the bucket may leave the disk.
func (r *Replicator) mayRelease() bool {
	return r.config.Peers == nil || !r.config.Peers.Isolated()
}

// place takes a segment one step toward where it belongs. While the bucket fails, that is another node.
func (r *Replicator) place(ctx context.Context, id store.SegmentID) error {
	s, there := r.disk.find(id)
	if !there {
		r.disk.update(id, r.postpone) // it is still in the index if the disk fails
		return nil
	}
	if r.config.Bucket == nil {
		return r.placeAtNodes(ctx, s)
	}
	if err := r.tryBucket(ctx, s); err != nil {
		return errors.Join(err, r.placeAtNodes(ctx, s))
	}
	if r.mayRelease() {
		return r.disk.drop(s)
	}
	r.disk.update(id, func(s *segment) { s.inBucket = true })
	return nil
}

func (r *Replicator) tryBucket(ctx context.Context, s segment) error {
	r.mu.Lock()
	paused, since := r.paused, r.config.Clock.Since(r.pausedAt)
	r.mu.Unlock()
	if paused != nil && since < bucketPause {
		return paused
	}
	err := r.upload(ctx, s)
	if err == nil || errors.Is(err, s3.ErrFailed) {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.paused, r.pausedAt = err, r.config.Clock.Now()
	}
	return err
}

func (r *Replicator) placeAtNodes(ctx context.Context, s segment) error {
	v := r.holders.view()
	if v.surplus(s) {
		return r.dropSurplus(ctx, v, s)
	}
	var errs []error
	for _, to := range v.destinations(s) {
		if err := r.send(ctx, s, to); err != nil {
			errs = append(errs, fmt.Errorf("replicate to node %s: %w", to.Node, err))
			continue
		}
		r.disk.setHolder(s.Segment, to, true)
		r.announce(ctx, v, s, to)
		r.config.Logger.Debug("replicated a recording segment", "recording", s.Recording, "segment", s.Segment, "to", to.Node)
		return nil
	}
	return errors.Join(errs...)
}

// dropSurplus deletes this node's copy if the other holders confirm theirs now.
func (r *Replicator) dropSurplus(ctx context.Context, v view, s segment) error {
	others := v.holding(s, up)[1:]
	s.holders = nil
	for _, node := range others {
		held, err := r.holders.confirm(ctx, node, []store.SegmentID{s.Segment})
		if err != nil {
			return err
		}
		if held[s.Segment] {
			s.holders = append(s.holders, node)
		}
	}
	if !v.surplus(s) {
		return nil
	}
	return r.disk.drop(s)
}

func (r *Replicator) postpone(s *segment) { s.retryAt = r.config.Clock.Now().Add(retryAfter) }

func (r *Replicator) failed(s segment, err error) {
	r.disk.update(s.Segment, r.postpone)
	r.failures.Add(1)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stats.LastError = err.Error()
	if r.config.Clock.Since(r.warnedAt) >= warnEvery {
		r.warnedAt = r.config.Clock.Now()
		r.config.Logger.Warn("replicating a recording segment failed; retrying", "recording", s.Recording,
			"segment", s.Segment, "error", err)
	}
}

// Stats describe the segments of this node, as of a few seconds ago.
type Stats struct {
	Held   int // finished segments on this disk
	Single int // those of them without a replica on a reachable node or in the bucket
	// SingleSince is the earliest time since which one of them has lacked a replica. It is zero if no replica is expected: the
	// node has neither a bucket nor a peer, or replication is disabled.
	SingleSince time.Time
	Unuploaded  int // segments that are waiting for upload
	// BucketFailingSince is zero unless segments are waiting and the last upload has failed.
	BucketFailingSince time.Time
	LastError          string // of the last failed attempt, while a segment is waiting
	Sent               int64  // bytes since the start, to nodes and the bucket
	Failures           uint64 // failed attempts since the start
}

// Stats returns the current figures.
func (r *Replicator) Stats() Stats {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.stats
	s.Sent, s.Failures = r.sent.Load(), r.failures.Load()
	return s
}

// count brings the Stats up to date.
func (r *Replicator) count() {
	v, now := r.holders.view(), r.config.Clock.Now()
	var stats Stats
	r.disk.updateAll(func(s *segment) {
		stats.Held++
		if r.config.Bucket != nil && !s.inBucket {
			stats.Unuploaded++
		}
		if s.inBucket || slices.ContainsFunc(s.holders, func(h store.Place) bool { return v.presence[h] == up }) {
			s.singleSince = time.Time{}
			return
		}
		if s.singleSince.IsZero() {
			s.singleSince = now
		}
		stats.Single++
		if stats.SingleSince.IsZero() || s.singleSince.Before(stats.SingleSince) {
			stats.SingleSince = s.singleSince
		}
	})
	if r.config.Bucket == nil && (r.config.Copies == 1 || !r.holders.anyStores()) {
		stats.SingleSince = time.Time{}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if stats.Single+stats.Unuploaded > 0 {
		stats.LastError = r.stats.LastError
	}
	switch {
	case stats.Unuploaded == 0 || r.paused == nil:
	case r.stats.BucketFailingSince.IsZero():
		stats.BucketFailingSince = now
	default:
		stats.BucketFailingSince = r.stats.BucketFailingSince
	}
	r.stats = stats
}
