package events

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func (w *world) locked(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

// endRun is the log entry that ends a run of a node.
func (w *world) endRun(node string, incarnation uint64) {
	w.locked(func() {
		for place, m := range w.nodes {
			if place.Site == node[:1] {
				m.RunEnded(node, incarnation)
			}
		}
	})
	time.Sleep(time.Second)
}

func TestEventsOfASiteThatNobodyHasAskedArrive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, c := newWorld(t), &customer{}
		here, there := w.start("a1", 0), w.start("b1", 0)
		w.setCut(true)
		time.Sleep(time.Hour)
		c.read(here, plenty)
		w.locked(func() { w.unready = errors.New("the site has no Raft group yet") })
		want := there.emit(nil, 2)
		w.locked(func() { w.unready = nil })
		want = there.emit(want, 2)
		w.setCut(false)
		time.Sleep(time.Second)
		c.read(here, plenty)
		if !slices.Equal(c.got, want) {
			t.Errorf("got %v, want %v", c.got, want)
		}
	})
}

func TestASiteWithoutReadersWritesOnceASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		node := w.start("a1", 0)
		time.Sleep(time.Hour)
		for range 100 {
			node.emit(nil, 20) // in 10 s
		}
		w.locked(func() {
			if w.batches > 11 {
				t.Errorf("%d batches in 10 s", w.batches)
			}
		})
		node.Emit(store.EventCallStarted, About{}, "waits")
		node.Subscribe(Subscription{})
		time.Sleep(2 * batchPause)
		if n := node.Stats().Published; n != 2001 {
			t.Errorf("%d events are published when a reader has come", n)
		}
	})
}

func TestASiteKeepsFewerEventsUntilItsFirstReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := newWorld(t).start("a1", 0)
		node.emit(nil, keepUnread+5)
		node.Subscribe(Subscription{})
		node.emit(nil, 100)
		if page, _ := node.Own(Place{}); page.Next != 6 {
			t.Errorf("the oldest event has the number %d", page.Next)
		}
	})
}

func TestAnOlderBatchHidesNoNewerEvent(t *testing.T) {
	l := &log{keep: 10}
	l.add(Place{"era", 1}, []*Event{{At: time.Unix(1, 0)}, {At: time.Unix(3, 0)}, {At: time.Unix(1, 0)}}, time.Time{})
	if page := l.read(PageRequest{Since: time.Unix(2, 0)}); page.Next != 2 {
		t.Errorf("a reader begins at %d", page.Next)
	}
}

func TestReadersAreToldOfAFailedNodeOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		a1, a2, a3, b1 := w.start("a1", 0), w.start("a2", 0), w.start("a3", 0), w.start("b1", 0)
		readers := map[*customer]*member{{}: a2, {filter: Filter{Customer: "acme", Types: []store.EventType{store.EventQueueLeft}}}: b1}
		expect := func(when, want string) {
			t.Helper()
			for c, at := range readers {
				c.read(at, plenty)
				if fmt.Sprint(c.got) != want {
					t.Errorf("%s, a reader at %s has %v, want %s", when, at.place.Node, c.got, want)
				}
			}
		}
		expect("at first", "[]")
		w.locked(func() { w.leader = "a1" })
		a3.stop()
		w.endRun("a3", 1)
		expect("after an orderly stop", "[]")
		w.endRun("a3", 2)
		expect("after a failure", "[lost a]")

		w.locked(func() { w.leader = "" })
		w.endRun("a3", 3)
		a1.stop()
		w.locked(func() { w.leader = "a2" })
		time.Sleep(2 * waitTime) // b1 may still be waiting for a1's answer
		expect("after a failure that the old leader has not reported", "[lost a lost a]")
	})
}
