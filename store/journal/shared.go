package journal

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// share sends records to the other nodes, and returns the nodes that still lack them.
func (r *retention) share(ctx context.Context, records ...record) (unreached []string) {
	if r == nil || r.config.Share == nil {
		return nil
	}
	return r.config.Share(ctx, append(bytes.Join(r.textsOf(records), []byte("\n")), '\n'))
}

// copyCharge sends the end of a stay to a second node.
func (j *Journal) copyCharge(b body) {
	if s, settles := b.(*staySettled); settles && j.config.Retention != nil && j.config.Retention.Charged != nil {
		j.config.Retention.Charged(s.XDR)
	}
}

// Copies is a journal's side of the copies that nodes keep for one another (package mirror). It needs Retention.
type Copies struct{ r *retention }

// Copies returns the journal's interface for mirroring.
func (j *Journal) Copies() Copies { return Copies{j.retention} }

// Receive retains what another node has given to Retention.Share, and returns when it is on the disk.
func (c Copies) Receive(lines []byte) error {
	r, now := c.r, c.r.journal.clock.Now()
	var records []record
	for line := range bytes.Lines(lines) {
		rec, err := decode(bytes.TrimSuffix(line, []byte("\n")))
		if err != nil { // refusing it would block all that follow
			r.warn(err)
			continue
		}
		switch b := rec.body.(type) {
		case *replayOrdered:
			if err := r.replayCommands.add(*b, now); err != nil {
				return err
			}
		case *revised:
			r.announce(b.Revision)
			records = append(records, r.seal(b.Revision))
		case *entryPosted, *trailEntered:
			records = append(records, rec)
		}
	}
	texts := r.textsOf(records)
	r.mu.Lock()
	r.log.Append(texts...)
	if !pacing.IsClosed(r.current) {
		r.stale = r.log.Last() // the replay under way takes them along
	}
	r.mu.Unlock()
	if err := r.log.Sync(now); err != nil {
		r.failed.Add(1)
		return fmt.Errorf("retain another node's records: %w", err)
	}
	return nil
}

// State is a journal's relation to its database.
type State struct {
	ID       store.JournalID
	Database string    // store.Watermark.Origin
	Oldest   time.Time // of the queued records; zero: none
	// Current: the database has all that the journal has delivered. Resumes counts how often that had to be established.
	Current bool
	Resumes uint64
	// Rewound: the database has lost commits in the last minutes.
	Rewound bool
}

// State returns the journal's relation to its database.
func (c Copies) State() State {
	r, oldest := c.r, c.r.journal.oldest.Load()
	r.mu.Lock()
	defer r.mu.Unlock()
	s := State{ID: r.id, Database: r.origin, Current: pacing.IsClosed(r.current), Resumes: r.resumes, Rewound: r.replayedLately()}
	if oldest != 0 {
		s.Oldest = time.UnixMicro(oldest).UTC()
	}
	return s
}

// Deliver settles the stays of another node. Those that the store refuses are queued like this node's own.
func (c Copies) Deliver(ctx context.Context, charges []store.XDR) error {
	j := c.r.journal
	err := within(ctx, batchTime, func(ctx context.Context) error {
		return j.store.Deliver(ctx, store.Batch{Ends: charges, CreateStays: true})
	})
	if err == nil || !store.Answered(err) {
		return err
	}
	records := make([]record, len(charges))
	for i, x := range charges {
		records[i] = record{Key: roomKey(x.RoomID), At: j.clock.Now().UTC(), body: &staySettled{x}}
	}
	return c.r.handOver(records...)
}
