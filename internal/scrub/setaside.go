package scrub

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

// SetAside removes the files of a directory that match a pattern, and got their names before a time.
func SetAside(dir, pattern string, before time.Time) error {
	names, failed := fs.Glob(os.DirFS(dir), pattern)
	for _, name := range names {
		path := filepath.Join(dir, name)
		info, err := os.Lstat(path)
		if err == nil && time.Unix(info.Sys().(*syscall.Stat_t).Ctim.Unix()).Before(before) {
			err = os.Remove(path)
		}
		failed = errors.Join(failed, err)
	}
	return failed
}
