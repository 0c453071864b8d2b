package officestate

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

const (
	// retryInterval is the pause after the database has failed.
	retryInterval = 2 * time.Second
	// reconcileInterval is how often all records are compared with the database. That saves the changes of a node which was lost
	// before it could, and those that a restored database lacks.
	reconcileInterval = time.Hour
	queryTimeout      = 30 * time.Second
	recordsPerQuery   = 500
)

// database keeps the database's copy of the durable records current.
type database struct {
	state *State
	store store.OfficeRecords
	wake  chan struct{}

	mu      sync.Mutex
	unsaved map[store.OfficeKey]bool // at most one entry for each record
}

func newDatabase(s *State, records store.OfficeRecords) *database {
	return &database{state: s, store: records, wake: make(chan struct{}, 1), unsaved: map[store.OfficeKey]bool{}}
}

// queue has the durable ones of some records saved. It does not wait.
func (d *database) queue(records []Record) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, r := range records {
		if r.Reach == Durable && d.store != nil {
			d.unsaved[r.OfficeKey] = true
		}
	}
	if len(d.unsaved) > 0 {
		pacing.Wake(d.wake)
	}
}

func (d *database) run(ctx context.Context) {
	if d.store == nil {
		return
	}
	clock := d.state.clock
	var due time.Time // of the next reconciliation
	for ctx.Err() == nil {
		var err error
		if !clock.Now().Before(due) {
			if err = d.reconcile(ctx); err == nil {
				due = clock.Now().Add(reconcileInterval)
			}
		}
		if err == nil {
			err = d.save(ctx)
		}
		pause, wake := clock.Until(due), d.wake
		if err != nil {
			d.state.logger.Debug("saving the office state to the database failed", "error", err)
			pause, wake = retryInterval, nil
		}
		timer := clock.NewTimer(pause)
		select {
		case <-timer.Chan():
		case <-wake:
		case <-ctx.Done():
		}
		timer.Stop()
	}
}

// save writes the queued records, and queues those again that it could not.
func (d *database) save(ctx context.Context) error {
	d.mu.Lock()
	keys := slices.Collect(maps.Keys(d.unsaved))
	clear(d.unsaved)
	d.mu.Unlock()
	var err error
	for batch := range slices.Chunk(keys, recordsPerQuery) {
		records := d.state.recordsOf(batch)
		if err == nil {
			err = d.put(ctx, records)
		}
		if err != nil {
			d.queue(records)
		}
	}
	return err
}

func (d *database) put(ctx context.Context, records []Record) error {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	var rows []store.OfficeRecord
	for _, r := range records {
		rows = append(rows, r.OfficeRecord)
	}
	return d.store.PutOfficeRecords(ctx, rows)
}

// reconcile learns the database's newer records, and queues those that it lacks.
func (d *database) reconcile(ctx context.Context) error {
	versions := map[store.OfficeKey]int64{}
	for after := (store.OfficeKey{}); ; {
		query, cancel := context.WithTimeout(ctx, queryTimeout)
		rows, err := d.store.ListOfficeRecords(query, after, recordsPerQuery)
		cancel()
		if err != nil {
			return err
		}
		var records []Record
		for _, row := range rows {
			records = append(records, Record{OfficeRecord: row, Reach: Durable})
			versions[row.OfficeKey], after = row.Version, row.OfficeKey
		}
		d.state.Learn(records)
		if len(rows) < recordsPerQuery {
			break
		}
	}
	d.queue(d.state.newerThan(versions))
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	return d.store.ForgetOfficeRecords(ctx, d.state.clock.Now())
}

func (s *State) recordsOf(keys []store.OfficeKey) (records []Record) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, k := range keys {
		if r := s.stored(k); r.Kind != "" {
			records = append(records, r)
		}
	}
	return records
}

// newerThan returns the durable records whose version is higher than the given one.
func (s *State) newerThan(versions map[store.OfficeKey]int64) (newer []Record) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, owners := range s.shelves {
		for _, records := range owners {
			for _, r := range records {
				if r.Reach == Durable && r.Version > versions[r.OfficeKey] {
					newer = append(newer, *r)
				}
			}
		}
	}
	return newer
}
