package server

import (
	"errors"
	"fmt"
	"time"

	"github.com/jonboulle/clockwork"
	"golang.org/x/time/rate"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/conference/recording/copies"
	"github.com/conclave-voice/conclave/conference/recording/s3"
)

const (
	maxRecordingCopies = 5
	maxCopyRate        = 100_000 // Mbit/s
)

// recordingCopies are the parts that make recordings outlive this node.
type recordingCopies struct {
	disk       *copies.Disk
	bucket     *s3.Bucket // nil: there is none
	replicator *copies.Replicator
	auditor    *copies.Auditor
	library    *copies.Library
	clock      clockwork.Clock
}

func (c Config) checkCopies() error {
	switch {
	case c.RecordingCopies < 1 || c.RecordingCopies > maxRecordingCopies:
		return fmt.Errorf("--recording-copies %d: write 1 (no copies) to %d", c.RecordingCopies, maxRecordingCopies)
	case c.RecordingCopyRate < 1 || c.RecordingCopyRate > maxCopyRate:
		return fmt.Errorf("--recording-copy-rate %d: write 1 to %d megabits a second", c.RecordingCopyRate, maxCopyRate)
	case c.RecordingBucket == "" && c.RecordingBucketRegion+c.RecordingBucketKeyFile != "":
		return errors.New("--recording-bucket-region and --recording-bucket-key-file need --recording-bucket: set it, or leave them out")
	}
	_, err := c.OpenBucket()
	return err
}

// OpenBucket returns the bucket for recordings, or nil if none is configured. It sends no request.
func (c Config) OpenBucket() (*s3.Bucket, error) { return c.openBucket(nil) }

func (c Config) openBucket(limit *rate.Limiter) (*s3.Bucket, error) {
	if c.RecordingBucket == "" {
		return nil, nil
	}
	b, err := s3.New(s3.Config{URL: c.RecordingBucket, Region: c.RecordingBucketRegion, KeyFile: c.RecordingBucketKeyFile, Limit: limit})
	if err != nil {
		return nil, fmt.Errorf("--recording-bucket, --recording-bucket-key-file: %w", err)
	}
	return b, nil
}

func (n *Node) openCopies(r recording.Config) (_ *recordingCopies, err error) {
	c := copies.Config{Dir: r.Dir, Self: r.Place, MinFree: r.MinFree, Copies: n.config.RecordingCopies,
		Limit: rate.NewLimiter(rate.Limit(n.config.RecordingCopyRate)*1e6/8, copies.MinBurst), Clock: r.Clock, Logger: r.Logger}
	if n.cluster != nil {
		c.Peers = n.cluster.Copying()
	}
	p := &recordingCopies{clock: n.clock}
	if p.bucket, err = n.config.openBucket(c.Limit); err != nil {
		return nil, err
	} else if p.bucket != nil {
		c.Bucket = p.bucket
	}
	if p.disk, err = copies.OpenDisk(c); err != nil {
		return nil, err
	}
	p.replicator, p.auditor, p.library = copies.NewReplicator(p.disk), copies.NewAuditor(p.disk, n.store), copies.NewLibrary(p.disk)
	return p, nil
}

func (p *recordingCopies) close() {
	_ = p.disk.Close() // nothing is written through it at this point
	if p.bucket != nil {
		p.bucket.Close()
	}
}

func (p *recordingCopies) status() v1.RecordingStorage {
	secondsSince := func(t time.Time) float64 {
		if t.IsZero() {
			return 0
		}
		return p.clock.Since(t).Seconds()
	}
	s, undeleted := p.replicator.Stats(), p.auditor.Undeleted()
	return v1.RecordingStorage{Segments: s.Held, SingleCopy: s.Single, SingleCopySeconds: secondsSince(s.SingleSince),
		AwaitingUpload: s.Unuploaded, BucketFailingSeconds: secondsSince(s.BucketFailingSince), LastError: s.LastError,
		Undeleted: undeleted.Recordings, DeletionError: undeleted.LastError}
}

func (p *recordingCopies) metrics(gauge, counter metric) {
	gauge("recording_segments", "Finished segments on this node's disk, copies included.",
		func() float64 { return float64(p.status().Segments) })
	gauge("recording_segments_single_copy", "Finished segments of which this node has the only available copy.",
		func() float64 { return float64(p.status().SingleCopy) })
	gauge("recording_single_copy_seconds", "Longest time that a segment has been waiting for a second copy; 0 if none is expected.",
		func() float64 { return p.status().SingleCopySeconds })
	gauge("recording_segments_awaiting_upload", "Finished segments that are not in the bucket yet.",
		func() float64 { return float64(p.status().AwaitingUpload) })
	gauge("recordings_undeleted", "Removed recordings that the bucket refuses to delete.",
		func() float64 { return float64(p.status().Undeleted) })
	gauge("recording_bucket_failing_seconds", "How long uploads to the bucket have been failing.",
		func() float64 { return p.status().BucketFailingSeconds })
	counter("recording_copy_bytes_total", "Bytes of recordings sent to other nodes and the bucket.",
		func() float64 { return float64(p.replicator.Stats().Sent) })
	counter("recording_copy_failures_total", "Attempts to copy or upload a segment that failed.",
		func() float64 { return float64(p.replicator.Stats().Failures) })
}
