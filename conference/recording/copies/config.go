package copies

import (
	"context"
	"io"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"golang.org/x/time/rate"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// Config is shared by the types of this package.
type Config struct {
	Dir     string // the recordings directory
	Self    store.Place
	MinFree uint64        // bytes that recordings leave free; replicas leave twice as much, so that they never end a recording
	Copies  int           // number of nodes that should hold each segment that is not in the bucket
	Limit   *rate.Limiter // bytes per second that this node sends to others; its burst is at least MinBurst
	Peers   Peers         // nil: the node has no cluster
	Bucket  Bucket        // nil: there is none
	Clock   clockwork.Clock
	Logger  hclog.Logger
}

// Node is another node of the cluster that has not been removed.
type Node struct {
	store.Place
	Incarnation uint64
	Up          bool // it is reachable, and its release supports replicas
	Stores      bool // its role allows it to hold replicas
	Draining    bool
}

// Peers is the RPC client for the other nodes. Each RPC calls the method of the same name of that node's Disk.
type Peers interface {
	// Nodes lists the other nodes, always in the same order.
	Nodes() []Node
	// Isolated is true until this node has met one of the peers that it expects.
	Isolated() bool
	Holds(ctx context.Context, node store.Place, ids []store.SegmentID) ([]store.SegmentID, error)
	Offer(ctx context.Context, node store.Place, o Offer) (Progress, error)
	Write(ctx context.Context, node store.Place, c Chunk) error
	Commit(ctx context.Context, node store.Place, c Commit) error
}

// Bucket is an object store. s3.Bucket implements it. Its errors wrap s3.ErrFailed.
type Bucket interface {
	Put(ctx context.Context, key string, content io.Reader, size int64) error
	// Open opens an object, or returns store.ErrNotFound. The reader is valid until ctx is done.
	Open(ctx context.Context, key string) (io.ReadSeekCloser, error)
	// List calls each for the objects whose keys have the prefix and sort after the key after. It stops at the first error.
	List(ctx context.Context, prefix, after string, each func(key string, size int64) error) error
	// Delete deletes an object. A missing object is not an error.
	Delete(ctx context.Context, key string) error
}

// Store is the database. See package store for the contracts.
type Store interface {
	PutRecording(ctx context.Context, r store.Recording) error
	PutSegment(ctx context.Context, s store.RecordingSegment) error
	FinishedSegments(ctx context.Context, ids []store.SegmentID) ([]store.SegmentID, error)
	RemovedRecordings(ctx context.Context, ids []store.RecordingID) ([]store.RecordingID, error)
	RecordingsRemovedSince(ctx context.Context, since time.Time, limit int) ([]store.RecordingID, error)
	RestoreRemovals(ctx context.Context, ids []store.RecordingID, at time.Time) error
	UnpurgedRecordings(ctx context.Context, after store.RecordingID, limit int) ([]store.RecordingID, error)
	MarkRecordingPurged(ctx context.Context, id store.RecordingID) error
}

// Ref identifies a segment.
type Ref struct {
	Recording store.RecordingID `json:"Recording"`
	Segment   store.SegmentID   `json:"Segment"`
}

// valid reports whether the ids are safe in a path.
func (r Ref) valid() bool {
	return uuid.Validate(string(r.Recording)) == nil && uuid.Validate(string(r.Segment)) == nil
}

// prefix begins the keys of the segment's files in the bucket.
func (r Ref) prefix() string { return string(r.Recording) + "/" + string(r.Segment) + "/" }

// every calls do at once, then at each interval and each signal of wake, until ctx is done.
func every(ctx context.Context, clock clockwork.Clock, interval time.Duration, wake <-chan struct{}, do func()) {
	tick := pacing.Aligned(clock).NewTicker(interval)
	defer tick.Stop()
	for ctx.Err() == nil {
		do()
		select {
		case <-tick.Chan():
		case <-wake:
		case <-ctx.Done():
		}
	}
}

func setOf[T comparable](list []T) map[T]bool {
	set := make(map[T]bool, len(list))
	for _, v := range list {
		set[v] = true
	}
	return set
}
