package mirror

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/journal/retained"
	"github.com/conclave-voice/conclave/store/losses"
)

const (
	// A silent node has this long to deliver its own journal: afterRewind if the database has just lost commits, else afterSilence.
	afterRewind  = 8 * time.Second
	afterSilence = 5 * time.Minute
	// clockMargin allows for the difference between two nodes' clocks.
	clockMargin = 10 * time.Minute
	// idleSync is how long shipments without charges may stay in memory.
	idleSync = time.Minute
	// deliveredAtOnce charges are one transaction.
	deliveredAtOnce = 1000
	// deliveryTime bounds the delivery of one node's charges.
	deliveryTime = 30 * time.Minute
)

// Journal is this node's. journal.Copies has the contracts.
type Journal interface {
	State() journal.State
	Deliver(context.Context, []store.XDR) error
}

// Watermarks are the database's. sqlstore.Watermarks has the contracts.
type Watermarks interface {
	Time(context.Context, store.JournalID) (time.Time, error)
	Abandoned(ctx context.Context, j store.JournalID, silent time.Time) (bool, error)
	RecordCopy(context.Context, losses.Copy) error
}

// VaultConfig has the dependencies and limits of a Vault.
type VaultConfig struct {
	Dir string
	// Keep and MaxBytes limit the copies of each journal.
	Keep       time.Duration
	MaxBytes   int64
	Journal    Journal
	Watermarks Watermarks
	// Rate is billing.ProvisionalRecord.
	Rate func(d store.DeadStay, roomName string, now time.Time, logger hclog.Logger) store.XDR
	// Clock dates the copies.
	Clock  clockwork.Clock
	Logger hclog.Logger
}

// Vault keeps other nodes' charges, and delivers those of silent nodes. Make one with OpenVault; call Run. It is safe for concurrent use.
type Vault struct {
	config VaultConfig
	// The journal has been current since then, after so many resumes. Owned by Run.
	current time.Time
	resumes uint64

	mu      sync.Mutex
	sources map[string]*source // by the journal's id
}

// source has the shipments of one journal, each as a line.
type source struct {
	log           *retained.Log
	heard, synced time.Time // guarded by the vault's lock
	newest        time.Time // likewise: no shipment is later. Unlike heard, a restart does not renew it
	delivered     delivery  // owned by Run
	open          openStays // likewise
}

// delivery identifies one: it is due again after another shipment, and when the database may have lost it.
type delivery struct{ position, resumes uint64 }

// OpenVault opens the copies in a directory.
func OpenVault(c VaultConfig) (*Vault, error) {
	v := &Vault{config: c, sources: map[string]*source{}}
	dirs, err := os.ReadDir(c.Dir)
	if errors.Is(err, os.ErrNotExist) {
		err = nil
	}
	for _, d := range dirs {
		if err == nil && uuid.Validate(d.Name()) == nil {
			_, err = v.source(d.Name())
		}
	}
	if err != nil {
		return nil, fmt.Errorf("open the copies of other nodes' charges: %w", err)
	}
	return v, nil
}

// source returns that of a journal, which it opens if need be. The lock is held.
func (v *Vault) source(id string) (s *source, err error) {
	if s = v.sources[id]; s == nil {
		s = &source{heard: v.config.Clock.Now()}
		if s.log, err = retained.Open(filepath.Join(v.config.Dir, id)); err == nil {
			v.sources[id], s.newest = s, s.log.Until()
		}
	}
	return s, err
}

// Take returns when a shipment's charges are on the disk.
func (v *Vault) Take(c Charges) error {
	line, err := json.Marshal(c)
	if err = errors.Join(err, uuid.Validate(c.Journal)); err != nil {
		return fmt.Errorf("keep the charges of node %s: %w", c.Node, err)
	}
	now := v.config.Clock.Now()
	v.mu.Lock()
	s, err := v.source(c.Journal)
	due := len(c.Records)+len(c.Open)+len(c.Moved) > 0 || now.UTC().Sub(s.synced).Abs() > idleSync
	s.heard, s.newest = now, now
	if due {
		s.synced = now
	}
	v.mu.Unlock()
	if err != nil {
		return err
	}
	s.log.Append(line)
	if due {
		return s.log.Sync(now)
	}
	return nil
}

// Run delivers and prunes until ctx is done.
func (v *Vault) Run(ctx context.Context) error {
	for range pacing.Ticks(ctx, pacing.Aligned(pacing.Real), interval) {
		v.tend(ctx, v.config.Clock.Now())
	}
	return nil
}

// Close closes the files. Run must have ended, and Take must not be called any more.
func (v *Vault) Close() (err error) {
	for _, s := range v.sources {
		err = errors.Join(err, s.log.Sync(v.config.Clock.Now()), s.log.Close())
	}
	return err
}

func (v *Vault) tend(ctx context.Context, now time.Time) {
	state, wait := v.config.Journal.State(), afterSilence
	if !state.Current || state.Resumes != v.resumes {
		v.current, v.resumes = now, state.Resumes
	}
	if state.Rewound {
		wait = afterRewind
	}
	v.mu.Lock()
	sources := maps.Clone(v.sources)
	v.mu.Unlock()
	for id, s := range sources {
		v.mu.Lock()
		heard := s.heard
		v.mu.Unlock()
		next := delivery{s.log.Last(), state.Resumes}
		silence := min(now.Sub(heard), now.Sub(v.current))
		var err error
		if silence > afterRewind {
			err = s.open.settle(ctx, v.config, s.log, state, now)
		}
		if err == nil && s.delivered != next && (silence > wait || s.open.abandoned && s.open.of == next) {
			if err = v.deliver(ctx, s.log, state, now); err == nil {
				s.delivered = next
			}
		}
		if err != nil {
			v.config.Logger.Warn("delivering the copy of a silent node's charges failed; retrying", "journal", id, "error", err)
			v.current = now
			continue
		}
		if err := v.prune(id, s, now, s.delivered == next); err != nil {
			v.config.Logger.Debug("pruning the copy of a node's charges failed", "journal", id, "error", err)
		}
	}
}

// prune removes old shipments, and the whole source if it has been silent for that long.
func (v *Vault) prune(id string, s *source, now time.Time, delivered bool) error {
	now = now.UTC() // ages go by the wall clock
	expiry := now.Add(-v.config.Keep)
	v.mu.Lock()
	expired := delivered && s.newest.Before(expiry)
	if expired {
		defer v.mu.Unlock()
		delete(v.sources, id)
		return errors.Join(s.log.Close(), os.RemoveAll(filepath.Join(v.config.Dir, id)))
	}
	v.mu.Unlock()
	if now.Sub(v.current) < afterSilence { // the database may need the old ones
		expiry = time.Time{}
	}
	return errors.Join(s.log.Compress(), s.log.Prune(expiry, v.config.MaxBytes))
}

// deliver delivers the charges that their journal may not have, or that the database has lost since.
func (v *Vault) deliver(ctx context.Context, log *retained.Log, state journal.State, now time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, deliveryTime)
	defer cancel()
	last, since, err := lastShipment(ctx, v.config, log, now)
	if err != nil || last.Database != state.Database {
		return err
	}
	r := rescue{config: v.config, period: losses.Copy{Node: last.Node, Holder: state.ID.Node}}
	return errors.Join(read(log, since.Add(-clockMargin), func(c Charges) error {
		if c.Until.Before(since.Add(-store.WatermarkSlack)) {
			return nil
		}
		return r.add(ctx, c)
	}), r.flush(ctx))
}

// lastShipment returns that of a journal, and the time since which the database may lack the journal's records.
func lastShipment(ctx context.Context, config VaultConfig, log *retained.Log, now time.Time) (last Charges, since time.Time, err error) {
	if err := errors.Join(log.Sync(now), read(log, now.Add(clockMargin), func(c Charges) error { last = c; return nil })); err != nil {
		return last, since, err
	}
	since, err = config.Watermarks.Time(ctx, last.journal())
	if !last.Oldest.IsZero() && last.Oldest.Before(since) {
		since = last.Oldest
	}
	return last, since, err
}

// read calls each for the shipments that have arrived since a time, and for some earlier ones.
func read(log *retained.Log, since time.Time, each func(Charges) error) (failed error) {
	err := log.Read(log.Before(since), log.Last(), func(e retained.Entry) bool {
		var c Charges
		if failed = json.Unmarshal(e.Text, &c); failed == nil {
			failed = each(c)
		}
		return failed == nil
	})
	return errors.Join(err, failed)
}

// rescue delivers shipments, and records the periods that they cover without a gap.
type rescue struct {
	config  VaultConfig
	period  losses.Copy
	charges []store.XDR
}

func (r *rescue) add(ctx context.Context, c Charges) error {
	gap := c.From.After(r.period.Until)
	if gap || len(r.charges) >= deliveredAtOnce {
		if err := r.flush(ctx); err != nil {
			return err
		}
	}
	if gap {
		r.period.From = c.From
	}
	r.period.Until = c.Until
	records, err := c.records()
	r.charges = append(r.charges, records...)
	return err
}

func (r *rescue) flush(ctx context.Context) error {
	if len(r.charges) > 0 {
		if err := r.config.Journal.Deliver(ctx, r.charges); err != nil {
			return err
		}
		r.config.Logger.Info("delivered the copy of a silent node's charges", "node", r.period.Node, "charges", len(r.charges))
		r.charges = nil
	}
	if r.period.Until.IsZero() {
		return nil
	}
	return r.config.Watermarks.RecordCopy(ctx, r.period)
}
