package conference

import (
	"time"

	"github.com/conclave-voice/conclave/store"
)

// The release of a bridge's party goes to the node that has its seat. A call that moves to another node just then misses it, so that
// node asks the focus.

// HangupQuery names the main conference of a bridge. It is the format between nodes.
type HangupQuery struct {
	Room  store.RoomID `json:"Room"`
	Epoch uint64       `json:"Epoch"`
}

// Hangup is the end of a bridge by one of its parties. It is the format between nodes.
type Hangup struct {
	// Found is false if the bridge goes on, has ended in another way, or is forgotten.
	Found bool          `json:"Found"`
	Ago   time.Duration `json:"Ago,omitzero"`
	// Q850 and Outage are as in Parting.
	Q850   store.Q850    `json:"Q850,omitzero"`
	Outage time.Duration `json:"Outage,omitzero"`
}

// Release returns the release that the other party has missed.
func (h Hangup) Release(now time.Time) Release {
	return Release{Cause: store.CauseHangup, Parting: Parting{Q850: h.Q850, Outage: h.Outage}, At: now.Add(-h.Ago)}
}

// hangup is the focus's record of a Hangup.
type hangup struct {
	at time.Time
	Parting
}

// noteHangup takes the end of the conference. The lock is held.
func (c *Conference) noteHangup(cause store.ReleaseCause) {
	if c.policy.TwoParty && cause == store.CauseHangup {
		c.hangup.Store(&hangup{c.host.config.Clock.Now(), c.parting})
	}
}

// Hangup tells whether a party has ended a bridge of this node.
func (h *Host) Hangup(q HangupQuery) Hangup {
	of := roomUse{q.Room, store.KindMain, false}
	h.mu.Lock()
	defer h.mu.Unlock()
	last := h.over[of]
	if c := h.rooms[of]; c != nil && c.row.Epoch == q.Epoch { // its end may not be written yet
		last = endedEpoch{q.Epoch, c.hangup.Load()}
	}
	if last.epoch != q.Epoch || last.hangup == nil {
		return Hangup{}
	}
	return Hangup{Found: true, Ago: h.config.Clock.Since(last.hangup.at), Q850: last.hangup.Q850, Outage: last.hangup.Outage}
}
