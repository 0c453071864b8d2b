package events

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
)

// A customer comes back with its cursor after another one has flooded the stream: at the same site, and at another.
func TestAFloodCostsOtherCustomersNothing(t *testing.T) {
	for _, readsAt := range []int{0, 1} {
		for _, before := range []int{0, 1} { // without an event, the cursor has only a time
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t)
				nodes := []*member{w.start("a1", 4000), w.start("b1", 4000)}
				quiet, loud := &customer{filter: Filter{Customer: "quiet"}}, &customer{filter: Filter{Customer: "loud"}}
				var want []string
				emit := func(n, floodEach int) {
					for range n {
						want = append(want, fmt.Sprint(len(want)))
						nodes[0].Emit(store.EventCallStarted, About{Customer: "quiet"}, want[len(want)-1])
						for range floodEach {
							nodes[0].Emit(store.EventApplicationError, About{Customer: "loud"}, "noise")
						}
					}
					time.Sleep(time.Second)
				}
				quiet.read(nodes[readsAt], plenty)
				loud.read(nodes[readsAt], plenty)
				emit(before, 0)
				if before > 0 {
					quiet.read(nodes[readsAt], plenty)
				}
				emit(pageSize+50, 40)
				quiet.read(nodes[readsAt], 100)
				quiet.read(nodes[readsAt], plenty)
				if !slices.Equal(quiet.got, want) {
					t.Errorf("at node %d the quiet customer gets %v", readsAt, quiet.got)
				}
				loud.read(nodes[readsAt], plenty)
				if loud.got[0] != "lost a" || slices.Contains(loud.got[1:], "lost a") {
					t.Errorf("at node %d the loud customer is not told of its loss once: %v", readsAt, loud.got[:3])
				}
				if archived := nodes[0].Archived("quiet", Place{}); len(archived) < 200 || string(archived[0].Data) != `"0"` {
					t.Errorf("%d events are archived for webhooks", len(archived))
				}
			})
		}
	}
}

func TestTheLargestBacklogsGiveWay(t *testing.T) {
	l := &log{keep: 100}
	l.add(Place{"era", 1}, []*Event{{About: About{Customer: "quiet"}}}, time.Time{})
	for i := range 2000 {
		l.add(l.end(), []*Event{{At: time.Unix(int64(i), 0), About: About{Customer: store.CustomerID(fmt.Sprint(i % 20))}}}, time.Time{})
	}
	if page := l.read(PageRequest{Place: Place{"era", 1}, Customer: "quiet"}); !page.Gap.IsZero() || len(page.Numbers) != 1 || l.older.size > 50 {
		t.Errorf("%+v, with %d events in the archive", page, l.older.size)
	}
}

// While the site takes no events, one customer cannot fill the queue, and only that customer is told of a loss.
func TestTheQueueKeepsRoomForEachCustomer(t *testing.T) {
	h := New(Config{Clock: clockwork.NewFakeClock()})
	for range maxUnpublished {
		h.Emit(store.EventApplicationError, About{Customer: "loud"}, nil)
	}
	h.Emit(store.EventCallEmergency, About{Customer: "loud"}, nil)
	h.Emit(store.EventCallStarted, About{Customer: "quiet"}, nil)
	told := map[store.CustomerID][]store.EventType{}
	for batch := h.batch(); len(batch) > 0; batch = h.batch() {
		for _, e := range batch {
			for _, reader := range []store.CustomerID{"loud", "quiet"} {
				if (Filter{Customer: reader}).passes(e) {
					told[reader] = slices.Compact(append(told[reader], e.Type))
				}
			}
		}
	}
	if got := fmt.Sprint(told); got != "map[loud:[application.error call.emergency stream.lost] quiet:[call.started]]" {
		t.Error(got)
	}
}
