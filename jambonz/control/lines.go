package control

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/store"
)

// Commands for the calls of an office. They need call control at all nodes.
const (
	Deflect Verb = "deflect" // To: where a call that still rings goes instead. Text stands for By if the caller's call sends it
	Park    Verb = "park"    // Slot, or 0 for the first free one; the outcome has the Slot
	// Refer makes a call transfer the other party of its bridge Room to Text, and waits for the outcome. On: it hangs up instead.
	Refer Verb = "refer"
)

// Peers returns the other party's call for each of some calls that has one. A party that has joined the bridge comes before a phone that
// rings for it. whole is as in Live.
func (b *Board) Peers(ctx context.Context, scope store.Scope, calls []callinfo.Call) (peers map[store.CallID]callinfo.Call, whole bool) {
	f := callinfo.Filter{Scope: scope, Bridges: map[store.RoomID]bool{}}
	for _, c := range calls {
		if bridge := callinfo.BridgeOf(c); bridge != "" {
			f.Bridges[bridge] = true
		}
	}
	if len(f.Bridges) == 0 {
		return nil, true
	}
	parties, whole := b.Live(ctx, f)
	return pairUp(calls, parties), whole
}

func pairUp(calls, parties []callinfo.Call) map[store.CallID]callinfo.Call {
	byBridge := map[store.RoomID][]callinfo.Call{}
	for _, p := range parties {
		if bridge := callinfo.BridgeOf(p); bridge != "" {
			byBridge[bridge] = append(byBridge[bridge], p)
		}
	}
	peers := map[store.CallID]callinfo.Call{}
	for _, c := range calls {
		for _, p := range byBridge[callinfo.BridgeOf(c)] {
			if best, found := peers[c.ID]; p.ID != c.ID && p.ID != c.Hairpin && (p.Pair || c.Pair) && (!found || p.Pair && !best.Pair) {
				peers[c.ID] = p
			}
		}
	}
	return peers
}
