package journal

import (
	"bufio"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"time"
)

// deadLetter is a record that the store refuses permanently.
type deadLetter struct {
	Dead   time.Time `json:"dead"`
	Reason string    `json:"reason"`
	// Why and By are set once an operator has discarded it.
	Why    string          `json:"why,omitempty"`
	By     string          `json:"by,omitempty"`
	Record json.RawMessage `json:"record,omitempty"`
	Bytes  []byte          `json:"bytes,omitempty"` // of a record that is no JSON
}

// deadLetters is the dead-letter file, with one JSON object per line.
type deadLetters struct {
	path    string
	records map[[sha256.Size]byte]bool // those that it has, once count has read it
}

func newDeadLetters(path string) deadLetters { return deadLetters{path, map[[sha256.Size]byte]bool{}} }

func (d deadLetters) has(record []byte) bool {
	return len(record) > 0 && d.records[sha256.Sum256(record)]
}

func (d deadLetters) index(l deadLetter) { d.records[sha256.Sum256(l.Record)] = true }

// add keeps a record, and returns when it is on the disk.
func (d deadLetters) add(now time.Time, reason error, text []byte) error {
	letter := deadLetter{Dead: now.UTC(), Reason: reason.Error()}
	if json.Valid(text) {
		letter.Record = text
	} else {
		letter.Bytes = text
	}
	err := appendLine(d.path, letter)
	if err == nil {
		d.index(letter)
	}
	return err
}

// appendLine durably appends a dead letter to a file.
func appendLine(path string, letter deadLetter) error {
	line, err := json.Marshal(letter)
	if err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if _, err := f.Write(append(line, '\n')); err != nil {
		return errors.Join(err, f.Truncate(info.Size()))
	}
	return f.Sync()
}

// replace rewrites the file. The old one remains until the new one is on disk.
func (d deadLetters) replace(letters []deadLetter) error {
	f, err := os.OpenFile(d.path+".new", os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	lines := bufio.NewWriter(f)
	e := json.NewEncoder(lines)
	clear(d.records)
	for _, l := range letters {
		d.index(l)
		if err := e.Encode(l); err != nil {
			return err
		}
	}
	if err := errors.Join(lines.Flush(), f.Sync()); err != nil {
		return err
	}
	return os.Rename(f.Name(), d.path)
}

func (d deadLetters) count() (n int, err error) {
	err = read(d.path, func(l deadLetter) error { d.index(l); n++; return nil })
	return n, err
}

// read yields a file's dead letters in order. It skips a last line torn by a crash, whose record is still in the log.
func read(path string, each func(deadLetter) error) error {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer f.Close()
	lines := bufio.NewReader(f)
	for {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			return nil
		}
		var l deadLetter
		if json.Unmarshal(line, &l) != nil {
			continue // torn in the middle of the file: what was written behind it
		}
		if err := each(l); err != nil {
			return err
		}
	}
}
