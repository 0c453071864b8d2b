package journal

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal/wal"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/outbox"
)

// Store receives the journal's records.
type Store interface {
	OpenConference(ctx context.Context, c store.Conference) error
	CloseConference(ctx context.Context, id store.ConferenceID, at time.Time, reason string) error
	AppendConferenceEvents(ctx context.Context, events []store.ConferenceEvent) error
	SetParticipantRole(ctx context.Context, id store.ParticipantID, r store.Role, owner bool) error
	MoveStay(ctx context.Context, m store.Move) error
	PutCall(ctx context.Context, c store.Call) error
	AppendCallSteps(ctx context.Context, steps []store.CallStep) error
	BeginStay(ctx context.Context, p store.Participant, amount money.Amount) error
	XDR(ctx context.Context, s store.Scope, id store.ParticipantID) (store.XDR, error)
	RefuseStay(ctx context.Context, p store.Participant) error
	NotifyCallLimit(ctx context.Context, customer store.CustomerID, l store.CallLimit, at time.Time) error
	BeginCall(ctx context.Context, p store.Participant, amount money.Amount, limits store.CallLimits) error
	RecordStay(ctx context.Context, p store.Participant, total money.Amount) error
	TakeStay(ctx context.Context, p store.Participant, total money.Amount) error
	ExtendReservation(ctx context.Context, id store.ParticipantID, total money.Amount) error
	ExtendCalledStay(ctx context.Context, id store.ParticipantID, total, conferencing money.Amount) error
	SettleStay(ctx context.Context, x store.XDR) (settled bool, err error)
	PutRecording(ctx context.Context, r store.Recording) error
	PutSegment(ctx context.Context, s store.RecordingSegment) error
	StartRun(ctx context.Context, r store.NodeRun) error
	Heartbeat(ctx context.Context, node string, incarnation int64, at time.Time) error
	StopRun(ctx context.Context, node string, incarnation int64, at time.Time) error
	PutTrailEntry(ctx context.Context, e store.TrailEntry) error
	PostEntry(ctx context.Context, e store.LedgerEntry) (store.LedgerEntry, error)
	RepostEntry(ctx context.Context, e store.LedgerEntry) error
	RestoreExportBatch(ctx context.Context, b store.ExportBatch) error
	RecreateAccount(ctx context.Context, a store.NewAccount) error
	Deliver(ctx context.Context, b store.Batch) error
}

// Guard queries the store with a short timeout, or fails at once if it is unavailable.
type Guard interface {
	Do(ctx context.Context, ask func(context.Context) error) error
	// Contend is Do for a write that may have to wait for an account's row.
	Contend(ctx context.Context, account store.AccountID, ask func(context.Context) error) error
}

// Config configures a journal.
type Config struct {
	wal.Config
	// MinFree is how many bytes have to be free on the disk for new stays to begin; 64
	// MiB if 0. See Accepts.
	MinFree int64
	// Recorded is called for each stay that the store has recorded by RecordStay, and Settled for each that it has settled. Superseded is
	// called for each conference that was opened without a query and has lost to a higher epoch: its focus must stop. Run calls them; they
	// must not block, and may be nil.
	Recorded, Settled func(store.ParticipantID)
	Superseded        func(store.Conference)
	// Reserved is called, like Recorded, when the store has reserved total for a stay.
	Reserved func(id store.ParticipantID, total money.Amount)
	// Deferred reports whether a conference is opened without asking the store; nil: none is.
	Deferred func(store.Conference) bool
	// Gather is the pause between deliveries that nobody waits for, so that the store has fewer transactions.
	Gather time.Duration
	// Retention keeps delivered records; nil: they are forgotten.
	Retention *Retention
}

// Journal is a node's journal. Make one with Open; call Run. Its methods are safe for
// concurrent use, and work whether or not it runs.
type Journal struct {
	config    Config
	store     Store
	guard     Guard
	log       *wal.Log
	dead      deadLetters
	retention *retention // may be nil
	clock     clockwork.Clock
	logger    hclog.Logger
	wake      chan struct{} // there is something to deliver
	// gatherRoom is how many more records would only wait for the next batch. They need not wake the delivery.
	gatherRoom atomic.Int64

	mu      sync.Mutex
	pending tally // all records, by key
	ahead   tally // records that must be delivered before a query about their key
	charges tally // the ends of stays, by account
	flushes []flush
	// rooms maps running conferences and stays to their keys.
	rooms    map[string]string
	payers   map[store.ParticipantID]store.AccountID // of the stays in rooms
	beats    map[int64]time.Time                     // the last heartbeats of earlier runs
	promises map[store.ParticipantID]Promise         // found when it was opened

	deadLettersMu                       sync.Mutex // guards the file of dead letters
	delivered, failed, dying, recovered atomic.Uint64
	deadNow                             atomic.Int64
	oldest                              atomic.Int64          // µs since 1970; 0: nothing waits
	appendErr                           atomic.Pointer[error] // error of the last append, or nil
}

// Promise is a stay that was undelivered when the journal was opened.
type Promise struct {
	Participant store.Participant
	Total       money.Amount // amount promised
	Known       money.Amount // the part that the store has reserved
	Settled     bool
	Cost        money.Amount // of a stay that is settled
}

// Owed returns the possible cost beyond the store's reservation, based on the stay's cost if settled, or else the whole promise.
func (p Promise) Owed() money.Amount {
	if p.Settled {
		return max(p.Cost-p.Known, 0)
	}
	return max(p.Total-p.Known, 0)
}

// Open opens the journal with the records of earlier runs. Only one process at a time may use its folder.
func Open(c Config, s Store, g Guard, clock clockwork.Clock, logger hclog.Logger) (*Journal, error) {
	c.MinFree = cmp.Or(c.MinFree, 64<<20)
	log, damages, err := wal.Open(c.Config)
	if err != nil {
		return nil, fmt.Errorf("open the journal: %w", err)
	}
	j := &Journal{config: c, store: s, guard: g, log: log, dead: newDeadLetters(filepath.Join(c.Dir, "dead-letters.jsonl")),
		clock: clock, logger: logger, wake: make(chan struct{}, 1),
		pending: tally{}, ahead: tally{}, charges: tally{}, rooms: map[string]string{}, promises: map[store.ParticipantID]Promise{},
		payers: map[store.ParticipantID]store.AccountID{}, beats: map[int64]time.Time{}}
	for _, d := range damages {
		if d.Torn {
			logger.Warn("dropped the journal's last record, which a crash truncated; it had not been acknowledged",
				"segment", d.Segment, "from", d.From, "to", d.To)
		} else {
			logger.Error("journal is corrupt on disk; records may be lost",
				"segment", d.Segment, "from", d.From, "to", d.To, "kept", d.Kept, "error", d.Err)
		}
	}
	if err = j.survey(); err == nil && c.Retention != nil {
		j.retention, err = openRetention(j, *c.Retention)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open the journal: %w", err), log.Close())
	}
	return j, nil
}

// survey scans all queued records.
func (j *Journal) survey() error {
	for after := uint64(0); ; {
		entries, err := j.log.After(after, 1024)
		if err != nil {
			return err
		}
		if len(entries) == 0 {
			break
		}
		for _, e := range entries {
			after = e.Seq
			r := j.open(e)
			j.recovered.Add(1)
			j.expect(r.Key, r.body)
			if !strings.HasPrefix(r.Key, replayedKey) {
				j.remember(r)
				j.copyCharge(r.body)
			}
		}
	}
	n, err := j.dead.count()
	j.deadNow.Store(int64(n))
	if waiting := j.recovered.Load(); waiting > 0 || n > 0 {
		j.logger.Info("journal opened", "waiting", waiting, "dead_letters", n)
	}
	return err
}

// open decodes an entry. An unreadable one gets a body that reports the error on delivery.
func (j *Journal) open(e wal.Entry) (r record) {
	if r, recent := e.Value.(record); recent {
		r.seq, r.text = e.Seq, e.Body
		return r
	}
	err := store.Try(j.logger, func() (err error) { r, err = decode(e.Body); return err })
	if e.Err != nil {
		err = e.Err
	}
	if err != nil {
		r.Key, r.body = fmt.Sprint("unreadable/", e.Seq), unreadable{err}
		r.Body = e.Body
		if r.At.IsZero() {
			r.At = j.clock.Now()
		}
	}
	if b, is := r.body.(*revised); is {
		b.config = j.config.Retention
	}
	r.seq, r.text = e.Seq, e.Body
	return r
}

// remember keeps the facts of a record that later records and billing need.
func (j *Journal) remember(r record) {
	j.mu.Lock()
	defer j.mu.Unlock()
	switch b := r.body.(type) {
	case *conferenceOpened:
		j.rooms[string(b.Conference.ID)] = r.Key
	case *stayRecorded:
		j.rooms[string(b.Participant.ID)] = r.Key
		p := j.promises[b.Participant.ID]
		p.Participant, p.Total, p.Known = b.Participant, max(p.Total, b.Total), b.Known
		j.promises[b.Participant.ID] = p
	case *runBeat:
		if b.At.After(j.beats[b.Incarnation]) {
			j.beats[b.Incarnation] = b.At
		}
	case *stayTaken:
		j.rooms[string(b.Participant.ID)] = r.Key
	case *staySettled:
		if p, ok := j.promises[b.XDR.ID]; ok {
			p.Settled, p.Cost = true, store.TotalOf(b.XDR)
			j.promises[b.XDR.ID] = p
		}
	}
}

// Promises are the stays that the journal held when it was opened and that began, or were
// extended, without the store. Those delivered since are among them.
func (j *Journal) Promises() []Promise {
	j.mu.Lock()
	defer j.mu.Unlock()
	return slices.Collect(maps.Values(j.promises))
}

// Close closes the log. Run must have ended. The next run delivers the queued records.
func (j *Journal) Close() (err error) {
	if j.retention != nil {
		j.retention.sync()
		err = j.retention.log.Close()
	}
	return errors.Join(err, j.log.Close())
}

// Scrub removes delivered records from a journal's queue on the disk. Their retained copies stay.
func (j *Journal) Scrub() error { return j.log.Scrub() }

// Verify returns an error unless the store answers, and has all that was delivered to it.
func (j *Journal) Verify(ctx context.Context) error { return j.retention.verify(ctx) }

// Current returns a channel that is closed when the journal has compared the store with its retained records, and replayed them.
func (j *Journal) Current() <-chan struct{} { return j.retention.caughtUp() }

// append writes records atomically, and returns when they are on disk. Records are essential if money depends on them. In a write of an
// outbox, the outbox waits for the disk instead.
func (j *Journal) append(ctx context.Context, essential bool, records ...record) (err error) {
	entries := make([]wal.Entry, len(records))
	for i, r := range records {
		r.Kind, r.At = kindOf(r.body), j.clock.Now().UTC()
		if entries[i].Body, err = encode(r.Key, r.At, r.body); err != nil {
			return fmt.Errorf("journal: %w (%w)", store.ErrInvalid, err)
		}
		if b, can := r.body.(snapshotter); can {
			r.body = b.snapshot()
			r.normalize()
			entries[i].Value = r
		}
	}
	return j.put(ctx, essential, records, entries...)
}

func (j *Journal) put(ctx context.Context, essential bool, records []record, entries ...wal.Entry) error {
	for _, r := range records {
		j.expect(r.Key, r.body)
	}
	appendErr := func(err error) error {
		for _, r := range records {
			j.gone(r.Key, r.body)
		}
		j.appendErr.Store(&err)
		return fmt.Errorf("journal: %w", err)
	}
	_, commit, err := j.log.Begin(essential, entries...)
	if err != nil {
		return appendErr(err)
	}
	return outbox.Commit(ctx, func() error {
		if err := commit(); err != nil {
			return appendErr(err)
		}
		j.appendErr.Store(nil)
		if slices.ContainsFunc(records, func(r record) bool { return !r.joins() }) || j.gatherRoom.Add(-int64(len(records))) <= 0 {
			pacing.Wake(j.wake)
		}
		return nil
	})
}

// expect counts a record of a key.
func (j *Journal) expect(key string, b body) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.pending.add(key)
	if precedes(b) {
		j.ahead.add(key)
	}
	if account, ends := endedStay(b); ends {
		j.charges.add(string(account))
	}
}

// gone undoes expect.
func (j *Journal) gone(key string, b body) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.pending.drop(key)
	if precedes(b) {
		j.ahead.drop(key)
	}
	if account, ends := endedStay(b); ends {
		j.charges.drop(string(account))
	}
}

// flushed waits until a key's currently queued records are gone, or ctx is done.
func (j *Journal) flushed(ctx context.Context, waits tally, key string) error {
	j.mu.Lock()
	passed := waits.barrier(key)
	j.mu.Unlock()
	if passed == nil {
		return nil
	}
	j.Hurry()
	select {
	case <-passed:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Charges returns a channel that is closed when an account's currently queued usage records are gone; nil if there are none.
func (j *Journal) Charges(account store.AccountID) <-chan struct{} {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.charges.barrier(string(account))
}

// Drained waits until all currently queued records are delivered or dead letters, or ctx is done.
func (j *Journal) Drained(ctx context.Context) error {
	if j.retention != nil {
		select {
		case <-j.retention.caughtUp():
		case <-ctx.Done():
			return fmt.Errorf("wait for the journal: %w", ctx.Err())
		}
	}
	j.mu.Lock()
	var all []<-chan struct{}
	for key := range j.pending {
		all = append(all, j.pending.barrier(key))
	}
	j.mu.Unlock()
	for _, passed := range all {
		select {
		case <-passed:
		case <-ctx.Done():
			return fmt.Errorf("wait for the journal: %w", ctx.Err())
		}
	}
	return nil
}

// Accepts returns an error if new calls must be refused, to protect the records of running ones: the log is three quarters full, the disk
// is nearly full, or the last write failed.
func (j *Journal) Accepts() error {
	u := j.log.Usage()
	failed := j.appendErr.Load()
	switch {
	case failed != nil:
		return fmt.Errorf("journal: failed to write the last record: %w", *failed)
	case u.Bytes > u.Max/4*3:
		return fmt.Errorf("journal: %w: %d of %d bytes are in use; the backlog must be delivered to the database first",
			wal.ErrFull, u.Bytes, u.Max)
	case u.Free >= 0 && u.Free < j.config.MinFree:
		return fmt.Errorf("journal: %w: %d bytes are free on the disk of %s, %d are required; free some disk space",
			wal.ErrFull, u.Free, j.config.Dir, j.config.MinFree)
	}
	return nil
}

// Stats has the journal's counters.
type Stats struct {
	wal.Usage
	Recovered   uint64    // records that an earlier run had left
	Delivered   uint64    // records that the store has taken since the start
	Failed      uint64    // attempts that are repeated
	Died        uint64    // records that became dead letters since the start
	DeadLetters int64     // records in the file of dead letters
	Oldest      time.Time // creation time of the oldest queued record, as of about a second ago; zero: none
	Retention   RetentionStats
}

// Stats returns the current counters.
func (j *Journal) Stats() Stats {
	s := Stats{Usage: j.log.Usage(), Recovered: j.recovered.Load(), Delivered: j.delivered.Load(),
		Failed: j.failed.Load(), Died: j.dying.Load(), DeadLetters: j.deadNow.Load(), Retention: j.retention.stats()}
	if at := j.oldest.Load(); at != 0 && s.Waiting > 0 {
		s.Oldest = time.UnixMicro(at).UTC()
	}
	return s
}
