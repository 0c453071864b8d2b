//go:build !race

package simulation

import (
	"crypto/rand"
	"errors"
	"runtime"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
)

// TestMemory measures the heap of what every node holds for the whole cluster.
func TestMemory(t *testing.T) {
	testenv.Long(t)
	clock := clockwork.NewRealClock()
	state, err := officestate.Open(officestate.Config{Clock: clock, MaxBytes: 32 << 20})
	if err != nil {
		t.Fatal(err)
	}
	table := officestate.NewTable[string](state, "presence.registration", officestate.Cluster)
	put := func() error {
		return table.Put(officestate.Key{Customer: customer, Owner: rand.Text()}, rand.Text()+rand.Text()+rand.Text(), time.Now().Add(time.Hour))
	}
	expectHeap(t, "record", 1000, func() { err = errors.Join(err, put()) })
	board := activity.NewBoard(store.Place{Site: "site", Node: "node"}, clock)
	expectHeap(t, "dialog", 1000, func() { board.Set(newDialog()) })
	more := 0
	for ; err == nil; more++ {
		err = put()
	}
	if !errors.Is(err, officestate.ErrFull) || more == 0 || more > items {
		t.Errorf("32 MiB are full after %d records: %v", items+more, err)
	}
}

const items = 50_000

func expectHeap(t *testing.T, item string, most uint64, add func()) {
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	for range items {
		add()
	}
	runtime.GC()
	runtime.ReadMemStats(&after)
	runtime.KeepAlive(add)
	each := (after.HeapAlloc - before.HeapAlloc) / items
	t.Logf("a %s takes %d bytes", item, each)
	if each > most {
		t.Errorf("docs/operator/sizing.md plans with %d", most)
	}
}
