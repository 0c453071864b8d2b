//go:build faults

package fault

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/jonboulle/clockwork"
)

// wrongClock is a clock with an offset or a drift. As with a real one, only the wall time is wrong: durations and timers are unaffected.
type wrongClock struct {
	clockwork.Clock
	path  string
	known atomic.Pointer[wrong]
}

// wrong is the clock error that a file specifies: an offset from the time of writing, and a drift per second since.
type wrong struct {
	by    time.Duration
	drift float64
	file  fs.FileInfo // nil if there was none
}

// Now returns the skewed time, according to the file's current content.
func (c *wrongClock) Now() time.Time {
	w, err := c.wrong()
	if err != nil {
		fmt.Fprintln(os.Stderr, "CONCLAVE_FAULT_CLOCK:", err)
		os.Exit(2)
	}
	now := c.Clock.Now()
	if w.file == nil {
		return now
	}
	return set(now, w.by+time.Duration(w.drift*float64(now.Sub(w.file.ModTime()))))
}

// wrong checks the file on each call, and reads it only if it has changed.
func (c *wrongClock) wrong() (*wrong, error) {
	file, err := os.Stat(c.path)
	if errors.Is(err, fs.ErrNotExist) {
		return &wrong{}, nil
	}
	if err != nil {
		return nil, err
	}
	if w := c.known.Load(); w != nil && os.SameFile(w.file, file) && w.file.ModTime().Equal(file.ModTime()) {
		return w, nil
	}
	w, err := read(c.path)
	if err == nil {
		w.file = file
		c.known.Store(w)
	}
	return w, err
}

// Since and Until use the skewed time.
func (c *wrongClock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }

func (c *wrongClock) Until(t time.Time) time.Duration { return t.Sub(c.Now()) }

// read reads a file such as "-3s 0.01".
func read(path string) (*wrong, error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) { // the skew has just been removed
		return &wrong{}, nil
	}
	if err != nil {
		return nil, err
	}
	w := &wrong{}
	var by string
	if _, err = fmt.Sscan(string(text), &by, &w.drift); err == nil {
		w.by, err = time.ParseDuration(by)
	}
	if err != nil {
		return nil, fmt.Errorf("%s has %q: write the clock's offset and its drift per second, such as -3s 0.01: %w", path, text, err)
	}
	return w, nil
}

// set shifts the wall time of t, but not its monotonic reading, by which times are compared. Package time has no way to do so.
func set(t time.Time, by time.Duration) time.Time {
	wrong := t.Add(by)
	type reading struct { // the first fields of time.Time
		wall uint64
		ext  int64
	}
	const hasMonotonic = 1 << 63
	if from, to := (*reading)(unsafe.Pointer(&t)), (*reading)(unsafe.Pointer(&wrong)); from.wall&to.wall&hasMonotonic != 0 {
		to.ext = from.ext
	}
	return wrong
}
