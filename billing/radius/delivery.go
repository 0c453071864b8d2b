package radius

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	wire "layeh.com/radius"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store/journal/wal"
)

const (
	// window is how many records are in memory, some 1 kB each; the others stay on the disk
	// until there is room.
	window = 4096
	// stopTimeout bounds the wait for in-flight records at shutdown, which avoids sending them again.
	stopTimeout = 2 * time.Second
)

// delivery brings records from the disk to the servers.
type delivery struct {
	config Config
	pool   pool
	log    *wal.Log
	clock  clockwork.Clock
	logger hclog.Logger
	fresh  chan struct{} // there are new records
	back   chan struct{} // a server has recovered

	queue *queue // used by run alone, as is last
	last  uint64 // number of the last record that was read

	acknowledged, repeated, unwanted atomic.Uint64
}

func newDelivery(c Config, p pool, clock clockwork.Clock, logger hclog.Logger) (*delivery, error) {
	log, damages, err := wal.Open(c.Log)
	if err != nil {
		return nil, fmt.Errorf("open the RADIUS accounting queue: %w", err)
	}
	for _, damage := range damages {
		if !damage.Torn {
			logger.Error("RADIUS accounting queue is corrupt on disk",
				"segment", damage.Segment, "from", damage.From, "to", damage.To, "kept", damage.Kept)
		}
	}
	return &delivery{config: c, pool: p, log: log, clock: clock, logger: logger, queue: newQueue(),
		fresh: make(chan struct{}, 1), back: make(chan struct{}, 1)}, nil
}

// put returns when a record is on the disk.
func (d *delivery) put(r record, essential bool) error {
	b, err := r.encode()
	if err != nil {
		return err
	}
	if _, err := d.log.Append(essential, b); err != nil {
		return err
	}
	pacing.Wake(d.fresh)
	return nil
}

// outcome is the result of sending a lane's first record.
type outcome struct {
	lane *lane
	err  error
}

// run delivers until ctx is done. listening is done later, or when answers can no longer be
// taken.
func (d *delivery) run(ctx, listening context.Context) {
	listening, stop := context.WithCancel(listening)
	defer stop()
	outcomes := make(chan outcome)
	for {
		d.fill()
		var timer <-chan time.Time
		if wake := d.dispatch(listening, outcomes); !wake.IsZero() {
			timer = d.clock.After(wake.Sub(d.clock.Now()))
		}
		select {
		case o := <-outcomes:
			d.settle(o)
		case <-d.back:
			d.queue.hurry()
		case <-d.fresh:
		case <-timer:
		case <-ctx.Done():
			d.finish(outcomes, stop)
			return
		case <-listening.Done():
			d.finish(outcomes, stop)
			return
		}
	}
}

// finish waits for the requests in flight.
func (d *delivery) finish(outcomes <-chan outcome, stop func()) {
	timeout := d.clock.After(stopTimeout)
	for d.queue.underWay > 0 {
		select {
		case o := <-outcomes:
			d.settle(o)
		case <-timeout:
			stop()
		}
	}
}

// fill reads records from the disk.
func (d *delivery) fill() {
	for d.queue.held < window {
		entries, err := d.log.After(d.last, window-d.queue.held)
		if err != nil {
			d.logger.Error("failed to read the RADIUS accounting queue", "error", err)
		}
		if len(entries) == 0 {
			return
		}
		for _, e := range entries {
			d.last = e.Seq
			r, err := readRecord(e.Body)
			if err = errors.Join(e.Err, err); err != nil {
				d.logger.Error("RADIUS accounting failed: a record is lost", "number", e.Seq, "error", err)
				d.done(e.Seq)
				continue
			}
			if old := d.queue.add(item{e.Seq, r}); old != 0 {
				d.done(old)
			}
		}
	}
}

// dispatch sends the records that are ready, and returns the time of the next dispatch.
func (d *delivery) dispatch(ctx context.Context, outcomes chan<- outcome) time.Time {
	for {
		l, wake := d.queue.next(d.clock.Now())
		if l == nil {
			return wake
		}
		r := l.items[0].record
		go func() { outcomes <- outcome{l, d.send(ctx, r)} }() // finish waits for it
	}
}

// send offers a record to the servers. Its age is fixed at the first transmission to each, so that the server can detect duplicates (RFC
// 5080 section 2.2.2).
func (d *delivery) send(ctx context.Context, r record) error {
	_, err := d.pool.ask(ctx, func(secret Secret) (*wire.Packet, error) {
		return d.config.accountingRequest(r, d.clock.Now(), secret), nil
	})
	return err
}

// settle removes an acknowledged record.
func (d *delivery) settle(o outcome) {
	first := o.lane.items[0]
	if o.err == nil {
		d.acknowledged.Add(1)
		d.queue.over(o.lane)
		d.done(first.seq)
		return
	}
	d.repeated.Add(1)
	if d.queue.failures == 0 {
		d.logger.Warn("RADIUS accounting request failed; retrying", "session", first.record.Session.Stay.ID, "error", o.err)
	}
	if d.queue.failed(o.lane, d.clock.Now()) {
		d.giveUp(o.lane, o.err)
	}
}

func (d *delivery) done(seq uint64) {
	if err := d.log.Done(seq); err != nil {
		d.logger.Error("failed to remove a delivered RADIUS record from disk; it may be sent again", "number", seq, "error", err)
	}
}

// giveUp makes a dead letter of a record that no server accepts.
func (d *delivery) giveUp(l *lane, why error) {
	first := l.items[0]
	if err := appendDeadLetter(filepath.Join(d.config.Log.Dir, "unwanted.jsonl"), first.record); err != nil {
		d.logger.Error("failed to move a RADIUS record that no server accepts to unwanted.jsonl; retrying", "error", err)
		return
	}
	d.unwanted.Add(1)
	d.logger.Error("RADIUS accounting failed for one record while others are acknowledged; moved to unwanted.jsonl",
		"session", first.record.Session.Stay.ID, "status", first.record.Status, "error", why)
	d.queue.drop(l)
	d.done(first.seq)
}

// appendDeadLetter adds a record to a file, a line each.
func appendDeadLetter(path string, r record) error {
	b, err := r.encode()
	if err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(append(b, '\n'))
	return errors.Join(err, f.Sync(), f.Close())
}
