package cli

import (
	"bufio"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"slices"
	"strings"
	"syscall"
)

// export is a data set that can be exported to a file.
type export struct {
	what string
	path string            // of the API
	head map[string]string // file prefix, by format
}

var (
	usageRecords = export{"usage records", "/xdrs/export", map[string]string{"csv": "id,conference_id,", "jsonl": `{"id":"`}}
	corrections  = export{"corrections", "/xdrs/corrections", map[string]string{"csv": "id,corrected_at,", "jsonl": `{"correctedAt":"`}}
)

// mode is how a file is opened. again explains how to resume an interrupted export.
type mode struct {
	flags int
	again string
}

var (
	whole   = mode{os.O_CREATE | os.O_EXCL, "continue with --resume"}
	resumed = mode{0, "continue with --resume"}
	fetched = mode{os.O_CREATE, "the same command resumes it"}
)

// exportToFile writes an export to a file, or resumes one.
func exportToFile(t task, e export, q query, format, name string, m mode) (err error) {
	f, err := openLocked(name, m.flags)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	q = query{maps.Clone(q.Values)}
	if m != whole {
		last, err := e.truncatePartial(f, format)
		if err == nil && last != "" && format == "csv" {
			err = sameColumns(f, q)
		}
		if err != nil {
			return fmt.Errorf("resume %s: %w", name, err)
		}
		q.add("after", last)
	}
	if err := t.node.Stream(t, e.path, q.Values, f); err != nil {
		return fmt.Errorf("%w\n(%s holds the %s so far; %s)", err, name, e.what, m.again)
	}
	if err := f.Sync(); err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	return nil
}

// sameColumns returns an error unless a CSV file has exactly the optional columns that a query asks for.
func sameColumns(f io.ReaderAt, q query) error {
	header, err := csv.NewReader(io.NewSectionReader(f, 0, math.MaxInt64)).Read()
	if err != nil {
		return err
	}
	for _, c := range []struct{ column, parameter string }{{"user", "withUser"}, {"cost", "withCost"}} {
		switch has, asked := slices.Contains(header, c.column), q.Get(c.parameter) == "true"; {
		case has && !asked:
			return fmt.Errorf("it has the column %s: add --with-%[1]s", c.column)
		case asked && !has:
			return fmt.Errorf("it lacks the column %s: leave --with-%[1]s out, or begin another file", c.column)
		}
	}
	return nil
}

// openLocked opens a file exclusively, because two exports would append the same records.
func openLocked(name string, flags int) (*os.File, error) {
	f, err := os.OpenFile(name, os.O_RDWR|flags, 0o600)
	switch {
	case errors.Is(err, os.ErrExist):
		return nil, fmt.Errorf("--file %s already exists: choose another name, or continue it with --resume", name)
	case err != nil:
		return nil, fmt.Errorf("export file: %w", err)
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); errors.Is(err, syscall.EWOULDBLOCK) {
		f.Close()
		return nil, fmt.Errorf("another export is writing to %s: wait until it ends", name)
	}
	return f, nil // a file system without locks must not prevent exports
}

// truncatePartial removes an incomplete last record, seeks to the new end, and returns the last record's ID, or "".
func (e export) truncatePartial(f *os.File, format string) (last string, err error) {
	if err := e.begins(f, format); err != nil {
		return "", err
	}
	last, end, err := wholeRecords(f, format)
	if err != nil {
		return "", err
	}
	if err := f.Truncate(end); err != nil {
		return "", fmt.Errorf("truncate the incomplete last record: %w", err)
	}
	if _, err := f.Seek(end, io.SeekStart); err != nil {
		return "", fmt.Errorf("seek to the end: %w", err)
	}
	return last, nil
}

// begins returns an error unless the file starts like this export, because truncating another file would lose data.
func (e export) begins(f io.ReaderAt, format string) error {
	head := make([]byte, len(e.head[format]))
	n, err := f.ReadAt(head, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if !strings.HasPrefix(e.head[format], string(head[:n])) {
		return fmt.Errorf("it does not look like an export of %s as %s: it begins with %q", e.what, format, head[:n])
	}
	return nil
}

// wholeRecords finds the last record that ends in a line break, and where it ends.
func wholeRecords(f io.ReaderAt, format string) (last string, end int64, err error) {
	all := io.NewSectionReader(f, 0, math.MaxInt64)
	if format == "jsonl" {
		return wholeLines(all)
	}
	lines := csv.NewReader(bufio.NewReader(all))
	lines.FieldsPerRecord = -1 // a later version may have added columns since the file was begun
	for first := true; ; first = false {
		row, err := lines.Read()
		if err != nil || !endsLine(f, lines.InputOffset()) {
			return last, end, nil // the end, or a partial record; without a record the header is rewritten
		}
		if !first {
			last, end = row[0], lines.InputOffset()
		}
	}
}

// endsLine reports whether there is a line break before offset.
func endsLine(f io.ReaderAt, offset int64) bool {
	var b [1]byte
	_, err := f.ReadAt(b[:], offset-1)
	return err == nil && b[0] == '\n'
}

func wholeLines(r io.Reader) (last string, end int64, err error) {
	lines := bufio.NewReader(r)
	for {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			return last, end, nil // the end, or a partial line
		}
		var record struct {
			ID string `json:"id"`
		}
		if err := json.Unmarshal(line, &record); err != nil || record.ID == "" {
			return "", 0, fmt.Errorf("there is no record after byte %d", end)
		}
		last, end = record.ID, end+int64(len(line))
	}
}
