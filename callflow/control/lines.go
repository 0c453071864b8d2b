package control

import (
	"context"

	"github.com/conclave-voice/conclave/store"
)

// Commands for the calls of an office. They need call control at all nodes.
const (
	Deflect Verb = "deflect" // To: where a call that still rings goes instead. Text stands for By if the caller's call sends it
	Park    Verb = "park"    // Slot, or 0 for the first free one; the outcome has the Slot
	// Refer makes a call transfer the other party of its bridge Room to Text, and waits for the outcome. On: it hangs up instead.
	Refer Verb = "refer"
)

// Line is what a switchboard shows of a call.
type Line struct {
	User string `json:"User,omitempty"` // the SIP user whose phone has the call
	Slot int    `json:"Slot,omitempty"` // the park slot that the call stands for
	// Remote and RemoteName are the other party as the phone or the slot's lamp shows it.
	Remote     string `json:"Remote,omitempty"`
	RemoteName string `json:"RemoteName,omitempty"`
	Holds      bool   `json:"Holds,omitempty"` // the phone has put the call on hold
	// Bridge is a two-party room that the call is not in: it rings for that room, or is a park slot whose Hairpin call is in it.
	Bridge  store.RoomID `json:"Bridge,omitempty"`
	Hairpin store.CallID `json:"Hairpin,omitempty"`
	// Invited is the ad-hoc conference's room for which an outbound call rings.
	Invited store.RoomID `json:"Invited,omitempty"`
}

// BridgeOf returns the two-party room that a call is in or belongs to, or "".
func BridgeOf(c Call) store.RoomID {
	if c.Pair {
		return c.Room
	}
	return c.Bridge
}

// Peers returns the other party's call for each of some calls that has one. A party that has joined the bridge comes before a phone that
// rings for it. whole is as in Live.
func (b *Board) Peers(ctx context.Context, scope store.Scope, calls []Call) (peers map[store.CallID]Call, whole bool) {
	f := Filter{Scope: scope, Bridges: map[store.RoomID]bool{}}
	for _, c := range calls {
		if bridge := BridgeOf(c); bridge != "" {
			f.Bridges[bridge] = true
		}
	}
	if len(f.Bridges) == 0 {
		return nil, true
	}
	parties, whole := b.Live(ctx, f)
	return pairUp(calls, parties), whole
}

func pairUp(calls, parties []Call) map[store.CallID]Call {
	byBridge := map[store.RoomID][]Call{}
	for _, p := range parties {
		if bridge := BridgeOf(p); bridge != "" {
			byBridge[bridge] = append(byBridge[bridge], p)
		}
	}
	peers := map[store.CallID]Call{}
	for _, c := range calls {
		for _, p := range byBridge[BridgeOf(c)] {
			if best, found := peers[c.ID]; p.ID != c.ID && p.ID != c.Hairpin && (p.Pair || c.Pair) && (!found || p.Pair && !best.Pair) {
				peers[c.ID] = p
			}
		}
	}
	return peers
}
