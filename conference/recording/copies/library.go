package copies

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/store"
)

// locateTimeout is how long an API request waits for nodes and the bucket to list their copies.
const locateTimeout = 2 * time.Second

// Library finds finished segments for users. It is safe for concurrent use.
type Library struct {
	config Config
	disk   *Disk
}

// NewLibrary returns a Library that reads from d and its bucket.
func NewLibrary(d *Disk) *Library { return &Library{config: d.config, disk: d} }

// Open opens the mix or a track on this disk, or else in the bucket. It returns store.ErrNotFound if neither has the file.
func (l *Library) Open(ctx context.Context, r Ref, f store.RecordingFormat, track store.ParticipantID) (io.ReadSeekCloser, error) {
	name, err := recording.FileName(f, track)
	if err != nil {
		return nil, err
	}
	if !r.valid() {
		return nil, fmt.Errorf("segment %q: %w", r.Segment, store.ErrNotFound)
	}
	s, there := l.disk.find(r.Segment)
	if !there { // the scan may not have come to it yet
		l.disk.Add(path.Join(l.disk.held, string(r.Segment)))
		s, there = l.disk.find(r.Segment)
	}
	if there && s.Recording == r.Recording {
		file, err := l.disk.root.Open(path.Join(s.folder, name))
		if err == nil {
			return file, nil
		} else if !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	if l.config.Bucket == nil {
		return nil, fmt.Errorf("file %s of the segment: %w", name, store.ErrNotFound)
	}
	object, err := l.config.Bucket.Open(ctx, r.prefix()+name)
	if err != nil && !errors.Is(err, store.ErrNotFound) && ctx.Err() == nil { // the user is not told the cause, which names the bucket
		l.config.Logger.Warn("opening a recording in the bucket failed", "recording", r.Recording, "error", err)
	}
	return object, err
}

// Locations are the places that have a finished segment.
type Locations struct {
	Nodes  []store.Place
	Bucket bool
}

// Locate queries all nodes and the bucket for segments of a recording. A location that times out is omitted.
func (l *Library) Locate(ctx context.Context, id store.RecordingID, segments []store.SegmentID) map[store.SegmentID]Locations {
	ctx, cancel := context.WithTimeout(ctx, locateTimeout)
	defer cancel()
	nodes := []store.Place{l.config.Self}
	if l.config.Peers != nil {
		for _, n := range l.config.Peers.Nodes() {
			if n.Up {
				nodes = append(nodes, n.Place)
			}
		}
	}
	var held [][]store.SegmentID
	var asking sync.WaitGroup // beside the listing of the bucket
	asking.Go(func() {
		held = fanout.All(nodes, func(node store.Place) (ids []store.SegmentID) {
			if node == l.config.Self {
				ids, _ = l.disk.Holds(ctx, segments)
			} else {
				ids, _ = l.config.Peers.Holds(ctx, node, segments)
			}
			return ids
		})
	})
	keys := map[string]bool{}
	if l.config.Bucket != nil {
		_ = l.config.Bucket.List(ctx, string(id)+"/", "", func(key string, _ int64) error {
			keys[key] = true
			return nil
		})
	}
	asking.Wait()
	found := map[store.SegmentID]Locations{}
	for _, s := range segments {
		at := Locations{Bucket: keys[Ref{id, s}.prefix()+recording.MetadataFile]}
		for i, node := range nodes {
			if slices.Contains(held[i], s) {
				at.Nodes = append(at.Nodes, node)
			}
		}
		slices.SortFunc(at.Nodes, func(a, b store.Place) int { return strings.Compare(a.Node, b.Node) })
		found[s] = at
	}
	return found
}
