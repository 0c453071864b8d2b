package scrub_test

import (
	"context"
	"errors"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/conclave-voice/conclave/internal/scrub"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/churn"
)

func TestBoltBesideWritersAndReaders(t *testing.T) {
	testenv.Long(t)
	churn.Beside(t, openChurned)
}

func TestBoltKilledInARound(t *testing.T) {
	testenv.Long(t)
	churn.Killed(t, openChurned, false)
}

// Bolt closes a second descriptor, which would release a POSIX lock. bbolt uses flock.
func TestBoltLeavesTheFileLocked(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	f := openChurned(t, path)
	defer f.Close()
	if err := f.Scrub(t.Context()); err != nil {
		t.Fatal(err)
	}
	_, err := bbolt.Open(path, 0o600, &bbolt.Options{Timeout: time.Millisecond})
	if !errors.Is(err, bolterrors.ErrTimeout) {
		t.Errorf("opening it again: %v", err)
	}
}

var bucket = []byte("rows")

type churned struct {
	*bbolt.DB
	inUse sync.RWMutex
}

func openChurned(t *testing.T, path string) churn.File {
	db, err := bbolt.Open(path, 0o600, nil)
	if err == nil {
		err = db.Update(func(tx *bbolt.Tx) error { _, err := tx.CreateBucketIfNotExists(bucket); return err })
	}
	if err != nil {
		t.Fatal(err)
	}
	return &churned{DB: db}
}

func (c *churned) Scrub(ctx context.Context) error { return scrub.Bolt(ctx, c.Path(), &c.inUse) }

func (c *churned) Write(changes int) (count int, err error) {
	c.inUse.RLock()
	defer c.inUse.RUnlock()
	err = c.Update(func(tx *bbolt.Tx) (err error) {
		b := tx.Bucket(bucket)
		count = int(b.Sequence()) + changes
		for n := count - changes; n < count && err == nil; n++ {
			if key, value := churn.Change(n); value == "" {
				err = b.Delete([]byte(key))
			} else {
				err = b.Put([]byte(key), []byte(value))
			}
		}
		return errors.Join(err, b.SetSequence(uint64(count)))
	})
	return count, err
}

func (c *churned) Read() (count int, rows map[string]string, err error) {
	c.inUse.RLock()
	defer c.inUse.RUnlock()
	rows = map[string]string{}
	err = c.View(func(tx *bbolt.Tx) error {
		count = int(tx.Bucket(bucket).Sequence())
		return tx.Bucket(bucket).ForEach(func(key, value []byte) error { rows[string(key)] = string(value); return nil })
	})
	return count, rows, err
}

func (c *churned) Check() error {
	return c.View(func(tx *bbolt.Tx) (all error) {
		for err := range tx.Check() {
			all = errors.Join(all, err)
		}
		return all
	})
}
