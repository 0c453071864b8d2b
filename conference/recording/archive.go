package recording

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// ArchiveStore is the part of the database that lists recordings and their segments. See package store for the contracts.
type ArchiveStore interface {
	PutRecording(ctx context.Context, r store.Recording) error
	PutSegment(ctx context.Context, s store.RecordingSegment) error
	ExpireRecordings(ctx context.Context, now time.Time, standard time.Duration) (int, error)
	EndLostRecordings(ctx context.Context, since time.Time) (int, error)
	OpenSegments(ctx context.Context, node string) ([]store.RecordingSegment, error)
	RemovedSegments(ctx context.Context, node string) ([]store.RecordingSegment, error)
	ForgetSegment(ctx context.Context, id store.SegmentID) error
}

const (
	// sweepEvery is the interval of the search for recordings to remove.
	sweepEvery = time.Minute
	// lostAfter is how long after its last segment a recording ends if no node continues it. That leaves nodes that could not reach the
	// database time to report their segments.
	lostAfter = time.Hour
	sweepTime = 30 * time.Second
)

// Archive manages the files that a node has written: it repairs those of earlier runs, deletes expired ones, and opens them for
// download. Create one with NewArchive, and call Run.
type Archive struct {
	root        *os.Root
	db          ArchiveStore
	node        string
	incarnation int64
	retention   time.Duration // default for rooms that set none; 0: forever
	finished    func(folder string)
	clock       clockwork.Clock
	logger      hclog.Logger
}

// NewArchive opens the directory c.Dir, which this node's Recorder writes to.
func NewArchive(c Config, db ArchiveStore, retention time.Duration) (*Archive, error) {
	root, err := OpenRoot(c.Dir)
	if err != nil {
		return nil, err
	}
	return &Archive{root: root, db: db, node: c.Place.Node, incarnation: c.Incarnation, retention: retention,
		finished: c.Finished, clock: c.Clock, logger: c.Logger}, nil
}

// Run repairs the unfinished segments of earlier runs, and then calls Sweep every minute until ctx is done.
func (a *Archive) Run(ctx context.Context) error {
	a.recoverAll(ctx)
	for range pacing.Every(ctx, a.clock, sweepEvery) {
		if err := a.Sweep(ctx); err != nil && ctx.Err() == nil {
			a.logger.Warn("deleting expired recordings failed; retrying in a minute", "error", err)
		}
	}
	return a.root.Close()
}

// Close closes an Archive on which Run is not called.
func (a *Archive) Close() error { return a.root.Close() }

// recoverAll finishes all files that earlier runs have left open, whatever the database
// knows of them.
func (a *Archive) recoverAll(ctx context.Context) {
	err := fs.WalkDir(a.root.FS(), ".", func(name string, d fs.DirEntry, err error) error {
		if name == CopiesDir || name == FilmsDir {
			return fs.SkipDir
		}
		if err != nil || d.Name() != noteName {
			return ctx.Err() // an unreadable folder does not stop the others
		}
		if err := a.recover(ctx, path.Dir(name)); err != nil {
			a.logger.Error("recovering a recording of an earlier run failed", "folder", path.Dir(name), "error", err)
		}
		return ctx.Err()
	})
	if err != nil && ctx.Err() == nil {
		a.logger.Error("scanning for unfinished recordings failed", "error", err)
	}
}

// recover finishes and reports a segment of an earlier run.
func (a *Archive) recover(ctx context.Context, folder string) error {
	before, err := readNote(a.root, folder)
	if err != nil {
		return err
	}
	s := before.Segment
	if s.Place.Node != a.node || s.Incarnation == a.incarnation || !s.EndedAt.IsZero() {
		return nil // another node may have the folder on the same disk
	}
	c, err := recoverSegment(a.root, folder)
	if err != nil {
		return err
	}
	a.logger.Warn("recovered a recording that a crash of this node interrupted", "recording", c.Recording.ID,
		"segment", c.Segment.Number, "length", c.Segment.Length)
	if a.finished != nil {
		a.finished(folder)
	}
	if err := a.db.PutRecording(ctx, c.Recording); err != nil {
		return err
	}
	return a.db.PutSegment(ctx, c.Segment)
}

// Sweep stores the ends of segments that earlier runs left open, ends recordings that no node continues, and deletes expired and
// removed ones. It is idempotent.
func (a *Archive) Sweep(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, sweepTime)
	defer cancel()
	now := a.clock.Now().UTC()
	if err := a.closeOpen(ctx); err != nil {
		return err
	}
	if _, err := a.db.EndLostRecordings(ctx, now.Add(-lostAfter)); err != nil {
		return err
	}
	if n, err := a.db.ExpireRecordings(ctx, now, a.retention); err != nil {
		return err
	} else if n > 0 {
		a.logger.Info("recordings expired", "recordings", n)
	}
	removed, err := a.db.RemovedSegments(ctx, a.node)
	if err != nil {
		return err
	}
	var errs []error
	for _, s := range removed {
		errs = append(errs, a.remove(ctx, s))
	}
	return errors.Join(errs...)
}

// closeOpen reports the segments that the store lists as open, and that an earlier run has ended or was writing.
func (a *Archive) closeOpen(ctx context.Context) error {
	open, err := a.db.OpenSegments(ctx, a.node)
	if err != nil {
		return err
	}
	var errs []error
	for _, s := range open {
		if s.Incarnation == a.incarnation {
			continue
		}
		c, err := recoverSegment(a.root, s.Path)
		switch _, torn := errors.AsType[*json.SyntaxError](err); {
		case torn || errors.Is(err, fs.ErrNotExist):
			// The power failed as the segment began, the disk is another one, or somebody has removed the files.
			s.EndedAt, s.Reason, s.Detail = s.StartedAt, store.RecordingNodeFailure, "the files are missing"
		case err != nil:
			errs = append(errs, err)
			continue
		default:
			s = c.Segment
		}
		errs = append(errs, a.db.PutSegment(ctx, s))
	}
	return errors.Join(errs...)
}

// remove removes the files of a segment, and then its row.
func (a *Archive) remove(ctx context.Context, s store.RecordingSegment) error {
	if err := a.root.RemoveAll(s.Path); err != nil {
		return fmt.Errorf("delete the files of recording %s: %w", s.RecordingID, err)
	}
	_ = a.root.Remove(path.Dir(s.Path)) // the conference's, if it is empty
	a.logger.Info("deleted a recording segment", "recording", s.RecordingID, "segment", s.Number)
	return a.db.ForgetSegment(ctx, s.ID)
}

// Open opens a file of a segment: the mix, or a participant's track. It returns store.ErrNotFound if the file is missing.
func (a *Archive) Open(folder string, f store.RecordingFormat, track store.ParticipantID) (*os.File, error) {
	name, err := FileName(f, track)
	if err != nil {
		return nil, err
	}
	file, err := a.root.Open(path.Join(folder, name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("file %s of the segment: %w", name, store.ErrNotFound)
	}
	return file, err
}
