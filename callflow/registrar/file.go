package registrar

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store/durable"
)

const (
	// saveInterval is also the span of registrations that a single node loses in a crash.
	saveInterval = time.Second
	// spareLines is how many obsolete lines the file may have beyond one for each binding.
	spareLines = 1000
	// maxLine is far above a binding, whose parts come from one SIP message.
	maxLine = 1 << 20
	// Saving works in small steps, whose memory stays in the CPU's cache.
	bindingsPerStep, writeBuffer = 32, 32 << 10
)

// File keeps a table's bindings across restarts. It is a log with one JSON line for each change, which is rewritten when most of
// its lines are obsolete. It is synced, because a phone may not register again for an hour.
type File struct {
	Path   string
	Table  *Table
	Clock  clockwork.Clock
	Logger hclog.Logger

	log      *os.File // nil if it has to be rewritten
	position uint64   // in the table's changes
	lines    int
	failing  bool
	scrub    atomic.Bool
}

// Load adds the file's bindings to the table. It skips lines that it cannot read, as after a power cut.
func (f *File) Load() error {
	file, err := os.Open(f.Path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return fmt.Errorf("load the registrations: %w", err)
	}
	defer file.Close()
	lines := bufio.NewScanner(file)
	lines.Buffer(nil, maxLine)
	now := f.Clock.Now()
	for lines.Scan() {
		var b Binding
		if json.Unmarshal(lines.Bytes(), &b) == nil {
			f.Table.Learn([]Binding{b}, now)
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("load the registrations from %s: %w", f.Path, err)
	}
	return nil
}

// Run saves the table's changes until ctx is done, and once more then.
func (f *File) Run(ctx context.Context) error {
	tick := pacing.Aligned(f.Clock).NewTicker(saveInterval)
	defer tick.Stop()
	defer f.close()
	for stopping := false; !stopping; {
		select {
		case <-tick.Chan():
		case <-ctx.Done():
			stopping = true
		}
		err := f.save()
		if err != nil && !f.failing {
			f.Logger.Warn("saving the registrations failed; a restart would forget them", "file", f.Path, "error", err)
		}
		f.failing = err != nil
		if f.failing {
			f.close()
		}
	}
	return nil
}

// Scrub has Run rewrite the file without old bindings. Any goroutine may call it.
func (f *File) Scrub() { f.scrub.Store(true) }

func (f *File) save() error {
	scrub := f.scrub.Swap(false)
	size, last := f.Table.extent()
	switch {
	case scrub:
		f.Table.Learn(nil, f.Clock.Now().UTC()) // an idle table forgets nothing by itself
	case last == f.position && !f.failing:
		return nil
	case f.log != nil && f.lines <= 4*size+spareLines:
		return f.write(f.log)
	}
	f.close()
	file, err := os.OpenFile(f.Path+".new", os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	f.log, f.position, f.lines = file, 0, 0
	if err := f.write(file); err != nil {
		return err
	}
	return durable.Rename(file.Name(), f.Path)
}

// write appends the changes up to now.
func (f *File) write(to *os.File) error {
	out := bufio.NewWriterSize(to, writeBuffer)
	encoder := json.NewEncoder(out)
	var changed []Binding
	for _, last := f.Table.extent(); f.position < last; {
		var next uint64
		changed, next = f.Table.since(changed, f.position, bindingsPerStep, nil)
		for i := range changed {
			if err := encoder.Encode(&changed[i]); err != nil {
				return err
			}
		}
		f.position, f.lines = next, f.lines+len(changed)
		if len(changed) < bindingsPerStep {
			f.position = max(next, last)
		}
	}
	if err := out.Flush(); err != nil {
		return err
	}
	return to.Sync()
}

func (f *File) close() {
	if f.log != nil {
		_ = f.log.Close() // the next start rewrites it
		f.log = nil
	}
}
