package standby

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/transfer"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// A BYE to a lost site is lost too, and only the 481 to the takeover shows the hang-up. That response is believed if the endpoint
// is known to accept this node. A phone filters all requests alike, so OPTIONS tell. A trunk may answer those from anywhere, and yet
// look its dialogs up by their source, so it must have accepted the takeover of another call.

const (
	// evidenceTime is how long a 481 waits for a sign that its endpoint accepts this node.
	evidenceTime = 3 * time.Second
	// recentTime outlasts the takeover of a site.
	recentTime = 2 * call.RecoveryTimeout
)

// Accepted implements call.Hangups.
func (a *Adopter) Accepted(d signaling.DialogState) {
	if hop, found := hopOf(d); found {
		a.accepting.add(hop, a.config.Clock.Now())
	}
}

// HasHungUp implements call.Hangups.
func (a *Adopter) HasHungUp(u call.UnknownDialog) bool {
	if !u.Certain && (!a.acceptsThisNode(u) || a.Alive(u.Site)) { // a site that is back finds out itself
		return false
	}
	a.hungUp.add(u.Call, a.config.Clock.Now())
	return true
}

func (a *Adopter) acceptsThisNode(u call.UnknownDialog) bool {
	hop, found := hopOf(u.Dialog)
	if !found {
		return false
	}
	if u.Phone && len(u.Dialog.RouteSet) == 0 {
		ctx, cancel := context.WithTimeout(context.Background(), evidenceTime)
		defer cancel()
		return a.config.Probe(ctx, hop) == nil
	}
	accepts := func() bool { return a.accepting.has(hop, a.config.Clock.Now()) }
	a.await(evidenceTime, accepts)
	return accepts()
}

// hopOf also returns the next hop of a registered phone, which another site reaches without its flow unless a NAT is in the way.
func hopOf(d signaling.DialogState) (_ signaling.NextHop, found bool) {
	d.Registered = false
	return d.NextHop()
}

// passHangupOn is for a group that stays behind. If its only endpoint has hung up, a party at another site may wait beyond its
// hairpins. A room goes on without that endpoint, and a bridge without its transferor.
func (a *Adopter) passHangupOn(g group) {
	if len(g.Endpoints) != 1 || !a.hungUp.has(g.Endpoints[0].Call, a.config.Clock.Now()) || mayBeTransferring(g.Endpoints[0]) {
		return
	}
	var hairpins []*call.Checkpoint
	for _, h := range g.Hairpins {
		cp, err := call.ReadCheckpoint(h.State)
		if err != nil {
			return
		}
		hairpins = append(hairpins, cp)
	}
	if slices.ContainsFunc(hairpins, isInRoom) {
		return
	}
	for _, cp := range hairpins {
		a.config.EndBridge(cp)
	}
}

func mayBeTransferring(e adoptee) bool {
	var transferor transfer.Saved
	var party member.Saved
	cp, err := call.ReadCheckpoint(e.State)
	if err != nil || cp.Decode(&transferor) != nil || cp.Decode(&party) != nil {
		return true
	}
	return transferor.Transfer != nil || party.Redial != nil
}

func isInRoom(cp *call.Checkpoint) bool {
	room := member.RoomOf(cp.JSON())
	return room.ID != "" && !conference.PolicyOf(room).TwoParty
}

// recent is a set whose keys expire after recentTime. The zero value is empty. Any goroutine may use it.
type recent[K comparable] struct {
	mu     sync.Mutex
	added  map[K]time.Time
	pruned time.Time
}

func (r *recent[K]) add(key K, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.added == nil {
		r.added = map[K]time.Time{}
	}
	if now.Sub(r.pruned) >= recentTime {
		r.pruned = now
		maps.DeleteFunc(r.added, func(_ K, at time.Time) bool { return now.Sub(at) >= recentTime })
	}
	r.added[key] = now
}

func (r *recent[K]) has(key K, now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return now.Sub(r.added[key]) < recentTime
}
