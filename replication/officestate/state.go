package officestate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/replication/feed"
	"github.com/conclave-voice/conclave/store"
)

const (
	// MaxValue is the limit of a record's JSON in bytes.
	MaxValue = 8 << 10
	// MaxCustomerBytes and MaxBytes limit the memory of one customer's records and, by default, of all.
	MaxCustomerBytes = 64 << 20
	MaxBytes         = 1 << 30
	// urgentReserve is the room beyond both limits that only Table.PutUrgent may use.
	urgentReserve = 4 << 20
	// recordOverhead estimates the memory of a record besides its texts.
	recordOverhead = 400

	// A page stays within the size limit of an RPC even if escaping doubles it.
	recordsPerPage, bytesPerPage = 500, 400 << 10

	// A tombstone lasts long enough that a node returning from an outage cannot resurrect the record.
	durableTombstone  = 35 * 24 * time.Hour
	volatileTombstone = 24 * time.Hour
)

// Refusals of a write.
var (
	ErrFull     = errors.New("the office state has reached its size limit; delete old messages")
	ErrTooLarge = fmt.Errorf("%w record: it is larger than %d bytes", store.ErrInvalid, MaxValue)
)

// Record is a value with its key. Its JSON is the format between nodes and on disk.
type Record struct {
	store.OfficeRecord
	Reach Reach `json:"Reach"`
	// Source identifies the run of the node from which this one has learned the record, and to which it need not be sent. It may be 0.
	Source uint64 `json:"-"`
}

func (r Record) deleted() bool { return r.Value == "" }

func (r Record) expired(now time.Time) bool { return !r.Expires.IsZero() && !now.Before(r.Expires) }

// replaces reports whether r wins over an earlier write. All nodes agree even if the versions are equal.
func (r Record) replaces(old Record) bool {
	return cmp.Or(cmp.Compare(r.Version, old.Version), cmp.Compare(r.Value, old.Value)) > 0
}

func (r Record) size() int {
	if r.Kind == "" {
		return 0
	}
	return len(r.Owner) + len(r.ID) + len(r.Value) + recordOverhead
}

// budget is the records that share MaxCustomerBytes. Those of a site have their own, so that subscriptions cannot crowd out mailboxes.
type budget struct {
	customer store.CustomerID
	ofSite   bool
}

func (r Record) budget() budget { return budget{r.Customer, r.Reach == Site} }

// Config is what a State depends on.
type Config struct {
	// File keeps the durable records. Empty keeps them in memory only.
	File string
	// Database may be nil.
	Database store.OfficeRecords
	Clock    clockwork.Clock
	Logger   hclog.Logger
	// MaxBytes limits the memory of all records. 0 selects the default.
	MaxBytes int
}

// State is a node's copy of all records. Any goroutine may use it.
type State struct {
	clock    clockwork.Clock
	logger   hclog.Logger
	log      *feed.Log[store.OfficeKey]
	file     *file
	database *database
	maxBytes int

	mu       sync.RWMutex
	shelves  map[shelf]map[string]map[string]*Record // by owner and id; pointers, because the smallest map has 8 slots
	expiries expiries
	bytes    map[budget]int
	allBytes int
	watchers map[string][]func(Key)
}

// shelf is one customer's part of a table.
type shelf struct {
	kind     string
	customer store.CustomerID
}

// Open reads the node's file. Call Run, and Close in the end.
func Open(c Config) (*State, error) {
	s := &State{
		clock: c.Clock, logger: c.Logger, log: feed.NewLog[store.OfficeKey](c.Clock), maxBytes: cmp.Or(c.MaxBytes, MaxBytes),
		shelves: map[shelf]map[string]map[string]*Record{}, bytes: map[budget]int{}, watchers: map[string][]func(Key){},
	}
	s.database = newDatabase(s, c.Database)
	var records []Record
	var err error
	if s.file, records, err = openFile(c.File, c.Clock.Now(), c.Logger); err != nil {
		return nil, err
	}
	for _, r := range records {
		s.put(r)
	}
	s.expire() // also from the file
	return s, nil
}

// Close closes the file.
func (s *State) Close() error { return s.file.close() }

// Run expires records, and keeps the database's copy current, until ctx is done.
func (s *State) Run(ctx context.Context) error {
	var saving sync.WaitGroup
	defer saving.Wait()
	saving.Go(func() { s.database.run(ctx) })
	tick, hourly := pacing.Aligned(s.clock).NewTicker(time.Second), s.clock.NewTicker(time.Hour)
	defer tick.Stop()
	defer hourly.Stop()
	for {
		select {
		case <-tick.Chan():
			s.expire()
		case now := <-hourly.Chan():
			if err := s.file.touch(now); err != nil {
				s.logger.Error("touching the file of the office state failed", "error", err)
			}
		case <-ctx.Done():
			return nil
		}
	}
}

// stored returns a record even if it is deleted or has expired, or the zero value. The lock is held.
func (s *State) stored(k store.OfficeKey) Record {
	if r := s.shelves[shelf{k.Kind, k.Customer}][k.Owner][k.ID]; r != nil {
		return *r
	}
	return Record{}
}

func (s *State) get(k store.OfficeKey) (Record, bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	r := s.stored(k)
	return r, !r.deleted() && !r.expired(s.clock.Now())
}

func (s *State) list(kind string, customer store.CustomerID, owner string) (list []Record) {
	now := s.clock.Now()
	add := func(records map[string]*Record) {
		for _, r := range records {
			if !r.deleted() && !r.expired(now) {
				list = append(list, *r)
			}
		}
	}
	addShelf := func(owners map[string]map[string]*Record) {
		for _, records := range owners {
			add(records)
		}
	}
	s.mu.RLock()
	switch {
	case customer == "":
		for sh, owners := range s.shelves {
			if sh.kind == kind {
				addShelf(owners)
			}
		}
	case owner == "":
		addShelf(s.shelves[shelf{kind, customer}])
	default:
		add(s.shelves[shelf{kind, customer}][owner])
	}
	s.mu.RUnlock()
	slices.SortFunc(list, func(a, b Record) int {
		return cmp.Or(cmp.Compare(a.Customer, b.Customer), cmp.Compare(a.Owner, b.Owner), cmp.Compare(a.ID, b.ID))
	})
	return list
}

func (s *State) watch(kind string, f func(Key)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.watchers[kind] = append(s.watchers[kind], f)
}

// DeleteOwner deletes an owner's records in all tables. An empty customer selects all, as for a user who may have moved.
func (s *State) DeleteOwner(customer store.CustomerID, owner string) error {
	var records []Record
	s.mu.RLock()
	for sh, owners := range s.shelves {
		for _, r := range owners[owner] {
			if (customer == "" || sh.customer == customer) && !r.deleted() {
				deletion := *r
				deletion.Value = ""
				records = append(records, deletion)
			}
		}
	}
	s.mu.RUnlock()
	return s.write(records...)
}

// write gives this node's changes their versions, and stores them. If it refuses one, it stores none.
func (s *State) write(records ...Record) error { return s.writeBeyond(0, records) }

// writeBeyond is write with limits that are higher by reserve bytes.
func (s *State) writeBeyond(reserve int, records []Record) error {
	s.mu.Lock()
	if err := s.checkLimits(records, reserve); err != nil {
		s.mu.Unlock()
		return err
	}
	for i := range records {
		s.stamp(&records[i])
		s.put(records[i])
	}
	s.mu.Unlock()
	s.database.queue(records)
	s.notify(records)
	return s.file.save(records)
}

// checkLimits refuses changes that are too large, or that together need more memory than is left. The lock is held.
func (s *State) checkLimits(records []Record, reserve int) error {
	growth, total := map[budget]int{}, 0
	for _, r := range records {
		n := r.size() - s.stored(r.OfficeKey).size()
		if r.deleted() {
			n = min(n, 0)
		} else if len(r.Owner)+len(r.ID)+len(r.Value) > MaxValue {
			return ErrTooLarge
		}
		growth[r.budget()] += n
		total += n
	}
	for b, n := range growth {
		if n > 0 && (s.bytes[b]+n > MaxCustomerBytes+reserve || s.allBytes+total > s.maxBytes+reserve) {
			return ErrFull
		}
	}
	return nil
}

// stamp makes a change of this node win over the stored record. The lock is held.
func (s *State) stamp(r *Record) {
	now, old := s.clock.Now(), s.stored(r.OfficeKey)
	r.Version, r.Source = max(now.UnixMicro(), old.Version+1), 0
	switch {
	case r.deleted() && r.Reach == Durable:
		r.Expires = now.Add(durableTombstone).UTC()
	case r.deleted():
		if r.Expires = now.Add(volatileTombstone).UTC(); !old.Expires.IsZero() && old.Expires.Before(r.Expires) {
			r.Expires = old.Expires
		}
	}
}

// Changes returns the records that have changed after a cursor, as feed.Log.Next does. They include those that this node has learned,
// so a change outlives its node.
func (s *State) Changes(ctx context.Context, after feed.Cursor, sameSite bool) feed.Page[Record] {
	return s.changes(ctx, after, bytesPerPage, func(r Record) bool { return r.Kind != "" && (sameSite || r.Reach != Site) })
}

// changes exceeds maxBytes only for a single record.
func (s *State) changes(ctx context.Context, after feed.Cursor, maxBytes int, wanted func(Record) bool) feed.Page[Record] {
	for limit := recordsPerPage; ; limit /= 2 {
		keys, bytes := s.log.Next(ctx, after, limit), 0
		s.mu.RLock()
		page := feed.Map(keys, func(k store.OfficeKey) (Record, bool) {
			r := s.stored(k)
			if !wanted(r) {
				return r, false
			}
			bytes += r.size()
			return r, true
		})
		s.mu.RUnlock()
		if bytes <= maxBytes || limit == 1 {
			return page
		}
	}
}

// Learn takes the records of another node or of the database that are newer than this node's.
func (s *State) Learn(records []Record) {
	if err := s.file.save(s.apply(records)); err != nil {
		s.logger.Error("saving the office state to the disk failed", "error", err)
	}
}

// apply returns the records that were newer.
func (s *State) apply(records []Record) (newer []Record) {
	now := s.clock.Now()
	s.mu.Lock()
	for _, r := range records {
		// An expired record still replaces an older one that would live longer.
		if old := s.stored(r.OfficeKey); r.replaces(old) && (old.Kind != "" || !r.expired(now)) {
			s.put(r)
			newer = append(newer, r)
		}
	}
	s.mu.Unlock()
	s.notify(newer)
	return newer
}

// put stores a record. The lock is held.
func (s *State) put(r Record) {
	sh := shelf{r.Kind, r.Customer}
	if s.shelves[sh] == nil {
		s.shelves[sh] = map[string]map[string]*Record{}
	}
	if s.shelves[sh][r.Owner] == nil {
		s.shelves[sh][r.Owner] = map[string]*Record{}
	}
	s.account(r.budget(), r.size()-s.stored(r.OfficeKey).size())
	s.shelves[sh][r.Owner][r.ID] = &r
	s.expiries.set(r.OfficeKey, r.Expires)
	s.log.Touch(r.OfficeKey)
}

func (s *State) account(b budget, growth int) {
	s.allBytes += growth
	s.bytes[b] += growth
	if s.bytes[b] == 0 {
		delete(s.bytes, b)
	}
}

// expire removes the records whose time has come. Each node does that by itself.
func (s *State) expire() {
	var gone []Record
	s.mu.Lock()
	for _, k := range s.expiries.due(s.clock.Now()) {
		r, sh := s.stored(k), shelf{k.Kind, k.Customer}
		gone = append(gone, r)
		s.account(r.budget(), -r.size())
		s.log.Forget(k)
		delete(s.shelves[sh][k.Owner], k.ID)
		if len(s.shelves[sh][k.Owner]) == 0 {
			delete(s.shelves[sh], k.Owner)
		}
		if len(s.shelves[sh]) == 0 {
			delete(s.shelves, sh)
		}
	}
	s.mu.Unlock()
	if err := s.file.remove(gone); err != nil {
		s.logger.Error("pruning the office state on the disk failed", "error", err)
	}
	s.notify(slices.DeleteFunc(gone, Record.deleted))
}

func (s *State) notify(records []Record) {
	for _, r := range records {
		s.mu.RLock()
		watchers := s.watchers[r.Kind]
		s.mu.RUnlock()
		for _, watch := range watchers {
			watch(Key{r.Customer, r.Owner, r.ID})
		}
	}
}
