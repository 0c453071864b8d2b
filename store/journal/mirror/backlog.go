package mirror

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/store/durable"
	"github.com/conclave-voice/conclave/store/journal"
)

// Backlog keeps the lines that some node lacks across a restart, in a file for each call of Broadcast.Share. A file stays until all nodes
// have its lines, so after a restart some may get them twice, as after a lost answer. Set its fields, and give it to OpenBroadcast.
type Backlog struct {
	Dir string
	// Sealer encrypts the lines, which have secrets.
	Sealer journal.Sealer
	// Keep is how long lines wait for a node, up to maxWait.
	Keep time.Duration

	mu      sync.Mutex
	numbers []uint64 // of the files
}

type backlogFile struct {
	At     time.Time `json:"at"`
	Nodes  []string  `json:"nodes"`
	Sealed []byte    `json:"sealed"`
}

const backlogLabel = "backlog"

// maxWait bounds Keep. A receiver retains lines from their arrival, and erased data may outlast the retention by a day at most.
const maxWait = 20 * time.Hour

func (b *Backlog) expired(it item) bool { return time.Since(it.at) > min(b.Keep, maxWait) }

// path pads the number, so that the names sort in the order of the lines.
func (b *Backlog) path(number uint64) string {
	return filepath.Join(b.Dir, fmt.Sprintf("%020d", number))
}

func (b *Backlog) save(it item, nodes []string) error {
	if err := os.MkdirAll(b.Dir, 0o700); err != nil {
		return err
	}
	if err := durable.WriteJSON(b.path(it.number), backlogFile{it.at, nodes, b.Sealer.Seal(backlogLabel, it.lines)}); err != nil {
		return err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.numbers = append(b.numbers, it.number)
	return nil
}

// load calls each for the saved items, in order. It reports and removes the files that it cannot read.
func (b *Backlog) load(each func(it item, nodes []string)) error {
	files, failed := os.ReadDir(b.Dir)
	if errors.Is(failed, os.ErrNotExist) {
		return nil
	}
	for _, f := range files {
		it, nodes, err := b.read(f.Name())
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("read %s: %w", f.Name(), err), os.Remove(filepath.Join(b.Dir, f.Name())))
			continue
		}
		b.numbers = append(b.numbers, it.number)
		each(it, nodes)
	}
	return failed
}

func (b *Backlog) read(name string) (it item, nodes []string, err error) {
	if it.number, err = strconv.ParseUint(name, 10, 64); err != nil {
		return it, nil, err
	}
	file, err := durable.ReadJSON[backlogFile](filepath.Join(b.Dir, name))
	if err != nil {
		return it, nil, err
	}
	it.at = file.At
	it.lines, err = b.Sealer.Open(backlogLabel, file.Sealed)
	return it, file.Nodes, err
}

// prune removes the files below a number. If that fails, the next call tries again.
func (b *Backlog) prune(below uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.numbers = slices.DeleteFunc(b.numbers, func(n uint64) bool { return n < below && os.RemoveAll(b.path(n)) == nil })
}
