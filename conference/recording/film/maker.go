package film

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

const (
	// A node has at most maxQueued films that wait or are being made, and works on those of maxBegun customers in turn.
	maxQueued, maxQueuedEach, maxBegun = 256, 16, 4
	// retryAfter is the least time for which a failure is reported instead of another attempt.
	retryAfter = 30 * time.Second
)

// MakerStore is the database of a Maker.
type MakerStore interface {
	Store
	RemovedRecordings(ctx context.Context, ids []store.RecordingID) ([]store.RecordingID, error)
}

// Config configures a Maker.
type Config struct {
	Dir    string // of this node's films
	FFmpeg string // a name or a path; empty: this node makes no films
	// Spare returns how many more bytes of the disk films may take. It is negative if they have to make room.
	Spare  func() (int64, error)
	Store  MakerStore
	Files  Files
	Clock  clockwork.Clock
	Logger hclog.Logger
}

// Maker makes and keeps this node's films. Create one with NewMaker, and call Run. It is safe for concurrent use.
type Maker struct {
	config           Config
	cache            *cache
	queued           *quota.Pool[store.CustomerID]
	begun, processes *quota.Turns[store.CustomerID]
	working          sync.WaitGroup

	mu      sync.Mutex
	jobs    map[Key]*job
	stopped bool
}

// job is a film that waits, is being made, or has just failed. The Maker's lock guards it.
type job struct {
	status  Status
	cancel  context.CancelFunc
	retryAt time.Time
}

// NewMaker opens the directory.
func NewMaker(c Config) (*Maker, error) {
	films, err := openCache(c.Dir, c.Spare)
	if err != nil {
		return nil, fmt.Errorf("open the directory of films: %w", err)
	}
	turns := func(n int) *quota.Turns[store.CustomerID] {
		return quota.NewTurns[store.CustomerID](quota.Limits{Running: n, RunningEach: 1, WaitingEach: maxQueuedEach})
	}
	return &Maker{config: c, cache: films, queued: quota.NewPool[store.CustomerID](maxQueued, maxQueuedEach),
		begun: turns(maxBegun), processes: turns(max(runtime.GOMAXPROCS(0)/4, 1)), jobs: map[Key]*job{}}, nil
}

// ffmpeg looks for the program each time, so that installing it needs no restart.
func (m *Maker) ffmpeg() (string, error) {
	path, err := exec.LookPath(m.config.FFmpeg)
	if err != nil {
		return "", err
	}
	return filepath.Abs(path)
}

// Answer returns a film's status at this node, and starts it on request. The work outlasts ctx, but keeps its values.
func (m *Maker) Answer(ctx context.Context, r Request) Status {
	m.mu.Lock()
	defer m.mu.Unlock()
	if j := m.jobs[r.Key]; j != nil {
		return j.status
	}
	if f, found := m.cache.use(r.Key, m.config.Clock.Now()); found {
		return Status{State: Ready, Size: f.size}
	}
	if _, err := m.ffmpeg(); err != nil {
		return Status{State: Unavailable, Detail: "ffmpeg is not installed on the server, or is turned off"}
	}
	if !r.Start || m.stopped {
		return Status{State: Absent}
	}
	release, err := m.queued.Take(r.Customer, 1)
	if err != nil {
		return Status{State: Failed, Detail: "too many recordings are waiting to be converted; try again later"}
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	j := &job{status: Status{State: Waiting}, cancel: cancel}
	m.jobs[r.Key] = j
	m.working.Go(func() {
		defer release()
		defer cancel()
		m.work(ctx, r, j)
	})
	return j.status
}

// Open opens a finished film, or returns store.ErrNotFound.
func (m *Maker) Open(key Key) (io.ReadSeekCloser, error) {
	f, found := m.cache.use(key, m.config.Clock.Now())
	if !found {
		return nil, fmt.Errorf("film of recording %s: %w", key.Recording, store.ErrNotFound)
	}
	return os.Open(m.cache.path(f))
}

// work waits for a job's turn, does it, and records the outcome.
func (m *Maker) work(ctx context.Context, r Request, j *job) {
	logger := m.config.Logger.With("recording", r.Recording)
	done, err := m.begun.Wait(ctx, r.Customer)
	began := m.config.Clock.Now()
	if err == nil {
		err = contain.Do("recording", logger, func() error { return m.makeFilm(ctx, r, j, logger) })
		done()
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if err == nil || ctx.Err() != nil {
		delete(m.jobs, r.Key)
		return
	}
	logger.Error("making a film failed", "error", err)
	j.status = Status{State: Failed, Detail: explain(err)}
	j.retryAt = m.config.Clock.Now().Add(max(retryAfter, m.config.Clock.Since(began)))
}

// explain leaves out the paths and addresses of an error, because customers read it.
func explain(err error) string {
	for _, known := range []error{errNoRoom, errUnreadable, errFFmpeg} {
		if errors.Is(err, known) {
			return known.Error()
		}
	}
	return "the conversion has failed; the node's log has the reason"
}

func (m *Maker) makeFilm(ctx context.Context, request Request, j *job, logger hclog.Logger) error {
	source, err := Load(ctx, m.config.Store, store.Scope{CustomerID: request.Customer}, request.Recording)
	if err != nil || source.Key != request.Key { // it has changed while it waited, and the next request has the new key
		return err
	}
	dir, err := m.cache.newWorkDir()
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	r := renderer{source: source, files: m.config.Files, dir: dir, makeRoom: m.cache.makeRoom, logger: logger}
	r.run = func(ctx context.Context, c *command) error { return m.runFFmpeg(ctx, request.Customer, dir, c) }
	r.progress = func(done time.Duration) {
		m.mu.Lock()
		defer m.mu.Unlock()
		j.status = Status{State: Making, Percent: int(95 * done / source.length)}
	}
	r.progress(0)
	began := m.config.Clock.Now()
	if err := r.render(ctx); err != nil {
		return err
	}
	logger.Info("made a film", "length", source.length, "took", m.config.Clock.Since(began))
	return m.cache.add(source, filepath.Join(dir, filmFile), m.config.Clock.Now())
}

func (m *Maker) runFFmpeg(ctx context.Context, customer store.CustomerID, dir string, c *command) error {
	done, err := m.processes.Wait(ctx, customer)
	if err != nil {
		return err
	}
	defer done()
	path, err := m.ffmpeg()
	if err == nil {
		err = m.cache.makeRoom(c.bytes)
	}
	if err != nil {
		return err
	}
	err = isolate.Program{Path: path, Dir: dir, Memory: maxMemory, FileSize: c.bytes, Time: c.time}.Run(ctx, c.args...)
	if _, exited := errors.AsType[*exec.ExitError](err); exited {
		return fmt.Errorf("%w: %w", errFFmpeg, err)
	}
	return err
}

// Queued returns the number of films that wait or are being made.
func (m *Maker) Queued() int { return m.queued.Used() }
