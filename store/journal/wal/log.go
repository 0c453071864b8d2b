package wal

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
)

var (
	// ErrFull means that the disk is full or the log is at its size limit. Its entries are intact, and free space once they are done.
	ErrFull = errors.New("the log is full")
	// ErrClosed: the log has been closed.
	ErrClosed = errors.New("the log is closed")
	// ErrDamaged: bytes on the disk are not what was written.
	ErrDamaged = errors.New("damaged")
	// ErrInUse: another process has the log open.
	ErrInUse = errors.New("the log is in use by another process")
	// ErrTooLarge: an entry above MaxEntry.
	ErrTooLarge = errors.New("the entry is too large")
)

// Config configures a log.
type Config struct {
	// Dir is the log's folder, made if need be. One process at a time may use it.
	Dir string
	// SegmentBytes is the size at which a new segment begins; 8 MiB if 0, at most 1 GiB.
	SegmentBytes int64
	// MaxBytes bounds the whole log; 1 GiB if 0. Entries that are not essential are
	// refused above 7/8 of it.
	MaxBytes int64
}

func (c *Config) complete() error {
	c.SegmentBytes = cmp.Or(c.SegmentBytes, 8<<20)
	c.MaxBytes = cmp.Or(c.MaxBytes, 1<<30)
	switch {
	case c.Dir == "":
		return errors.New("the log needs a directory")
	case c.SegmentBytes < 4096 || c.SegmentBytes > 1<<30:
		return fmt.Errorf("segment size of %d bytes; write 4096 to 1073741824", c.SegmentBytes)
	case c.MaxBytes < 4*c.SegmentBytes:
		return fmt.Errorf("log size of %d bytes with segments of %d; it must hold four segments", c.MaxBytes, c.SegmentBytes)
	}
	return nil
}

// Damage describes bytes that Open could not parse as frames.
type Damage struct {
	Segment  string
	From, To int64  // bytes of the segment
	Torn     bool   // at the end: a crash while it was written
	Kept     string // a copy of the bytes; empty if Torn
	Err      error  // why there is no copy
}

// Entry is a pending log entry.
type Entry struct {
	Seq  uint64
	Body []byte
	// Value is optional, and is the body as its writer had it. After returns it at most once, and only for a recent entry.
	Value any
	Err   error // ErrDamaged: it cannot be read any more, and there is no body
}

// Log is a write-ahead log. It is safe for concurrent use.
type Log struct {
	config Config
	lock   *os.File

	mu       sync.Mutex
	segments []*segment // by number; the last one is written to
	bytes    int64      // of all segments
	marks    []uint64   // done, and not written yet
	batch    *batch     // of the current appends
	recent   recent
	closed   bool

	syncing sync.Mutex // held during a sync; taken before mu
}

// batch is the writes that one fsync makes durable. It never spans segments.
type batch struct {
	over bool // synced, or failed; guarded by Log.syncing, as is err
	err  error

	begun   bool  // something was written; guarded by Log.mu, as are those below
	from    int64 // where in the active segment it begins
	entries int   // how many entries the segment had then
}

// Open opens or creates a log. It repairs torn writes, and returns the damage.
func Open(c Config) (*Log, []Damage, error) {
	if err := c.complete(); err != nil {
		return nil, nil, fmt.Errorf("open the log: %w", err)
	}
	l := &Log{config: c, batch: &batch{}}
	damages, err := l.open()
	if err != nil {
		l.release()
		return nil, damages, fmt.Errorf("open the log %s: %w", c.Dir, err)
	}
	return l, damages, nil
}

func (l *Log) open() (damages []Damage, err error) {
	if err := os.MkdirAll(l.config.Dir, 0o700); err != nil {
		return nil, err
	}
	if l.lock, err = os.OpenFile(filepath.Join(l.config.Dir, "lock"), os.O_CREATE|os.O_RDWR, 0o600); err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(l.lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return nil, fmt.Errorf("%w (%w)", ErrInUse, err)
	}
	firsts, err := segmentsIn(l.config.Dir)
	if err != nil {
		return nil, err
	}
	var marks []uint64
	next := uint64(1)
	for _, first := range firsts {
		if first < next {
			return damages, fmt.Errorf("segment %016x overlaps the previous one: %w", first, ErrDamaged)
		}
		s, more, err := load(pathOf(l.config.Dir, first), first, func(d Damage) { damages = append(damages, d) })
		if err != nil {
			return damages, err
		}
		l.segments, marks = append(l.segments, s), append(marks, more...)
		l.bytes += s.size
		next = s.end()
	}
	for _, seq := range marks {
		if s := l.holding(seq); s != nil {
			s.done(seq)
		}
	}
	if err := l.tidy(true); err != nil {
		return damages, err
	}
	return damages, l.begin(next)
}

// begin starts a new segment.
func (l *Log) begin(next uint64) error {
	if n := len(l.segments); n > 0 && l.segments[n-1].first == next {
		return nil // reuse the last one, which is empty
	}
	s, err := create(l.config.Dir, next)
	if err != nil {
		return err
	}
	l.segments = append(l.segments, s)
	l.bytes += s.size
	return nil
}

// active is the segment that is written to.
func (l *Log) active() *segment { return l.segments[len(l.segments)-1] }

// holding is the segment of an entry, or nil.
func (l *Log) holding(seq uint64) *segment {
	i, found := slices.BinarySearchFunc(l.segments, seq, func(s *segment, seq uint64) int {
		switch {
		case s.end() <= seq:
			return -1
		case s.first > seq:
			return 1
		}
		return 0
	})
	if !found {
		return nil
	}
	return l.segments[i]
}

// Append adds entries, all or none, and returns their first sequence number once they
// are on the disk. Those that are not essential leave an eighth of the log to those
// that are. The error is ErrFull, or the disk's.
func (l *Log) Append(essential bool, bodies ...[]byte) (first uint64, err error) {
	entries := make([]Entry, len(bodies))
	for i, body := range bodies {
		entries[i].Body = body
	}
	first, commit, err := l.Begin(essential, entries...)
	if err == nil {
		err = commit()
	}
	if err != nil {
		return 0, err
	}
	return first, nil
}

// Begin is the first half of Append. The entries are on the disk when commit has returned nil.
func (l *Log) Begin(essential bool, entries ...Entry) (first uint64, commit func() error, err error) {
	about := func(err error) error {
		if err != nil {
			return fmt.Errorf("append to the log %s: %w", l.config.Dir, err)
		}
		return nil
	}
	var b *batch
	if err = l.rotate(l.config.SegmentBytes); err == nil {
		first, b, err = l.write(essential, entries)
	}
	return first, func() error { return about(l.commit(b)) }, about(err)
}

// write hands entries to the operating system.
func (l *Log) write(essential bool, entries []Entry) (first uint64, b *batch, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return 0, nil, ErrClosed
	}
	s := l.active()
	first = s.end()
	buf := l.unwrittenMarks()
	marked := len(buf)
	var offsets []uint32
	for i, e := range entries {
		if len(e.Body) > MaxEntry {
			return 0, nil, fmt.Errorf("%w: %d bytes; at most %d", ErrTooLarge, len(e.Body), MaxEntry)
		}
		offsets = append(offsets, uint32(s.size)+uint32(len(buf)))
		buf = appendFrame(buf, frame{entryFrame, first + uint64(i), e.Body})
	}
	limit := l.config.MaxBytes
	if !essential {
		limit -= limit / 8
	}
	if l.bytes+int64(len(buf)) > limit {
		return 0, nil, fmt.Errorf("%w: %d of %d bytes are in use; the backlog must be delivered to the database first",
			ErrFull, l.bytes, l.config.MaxBytes)
	}
	if !l.batch.begun {
		l.batch.begun, l.batch.from, l.batch.entries = true, s.size, len(s.offsets)
	}
	if err := s.write(buf); err != nil {
		return 0, nil, full(err)
	}
	if marked > 0 {
		l.marks = nil
	}
	l.bytes += int64(len(buf))
	s.offsets = append(s.offsets, offsets...)
	s.waiting += len(offsets)
	for i, e := range entries {
		e.Seq = first + uint64(i)
		l.recent.add(e)
	}
	return first, l.batch, nil
}

// full translates a disk-full error to ErrFull.
func full(err error) error {
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		return fmt.Errorf("%w: %w; free some disk space", ErrFull, err)
	}
	return err
}

// unwrittenMarks encodes the pending done marks as frames.
func (l *Log) unwrittenMarks() []byte {
	var buf []byte
	for list := range slices.Chunk(l.marks, MaxEntry/8) {
		buf = appendFrame(buf, marksOf(list))
	}
	return buf
}

// Scrub begins a new segment, so that the entries so far leave the disk once all of them are done. A quiet log never fills one.
func (l *Log) Scrub() error {
	err := l.rotate(0)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return ErrClosed
	}
	return errors.Join(err, l.tidy(false))
}

// rotate begins a new segment if the active one has reached a size.
func (l *Log) rotate(size int64) error {
	l.mu.Lock()
	due := !l.closed && l.active().size >= size
	l.mu.Unlock()
	if !due {
		return nil
	}
	l.syncing.Lock()
	defer l.syncing.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed || l.active().size < size {
		return nil
	}
	s, b := l.active(), l.batch
	l.batch = &batch{}
	if err := l.synced(s, b, s.sync()); err != nil {
		return err
	}
	return full(l.begin(s.end()))
}

// commit returns when the batch is on disk. The first caller syncs for all (group commit).
func (l *Log) commit(b *batch) error {
	l.syncing.Lock()
	defer l.syncing.Unlock()
	if b.over {
		return b.err
	}
	l.mu.Lock()
	s := l.active()
	l.batch = &batch{} // others write on meanwhile
	l.mu.Unlock()
	err := s.sync()
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.synced(s, b, err)
}

// synced records the fsync result of a batch of the active segment. On failure, that batch and all later writes are rolled back and fail,
// and the log starts a new segment. Both locks are held.
func (l *Log) synced(s *segment, b *batch, err error) error {
	b.over = true
	if err == nil || !b.begun {
		return nil
	}
	next := s.end()
	for _, offset := range s.offsets[b.entries:] {
		if offset != 0 {
			s.waiting--
		}
	}
	s.offsets, l.recent = s.offsets[:b.entries], recent{}
	l.bytes -= s.size - b.from
	s.size = b.from
	b.err = errors.Join(fmt.Errorf("fsync: %w", full(err)), s.file.Truncate(b.from), l.begin(next))
	l.batch.over, l.batch.err = true, b.err
	l.batch = &batch{}
	return b.err
}

// After returns the next entries that wait, at most n, whose numbers are above seq.
// Entries may be among them that are not on the disk yet.
func (l *Log) After(seq uint64, n int) ([]Entry, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	var list []Entry
	for _, s := range l.segments {
		if s.end() <= seq+1 || s.waiting == 0 {
			continue
		}
		from := max(seq+1, s.first)
		for i, offset := range s.offsets[from-s.first:] {
			if len(list) >= n {
				return list, nil
			}
			if offset == 0 {
				continue
			}
			number := from + uint64(i)
			if e, found := l.recent.take(number); found {
				list = append(list, e)
				continue
			}
			body, err := s.entry(offset, number)
			if err != nil && !errors.Is(err, ErrDamaged) {
				return list, fmt.Errorf("read %s: %w", s.path, err)
			}
			list = append(list, Entry{Seq: number, Body: body, Err: err})
		}
	}
	return list, nil
}

// Last returns the sequence number of the last entry that was appended.
func (l *Log) Last() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.active().end() - 1
}

// Done removes an entry. It does not wait for the disk.
func (l *Log) Done(seq uint64) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return ErrClosed
	}
	s := l.holding(seq)
	if s == nil || !s.done(seq) {
		return nil
	}
	l.recent.take(seq)
	l.marks = append(l.marks, seq)
	if len(l.marks) >= marksAtOnce {
		l.writeMarks()
	}
	if err := l.tidy(false); err != nil {
		return fmt.Errorf("remove a segment of the log %s: %w", l.config.Dir, err)
	}
	return nil
}

// marksAtOnce is how many marks may be missing after a crash, if nothing is appended
// meanwhile.
const marksAtOnce = 128

// writeMarks writes the done marks. After a failure it retries with the next entry; at worst entries are delivered again.
func (l *Log) writeMarks() {
	buf := l.unwrittenMarks()
	if len(buf) == 0 || l.active().write(buf) != nil {
		return
	}
	l.marks = nil
	l.bytes += int64(len(buf))
}

// tidy removes segments from the oldest on whose entries are all done; the active one
// only if all is true.
func (l *Log) tidy(all bool) error {
	for len(l.segments) > 0 && l.segments[0].waiting == 0 && (all || len(l.segments) > 1) {
		s := l.segments[0]
		if err := s.remove(); err != nil {
			return err
		}
		l.bytes -= s.size
		l.segments = l.segments[1:]
	}
	return nil
}

// Usage is the size of a log.
type Usage struct {
	Waiting int   // entries
	Bytes   int64 // of all segments
	Max     int64
	Free    int64 // available disk space in bytes; -1: unknown
}

// Usage returns how full the log is.
func (l *Log) Usage() Usage {
	free := int64(-1)
	var disk syscall.Statfs_t
	if syscall.Statfs(l.config.Dir, &disk) == nil {
		free = int64(disk.Bavail) * disk.Bsize
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	u := Usage{Bytes: l.bytes, Max: l.config.MaxBytes, Free: free}
	for _, s := range l.segments {
		u.Waiting += s.waiting
	}
	return u
}

// Close writes the done marks and unlocks the folder.
func (l *Log) Close() error {
	l.syncing.Lock()
	defer l.syncing.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil
	}
	l.closed = true
	l.writeMarks()
	err := l.active().file.Sync()
	l.release()
	return err
}

// release closes the files.
func (l *Log) release() {
	for _, s := range l.segments {
		if s.file != nil {
			s.file.Close()
		}
	}
	if l.lock != nil {
		// A child process has a copy of the descriptor until its exec, so closing alone may leave the lock held.
		_ = syscall.Flock(int(l.lock.Fd()), syscall.LOCK_UN)
		l.lock.Close()
	}
}
