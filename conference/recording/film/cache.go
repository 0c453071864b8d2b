package film

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/store"
)

const maxFilms = 1000

var errNoRoom = errors.New("the node's disk has too little free space")

// cache has this node's finished films. It is safe for concurrent use.
type cache struct {
	dir   string
	spare func() (int64, error) // the bytes that films may still take; negative if they have to make room

	mu    sync.Mutex
	films map[Key]cached
}

type cached struct {
	Key
	customer store.CustomerID
	size     int64
	usedAt   time.Time
}

func (c *cache) path(f cached) string {
	return filepath.Join(c.dir, fmt.Sprintf("%s.%s.%s.mp4", f.customer, f.Recording, f.Version))
}

// openCache finds the films of earlier runs, and deletes their unfinished work.
func openCache(dir string, spare func() (int64, error)) (*cache, error) {
	c := &cache{dir: dir, spare: spare, films: map[Key]cached{}}
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return c, nil
	}
	for _, e := range entries {
		name := strings.Split(e.Name(), ".")
		info, unreadable := e.Info()
		if unreadable != nil || len(name) != 4 {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
			continue
		}
		key := Key{store.RecordingID(name[1]), name[2]}
		c.films[key] = cached{key, store.CustomerID(name[0]), info.Size(), info.ModTime()}
	}
	return c, err
}

func (c *cache) newWorkDir() (string, error) {
	if err := os.MkdirAll(c.dir, 0o700); err != nil {
		return "", err
	}
	return os.MkdirTemp(c.dir, "work-")
}

// add moves a file into the cache.
func (c *cache) add(s Source, name string, now time.Time) error {
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err := errors.Join(err, file.Chmod(0o600), file.Sync(), file.Close()); err != nil {
		return err
	}
	f := cached{s.Key, s.Recording.CustomerID, info.Size(), now}
	if err := os.Rename(name, c.path(f)); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.films[f.Key] = f
	return nil
}

// use returns a film whose file is still there, and postpones its expiry.
func (c *cache) use(key Key, now time.Time) (cached, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f, found := c.films[key]
	if !found {
		return f, false
	}
	if err := os.Chtimes(c.path(f), now, now); errors.Is(err, fs.ErrNotExist) {
		delete(c.films, key)
		return f, false
	}
	f.usedAt = now
	c.films[key] = f
	return f, true
}

func (c *cache) list() []cached {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Collect(maps.Values(c.films))
}

func (c *cache) remove(f cached) error {
	if err := os.RemoveAll(c.path(f)); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.films, f.Key)
	return nil
}

// makeRoom deletes films until so many bytes are spare. It deletes none for a file that would not fit anyway.
func (c *cache) makeRoom(bytes int64) error {
	spare, err := c.spare()
	if err != nil {
		return err
	}
	films, possible := c.list(), spare
	for _, f := range films {
		possible += f.size
	}
	if bytes > max(possible, 0) {
		return errNoRoom
	}
	for ; len(films) > maxFilms || len(films) > 0 && spare < bytes; films = c.list() {
		f := victim(films, spare < bytes)
		if err := c.remove(f); err != nil {
			return err
		}
		spare += f.size
	}
	return nil
}

// victim returns the least recently used film of the customer who has the most bytes, or the most films.
func victim(films []cached, bySize bool) cached {
	held := map[store.CustomerID]int64{}
	for _, f := range films {
		if bySize {
			held[f.customer] += f.size
		} else {
			held[f.customer]++
		}
	}
	return slices.MinFunc(films, func(a, b cached) int {
		return cmp.Or(cmp.Compare(held[b.customer], held[a.customer]), a.usedAt.Compare(b.usedAt))
	})
}
