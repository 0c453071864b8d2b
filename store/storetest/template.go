package storetest

import (
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
)

// Template is a SQLite file that is made once and copied for each test: to make all tables takes
// most of the time of a small test. Prepare makes it, and must have closed it when it returns.
type Template struct {
	Prepare func(dsn string) error

	once sync.Once
	file []byte
	err  error
}

// Copy returns the DSN of a copy, which is removed when the test ends.
func (m *Template) Copy(t testing.TB) (dsn string) {
	t.Helper()
	dir := Folder(t)
	m.once.Do(func() {
		path := filepath.Join(dir, "template.db")
		if m.err = m.Prepare("sqlite://" + path); m.err == nil {
			m.file, m.err = os.ReadFile(path)
		}
	})
	if m.err != nil {
		t.Fatal(m.err)
	}
	path := filepath.Join(dir, "x.db")
	if err := os.WriteFile(path, m.file, 0o600); err != nil {
		t.Fatal(err)
	}
	return "sqlite://" + path
}

// memory is a RAM-backed directory, and needed the free space that it must have.
const memory, needed = "/dev/shm", 1 << 30

// Folder returns a folder that is removed when the test ends. It is in memory if there is enough, because tests need not wait for fsync.
func Folder(t testing.TB) string {
	var there syscall.Statfs_t
	if err := syscall.Statfs(memory, &there); err != nil || there.Bavail*uint64(there.Bsize) < needed {
		return t.TempDir()
	}
	dir, err := os.MkdirTemp(memory, "conclave-test-")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	return dir
}
