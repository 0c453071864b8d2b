package copies

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/store"
)

const (
	checksumsFile = "checksums.json"
	// keepIncoming is how long a transfer that broke off can be resumed.
	keepIncoming = 24 * time.Hour
)

// File is one file of a segment.
type File struct {
	Name   string `json:"Name"`
	Size   int64  `json:"Size"`
	SHA256 string `json:"SHA256"`
}

// Offer starts or resumes the transfer of a segment.
type Offer struct {
	Ref
	Files []File `json:"Files"`
}

// Progress is the response to an Offer.
type Progress struct {
	Complete bool             `json:"Complete"` // the node already has the segment
	Received map[string]int64 `json:"Received"` // bytes, by file name
}

// Chunk is a part of an offered file.
type Chunk struct {
	Ref
	Name   string `json:"Name"`
	Offset int64  `json:"Offset"`
	Data   []byte `json:"Data"`
}

// Commit ends a transfer.
type Commit struct {
	Ref
	Holders []store.Place `json:"Holders"` // the sender, and the other holders that it knows
}

// staging is the folder of a transfer.
func (d *Disk) staging(r Ref) (string, error) {
	if !r.valid() {
		return "", fmt.Errorf("%w: segment %q of recording %q: the ids must be UUIDs", store.ErrInvalid, r.Segment, r.Recording)
	}
	return path.Join(d.incoming, string(r.Recording)+"."+string(r.Segment)), nil
}

// transfers lists the segments of which this node has a part.
func (d *Disk) transfers() (list []Ref) {
	for _, name := range d.names(d.incoming) {
		recording, segment, _ := strings.Cut(name, ".")
		list = append(list, Ref{store.RecordingID(recording), store.SegmentID(segment)})
	}
	return list
}

// Offer prepares to receive a segment's files, and returns how much of them has already arrived.
func (d *Disk) Offer(ctx context.Context, o Offer) (Progress, error) {
	folder, err := d.staging(o.Ref)
	if err != nil {
		return Progress{}, err
	}
	if held, err := d.Holds(ctx, []store.SegmentID{o.Segment}); err != nil || len(held) > 0 {
		return Progress{Complete: err == nil}, err
	}
	if d.hasTombstone(o.Recording) {
		return Progress{}, fmt.Errorf("recording %s has been removed: %w", o.Recording, store.ErrNotFound)
	}
	p := Progress{Received: map[string]int64{}}
	var missing uint64
	for _, f := range o.Files {
		if !recording.IsSegmentFile(f.Name) || f.Size < 0 {
			return Progress{}, fmt.Errorf("%w: %q of %d bytes is not a segment file", store.ErrInvalid, f.Name, f.Size)
		}
		if info, err := d.root.Stat(path.Join(folder, f.Name)); err == nil {
			p.Received[f.Name] = min(info.Size(), f.Size)
		}
		missing += uint64(f.Size - p.Received[f.Name])
	}
	if err := d.checkSpace(missing); err != nil {
		return Progress{}, err
	}
	if err := d.root.MkdirAll(folder, 0o700); err != nil {
		return Progress{}, err
	}
	return p, d.writeJSON(path.Join(folder, checksumsFile), o.Files)
}

func (d *Disk) checkSpace(needed uint64) error {
	var s syscall.Statfs_t
	if err := syscall.Statfs(d.root.Name(), &s); err != nil {
		return fmt.Errorf("read the free disk space: %w", err)
	}
	if free, reserve := s.Bavail*uint64(s.Bsize), 2*d.config.MinFree; free < reserve || free-reserve < needed {
		return fmt.Errorf("no disk space for a replica of %d MiB: %d MiB are free, and %d MiB must stay free (twice recording-min-free)",
			needed>>20, free>>20, reserve>>20)
	}
	return nil
}

// offered returns the folder and the files of a transfer.
func (d *Disk) offered(r Ref) (folder string, files []File, err error) {
	if folder, err = d.staging(r); err != nil {
		return "", nil, err
	}
	if err := d.readJSON(path.Join(folder, checksumsFile), &files); err != nil {
		return "", nil, fmt.Errorf("segment %s has not been offered: %w", r.Segment, err)
	}
	return folder, files, nil
}

// Write stores a chunk. It is idempotent, so two holders may send the same segment at once.
func (d *Disk) Write(c Chunk) error {
	folder, files, err := d.offered(c.Ref)
	if err != nil {
		return err
	}
	size := int64(len(c.Data))
	if !slices.ContainsFunc(files, func(f File) bool { return f.Name == c.Name && c.Offset >= 0 && c.Offset <= f.Size-size }) {
		return fmt.Errorf("%w: %d bytes at %d of %q have not been offered", store.ErrInvalid, size, c.Offset, c.Name)
	}
	if err := d.checkSpace(uint64(size)); err != nil {
		return err
	}
	f, err := d.root.OpenFile(path.Join(folder, c.Name), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(c.Data, c.Offset)
	return errors.Join(err, f.Close())
}

// Commit verifies the files of a transfer, and turns them into a replica. A file with a wrong checksum is deleted, so that it is
// sent again.
func (d *Disk) Commit(c Commit) error {
	if _, held := d.find(c.Segment); !held {
		if err := d.complete(c.Ref); err != nil {
			return err
		}
	}
	for _, h := range c.Holders {
		d.setHolder(c.Segment, h, true)
	}
	return nil
}

func (d *Disk) complete(r Ref) error {
	folder, files, err := d.offered(r)
	if err != nil {
		return err
	}
	for _, f := range files {
		if err := d.verify(folder, f); err != nil {
			return err
		}
	}
	if f, err := recording.ReadFinished(d.root, folder); err != nil {
		return err
	} else if (Ref{f.Recording.ID, f.Segment.ID}) != r {
		return fmt.Errorf("%w: the files do not belong to segment %s", store.ErrInvalid, r.Segment)
	}
	d.folders.Lock()
	defer d.folders.Unlock()
	if _, held := d.find(r.Segment); held {
		return nil // from another sender
	}
	final := path.Join(d.held, string(r.Segment))
	if err := errors.Join(d.sync(folder), d.root.MkdirAll(d.held, 0o700), d.root.RemoveAll(final)); err != nil {
		return err
	}
	if err := d.root.Rename(folder, final); err != nil {
		return err
	}
	return errors.Join(d.sync(d.held), d.add(final))
}

// verify checks a received file, and syncs it.
func (d *Disk) verify(folder string, want File) error {
	got, err := d.checksum(folder, want.Name)
	if err != nil {
		return err
	}
	name := path.Join(folder, want.Name)
	if got != want {
		return errors.Join(fmt.Errorf("checksum mismatch in the replica of %s; if this persists, the sender's file is damaged", want.Name),
			d.root.Remove(name))
	}
	return d.sync(name)
}

func (d *Disk) checksum(folder, name string) (File, error) {
	f, err := d.root.Open(path.Join(folder, name))
	if err != nil {
		return File{}, err
	}
	defer f.Close()
	hash := sha256.New()
	size, err := io.Copy(hash, f)
	return File{Name: name, Size: size, SHA256: hex.EncodeToString(hash.Sum(nil))}, err
}

func (d *Disk) sync(name string) error {
	f, err := d.root.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// files lists the files of a segment, segment.json last. Their checksums are computed once and travel with every copy, so that
// later damage does not spread.
func (d *Disk) files(s segment) (files []File, err error) {
	name := path.Join(s.folder, checksumsFile)
	if d.readJSON(name, &files) == nil {
		return files, nil
	}
	names := slices.DeleteFunc(d.names(s.folder), func(n string) bool { return !recording.IsSegmentFile(n) || n == recording.MetadataFile })
	for _, n := range append(names, recording.MetadataFile) {
		f, err := d.checksum(s.folder, n)
		if err != nil {
			return nil, err
		}
		files = append(files, f)
	}
	if !slices.ContainsFunc(files, func(f File) bool { return f.Name == s.witness }) {
		return nil, fmt.Errorf("list the files of segment %s: %s is missing", s.Segment, s.witness)
	}
	_ = d.writeJSON(name, files) // a full disk must not keep its segments from being copied
	return files, nil
}
