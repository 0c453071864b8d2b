package conference

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
)

// slowDisk takes 10 ms for each write of events, and fails with the second.
type slowDisk struct {
	*memory
	writes int
}

func (d *slowDisk) AppendConferenceEvents(ctx context.Context, events []store.ConferenceEvent) error {
	time.Sleep(10 * time.Millisecond)
	d.writes++
	if d.writes == 2 {
		return errors.New("the disk has a bad moment")
	}
	return d.memory.AppendConferenceEvents(ctx, events)
}

// Conferences do ten times more in a second than the disk has writes. All is kept, once and in order, and does not fall behind.
func TestHistoryKeepsUpWithASlowDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := &slowDisk{memory: newMemory()}
		h := NewHost(Config{Store: disk, Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()})
		go h.outbox.Run(t.Context())
		want := map[store.ConferenceID][]int64{}
		for i := range 1000 {
			id := []store.ConferenceID{"a", "b", "c"}[i%3]
			want[id] = append(want[id], int64(i))
			h.writeHistory([]store.ConferenceEvent{{ConferenceID: id, Seq: int64(i)}})
			time.Sleep(time.Millisecond)
		}
		time.Sleep(20 * time.Millisecond)
		synctest.Wait()
		for id, all := range want {
			var got []int64
			for _, e := range disk.events[id] {
				got = append(got, e.Seq)
			}
			if !slices.Equal(got, all) {
				t.Errorf("conference %s has %d of its %d events: %v", id, len(got), len(all), got)
			}
		}
	})
}
