package history

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"
)

// File keeps a log from a clean stop until the next start. It does not exist while the node runs, so erasures and expiry need only
// change memory. A node repeats all erasures when it starts, including those that it has missed.
type File struct {
	Path   string
	Log    *Log
	Logger hclog.Logger
}

// Line is a line of the file, with one list of entries. The last line has only Since, so a torn file does not pass for complete.
type Line struct {
	Owner   Owner     `json:"owner,omitzero"`
	Entries []Entry   `json:"entries,omitempty"`
	Since   time.Time `json:"since,omitzero"`
}

// Load fills the log, which must not be in use yet.
func (f File) Load() error {
	file, err := os.Open(f.Path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	defer file.Close()
	for l, lines := f.Log, json.NewDecoder(bufio.NewReader(file)); ; {
		var line Line
		if err := lines.Decode(&line); err != nil {
			return fmt.Errorf("read %s: %w", f.Path, err)
		}
		if !line.Since.IsZero() {
			l.since = line.Since
			return nil
		}
		if list := slices.DeleteFunc(line.Entries, l.isOld); len(list) > 0 {
			l.lists[listKey{line.Owner, list[0].Event == Refused}] = list
			l.size += len(list)
		}
	}
}

// Run removes the file, and writes it when ctx is done.
func (f File) Run(ctx context.Context) error {
	if err := os.Remove(f.Path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		f.Logger.Error("removing the saved history of registrations failed; erasures do not reach it", "error", err)
	}
	<-ctx.Done()
	if err := f.save(); err != nil {
		f.Logger.Warn("saving the history of registrations failed", "error", err)
	}
	return nil
}

func (f File) save() error {
	file, err := os.OpenFile(f.Path, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	out := bufio.NewWriter(file)
	return errors.Join(f.Log.encode(json.NewEncoder(out)), out.Flush(), file.Close())
}

func (l *Log) encode(lines *json.Encoder) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for key, list := range l.lists {
		if err := lines.Encode(Line{Owner: key.Owner, Entries: list}); err != nil {
			return err
		}
	}
	return lines.Encode(Line{Since: l.since})
}
