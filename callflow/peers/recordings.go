package peers

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/store"
)

// maxPart is the most bytes of a file in one response. Base64 adds a third, and a response may have 1 MiB.
const maxPart = 512 << 10

// Archive opens files of recordings that this node has written; a recording.Archive.
type Archive interface {
	Open(folder string, f store.RecordingFormat, track store.ParticipantID) (*os.File, error)
}

// fileRequest asks for a part of a file.
type fileRequest struct {
	Recording store.RecordingID     `json:"Recording"`
	Segment   store.SegmentID       `json:"Segment,omitempty"` // for methodCopy
	Version   string                `json:"Version,omitempty"` // for methodFilmFile
	Folder    string                `json:"Folder"`
	Format    store.RecordingFormat `json:"Format"`
	Track     store.ParticipantID   `json:"Track,omitempty"`
	ChatFile  string                `json:"ChatFile,omitempty"` // for methodChatFile, instead of the above
	Offset    int64                 `json:"Offset"`
	Length    int                   `json:"Length"` // at most maxPart; 0: only the size
}

type filePart struct {
	Size int64  `json:"Size"` // of the whole file, now
	Data []byte `json:"Data"`
}

// ServeRecordings registers the method that Recordings calls.
func ServeRecordings(s *rpc.Server, archive Archive, users Users) {
	serveFiles(s, methodFile, users, func(_ context.Context, r fileRequest) (io.ReadSeekCloser, error) {
		return archive.Open(r.Folder, r.Format, r.Track)
	})
}

// serveFiles registers a method that reads parts of files for the users who may hear them.
func serveFiles(s *rpc.Server, method string, users Users, open func(context.Context, fileRequest) (io.ReadSeekCloser, error)) {
	rpc.Handle(s, method, func(ctx context.Context, _ certs.Identity, r fileRequest) (filePart, error) {
		if err := users.MayHear(ctx, r.Recording, r.Folder); err != nil {
			return filePart{}, err
		}
		f, err := open(ctx, r)
		if err != nil {
			return filePart{}, err
		}
		return readPart(f, r)
	})
}

// readPart answers a request from a file, and closes it.
func readPart(f io.ReadSeekCloser, r fileRequest) (filePart, error) {
	defer f.Close()
	size, err := f.Seek(0, io.SeekEnd)
	if err == nil {
		_, err = f.Seek(r.Offset, io.SeekStart)
	}
	if err != nil {
		return filePart{}, err
	}
	data := make([]byte, max(min(int64(r.Length), maxPart, size-r.Offset), 0))
	if _, err := io.ReadFull(f, data); err != nil {
		return filePart{}, fmt.Errorf("read a part of a file: %w", err)
	}
	return filePart{Size: size, Data: data}, nil
}

// Recordings opens files of recordings at the nodes that wrote them. It is backend.Files.
type Recordings struct {
	self   store.Place
	here   Archive
	client *Client // nil: there are no other nodes
}

// NewRecordings returns the reader of the node self. client is nil on a single node.
func NewRecordings(self store.Place, here Archive, client *Client) *Recordings {
	return &Recordings{self: self, here: here, client: client}
}

// Open opens a segment's mix or a participant's track. A remote file is read in parts, until ctx is done.
func (r *Recordings) Open(ctx context.Context, s store.RecordingSegment, f store.RecordingFormat,
	track store.ParticipantID) (io.ReadSeekCloser, error) {
	if s.Place == r.self {
		file, err := r.here.Open(s.Path, f, track)
		if err != nil {
			return nil, err
		}
		return file, nil
	}
	if r.client == nil {
		return nil, fmt.Errorf("the files of the segment are at node %s of site %s: %w", s.Place.Node, s.Place.Site, rpc.ErrUnreachable)
	}
	remote := &remoteFile{ctx: ctx, client: r.client, node: s.Place, method: methodFile,
		request: fileRequest{Recording: s.RecordingID, Folder: s.Path, Format: f, Track: track}}
	if err := remote.stat(ctx); err != nil {
		return nil, err
	}
	return remote, nil
}

// remoteFile reads a file of another node, up to the size that it had when opened.
type remoteFile struct {
	ctx     context.Context
	client  *Client
	node    store.Place
	method  string
	request fileRequest
	size    int64
	at      int64
	part    []byte // what is next
}

// stat finds out the size.
func (f *remoteFile) stat(ctx context.Context) error {
	part, err := f.fetch(ctx, 0)
	f.size = part.Size
	return err
}

func (f *remoteFile) fetch(ctx context.Context, length int) (filePart, error) {
	f.request.Offset, f.request.Length = f.at, length
	return rpc.CallAsUser[fileRequest, filePart](ctx, f.client.rpc, f.client.identity(f.node), f.method, f.request)
}

func (f *remoteFile) Read(p []byte) (int, error) {
	if f.at >= f.size {
		return 0, io.EOF
	}
	if len(f.part) == 0 {
		got, err := f.fetch(f.ctx, int(min(f.size-f.at, maxPart)))
		if err != nil {
			return 0, err
		}
		if len(got.Data) == 0 {
			return 0, io.ErrUnexpectedEOF // it was removed meanwhile
		}
		f.part = got.Data
	}
	n := copy(p, f.part)
	f.part = f.part[n:]
	f.at += int64(n)
	return n, nil
}

func (f *remoteFile) Seek(offset int64, whence int) (int64, error) {
	switch whence {
	case io.SeekCurrent:
		offset += f.at
	case io.SeekEnd:
		offset += f.size
	}
	if offset < 0 {
		return 0, fmt.Errorf("seek to %d: negative offset", offset)
	}
	f.at, f.part = offset, nil
	return offset, nil
}

func (f *remoteFile) Close() error { return nil }
