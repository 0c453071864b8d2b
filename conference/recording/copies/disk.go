package copies

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

const (
	holdersFile = "holders.json"
	// keepTombstones is longer than the age of any backup that an operator is likely to restore.
	keepTombstones = 35 * 24 * time.Hour
)

// segment is a finished segment on this disk.
type segment struct {
	Ref
	writer  store.Place
	folder  string
	witness string // a file whose absence means that the segment is lost
	endedAt time.Time
	octets  int64
	holders []store.Place // other nodes with a copy, as last known; replaced, never changed

	inBucket    bool
	retryAt     time.Time // after a failure
	singleSince time.Time // zero: there is another copy
}

// Disk holds the finished segments on this node, with an index in memory. Create one with OpenDisk. It is safe for concurrent
// use.
type Disk struct {
	config                  Config
	root                    *os.Root
	held, incoming, removed string        // folders
	added                   chan struct{} // of size 1: the index has grown
	scanned                 chan struct{} // closed when Scan has completed the index

	folders sync.Mutex // held while a folder enters or leaves the index; taken before mu

	mu       sync.Mutex
	segments map[store.SegmentID]segment
}

// OpenDisk opens the recordings directory. The index is empty until Scan is called.
func OpenDisk(c Config) (*Disk, error) {
	root, err := recording.OpenRoot(c.Dir)
	if err != nil {
		return nil, err
	}
	base := path.Join(recording.CopiesDir, c.Self.Node)
	return &Disk{config: c, root: root, held: base + "/held", incoming: base + "/incoming", removed: base + "/removed",
		added: make(chan struct{}, 1), scanned: make(chan struct{}), segments: map[store.SegmentID]segment{}}, nil
}

// Close closes the directory.
func (d *Disk) Close() error { return d.root.Close() }

// Scan adds the segments of earlier runs to the index. Call it once.
func (d *Disk) Scan(ctx context.Context) {
	for _, parent := range d.names(".") {
		if parent == recording.CopiesDir {
			parent = d.held
		}
		for _, name := range d.names(parent) {
			if ctx.Err() != nil {
				return
			}
			d.Add(path.Join(parent, name))
		}
	}
	close(d.scanned)
}

// names lists a folder in descending order. One that cannot be read counts as empty.
func (d *Disk) names(folder string) (names []string) {
	entries, _ := fs.ReadDir(d.root.FS(), folder)
	for _, e := range slices.Backward(entries) {
		names = append(names, e.Name())
	}
	return names
}

// Add indexes the segment in a directory, if it is finished. Use it as recording.Config.Finished.
func (d *Disk) Add(folder string) {
	d.folders.Lock()
	defer d.folders.Unlock()
	err := d.add(folder)
	if err != nil && !errors.Is(err, recording.ErrUnfinished) && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrClosed) {
		d.config.Logger.Warn("cannot read a recording segment; it will not be replicated", "folder", folder, "error", err)
	}
}

// add is Add with the lock folders held.
func (d *Disk) add(folder string) error {
	f, err := recording.ReadFinished(d.root, folder)
	if err != nil {
		return err
	}
	s := segment{Ref: Ref{f.Recording.ID, f.Segment.ID}, writer: f.Segment.Place, folder: folder, witness: recording.MetadataFile,
		endedAt: f.Segment.EndedAt, octets: f.Segment.Octets}
	if path.Dir(folder) != d.held && s.writer.Node != d.config.Self.Node {
		return nil // of another node that shares the folder
	}
	if s.octets > 0 {
		if s.witness, err = recording.FileName(f.Recording.Format, ""); err != nil {
			return err
		}
	}
	if _, err := d.root.Stat(path.Join(folder, s.witness)); err != nil {
		return err
	}
	_ = d.readJSON(path.Join(folder, holdersFile), &s.holders) // without it, the worst is one copy too many
	d.mu.Lock()
	defer d.mu.Unlock()
	if _, known := d.segments[s.Segment]; !known {
		d.segments[s.Segment] = s
	}
	pacing.Wake(d.added)
	return nil
}

// find returns a segment whose files are still there.
func (d *Disk) find(id store.SegmentID) (segment, bool) {
	d.mu.Lock()
	s, known := d.segments[id]
	d.mu.Unlock()
	if !known {
		return s, false
	}
	_, err := d.root.Stat(path.Join(s.folder, s.witness))
	if errors.Is(err, fs.ErrNotExist) {
		d.forget(id)
	}
	return s, err == nil
}

// awaitScan waits until a segment that is not in the index is known not to be on the disk.
func (d *Disk) awaitScan(ctx context.Context) error {
	select {
	case <-d.scanned:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("the node is still scanning its recordings directory: %w", ctx.Err())
	}
}

// Holds returns those of ids that this node has.
func (d *Disk) Holds(ctx context.Context, ids []store.SegmentID) (held []store.SegmentID, err error) {
	if err := d.awaitScan(ctx); err != nil {
		return nil, err
	}
	for _, id := range ids {
		if _, ok := d.find(id); ok {
			held = append(held, id)
		}
	}
	return held, nil
}

// filter returns the segments that keep accepts. keep must not use d.
func (d *Disk) filter(keep func(segment) bool) (list []segment) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, s := range d.segments {
		if keep(s) {
			list = append(list, s)
		}
	}
	return list
}

// update changes a segment in the index, if it is there.
func (d *Disk) update(id store.SegmentID, change func(*segment)) (s segment, known bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if s, known = d.segments[id]; known {
		change(&s)
		d.segments[id] = s
	}
	return s, known
}

// updateAll changes every segment in the index.
func (d *Disk) updateAll(change func(*segment)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	var s segment
	for _, s = range d.segments {
		change(&s)
		d.segments[s.Segment] = s
	}
}

func (d *Disk) forget(id store.SegmentID) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.segments, id)
}

// setHolder records whether another node has a copy.
func (d *Disk) setHolder(id store.SegmentID, node store.Place, holds bool) {
	changed := false
	s, _ := d.update(id, func(s *segment) {
		if changed = node != d.config.Self && slices.Contains(s.holders, node) != holds; !changed {
			return
		}
		s.holders = slices.DeleteFunc(slices.Clone(s.holders), func(h store.Place) bool { return h == node })
		if holds {
			s.holders = append(s.holders, node)
		}
	})
	if changed {
		_ = d.writeJSON(path.Join(s.folder, holdersFile), s.holders) // a full disk must not keep its segments from being copied
	}
}

// drop deletes this node's files of a segment.
func (d *Disk) drop(s segment) error {
	d.folders.Lock()
	defer d.folders.Unlock()
	if err := d.root.RemoveAll(s.folder); err != nil {
		return fmt.Errorf("delete the files of recording %s: %w", s.Recording, err)
	}
	d.forget(s.Segment)
	if parent := path.Dir(s.folder); parent != d.held {
		_ = d.root.Remove(parent) // the conference's, if it is empty
	}
	return nil
}

// addTombstone remembers that a recording has been removed.
func (d *Disk) addTombstone(id store.RecordingID) error {
	if err := d.root.MkdirAll(d.removed, 0o700); err != nil {
		return err
	}
	return d.root.WriteFile(path.Join(d.removed, string(id)), nil, 0o600)
}

func (d *Disk) hasTombstone(id store.RecordingID) bool {
	_, err := d.root.Stat(path.Join(d.removed, string(id)))
	return err == nil
}

// tombstones lists the recordings that this node knows to be removed, the newest first.
func (d *Disk) tombstones() (ids []store.RecordingID) {
	for _, name := range d.names(d.removed) {
		ids = append(ids, store.RecordingID(name))
	}
	return ids
}

// expire deletes the entries of a folder that have not changed for a time.
func (d *Disk) expire(folder string, age time.Duration) {
	for _, name := range d.names(folder) {
		name = path.Join(folder, name)
		if info, err := d.root.Stat(name); err == nil && d.config.Clock.Since(info.ModTime()) > age {
			_ = d.root.RemoveAll(name) // the next audit tries again
		}
	}
}

func (d *Disk) readJSON(name string, v any) error {
	text, err := d.root.ReadFile(name)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, v)
}

// writeJSON does not sync: a torn file reads as a missing one, and all of them can be made again.
func (d *Disk) writeJSON(name string, v any) error {
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return d.root.WriteFile(name, text, 0o600)
}
