package journal

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/durable"
	"github.com/conclave-voice/conclave/store/journal/retained"
	"github.com/conclave-voice/conclave/store/journal/wal"
	"github.com/conclave-voice/conclave/store/revision"
)

// Watermarks is the store's record of how far it has each journal. sqlstore.Watermarks has the contracts.
type Watermarks interface {
	Resume(ctx context.Context, j store.JournalID, origin string, end uint64) (store.Watermark, error)
	Advance(ctx context.Context, j store.JournalID, from, to uint64, at time.Time) error
	Verify(ctx context.Context, j store.JournalID, position uint64) error
	RecordRewind(ctx context.Context, w store.Rewind) error
}

// Retention makes a journal retain delivered records, and replay them to a store that has lost them.
type Retention struct {
	Store Watermarks
	Node  string
	// Revisions replays the configuration changes of Direct.Revise, which Sealer encrypts.
	Revisions Revisions
	Sealer    Sealer
	// Share sends lines to the other nodes' Copies.Receive, and returns the nodes that lack them after a bounded wait. Charged is called
	// for each settlement, and must not block. Both are nil on a single node.
	Share   func(ctx context.Context, lines []byte) (unreached []string)
	Charged func(store.XDR)
	// Revised is called with the configuration changes of all nodes before they are acknowledged. It may be nil.
	Revised func(revision.Revision)
	// NewAccounts returns those that it has not returned before. The node's charges need them, and not every node shares its revisions.
	NewAccounts func(context.Context) ([]store.NewAccount, error)
	// Keep is how long records are kept, as far as the journal's size allows.
	Keep time.Duration
	// Interval is the time between watermarks, and so the precision of a lost span.
	Interval time.Duration
	// Start is closed when the journal may begin to write to the store; nil: at once.
	Start <-chan struct{}
	// Rewound is called when the store has lost commits, and Replayed when it has this journal's again. They must not wait.
	Rewound, Replayed func()
}

// ErrReplaying means that the store may lack records that the journal had delivered.
var ErrReplaying = errors.New("the journal is verifying its watermark, or replaying lost records")

// retention keeps delivered records in the order of their commits, and the store's watermark in step with them.
// Its methods that others than run call do nothing if it is nil.
type retention struct {
	journal        *Journal
	config         Retention
	log            *retained.Log
	file           string // of identity
	id             store.JournalID
	wake           chan struct{}
	replayCommands replayCommands
	inDoubt        inDoubt
	// inherited are the positions of the last segment of earlier runs.
	inherited struct{ after, last uint64 }
	readBeats sync.Once

	mu       sync.Mutex
	origin   string        // written by run
	position uint64        // of the store's watermark
	resumes  uint64        // how often the watermark was resumed
	stale    uint64        // position of the last record whose write began before that
	current  chan struct{} // closed while the store is known to have all retained records

	rewound                   atomic.Bool
	rewinds, replayed, failed atomic.Uint64
	replayedAt                atomic.Int64 // when the last replay of lost commits has ended, in seconds since 1970
	warned                    atomic.Int64 // when, in seconds since 1970
}

// identity is the file that identifies the journal and its database.
type identity struct{ ID, Origin string }

func openRetention(j *Journal, c Retention) (r *retention, err error) {
	dir := filepath.Join(j.config.Dir, "delivered")
	r = &retention{journal: j, config: c, file: filepath.Join(dir, "identity.json"), wake: make(chan struct{}, 1), current: make(chan struct{})}
	if r.log, err = retained.Open(dir); err != nil {
		return nil, err
	}
	r.inherited.after, r.inherited.last = r.log.Before(j.clock.Now()), r.log.Last()
	kept := identity{ID: uuid.NewString()}
	text, err := os.ReadFile(r.file)
	if err == nil {
		err = json.Unmarshal(text, &kept)
	} else if errors.Is(err, os.ErrNotExist) {
		err = durable.WriteJSON(r.file, kept)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", r.file, err)
	}
	r.replayCommands.file = filepath.Join(dir, "hold.json")
	if r.replayCommands.sum, err = durable.ReadJSON[replayOrdered](r.replayCommands.file); err != nil {
		return nil, fmt.Errorf("read the hold of the replay: %w", err)
	}
	r.id, r.origin = store.JournalID{Node: c.Node, ID: kept.ID}, kept.Origin
	return r, nil
}

// run keeps the watermark until ctx is done.
func (r *retention) run(ctx context.Context) {
	if r.config.Start != nil {
		select {
		case <-r.config.Start:
		case <-ctx.Done():
			return
		}
	}
	tick := pacing.Aligned(r.journal.clock).NewTicker(r.config.Interval)
	defer tick.Stop()
	for {
		step := r.watermark
		if !r.isCurrent() {
			step = r.resume
		}
		if err := step(ctx); err != nil && ctx.Err() == nil {
			r.journal.logger.Debug("journal watermark failed", "error", err)
		}
		r.tidy()
		select {
		case <-tick.Chan():
		case <-r.wake:
		case <-ctx.Done():
			return
		}
	}
}

// watermark advances the store's watermark to the last retained record.
func (r *retention) watermark(ctx context.Context) error {
	if err := within(ctx, batchTime, r.retainNewAccounts); err != nil {
		return err
	}
	if err := within(ctx, attemptTime, r.resolveInDoubt); err != nil {
		return err
	}
	r.mu.Lock()
	from, to, current := r.position, r.log.Last(), pacing.IsClosed(r.current)
	r.mu.Unlock()
	if !current {
		return ErrReplaying
	}
	r.sync() // else a crash would give the same positions to other records
	now := r.journal.clock.Now().UTC()
	if err := r.advance(ctx, from, to, now); err != nil {
		return r.suspect(err)
	}
	text, err := encode("", now, &watermarked{to})
	r.mu.Lock()
	defer r.mu.Unlock()
	r.position = to
	if err == nil {
		r.log.Append(text)
	}
	return err
}

func (r *retention) retainNewAccounts(ctx context.Context) error {
	retain := r.begin()
	accounts, err := r.config.NewAccounts(ctx)
	for _, a := range accounts {
		retain(record{Key: accountKey(a.Account.ID), body: (*accountCreated)(&a)})
	}
	return err
}

func (r *retention) advance(ctx context.Context, from, to uint64, at time.Time) error {
	return within(ctx, attemptTime, func(ctx context.Context) error { return r.config.Store.Advance(ctx, r.id, from, to, at) })
}

// resume delivers again all that follows the store's watermark. After a mere restart that is a second's records.
func (r *retention) resume(ctx context.Context) error {
	attempt := replay{retention: r}
	err := within(ctx, attemptTime, func(ctx context.Context) (err error) {
		attempt.at, err = r.config.Store.Resume(ctx, r.id, r.origin, r.log.Last())
		return err
	})
	if err != nil {
		return err
	}
	if origin := attempt.at.Origin; origin != r.origin {
		if r.origin != "" {
			r.journal.logger.Warn("the database is not the one used before; records delivered to the previous one are not replayed")
		}
		if err := durable.WriteJSON(r.file, identity{r.id.ID, origin}); err != nil {
			r.warn(err)
		}
		r.mu.Lock()
		r.origin = origin
		r.mu.Unlock()
	}
	r.log.SkipTo(attempt.at.Position)
	if fault.Planted(fault.ReplaySkipped) {
		r.log.SkipTo(r.log.Last() + 1)
		if err := r.advance(ctx, attempt.at.Position, r.log.Last(), attempt.at.At); err != nil {
			return err
		}
		attempt.at.Position = r.log.Last()
	}
	r.mu.Lock()
	r.resumes++
	r.mu.Unlock()
	if err := attempt.run(ctx); err != nil {
		if r.rewound.Load() && ctx.Err() == nil {
			r.journal.logger.Warn("journal replay failed; retrying", "error", err)
		}
		return err
	}
	if r.rewound.Load() {
		r.replayedAt.Store(r.journal.clock.Now().Unix())
		r.rewound.Store(false)
		r.journal.logger.Info("journal replay complete; the database has this node's records again")
		r.config.Replayed()
	}
	pacing.Wake(r.journal.wake)
	return r.watermark(ctx)
}

// noticed is called when the store has lost commits.
func (r *retention) noticed() {
	if !r.rewound.Swap(true) {
		r.rewinds.Add(1)
		r.config.Rewound()
	}
}

// finish ends a replay that has come to a position, unless a later record may have gone to the server before.
func (r *retention) finish(position uint64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stale > position {
		return false
	}
	r.position = position
	close(r.current)
	return true
}

// caughtUp returns a channel that is closed when the store has all retained records.
func (r *retention) caughtUp() <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.current
}

func (r *retention) isCurrent() bool { return r == nil || pacing.IsClosed(r.caughtUp()) }

// suspect schedules a resume of the watermark if err requires one, and returns err.
func (r *retention) suspect(err error) error {
	if errors.Is(err, store.ErrWatermark) {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.requestResume()
	}
	return err
}

// requestResume schedules a resume of the watermark. The lock is held.
func (r *retention) requestResume() {
	if pacing.IsClosed(r.current) {
		r.current = make(chan struct{})
	}
	pacing.Wake(r.wake)
}

// verify returns an error unless the store has all retained records. No such error is an answer of the store.
func (r *retention) verify(ctx context.Context) error {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	position, current := r.position, pacing.IsClosed(r.current)
	if !current {
		r.requestResume()
	}
	r.mu.Unlock()
	if !current {
		return ErrReplaying
	}
	return r.suspect(r.verifyAt(ctx, position))
}

func (r *retention) verifyAt(ctx context.Context, position uint64) error {
	return within(ctx, attemptTime, func(ctx context.Context) error { return r.config.Store.Verify(ctx, r.id, position) })
}

// confirm returns err, unless it says that a row is missing and the store may have lost that.
func (r *retention) confirm(ctx context.Context, err error) error {
	if errors.Is(err, store.ErrNotFound) {
		if doubt := r.verify(ctx); doubt != nil {
			return doubt
		}
	}
	return err
}

// othersTime is for how long after its own replay a journal expects rows from the replays of other nodes.
const othersTime = 5 * time.Minute

// awaits reports whether a record was refused for a row that another node may yet bring back.
func (r *retention) awaits(rec record, err error) bool {
	if r == nil || !errors.Is(err, store.ErrNotFound) {
		return false
	}
	if _, payment := rec.body.(*entryPosted); payment && r.replayCommands.leavesOut() { // its account may be among them
		return false
	}
	return strings.HasPrefix(rec.Key, replayedKey) || r.replayedLately()
}

func (r *retention) replayedLately() bool {
	return r.rewound.Load() || r.journal.clock.Since(time.Unix(r.replayedAt.Load(), 0)) < othersTime
}

// begin is called before a write to the store. The function that it returns retains the write's records once it has succeeded.
func (r *retention) begin() (retain func(...record)) {
	if r == nil {
		return func(...record) {}
	}
	r.mu.Lock()
	resumes := r.resumes
	r.mu.Unlock()
	return func(records ...record) {
		texts := r.textsOf(records)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.log.Append(texts...)
		if r.resumes != resumes { // the write may have gone to the previous server
			r.stale = r.log.Last()
			r.requestResume()
		}
	}
}

func (r *retention) textsOf(records []record) (texts [][]byte) {
	for _, rec := range records {
		if _, trace := rec.body.(*callSteps); trace { // most of the bytes, and of no use for money
			continue
		}
		if rec.text == nil {
			var err error
			if rec.text, err = encode(rec.Key, r.journal.clock.Now().UTC(), rec.body); err != nil {
				r.warn(err)
				continue
			}
		}
		texts = append(texts, rec.text)
	}
	return texts
}

func (r *retention) open(e retained.Entry) record {
	return r.journal.open(wal.Entry{Seq: e.Position, Body: e.Text})
}

// sync writes the retained records to the disk. A failure stops no delivery: the store has the records.
func (r *retention) sync() {
	if r == nil {
		return
	}
	if err := r.log.Sync(r.journal.clock.Now()); err != nil {
		r.failed.Add(1)
		r.warn(err)
	}
}

// tidy frees space for queued records, and for other users of a disk that is filling up. Age counts only while the store is known to have
// the records: the node may have been off for days.
func (r *retention) tidy() {
	waiting := r.journal.log.Usage()
	room := waiting.Max - waiting.Bytes
	if waiting.Free >= 0 {
		room = min(room, r.log.Usage().Bytes+waiting.Free-2*r.journal.config.MinFree)
	}
	var before time.Time
	if r.isCurrent() {
		before = r.journal.clock.Now().Add(-r.config.Keep)
	}
	if err := errors.Join(r.log.Compress(), r.log.Prune(before, room)); err != nil {
		r.warn(err)
	}
}

func (r *retention) warn(err error) {
	now, last := r.journal.clock.Now().Unix(), r.warned.Load()
	if now-last >= int64(warnEvery/time.Second) && r.warned.CompareAndSwap(last, now) {
		r.journal.logger.Warn("failed to retain delivered records; they cannot be replayed if the database loses them", "error", err)
	}
}

// RetentionStats describes the records retained after delivery.
type RetentionStats struct {
	retained.Usage
	Replaying bool   // the store has lost commits, and does not have this journal's again yet
	Rewinds   uint64 // times that the store has lost commits since the start
	Replayed  uint64 // records that were delivered again
	Failed    uint64 // writes to the disk
}

func (r *retention) stats() RetentionStats {
	if r == nil {
		return RetentionStats{}
	}
	return RetentionStats{r.log.Usage(), r.rewound.Load(), r.rewinds.Load(), r.replayed.Load(), r.failed.Load()}
}
