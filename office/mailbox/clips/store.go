package clips

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/store"
)

const (
	// Rate is the sample rate in Hz, and so the number of bytes in a second.
	Rate = 8000
	// MaxLength is the limit of a clip.
	MaxLength = 3 * time.Minute
	// chunkSize fits into an RPC as base64.
	chunkSize = 256 << 10
)

var (
	// ErrUnavailable means that no reachable node has a clip.
	ErrUnavailable = errors.New("the audio is at no node that is reachable now")
	// ErrDiskFull means that the remaining disk space is reserved for the journal.
	ErrDiskFull = errors.New("the disk is nearly full")
)

// ID names a clip. It is a UUID.
type ID string

// Ref is the first Size bytes of a clip.
type Ref struct {
	ID   ID  `json:"ID"`
	Size int `json:"Size,omitempty"`
}

// Duration returns how long the audio plays.
func (r Ref) Duration() time.Duration { return time.Duration(r.Size) * time.Second / Rate }

// Size returns the number of bytes that play for a time.
func Size(d time.Duration) int { return int(d * Rate / time.Second) }

// The requests and responses between nodes. Their field names are the wire format.
type (
	// Range asks for a part of a clip. With a Length of 0 it asks for the size only.
	Range struct {
		ID     ID  `json:"ID"`
		Offset int `json:"Offset"`
		Length int `json:"Length"`
	}
	// Content answers a Range.
	Content struct {
		Size int    `json:"Size"` // of the node's copy; 0 if it has none
		Data []byte `json:"Data,omitempty"`
	}
	// Piece extends a copy.
	Piece struct {
		ID     ID     `json:"ID"`
		Offset int    `json:"Offset"`
		Data   []byte `json:"Data,omitempty"`
		Last   bool   `json:"Last,omitempty"` // the copy must be on the disk before the response
	}
)

// Peers is the Store of each other node.
type Peers interface {
	// Nodes lists the reachable ones.
	Nodes() []store.Place
	Read(ctx context.Context, node store.Place, r Range) (Content, error)
	Write(ctx context.Context, node store.Place, p Piece) error
}

// Store has the clips of a node. Any goroutine may use it.
type Store struct {
	// Dir is created with the first clip.
	Dir  string
	Self store.Place
	// MinFree is the number of bytes to leave free on the disk.
	MinFree uint64
	// Peers is nil outside a cluster.
	Peers Peers
}

// Nodes lists the other reachable nodes.
func (s *Store) Nodes() []store.Place {
	if s.Peers == nil {
		return nil
	}
	return s.Peers.Nodes()
}

func (s *Store) path(id ID) (string, error) {
	if uuid.Validate(string(id)) != nil {
		return "", fmt.Errorf("%w clip id %.64q", store.ErrInvalid, id)
	}
	return filepath.Join(s.Dir, string(id)), nil
}

// CheckSpace returns an error if the disk cannot take another clip.
func (s *Store) CheckSpace() error {
	if err := os.MkdirAll(s.Dir, 0o700); err != nil {
		return err
	}
	var disk syscall.Statfs_t
	if err := syscall.Statfs(s.Dir, &disk); err != nil {
		return fmt.Errorf("read the free disk space: %w", err)
	}
	if disk.Bavail*uint64(disk.Bsize) < s.MinFree {
		return ErrDiskFull
	}
	return nil
}

// Read reads this node's copy.
func (s *Store) Read(r Range) (Content, error) {
	path, err := s.path(r.ID)
	if err != nil {
		return Content{}, err
	}
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return Content{}, nil
	} else if err != nil {
		return Content{}, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return Content{}, err
	}
	c := Content{Size: int(info.Size())}
	if length := min(r.Length, c.Size-r.Offset, chunkSize); length > 0 {
		c.Data = make([]byte, length)
		_, err = f.ReadAt(c.Data, int64(r.Offset))
	}
	return c, err
}

// Write creates or extends this node's copy. A piece may repeat bytes, but must leave no gap.
func (s *Store) Write(p Piece) (err error) {
	path, err := s.path(p.ID)
	if err != nil {
		return err
	}
	if p.Offset < 0 || p.Offset > Size(MaxLength)-len(p.Data) {
		return fmt.Errorf("%w clip: it is longer than %v", store.ErrInvalid, MaxLength)
	}
	flags := os.O_WRONLY
	if p.Offset == 0 {
		if err := s.CheckSpace(); err != nil {
			return err
		}
		flags |= os.O_CREATE
	}
	f, err := os.OpenFile(path, flags, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if info.Size() < int64(p.Offset) {
		return fmt.Errorf("extend clip %s at byte %d: the copy has only %d", p.ID, p.Offset, info.Size())
	}
	if _, err = f.WriteAt(p.Data, int64(p.Offset)); err != nil || !p.Last {
		return err
	}
	return f.Sync()
}

// Remove deletes this node's copy, if it has one.
func (s *Store) Remove(id ID) error {
	path, err := s.path(id)
	if err == nil {
		err = os.Remove(path)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// List returns the sizes of this node's copies.
func (s *Store) List() (map[ID]int, error) {
	entries, err := os.ReadDir(s.Dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	sizes := map[ID]int{}
	for _, e := range entries {
		if info, err := e.Info(); err == nil && uuid.Validate(e.Name()) == nil {
			sizes[ID(e.Name())] = int(info.Size())
		}
	}
	return sizes, nil
}
