package mirror

import (
	"context"
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal"
)

// busyNode copies its stays as billing does.
type busyNode struct {
	*Shipper
	began  map[store.ParticipantID]time.Time
	copied map[store.ParticipantID]uint64
	crash  func()
}

func newBusyNode(t *testing.T, n *network) *busyNode {
	b := &busyNode{Shipper: NewShipper(n, hclog.NewNullLogger()), began: map[store.ParticipantID]time.Time{},
		copied: map[store.ParticipantID]uint64{}}
	state := journal.State{ID: store.JournalID{Node: "lost", ID: uuid.NewString()}}
	b.crash = background(t, func(ctx context.Context) error { return b.Run(ctx, func() journal.State { return state }) })
	return b
}

func (b *busyNode) talk(seconds int) {
	for range seconds {
		for id, began := range b.began {
			if round := b.Round(); b.copied[id] != round {
				b.copied[id] = round
				b.Open(store.OpenStay{Participant: store.Participant{ID: id}, Lasted: time.Since(began)})
			}
		}
		time.Sleep(time.Second)
		synctest.Wait()
	}
}

func (p *peer) tend(t *testing.T, d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Second) {
		p.vault.tend(t.Context(), time.Now())
	}
}

func TestOpenStaysAreSettledWhenTheirJournalIsAbandoned(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork(t, "far")
		b, far := newBusyNode(t, n), n.peers[0]
		b.began["long"] = time.Now()
		b.talk(int(4 * roundTime / time.Second))
		want := map[store.ParticipantID]time.Duration{"long": 4*roundTime + 30*time.Second}
		for range 500 { // more than fit into one RPC
			id := store.NewParticipantID()
			b.began[id], want[id] = time.Now(), 30*time.Second
		}
		b.began["ended"], b.began["moved"] = time.Now(), time.Now()
		b.talk(10)
		b.Add(store.XDR{ID: "ended"})
		b.Forget("moved")
		delete(b.began, "ended")
		delete(b.began, "moved")
		b.talk(20)
		b.crash()

		far.tend(t, 2*afterSilence)
		if len(far.lasted) > 0 {
			t.Fatalf("%d stays of a node that is only silent were settled", len(far.lasted))
		}
		far.abandoned = true
		for range 2 {
			far.tend(t, time.Minute)
			if !maps.Equal(far.lasted, want) {
				t.Errorf("%d stays were settled, want %d; the long one after %v", len(far.lasted), len(want), far.lasted["long"])
			}
			clear(far.lasted) // the database goes back, and loses the verdict too
			far.abandoned, far.state.Resumes = false, far.state.Resumes+1
		}
	})
}

func TestANewMirrorGetsAllOpenStays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork(t, "far", "near")
		b, far, near := newBusyNode(t, n), n.peers[0], n.peers[1]
		b.began["1"] = time.Now()
		b.talk(20)
		n.with(func() { far.down = true })
		b.talk(20)
		b.crash()
		for _, p := range n.peers {
			p.watermark, p.abandoned = time.Now().Add(-10*time.Second), true
		}
		far.tend(t, time.Minute)
		near.tend(t, time.Minute)
		if len(far.lasted) > 0 || near.lasted["1"] != 40*time.Second {
			t.Errorf("the former mirror has settled %v, the last one %v", far.lasted, near.lasted)
		}
	})
}

// The stay may have ended in the gap.
func TestAnOpenStayLastsOnlyUntilAGap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork(t, "far", "near")
		b, far := newBusyNode(t, n), n.peers[0]
		b.began["1"] = time.Now()
		b.talk(20)
		n.with(func() { far.down = true })
		b.talk(5)
		b.Add(store.XDR{ID: "1"})
		delete(b.began, "1")
		n.with(func() { far.down = false })
		b.talk(2 * int(retryMirror/time.Second))
		b.crash()
		far.abandoned = true
		far.tend(t, time.Minute)
		if far.lasted["1"] != 20*time.Second {
			t.Errorf("settled: %v", far.lasted)
		}
	})
}
