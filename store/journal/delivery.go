package journal

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/hashicorp/go-hclog"
)

const (
	// atOnce is the number of records or batches in flight: enough that a slow row does not block others, few enough to leave connections
	// for call setup.
	atOnce = 4
	// window is how many records are in memory. While so many wait, the others stay
	// on disk.
	window      = 2 * maxBatch
	attemptTime = 10 * time.Second // for one attempt
	batchTime   = 30 * time.Second // for a batch, which may wait for those of other nodes
	lastTime    = 5 * time.Second  // for the remaining records at shutdown
	lookEvery   = time.Second
	warnEvery   = time.Minute
	readAtOnce  = 256 // records, from the log
)

// unreadable is a record that cannot be delivered.
type unreadable struct{ err error }

func (u unreadable) deliver(context.Context, Store) error { return u.err }

// Run delivers until ctx is done, and then, for at most 5 s, what is left. The rest waits
// for the next run of the node.
func (j *Journal) Run(ctx context.Context) error {
	attempts, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	d := &delivery{journal: j, ctx: attempts, schedule: newSchedule(atOnce, j.config.Gather), results: make(chan result, atOnce)}
	var watermarks sync.WaitGroup
	if j.retention != nil {
		watermarks.Go(func() { j.retention.run(attempts) })
	}
	d.loop(ctx.Done(), nil)
	deadline := j.clock.NewTimer(lastTime)
	defer deadline.Stop()
	d.schedule.hurry()
	d.loop(nil, deadline.Chan())
	cancel()
	watermarks.Wait()
	for d.schedule.underWay > 0 {
		d.finish(<-d.results)
	}
	if n := j.log.Usage().Waiting; n > 0 {
		j.logger.Warn("undelivered records remain in the journal; this node delivers them at its next start", "records", n)
	}
	return nil
}

// delivery is the state of Run, owned by its goroutine.
type delivery struct {
	journal  *Journal
	ctx      context.Context // of the attempts
	schedule *schedule
	results  chan result
	read     uint64    // the last record that was taken from the log
	looked   time.Time // last search for the oldest record
	warned   time.Time // last warning about a failure
}

// result is the outcome of an attempt.
type result struct {
	work    []record
	receipt store.Receipt // of a batch
	err     error
}

// loop runs until done or deadline; with a deadline also ends when nothing is left.
func (d *delivery) loop(done <-chan struct{}, deadline <-chan time.Time) {
	timer := d.journal.clock.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		d.journal.gatherRoom.Store(0)
		unread := d.fill()
		d.schedule.urgent = d.endFlushes()
		wake := d.launch()
		d.updateOldest()
		if deadline != nil && d.schedule.held == 0 {
			return
		}
		if unread != nil {
			d.journal.logger.Error("journal read failed; retrying", "error", unread)
			wake = d.journal.clock.Now().Add(lookEvery)
		}
		now := d.journal.clock.Now()
		if wake.IsZero() {
			wake = now.Add(time.Hour)
		}
		d.journal.gatherRoom.Store(int64(d.schedule.gatherRoom(now, wake)))
		timer.Reset(max(wake.Sub(now), 0))
		select {
		case <-d.journal.wake:
		case r := <-d.results:
			d.finish(r)
		case <-timer.Chan():
		case <-done:
			return
		case <-deadline:
			return
		}
	}
}

// fill takes records from the log while there is room for them.
func (d *delivery) fill() error {
	for d.schedule.held < window {
		entries, err := d.journal.log.After(d.read, min(window-d.schedule.held, readAtOnce))
		if err != nil {
			return err
		}
		for _, e := range entries {
			d.read = e.Seq
			d.schedule.add(d.journal.open(e))
		}
		if len(entries) == 0 {
			return nil
		}
	}
	return nil
}

// launch starts the attempts that are due, and returns the time of the next one. Records that the store has lost come first.
func (d *delivery) launch() (wake time.Time) {
	if !d.journal.retention.isCurrent() {
		return time.Time{}
	}
	for {
		work, wake := d.schedule.next(d.journal.clock.Now())
		if len(work) == 0 {
			return wake
		}
		go d.attempt(slices.Clone(work)) // the schedule reuses the slice
	}
}

// errLate: the store has not answered in time.
var errLate = errors.New("timeout")

// attempt delivers once. results has room for every attempt under way.
func (d *delivery) attempt(work []record) {
	retain := d.journal.retention.begin()
	r := d.deliver(work)
	if r.err == nil || errors.Is(r.err, errSuperseded) {
		retain(work...)
		d.journal.retention.sync() // before the log forgets them
	}
	r.err = d.journal.retention.confirm(d.ctx, r.err)
	d.results <- r
}

func (d *delivery) deliver(work []record) result {
	r := result{work: work}
	if len(work) == 1 {
		ctx, cancel := context.WithTimeout(d.ctx, attemptTime)
		defer cancel()
		r.err = d.try(func() error { return d.deliverOne(ctx, work[0].body) })
		if r.err != nil && ctx.Err() != nil {
			r.err = fmt.Errorf("%w: %w", errLate, r.err)
		}
		return r
	}
	ctx, cancel := context.WithTimeout(d.ctx, batchTime)
	defer cancel()
	r.err = d.try(func() (err error) { r.receipt, err = deliverTogether(ctx, d.journal.store, work); return err })
	return r
}

// deliverOne creates the stay of a settlement if no replay will bring it: the charge must not be lost with it. The settlement
// knows less of the stay than a replay does.
func (d *delivery) deliverOne(ctx context.Context, b body) error {
	err := b.deliver(ctx, d.journal.store)
	if s, settles := b.(*staySettled); settles && errors.Is(err, store.ErrNotFound) {
		if err = d.journal.retention.verify(ctx); err == nil {
			err = d.journal.store.Deliver(ctx, store.Batch{Ends: []store.XDR{s.XDR}, CreateStays: true})
		}
	}
	return err
}

// try turns a panic into a refusal, and so a dead letter. Otherwise no run of the node would get past the record.
func (d *delivery) try(deliver func() error) error { return store.Try(d.journal.logger, deliver) }

// finish decides what becomes of records after an attempt.
func (d *delivery) finish(a result) {
	d.schedule.ended(len(a.work))
	if locked, is := errors.AsType[store.LockedAccounts](a.err); is {
		blocked := func(r record) bool { return slices.Contains(locked, accountOf(r.body)) }
		if slices.ContainsFunc(a.work, blocked) {
			d.failed(a.err, "records", len(a.work))
			d.schedule.setAside(a.work, blocked, d.journal.clock.Now())
			return
		}
	}
	if len(a.work) == 1 {
		d.finishOne(a.work[0], a.err)
		return
	}
	switch {
	case a.err == nil:
		d.schedule.fits()
		for _, r := range a.work {
			if d.schedule.isTaken(r.Key) { // else one before it waits, and it is delivered again
				d.finishOne(r, outcome(r.body, a.receipt))
			}
		}
	case store.Answered(a.err):
		d.journal.logger.Debug("journal batch rejected; splitting it", "records", len(a.work), "error", a.err)
		d.schedule.refused(a.work)
	default:
		d.failed(a.err, "records", len(a.work))
		d.schedule.unanswered(a.work, d.journal.clock.Now())
	}
}

// failed counts an attempt that will be repeated, and logs it: as a warning once in a while.
func (d *delivery) failed(err error, about ...any) {
	level := hclog.Debug
	if now := d.journal.clock.Now(); now.Sub(d.warned) >= warnEvery {
		level, d.warned = hclog.Warn, now
	}
	d.journal.failed.Add(1)
	d.journal.logger.Log(level, "journal delivery failed; retrying", append(about, "error", err)...)
}

// finishOne decides what becomes of a record.
func (d *delivery) finishOne(r record, err error) {
	j := d.journal
	_, unread := r.body.(unreadable)
	answered := errors.Is(err, errSuperseded) || store.Answered(err)
	switch {
	case err == nil || errors.Is(err, errSuperseded):
		j.delivered.Add(1)
		_ = d.try(func() error { j.notify(r, err); return nil }) // the store has it
	case errors.Is(err, errNoStay) && d.schedule.postpone(r.Key, j.clock.Now()):
		return
	case (early(r.body, err) || j.retention.awaits(r, err)) && d.schedule.early(r.Key, j.clock.Now()):
		j.failed.Add(1)
		j.logger.Debug("journal record is waiting for a row from another node", "key", r.Key, "error", err)
		return
	case answered || unread:
		if !d.makeDeadLetter(r, err) {
			return
		}
	default:
		d.failed(err, "kind", r.Kind, "key", r.Key)
		if !d.schedule.stubborn(r.Key, !errors.Is(err, errLate) && !errors.Is(err, store.ErrUnreached)) {
			d.schedule.failed(r.Key, j.clock.Now())
			return
		}
		if !d.makeDeadLetter(r, fmt.Errorf("failed %d times while others were delivered: %w", maxStrikes, err)) {
			return
		}
	}
	if err := j.log.Done(r.seq); err != nil {
		j.logger.Warn("failed to remove a delivered record from the journal; it may be delivered again", "error", err)
	}
	d.schedule.over(r.Key, answered)
	j.gone(r.Key, r.body)
}

// makeDeadLetter moves a record to the dead letters. If that write fails, the record stays queued.
func (d *delivery) makeDeadLetter(r record, reason error) bool {
	j := d.journal
	if err := j.saveDeadLetter(reason, r.text); err != nil {
		j.logger.Error("database rejected a journal record, and moving it to the dead letters failed; it stays queued",
			"kind", r.Kind, "key", r.Key, "refused", reason, "error", err)
		d.schedule.failed(r.Key, j.clock.Now())
		return false
	}
	j.dying.Add(1)
	j.logger.Error("journal delivery failed permanently: database rejected the record; moved to the dead letters",
		"kind", r.Kind, "key", r.Key, "file", j.dead.path, "error", reason)
	return true
}

// notify reports a record's outcome to its observers.
func (j *Journal) notify(r record, err error) {
	switch b := r.body.(type) {
	case *conferenceOpened:
		if errors.Is(err, errSuperseded) && j.config.Superseded != nil {
			j.config.Superseded(b.Conference)
		}
	case *conferenceClosed:
		j.forget(string(b.ID))
	case *stayRecorded:
		if j.config.Recorded != nil {
			j.config.Recorded(b.Participant.ID)
		}
		if j.config.Reserved != nil {
			j.config.Reserved(b.Participant.ID, b.Total)
		}
	case *staySettled:
		j.forget(string(b.XDR.ID))
		if j.config.Settled != nil {
			j.config.Settled(b.XDR.ID)
		}
	case *stayRefused:
		j.forget(string(b.Participant.ID))
		if j.config.Settled != nil {
			j.config.Settled(b.Participant.ID)
		}
	case *stayDiscarded:
		j.forget(string(b.XDR.ID))
	}
}

// updateOldest updates the age of the oldest record. That is slow, so it skips some steps.
func (d *delivery) updateOldest() {
	now := d.journal.clock.Now()
	if d.schedule.held > 0 && now.Sub(d.looked) < lookEvery && !now.Before(d.looked) {
		return
	}
	d.looked = now
	at := int64(0)
	if oldest := d.schedule.oldest(); !oldest.IsZero() {
		at = oldest.UnixMicro()
	}
	d.journal.oldest.Store(at)
}
