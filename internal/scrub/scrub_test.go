package scrub

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"go.etcd.io/bbolt"

	"github.com/conclave-voice/conclave/internal/pacing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestOnlyFailedPartsAreRepeatedBetweenRounds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began, runs := time.Now(), map[string][]time.Duration{}
		part := func(name string, failures int) Part {
			return Part{name, func(context.Context) error {
				runs[name] = append(runs[name], time.Since(began))
				if len(runs[name]) <= failures {
					return errors.New("busy")
				}
				return nil
			}}
		}
		ctx, cancel := context.WithTimeout(t.Context(), 7*time.Hour)
		defer cancel()
		must(t, Schedule{[]Part{part("a", 1), part("b", 0)}, pacing.Real, hclog.NewNullLogger()}.Run(ctx))
		if got := fmt.Sprint(runs); got != "map[a:[10m0s 20m0s 6h10m0s] b:[10m0s 6h10m0s]]" {
			t.Error(got)
		}
	})
}

// writingLock has a transaction run before each step.
type writingLock struct {
	sync.Mutex
	write func()
}

func (l *writingLock) Lock() { l.write(); l.Mutex.Lock() }

func TestBoltLosesOnlyOldValues(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{NoSync: true})
	must(t, err)
	defer db.Close()
	want := map[string][]byte{}
	put := func(key int, word string) {
		name := fmt.Sprint(key)
		want[name] = bytes.Repeat([]byte(word), 1+key*331%3000)
		must(t, db.Update(func(tx *bbolt.Tx) error {
			b, err := tx.CreateBucketIfNotExists([]byte("bucket"))
			must(t, err)
			return b.Put([]byte(name), want[name])
		}))
	}
	hasSecret := func() bool {
		content, err := os.ReadFile(path)
		must(t, err)
		return bytes.Contains(content, []byte("secret"))
	}
	for _, word := range []string{"secret", "x"} {
		for key := range 200 {
			put(key, word)
		}
	}
	before := hasSecret()
	must(t, Bolt(t.Context(), path, &writingLock{write: func() { put(len(want), "new") }}))
	if !before || hasSecret() {
		t.Errorf("old values before: %v, after: %v", before, hasSecret())
	}
	must(t, db.View(func(tx *bbolt.Tx) error {
		for name, value := range want {
			if !bytes.Equal(tx.Bucket([]byte("bucket")).Get([]byte(name)), value) {
				t.Errorf("value %s has changed", name)
			}
		}
		return <-tx.Check()
	}))
}

func TestSetAsideFilesAgeFromTheirRenaming(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"file", "file.old"} {
		path := filepath.Join(dir, name)
		must(t, errors.Join(os.WriteFile(path, nil, 0o600), os.Chtimes(path, time.Time{}, time.Unix(1, 0))))
	}
	for i, ahead := range []time.Duration{-time.Hour, time.Hour} {
		must(t, SetAside(dir, "*.old", time.Now().Add(ahead)))
		if left, _ := os.ReadDir(dir); len(left) != 2-i {
			t.Errorf("at %v: %v", ahead, left)
		}
	}
}
