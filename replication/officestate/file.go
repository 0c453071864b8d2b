package officestate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	bolt "go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/conclave-voice/conclave/internal/scrub"
)

var bucket = []byte("records")

var errOutdated = errors.New("the node has not run for too long")

// file keeps the durable records on the node's disk. A nil file keeps nothing.
type file struct {
	db    *bolt.DB
	inUse sync.RWMutex // shared by transactions
}

// openFile returns a file with its records. Other nodes and the store have copies, so a file is set aside if it is no database, or so
// old that it could bring deleted records back.
func openFile(path string, now time.Time, logger hclog.Logger) (*file, []Record, error) {
	if path == "" {
		return nil, nil, nil
	}
	db, err := openBolt(path, now)
	if errors.Is(err, errOutdated) || errors.Is(err, bolterrors.ErrInvalid) || errors.Is(err, bolterrors.ErrChecksum) {
		logger.Warn("the file of the office state is unusable, and is replaced", "file", path, "error", err)
		if err = os.Rename(path, path+".old"); err == nil {
			db, err = openBolt(path, now)
		}
	}
	if err != nil {
		return nil, nil, fmt.Errorf("open the office state %s: %w", path, err)
	}
	var records []Record
	err = db.Update(func(tx *bolt.Tx) error {
		b, err := tx.CreateBucketIfNotExists(bucket)
		if err != nil {
			return err
		}
		return b.ForEach(func(_, text []byte) error {
			records = append(records, Record{})
			return json.Unmarshal(text, &records[len(records)-1])
		})
	})
	if err != nil {
		return nil, nil, errors.Join(fmt.Errorf("read the office state %s: %w; move the file away to start without it", path, err), db.Close())
	}
	return &file{db: db}, records, nil
}

func openBolt(path string, now time.Time) (*bolt.DB, error) {
	if info, err := os.Stat(path); err == nil && info.Size() > 0 && now.Sub(info.ModTime()) > durableTombstone {
		return nil, errOutdated
	}
	return bolt.Open(path, 0o600, &bolt.Options{Timeout: time.Second})
}

// touch marks the file as current.
func (f *file) touch(now time.Time) error {
	if f == nil {
		return nil
	}
	return os.Chtimes(f.db.Path(), now, now)
}

// Scrub overwrites the old values of records in the file.
func (s *State) Scrub(ctx context.Context) error {
	if s.file == nil {
		return nil
	}
	return scrub.Bolt(ctx, s.file.db.Path(), &s.file.inUse)
}

func (f *file) close() error {
	if f == nil {
		return nil
	}
	return f.db.Close()
}

// save writes the durable ones of some records.
func (f *file) save(records []Record) error {
	return f.update(records, func(b *bolt.Bucket, key []byte, r, stored Record) error {
		if !r.replaces(stored) { // concurrent writes may arrive in either order
			return nil
		}
		text, err := json.Marshal(r)
		if err != nil {
			return err
		}
		return b.Put(key, text)
	})
}

// remove deletes records, unless they have been replaced.
func (f *file) remove(records []Record) error {
	return f.update(records, func(b *bolt.Bucket, key []byte, r, stored Record) error {
		if stored.replaces(r) {
			return nil
		}
		return b.Delete(key)
	})
}

func (f *file) update(records []Record, change func(b *bolt.Bucket, key []byte, r, stored Record) error) error {
	records = slices.DeleteFunc(slices.Clone(records), func(r Record) bool { return r.Reach != Durable })
	if f == nil || len(records) == 0 {
		return nil
	}
	f.inUse.RLock()
	defer f.inUse.RUnlock()
	return f.db.Batch(func(tx *bolt.Tx) error {
		b := tx.Bucket(bucket)
		for _, r := range records {
			key := fmt.Appendf(nil, "%q %q %q %q", r.Kind, r.Customer, r.Owner, r.ID)
			var stored Record
			_ = json.Unmarshal(b.Get(key), &stored) // a missing record stays the zero value, which every record replaces
			if err := change(b, key, r, stored); err != nil {
				return err
			}
		}
		return nil
	})
}
