package peers

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference/recording/copies"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/store"
)

// Library opens finished segments on this node's disk or in the bucket, whichever node wrote them; a copies.Library.
type Library interface {
	Open(ctx context.Context, r copies.Ref, f store.RecordingFormat, track store.ParticipantID) (io.ReadSeekCloser, error)
}

// ServeCopies lets users of other nodes read from the library. It has a method of its own, because that of ServeRecordings
// answers by the folder, which two segments may share.
func ServeCopies(s *rpc.Server, library Library, users Users) {
	serveFiles(s, methodCopy, users, func(ctx context.Context, r fileRequest) (io.ReadSeekCloser, error) {
		return library.Open(ctx, copies.Ref{Recording: r.Recording, Segment: r.Segment}, r.Format, r.Track)
	})
}

// Copies opens files of recordings wherever there is a copy. It is backend.Files.
type Copies struct {
	writers *Recordings
	library Library
}

// NewCopies returns a reader that falls back from the writer of a segment to its replicas.
func NewCopies(writers *Recordings, library Library) *Copies { return &Copies{writers, library} }

// Open looks on this node's disk, then in the bucket, and then asks the writer and all other nodes at once. The first node that has
// the file serves it, while ctx lasts.
func (c *Copies) Open(ctx context.Context, s store.RecordingSegment, f store.RecordingFormat,
	track store.ParticipantID) (io.ReadSeekCloser, error) {
	var atWriter error
	if s.Place == c.writers.self || c.writers.client == nil {
		var file io.ReadSeekCloser
		if file, atWriter = c.writers.Open(ctx, s, f, track); atWriter == nil {
			return file, nil
		}
	}
	file, err := c.library.Open(ctx, copies.Ref{Recording: s.RecordingID, Segment: s.ID}, f, track)
	if err == nil {
		return file, nil
	}
	unsure := !errors.Is(err, store.ErrNotFound) // a place that may have a copy has not answered
	stat := func(ctx context.Context, source *remoteFile) (*remoteFile, error) { return source, source.stat(ctx) }
	for source, err := range fanout.ByArrival(ctx, c.sources(ctx, s, f, track), stat) {
		switch {
		case err == nil:
			return source, nil
		case source.method == methodFile:
			atWriter = err
		case !errors.Is(err, store.ErrNotFound):
			unsure = true
		}
	}
	if unsure && errors.Is(atWriter, store.ErrNotFound) {
		// Not the cause itself: it names the bucket's address, and customers read this.
		return nil, fmt.Errorf("the bucket, or a node that may have a copy of the segment, is not available: %w", rpc.ErrUnreachable)
	}
	return nil, fmt.Errorf("no copy of the segment is available: %w", atWriter)
}

// sources are the other nodes that may have a file.
func (c *Copies) sources(ctx context.Context, s store.RecordingSegment, f store.RecordingFormat, track store.ParticipantID) []*remoteFile {
	client := c.writers.client
	if client == nil {
		return nil
	}
	request := fileRequest{Recording: s.RecordingID, Segment: s.ID, Folder: s.Path, Format: f, Track: track}
	var list []*remoteFile
	if s.Place != c.writers.self {
		list = append(list, &remoteFile{ctx: ctx, client: client, node: s.Place, method: methodFile, request: request})
	}
	for _, node := range client.Others() {
		list = append(list, &remoteFile{ctx: ctx, client: client, node: node, method: methodCopy, request: request})
	}
	return list
}
