package retained

import (
	"bufio"
	"bytes"
	"compress/flate"
	"compress/gzip"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store/durable"
)

const (
	plainSuffix      = ".log"
	compressedSuffix = ".log.gz"
	// unfinished is the file of a segment that is being compressed.
	unfinished = "compressing"
)

// segment is one file of the log.
type segment struct {
	first      uint64
	created    time.Time
	bytes      int64
	compressed bool
}

func (s segment) until() time.Time { return s.created.Add(segmentSpan) }

func (s segment) path(dir string) string {
	suffix := plainSuffix
	if s.compressed {
		suffix = compressedSuffix
	}
	return filepath.Join(dir, fmt.Sprintf("%020d-%d%s", s.first, s.created.Unix(), suffix))
}

// segmentsIn lists the segments of a folder, the oldest first.
func segmentsIn(dir string) (segments []segment, err error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, f := range files {
		s := segment{compressed: strings.HasSuffix(f.Name(), compressedSuffix)}
		var created int64
		_, _ = fmt.Sscanf(f.Name(), "%d-%d", &s.first, &created) // another file fails the comparison below
		s.created = time.Unix(created, 0)
		if filepath.Base(s.path(dir)) != f.Name() {
			continue
		}
		info, err := f.Info()
		if err != nil {
			return nil, err
		}
		if n := len(segments); n > 0 && segments[n-1].first == s.first { // a crash came between compression and removal
			if err := os.Remove(segments[n-1].path(dir)); err != nil {
				return nil, err
			}
			segments = segments[:n-1]
		}
		s.bytes = info.Size()
		segments = append(segments, s)
	}
	return segments, nil
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func checksum(position, text []byte) uint32 {
	return crc32.Update(crc32.Checksum(position, castagnoli), castagnoli, text)
}

// lineOverhead is the most that appendLine adds to a text.
const lineOverhead = len("18446744073709551615 ffffffff \n")

func appendLine(b []byte, e Entry) []byte {
	start := len(b)
	b = strconv.AppendUint(b, e.Position, 10)
	b = fmt.Appendf(b, " %08x ", checksum(b[start:], e.Text))
	return append(append(b, e.Text...), '\n')
}

// parseLine reports false for a line that is torn or damaged.
func parseLine(line []byte) (e Entry, ok bool) {
	position, rest, _ := bytes.Cut(bytes.TrimSuffix(line, []byte("\n")), []byte(" "))
	sum, text, _ := bytes.Cut(rest, []byte(" "))
	want, err := strconv.ParseUint(string(sum), 16, 32)
	if err != nil || uint32(want) != checksum(position, text) {
		return e, false
	}
	e.Position, err = strconv.ParseUint(string(position), 10, 64)
	e.Text = text
	return e, err == nil
}

// read calls each for the sound entries, and reports whether it has always returned true.
func (s segment) read(dir string, each func(Entry) bool) (more bool, err error) {
	file, err := os.Open(s.path(dir))
	if err != nil {
		return true, unlessDamaged(err)
	}
	defer file.Close()
	var text io.Reader = file
	if s.compressed {
		if text, err = gzip.NewReader(file); err != nil {
			return true, unlessDamaged(err)
		}
	}
	for lines := bufio.NewReader(text); ; {
		line, err := lines.ReadBytes('\n')
		if e, ok := parseLine(line); ok && !each(e) {
			return false, nil
		}
		if err != nil {
			return true, unlessDamaged(err)
		}
	}
}

// unlessDamaged drops the errors that would come again at each attempt. The reader sees a gap instead.
func unlessDamaged(err error) error {
	if _, corrupt := errors.AsType[flate.CorruptInputError](err); corrupt {
		return nil
	}
	for _, final := range []error{io.EOF, io.ErrUnexpectedEOF, gzip.ErrChecksum, gzip.ErrHeader, os.ErrNotExist} {
		if errors.Is(err, final) {
			return nil
		}
	}
	return err
}

// compress writes the compressed form of a segment beside it.
func (s segment) compress(dir string) (packed segment, err error) {
	plain, err := os.Open(s.path(dir))
	if err != nil {
		return s, err
	}
	defer plain.Close()
	file, err := os.OpenFile(filepath.Join(dir, unfinished), os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return s, err
	}
	defer os.Remove(file.Name())
	packer, _ := gzip.NewWriterLevel(file, gzip.BestSpeed) // the level is valid
	_, copied := io.Copy(packer, plain)
	closed := packer.Close()
	packed = segment{first: s.first, created: s.created, compressed: true}
	packed.bytes, err = file.Seek(0, io.SeekCurrent)
	if err := errors.Join(copied, closed, err, file.Sync(), file.Close()); err != nil {
		return s, err
	}
	if err := os.Rename(file.Name(), packed.path(dir)); err != nil {
		return s, err
	}
	return packed, durable.SyncDir(dir)
}
