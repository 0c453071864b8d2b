package retained

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/store/durable"
)

const (
	// A segment is complete at this size or age. Pruning removes whole segments.
	segmentBytes = 8 << 20
	segmentAge   = time.Hour
	// segmentSpan bounds the time from the first to the last entry of a segment, even if the log was idle between them.
	segmentSpan = 2 * segmentAge
	// bufferBytes may wait for Sync. Further entries are dropped.
	bufferBytes = 64 << 20
)

// Log is safe for concurrent use, by one process.
type Log struct {
	dir string

	writing sync.Mutex // taken before mu
	file    *os.File   // of the last segment; nil: the next entry begins a new one

	mu       sync.Mutex
	segments []segment
	last     uint64
	buffer   []byte
	buffered uint64 // position of the buffer's first entry
}

// Open opens the log in a folder, which is made if need be.
func Open(dir string) (*Log, error) {
	l := &Log{dir: dir}
	if err := l.open(); err != nil {
		return nil, fmt.Errorf("open the log %s: %w", dir, err)
	}
	return l, nil
}

func (l *Log) open() (err error) {
	if err := os.MkdirAll(l.dir, 0o700); err != nil {
		return err
	}
	if l.segments, err = segmentsIn(l.dir); err != nil || len(l.segments) == 0 {
		return err
	}
	newest := l.segments[len(l.segments)-1]
	l.last = newest.first // even if a crash has left the segment empty: its name is taken
	_, err = newest.read(l.dir, func(e Entry) bool { l.last = max(l.last, e.Position); return true })
	return err
}

// Append adds entries, which must have no line break.
func (l *Log) Append(entries ...[]byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	size := 0
	for _, e := range entries {
		size += len(e) + lineOverhead
	}
	l.buffer = slices.Grow(l.buffer, max(0, min(size, bufferBytes-len(l.buffer))))
	for _, e := range entries {
		l.last++
		if len(l.buffer) == 0 {
			l.buffered = l.last
		}
		if len(l.buffer)+len(e) <= bufferBytes {
			l.buffer = appendLine(l.buffer, Entry{l.last, e})
		}
	}
}

// Last is the position of the last entry; 0: there has been none.
func (l *Log) Last() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.last
}

// SkipTo makes sure that the next entry comes after a position.
func (l *Log) SkipTo(position uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.last = max(l.last, position)
}

// Sync returns when all entries are on the disk. After an error those that were buffered are lost.
func (l *Log) Sync(now time.Time) error {
	l.writing.Lock()
	defer l.writing.Unlock()
	l.mu.Lock()
	lines, first := l.buffer, l.buffered
	l.buffer = nil
	l.mu.Unlock()
	if len(lines) == 0 {
		return nil
	}
	if err := l.write(lines, first, now); err != nil {
		return fmt.Errorf("write to the log %s: %w", l.dir, errors.Join(err, l.closeFile()))
	}
	return nil
}

func (l *Log) write(lines []byte, first uint64, now time.Time) (err error) {
	if now.After(l.Until()) {
		_ = l.closeFile() // it is synced
	}
	if l.file == nil {
		s := segment{first: first, created: now.Truncate(time.Second)}
		if l.file, err = os.OpenFile(s.path(l.dir), os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600); err != nil {
			return err
		}
		l.mu.Lock()
		l.segments = append(l.segments, s)
		l.mu.Unlock()
		if err := durable.SyncDir(l.dir); err != nil {
			return err
		}
	}
	n, err := l.file.Write(lines)
	l.mu.Lock()
	s := &l.segments[len(l.segments)-1]
	s.bytes += int64(n)
	complete := s.bytes >= segmentBytes || now.Sub(s.created) >= segmentAge
	l.mu.Unlock()
	if err == nil {
		err = l.file.Sync()
	}
	if err == nil && complete {
		err = l.closeFile()
	}
	return err
}

func (l *Log) closeFile() (err error) {
	if l.file != nil {
		err = l.file.Close()
	}
	l.file = nil
	return err
}

// Entry is an entry and its position.
type Entry struct {
	Position uint64
	Text     []byte
}

// Read calls each for the entries on the disk whose positions are above after and at most upTo, in order, until it
// returns false. Do not call it beside Compress or Prune.
func (l *Log) Read(after, upTo uint64, each func(Entry) bool) error {
	segments := l.list()
	for i, s := range segments {
		if i+1 < len(segments) && segments[i+1].first <= after+1 {
			continue
		}
		more, err := s.read(l.dir, func(e Entry) bool { return e.Position <= after || e.Position <= upTo && each(e) })
		if err != nil {
			return fmt.Errorf("read the log %s: %w", l.dir, err)
		}
		if !more {
			break
		}
	}
	return nil
}

// Before returns a position that all entries follow which were written at or after a time.
func (l *Log) Before(t time.Time) (position uint64) {
	for _, s := range l.list() {
		if s.created.Add(time.Second).Before(t) {
			position = s.first - 1
		}
	}
	return position
}

// Until returns a time after which no entry was written; zero: there is none.
func (l *Log) Until() time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.segments) == 0 {
		return time.Time{}
	}
	return l.segments[len(l.segments)-1].until()
}

func (l *Log) list() []segment {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.segments)
}

// Compress compresses the oldest complete segment that is not compressed yet. Do not call it beside Prune.
func (l *Log) Compress() error {
	segments := l.list()
	i := slices.IndexFunc(segments, func(s segment) bool { return !s.compressed })
	if i < 0 || i == len(segments)-1 {
		return nil
	}
	packed, err := segments[i].compress(l.dir)
	if err != nil {
		return fmt.Errorf("compress a segment of the log %s: %w", l.dir, err)
	}
	l.mu.Lock()
	l.segments[i] = packed
	l.mu.Unlock()
	return os.Remove(segments[i].path(l.dir))
}

// Prune removes the oldest segments while they are from before a time, or the log is larger than maxBytes. The newest stays.
func (l *Log) Prune(before time.Time, maxBytes int64) error {
	segments, bytes := l.list(), l.Usage().Bytes
	expired := func() bool { return segments[1].created.Before(before) || segments[0].until().Before(before) }
	for ; len(segments) > 1 && (bytes > maxBytes || expired()); segments = segments[1:] {
		if err := os.Remove(segments[0].path(l.dir)); err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("prune the log %s: %w", l.dir, err)
		}
		bytes -= segments[0].bytes
		l.mu.Lock()
		l.segments = l.segments[1:]
		l.mu.Unlock()
	}
	return nil
}

// Usage is how much a log holds.
type Usage struct {
	Bytes int64
	Since time.Time // zero: it is empty
}

// Usage returns how much the log holds.
func (l *Log) Usage() (u Usage) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range l.segments {
		u.Bytes += s.bytes
	}
	if len(l.segments) > 0 {
		u.Since = l.segments[0].created.UTC()
	}
	return u
}

// Close closes the log. Entries that Sync has not written are lost.
func (l *Log) Close() error {
	l.writing.Lock()
	defer l.writing.Unlock()
	return l.closeFile()
}
