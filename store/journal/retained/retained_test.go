package retained

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

var t0 = time.Date(2026, 1, 2, 15, 0, 0, 0, time.UTC)

func must(t *testing.T, errs ...error) {
	t.Helper()
	for _, err := range errs {
		if err != nil {
			t.Fatal(err)
		}
	}
}

// hours returns a log with entries 1 to 2n, two in each segment.
func hours(t *testing.T, n int) (*Log, string) {
	dir := t.TempDir()
	l, err := Open(dir)
	must(t, err)
	t.Cleanup(func() { l.Close() })
	for i := range 2 * n {
		l.Append(fmt.Append(nil, "entry ", i+1))
		must(t, l.Sync(t0.Add(time.Duration(i)*time.Hour)))
	}
	return l, dir
}

func expect(t *testing.T, l *Log, after, upTo uint64, want ...uint64) {
	t.Helper()
	var got []uint64
	must(t, l.Read(after, upTo, func(e Entry) bool {
		got = append(got, e.Position)
		if string(e.Text) != fmt.Sprint("entry ", e.Position) {
			t.Errorf("%d is %q", e.Position, e.Text)
		}
		return true
	}))
	if !slices.Equal(got, want) {
		t.Errorf("after %d up to %d: %v, want %v", after, upTo, got, want)
	}
}

func TestEntriesOutliveCompressionAndRestarts(t *testing.T) {
	l, dir := hours(t, 3)
	must(t, l.Compress(), l.Compress(), l.Compress(), l.Close())
	if packed, _ := filepath.Glob(filepath.Join(dir, "*.gz")); len(packed) != 2 {
		t.Errorf("compressed: %v", packed)
	}
	l, err := Open(dir)
	must(t, err)
	defer l.Close()
	l.Append([]byte("entry 7"))
	must(t, l.Sync(t0))
	expect(t, l, 0, 100, 1, 2, 3, 4, 5, 6, 7)
	expect(t, l, 3, 5, 4, 5)
	expect(t, l, 7, 100)
}

func TestDamageLeavesAGap(t *testing.T) {
	l, dir := hours(t, 3)
	must(t, l.Compress(), l.Close())
	files, _ := filepath.Glob(filepath.Join(dir, "*.log*"))
	for i, damage := range []func([]byte) []byte{
		func([]byte) []byte { return []byte("no gzip") },
		func(b []byte) []byte { return bytes.Replace(b, []byte("entry 3"), []byte("entry 9"), 1) },
		func(b []byte) []byte { return b[:len(b)-3] },
	} {
		text, err := os.ReadFile(files[i])
		must(t, err, os.WriteFile(files[i], damage(text), 0o600))
	}
	l, err := Open(dir)
	must(t, err)
	expect(t, l, 0, 100, 4, 5)
	if l.Last() != 5 {
		t.Errorf("the last is %d", l.Last())
	}
}

func TestPruningByAgeAndSize(t *testing.T) {
	l, _ := hours(t, 4)
	must(t, l.Prune(t0.Add(3*time.Hour), 1<<20)) // the second segment may have entries of that time
	expect(t, l, 0, 100, 3, 4, 5, 6, 7, 8)
	must(t, l.Prune(t0, l.Usage().Bytes-1))
	expect(t, l, 0, 100, 5, 6, 7, 8)
	must(t, l.Prune(t0, -1))
	expect(t, l, 0, 100, 7, 8)
	if !l.Usage().Since.Equal(t0.Add(6 * time.Hour)) {
		t.Errorf("%+v", l.Usage())
	}
}

func TestAFailedWriteLosesOnlyItsEntries(t *testing.T) {
	l, dir := hours(t, 1)
	must(t, os.Rename(dir, dir+".away"))
	l.Append([]byte("entry 3"))
	if l.Sync(t0) == nil {
		t.Error("no error without a folder")
	}
	must(t, os.Rename(dir+".away", dir))
	l.Append([]byte("entry 4"))
	must(t, l.Sync(t0))
	expect(t, l, 0, 100, 1, 2, 4)
}

func TestAnIdleTimeDoesNotKeepOldEntries(t *testing.T) {
	l, _ := hours(t, 0)
	for i, at := range []time.Time{t0, t0.Add(48 * time.Hour)} {
		l.Append(fmt.Append(nil, "entry ", i+1))
		must(t, l.Sync(at))
	}
	must(t, l.Prune(t0.Add(3*time.Hour), 1<<20))
	expect(t, l, 0, 100, 2)
}
