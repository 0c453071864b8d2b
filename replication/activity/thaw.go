package activity

import (
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// While a node stalls, its calls may fail over and end. It learns that only seconds after its thaw, and must not light their lamps again
// meanwhile. So it reports its dialogs as unconfirmed, and other nodes then leave them as they are: shown or not.

const (
	// stallTime is the pause between two calls of Expire that indicates a stall.
	stallTime = 3 * time.Second
	// confirmTime is how long a dialog stays unconfirmed at most. A call that rings never calls Confirm.
	confirmTime = 5 * time.Second
)

// thaw has the doubts after this node's last stall. The board's lock guards all but pending.
type thaw struct {
	awake       time.Time // of the last Expire; zero outside a cluster
	at          time.Time
	unconfirmed map[store.CallID]bool
	pending     atomic.Bool // there may be unconfirmed dialogs
}

// unnoticed reports whether the node has stalled since the last Expire.
func (t *thaw) unnoticed(now time.Time) bool {
	return !t.awake.IsZero() && now.Sub(t.awake) > stallTime
}

// doubts spares the places in queues, which light no lamp, and which need not have a call that could confirm them.
func (t *thaw) doubts(d Dialog, now time.Time) bool {
	return d.hasLamp() && (t.unconfirmed[d.Call] || t.unnoticed(now))
}

// Confirm notes that a call of this node has survived all stalls. It is cheap enough for each of a call's ticks.
func (b *Board) Confirm(id store.CallID) {
	if b.thaw.pending.Load() {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.confirm(id)
	}
}

func (b *Board) confirm(id store.CallID) {
	own := b.nodes[b.place]
	if _, published := own.dialogs[id]; published && b.thaw.unconfirmed[id] && own.inherited[id].IsZero() {
		delete(b.thaw.unconfirmed, id)
		b.own.Touch(id)
	}
}

// watchStalls begins and ends the doubts. The lock is held.
func (b *Board) watchStalls() {
	t, now := &b.thaw, b.clock.Now()
	switch {
	case t.unnoticed(now):
		t.at, t.unconfirmed = now, map[store.CallID]bool{}
		for id := range b.nodes[b.place].dialogs {
			t.unconfirmed[id] = true
		}
	case now.Sub(t.at) >= confirmTime:
		for id := range t.unconfirmed {
			b.confirm(id)
		}
		t.unconfirmed = nil
	}
	t.awake = now
	t.pending.Store(len(t.unconfirmed) > 0)
}
