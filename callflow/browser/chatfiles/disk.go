package chatfiles

import (
	"fmt"
	"io"
	"os"
	"sync"
	"syscall"
	"time"

	"github.com/conclave-voice/conclave/conference/textlog"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

const (
	// unit is what sizes are rounded up to, so that the space also bounds the number of open files.
	unit = 1 << 20
	// keepUnwanted outlasts a failover of a meeting's pages.
	keepUnwanted = 2 * time.Minute
)

// disk has this node's copies.
type disk struct {
	config    Config
	customers *quota.Pool[store.CustomerID]

	mu       sync.Mutex
	copies   map[string]*fileCopy
	reserved map[*File]struct{} // the copies, and the files that are arriving; at most one for each unit of space
}

type fileCopy struct {
	file     *os.File
	size     int64
	release  func()
	wantedAt time.Time
}

func newDisk(c Config) *disk {
	units := int(c.Space / unit)
	return &disk{config: c, copies: map[string]*fileCopy{}, reserved: map[*File]struct{}{},
		customers: quota.NewPool[store.CustomerID](units, units/Shares)}
}

// reserve applies the chat's limits to the files at this node, because the focus never sees an upload that is not posted. So a
// guest who repeats a ticket, or posts nothing, fills only its own share.
func (d *disk) reserve(f File) (release func(), err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	var others []textlog.Message
	for other := range d.reserved {
		if f.sharesSpaceWith(*other) {
			others = append(others, other.message())
		}
	}
	if !textlog.Fits(others, f.message()) {
		return nil, ErrNoSpace
	}
	releaseUnits, err := d.customers.Take(f.Customer, int((f.Size+unit-1)/unit))
	if err != nil {
		return nil, ErrNoSpace
	}
	d.reserved[&f] = struct{}{}
	return func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		delete(d.reserved, &f)
		releaseUnits()
	}, nil
}

// add stores a file that this node lacks.
func (d *disk) add(f File, content io.Reader) error {
	release, err := d.reserve(f)
	if err != nil {
		return err
	}
	file, err := os.CreateTemp(d.config.Dir, "chat-file-")
	if err != nil {
		release()
		d.config.Logger.Warn("cannot create a file for a chat", "error", err)
		return ErrNoSpace
	}
	err = os.Remove(file.Name())
	if err == nil {
		err = d.fill(file, content, f.Size)
	}
	if err != nil {
		file.Close()
		release()
		return fmt.Errorf("store a file of a chat: %w", err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.copies[f.ID] = &fileCopy{file, f.Size, release, d.config.Clock.Now()}
	return nil
}

// fill checks the free space as it goes, because others write to the disk too.
func (d *disk) fill(file *os.File, content io.Reader, size int64) error {
	for left := size; left > 0; left -= unit {
		var fs syscall.Statfs_t
		if err := syscall.Statfs(d.config.Dir, &fs); err != nil {
			return err
		}
		if int64(fs.Bavail)*int64(fs.Bsize)-left < d.config.MinFree {
			return ErrNoSpace
		}
		if _, err := io.CopyN(file, content, min(left, unit)); err != nil {
			return err
		}
	}
	return nil
}

// want postpones the deletion of a copy. It returns nil if there is none.
func (d *disk) want(id string) *fileCopy {
	d.mu.Lock()
	defer d.mu.Unlock()
	c := d.copies[id]
	if c != nil {
		c.wantedAt = d.config.Clock.Now()
	}
	return c
}

// open counts as wanting the file. So it stays for a node that has no space for its own copy, and keeps trying.
func (d *disk) open(id string) (io.ReadSeekCloser, error) {
	c := d.want(id)
	if c == nil {
		return nil, store.ErrNotFound
	}
	return reader{io.NewSectionReader(c.file, 0, c.size)}, nil
}

// reader shares the descriptor of a copy.
type reader struct{ *io.SectionReader }

func (reader) Close() error { return nil }

// deleteUnwanted deletes the copies that nobody has wanted for a time.
func (d *disk) deleteUnwanted(atLeast time.Duration) {
	var unwanted []*fileCopy
	d.mu.Lock()
	for id, c := range d.copies {
		if d.config.Clock.Since(c.wantedAt) >= atLeast {
			unwanted = append(unwanted, c)
			delete(d.copies, id)
		}
	}
	d.mu.Unlock()
	for _, c := range unwanted {
		c.file.Close()
		c.release()
	}
}

// wantedWithin reports whether any copy has been wanted recently.
func (d *disk) wantedWithin(recent time.Duration) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, c := range d.copies {
		if d.config.Clock.Since(c.wantedAt) < recent {
			return true
		}
	}
	return false
}
