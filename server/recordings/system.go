package recordings

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"golang.org/x/time/rate"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/conference/recording/copies"
	"github.com/conclave-voice/conclave/conference/recording/s3"
	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/server/clustering"
	"github.com/conclave-voice/conclave/server/component"
	"github.com/conclave-voice/conclave/server/storage"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// Config has a System's dependencies.
type Config struct {
	Settings
	DataDir string
	Run     store.NodeRun
	Storage *storage.System
	Codecs  *codec.Registry
	Cluster *clustering.Cluster // nil for a single node
	Clock   clockwork.Clock
	Logger  hclog.Logger
}

// System is a node's recordings.
type System struct {
	Recorder *recording.Recorder
	Archive  *recording.Archive
	Library  *copies.Library
	Files    backend.Files
	Services backend.RecordingServices

	config     Config
	disk       *copies.Disk
	bucket     *s3.Bucket // nil: there is none
	replicator *copies.Replicator
	auditor    *copies.Auditor
}

// New opens the directory. Close the system also after an error.
func New(c Config) (*System, error) {
	s := &System{config: c}
	r := recording.Config{Dir: cmp.Or(c.Dir, filepath.Join(c.DataDir, "recordings")), Place: c.Run.Place, Incarnation: c.Run.Incarnation,
		Codecs: c.Codecs, MinFree: uint64(c.MinFree) << 20, Clock: c.Clock, Logger: c.Logger}
	err := s.openCopies(r)
	if err == nil {
		r.Finished = s.disk.Add
		s.Recorder, err = recording.New(r)
	}
	if err == nil {
		s.Archive, err = recording.NewArchive(r, journaled{c.Storage.Store, c.Storage.Journal}, time.Duration(c.Retention)*24*time.Hour)
	}
	if err == nil {
		err = s.openFilms(r)
	}
	if err != nil {
		return s, fmt.Errorf("--recordings %q: %w; name a directory that can be written", r.Dir, err)
	}
	return s, nil
}

// Serve offers the node's files to the other nodes of its cluster, and to their users.
func (s *System) Serve(orders *backend.RemoteCommands) {
	users := orders.WithLinks(s.Services.Links)
	s.config.Cluster.ServeRecordings(s.Archive, users)
	s.config.Cluster.Copying().Serve(s.disk, s.Library, s.Services.Films.Maker, users)
}

func (s *System) openCopies(r recording.Config) (err error) {
	c := copies.Config{Dir: r.Dir, Self: r.Place, MinFree: r.MinFree, Copies: s.config.Copies,
		Limit: rate.NewLimiter(rate.Limit(s.config.CopyRate)*1e6/8, copies.MinBurst), Clock: r.Clock, Logger: r.Logger}
	if s.config.Cluster != nil {
		c.Peers = s.config.Cluster.Copying()
	}
	if s.bucket, err = s.config.openBucket(c.Limit); err != nil {
		return err
	} else if s.bucket != nil {
		c.Bucket = s.bucket
	}
	if s.disk, err = copies.OpenDisk(c); err != nil {
		return err
	}
	s.replicator, s.auditor = copies.NewReplicator(s.disk), copies.NewAuditor(s.disk, s.config.Storage.Store)
	s.Library = copies.NewLibrary(s.disk)
	return nil
}

// AddTo lists its components.
func (s *System) AddTo(l *component.List) {
	l.Add("files of recordings", s.Archive.Run)
	l.Add("audit of recordings", s.auditor.Run)
	l.Add("copies of recordings", s.replicator.Run)
	l.Add("films of recordings", s.Services.Films.Maker.Run)
	l.Add("recordings", s.Recorder.Run)
}

// Close closes the parts that are open.
func (s *System) Close() error {
	if s.bucket != nil {
		s.bucket.Close()
	}
	if s.disk == nil {
		return nil
	}
	return s.disk.Close()
}

// journaled is the store, except that recordings are written through the journal.
type journaled struct {
	*sqlstore.Store
	journal *journal.Journal
}

func (s journaled) PutRecording(ctx context.Context, r store.Recording) error {
	return s.journal.PutRecording(ctx, r)
}

func (s journaled) PutSegment(ctx context.Context, g store.RecordingSegment) error {
	return s.journal.PutSegment(ctx, g)
}

// Status describes the files for operators.
func (s *System) Status() v1.RecordingStorage {
	secondsSince := func(t time.Time) float64 {
		if t.IsZero() {
			return 0
		}
		return s.config.Clock.Since(t).Seconds()
	}
	is, undeleted := s.replicator.Stats(), s.auditor.Undeleted()
	return v1.RecordingStorage{Segments: is.Held, SingleCopy: is.Single, SingleCopySeconds: secondsSince(is.SingleSince),
		AwaitingUpload: is.Unuploaded, BucketFailingSeconds: secondsSince(is.BucketFailingSince), LastError: is.LastError,
		Undeleted: undeleted.Recordings, DeletionError: undeleted.LastError}
}

// Metrics registers its metrics.
func (s *System) Metrics(gauge, counter component.Metric) {
	gauge("recordings", "Recordings that this node is writing.", func() float64 { return float64(s.Recorder.Stats().Active) })
	counter("recording_octets_total", "Octets of recordings that were written.",
		func() float64 { return float64(s.Recorder.Stats().Octets) })
	counter("recording_gaps_total", "How often audio of a recording was lost because the disk was slow.",
		func() float64 { return float64(s.Recorder.Stats().Gaps) })
	counter("recording_failures_total", "Recordings that failed: disk full, too slow, errors.",
		func() float64 { return float64(s.Recorder.Stats().Failures) })
	gauge("recording_films_queued", "Films of recordings that wait or are being made.",
		func() float64 { return float64(s.Services.Films.Maker.Queued()) })
	gauge("recording_segments", "Finished segments on this node's disk, copies included.",
		func() float64 { return float64(s.Status().Segments) })
	gauge("recording_segments_single_copy", "Finished segments of which this node has the only available copy.",
		func() float64 { return float64(s.Status().SingleCopy) })
	gauge("recording_single_copy_seconds", "Longest time that a segment has been waiting for a second copy; 0 if none is expected.",
		func() float64 { return s.Status().SingleCopySeconds })
	gauge("recording_segments_awaiting_upload", "Finished segments that are not in the bucket yet.",
		func() float64 { return float64(s.Status().AwaitingUpload) })
	gauge("recordings_undeleted", "Removed recordings that the bucket refuses to delete.",
		func() float64 { return float64(s.Status().Undeleted) })
	gauge("recording_bucket_failing_seconds", "How long uploads to the bucket have been failing.",
		func() float64 { return s.Status().BucketFailingSeconds })
	counter("recording_copy_bytes_total", "Bytes of recordings sent to other nodes and the bucket.",
		func() float64 { return float64(s.replicator.Stats().Sent) })
	counter("recording_copy_failures_total", "Attempts to copy or upload a segment that failed.",
		func() float64 { return float64(s.replicator.Stats().Failures) })
}
