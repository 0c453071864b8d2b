package officestate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/replication/feed"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

var (
	bobs  = Key{Customer: "acme", Owner: "bob"}
	never time.Time
)

func open(t *testing.T, c Config) *State {
	t.Helper()
	c.Logger = hclog.NewNullLogger()
	s, err := Open(c)
	must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func notes(s *State) Table[string] { return NewTable[string](s, "note", Durable) }

// expect checks a record. The empty text stands for none.
func expect(t *testing.T, table Table[string], k Key, want string) {
	t.Helper()
	if got, found := table.Get(k); got != want || found != (want != "") {
		t.Fatalf("%v is %q, want %q", k, got, want)
	}
}

// copyAll follows a node from the beginning, and returns the size of the largest page as JSON.
func copyAll(t *testing.T, from, to *State, sameSite bool) (largest int) {
	for page := (feed.Page[Record]{More: true}); page.More; {
		page = from.Changes(t.Context(), page.Next, sameSite)
		text, err := json.Marshal(page)
		must(t, err)
		largest = max(largest, len(text))
		to.Learn(page.Items)
	}
	return largest
}

func TestLaterWriteWinsAfterAPartition(t *testing.T) {
	clock := clockwork.NewFakeClock()
	a, b := open(t, Config{Clock: clock}), open(t, Config{Clock: clock})
	deleted, tied := Key{"acme", "bob", "deleted"}, Key{"acme", "bob", "tied"}
	must(t, notes(a).Put(deleted, "old", never))
	copyAll(t, a, b, false)

	must(t, notes(a).Put(bobs, "first", never))
	clock.Advance(time.Second)
	must(t, notes(b).Put(bobs, "second", never))
	must(t, notes(b).Delete(deleted))
	must(t, notes(a).Put(tied, "x", never))
	must(t, notes(b).Put(tied, "y", never))
	copyAll(t, a, b, false)
	copyAll(t, b, a, false)
	for _, s := range []*State{a, b} {
		expect(t, notes(s), bobs, "second")
		expect(t, notes(s), deleted, "")
		expect(t, notes(s), tied, "y")
	}
}

func TestWriteWinsOverARecordFromAFastClock(t *testing.T) {
	slow := clockwork.NewFakeClock()
	a, b := open(t, Config{Clock: clockwork.NewFakeClockAt(slow.Now().Add(time.Hour))}), open(t, Config{Clock: slow})
	must(t, notes(a).Put(bobs, "first", never))
	copyAll(t, a, b, false)
	must(t, notes(b).Put(bobs, "second", never))
	copyAll(t, b, a, false)
	expect(t, notes(a), bobs, "second")
}

func TestSiteRecordsStayAtTheirSiteAndAreRelayedThere(t *testing.T) {
	c := Config{Clock: clockwork.NewFakeClock()}
	a, neighbour, third, distant := open(t, c), open(t, c), open(t, c), open(t, c)
	local := func(s *State) Table[string] { return NewTable[string](s, "local", Site) }
	must(t, local(a).Put(bobs, "here", never))
	copyAll(t, a, neighbour, true)
	copyAll(t, neighbour, third, true)
	copyAll(t, neighbour, distant, false)
	expect(t, local(third), bobs, "here")
	expect(t, local(distant), bobs, "")
}

func TestListAndDeleteOwnerKeepToOneCustomer(t *testing.T) {
	s := open(t, Config{Clock: clockwork.NewFakeClock()})
	for _, k := range []Key{{"acme", "bob", "2"}, {"acme", "bob", "1"}, {"acme", "cat", "1"}, {"other", "bob", "1"}} {
		must(t, notes(s).Put(k, fmt.Sprint(k), never))
	}
	if got := notes(s).List("acme", "bob"); len(got) != 2 || got[0].ID != "1" || len(notes(s).List("acme", "")) != 3 {
		t.Fatalf("got %v", got)
	}
	must(t, s.DeleteOwner("acme", "bob"))
	if got := notes(s).List("", ""); len(got) != 2 || got[0].Owner != "cat" || got[1].Customer != "other" {
		t.Fatalf("got %v", got)
	}
}

func TestExpiryTellsWatchersAndFreesMemory(t *testing.T) {
	clock := clockwork.NewFakeClock()
	s := open(t, Config{Clock: clock})
	told := 0
	notes(s).Watch(func(Key) { told++ })
	must(t, notes(s).Put(bobs, "soon", clock.Now().Add(time.Minute)))
	must(t, notes(s).Put(bobs, "later", clock.Now().Add(time.Hour)))
	clock.Advance(time.Minute)
	s.expire()
	expect(t, notes(s), bobs, "later")
	clock.Advance(time.Hour)
	expect(t, notes(s), bobs, "")
	s.expire()
	if told != 3 || s.allBytes != 0 || len(s.shelves)+len(s.bytes) > 0 {
		t.Errorf("the watcher was told %d times, and %d bytes are left", told, s.allBytes)
	}
}

func TestLimitsHoldForEachCustomerAndPagesFitAnRPC(t *testing.T) {
	c := Config{Clock: clockwork.NewFakeClock()}
	s := open(t, c)
	if err := notes(s).Put(bobs, strings.Repeat("x", MaxValue), never); !errors.Is(err, ErrTooLarge) {
		t.Errorf("got %v", err)
	}
	large := strings.Repeat(`"`, MaxValue/2-20)
	for i := range 200 {
		must(t, notes(s).Put(Key{"acme", "bob", fmt.Sprint(i)}, large, never))
	}
	if largest := copyAll(t, s, open(t, c), true); largest >= 1<<20 {
		t.Errorf("a page has %d bytes", largest)
	}
	s.account(budget{customer: "acme"}, MaxCustomerBytes)
	if err := notes(s).Put(bobs, "more", never); !errors.Is(err, ErrFull) {
		t.Errorf("got %v", err)
	}
	must(t, notes(s).PutUrgent(Key{"acme", "bob", "urgent"}, "more", never))
	must(t, notes(s).Delete(Key{"acme", "bob", "1"}))
	must(t, notes(s).Put(Key{"other", "eve", ""}, "room", never))
	must(t, NewTable[string](s, "of the site", Site).Put(bobs, "room", never))
}

func TestFileKeepsDurableRecordsUnlessItIsOutdatedOrDamaged(t *testing.T) {
	clock := clockwork.NewFakeClockAt(time.Now())
	c := Config{File: filepath.Join(t.TempDir(), "office.db"), Clock: clock}
	s := open(t, c)
	must(t, notes(s).Put(bobs, "kept", never))
	must(t, NewTable[string](s, "volatile", Cluster).Put(bobs, "lost", never))
	must(t, s.Close())

	s = open(t, c)
	expect(t, notes(s), bobs, "kept")
	expect(t, NewTable[string](s, "volatile", Cluster), bobs, "")
	must(t, s.Close())

	clock.Advance(durableTombstone + time.Hour)
	s = open(t, c)
	expect(t, notes(s), bobs, "")
	must(t, s.Close())

	must(t, os.WriteFile(c.File, []byte(strings.Repeat("no database", 2000)), 0o600))
	c.Clock = clockwork.NewFakeClockAt(time.Now())
	must(t, notes(open(t, c)).Put(bobs, "anew", never))
}

// unsteady is a database that can be down, and reports each successful write.
type unsteady struct {
	store.OfficeRecords
	down  atomic.Bool
	saved chan struct{}
}

func (u *unsteady) PutOfficeRecords(ctx context.Context, records []store.OfficeRecord) error {
	if u.down.Load() {
		return errors.New("down")
	}
	defer func() { u.saved <- struct{}{} }()
	return u.OfficeRecords.PutOfficeRecords(ctx, records)
}

func TestDatabaseGetsRecordsAfterAnOutageAndRestoresThem(t *testing.T) {
	ctx := t.Context()
	sql, err := sqlstore.Open(ctx, filepath.Join(t.TempDir(), "store.db"))
	must(t, err)
	defer sql.Close()
	must(t, sql.Migrate(ctx))
	db, clock := &unsteady{OfficeRecords: sql, saved: make(chan struct{}, 10)}, clockwork.NewFakeClock()

	// The writer is lost during an outage, and a node that has learned its records saves them.
	writer, survivor := open(t, Config{Clock: clock}), open(t, Config{Clock: clock, Database: db})
	for i := range recordsPerQuery + 1 {
		must(t, notes(writer).Put(Key{"acme", "bob", fmt.Sprint(i)}, "learned", never))
	}
	copyAll(t, writer, survivor, true)
	db.down.Store(true)
	running, stop := context.WithCancel(ctx)
	stopped := make(chan struct{})
	go func() { survivor.database.run(running); close(stopped) }()
	must(t, clock.BlockUntilContext(ctx, 1))
	db.down.Store(false)
	clock.Advance(retryInterval)
	<-db.saved
	<-db.saved
	must(t, notes(survivor).Delete(Key{"acme", "bob", "0"}))
	<-db.saved
	stop()
	<-stopped

	fresh := open(t, Config{Clock: clock, Database: db})
	must(t, fresh.database.reconcile(ctx))
	expect(t, notes(fresh), Key{"acme", "bob", "0"}, "")
	if got := len(notes(fresh).List("acme", "bob")); got != recordsPerQuery {
		t.Errorf("%d records are restored", got)
	}
}
