package conference

import (
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// A party whose call ends during an outage cannot tell the other one through the bridge. That one would rejoin, and wait in vain.

// lostBridgeTime outlasts the other party's attempts to rejoin.
const lostBridgeTime = time.Minute

// LostParty reports that the call of a bridge's party has ended. It is the format between nodes.
type LostParty struct {
	Room        store.RoomID        `json:"Room"`
	Epoch       uint64              `json:"Epoch"` // of the room's assignment to the node that gets the report
	Participant store.ParticipantID `json:"Participant"`
	// Outage is as in Parting. The link between the parties' nodes may be back before this report.
	Outage time.Duration `json:"Outage,omitzero"`
	// HungUp is set for a hang-up in a short interruption, such as a handover. The other party is then released as after any hang-up.
	HungUp bool `json:"HungUp,omitzero"`
	// Term is how often the call had failed over at the node that has given it up. Without it, the call has ended at any node.
	Term *uint64 `json:"Term,omitempty"`
	// Unreached is set if a takeover has got no response from the endpoint. The call may then continue at its old node, which is only
	// cut off from its site.
	Unreached bool `json:"Unreached,omitzero"`
}

func (p LostParty) cause() store.ReleaseCause {
	if p.HungUp {
		return store.CauseHangup
	}
	return store.CausePeerLost
}

// lostBridges has the rooms of such bridges. The host's lock guards it.
type lostBridges map[store.RoomID]lostBridge

type lostBridge struct {
	epoch   uint64
	expires time.Time
	// unsure is set if the parties may still talk at an earlier focus. They come here when that learns of this assignment.
	unsure bool
}

func (l lostBridges) has(room store.RoomID) bool {
	b, found := l[room]
	return found && !b.unsure
}

// LoseParty releases the other party of a bridge, or refuses it when it rejoins. It returns ErrEpochOver if that party may look for
// a later assignment, whose node must get the report too: one that is just joining does not get its release.
func (h *Host) LoseParty(p LostParty) error {
	of := roomUse{p.Room, store.KindMain, false}
	h.mu.Lock()
	c, over := h.rooms[of], h.isOver(of, p.Epoch)
	if c == nil && !over {
		if h.lost == nil {
			h.lost = lostBridges{}
		}
		h.lost[p.Room] = lostBridge{p.Epoch, h.config.Clock.Now().Add(lostBridgeTime), p.Unreached && !h.lost.has(p.Room)}
	}
	h.mu.Unlock()
	if c != nil {
		over = c.policy.TwoParty
		_ = c.command(func(r *roster.Roster, now time.Time) (events []roster.Event, _ error) { // fails if it has ended
			if p.Unreached && r.Member(p.Participant) != nil { // its old node still serves it
				over = r.Ended()
			} else if c.policy.TwoParty {
				if events = r.LoseParty(now, p.Participant, p.cause()); len(events) > 0 {
					c.parting.Outage = p.Outage
				}
				over = r.Ended() || len(events) > 0
			}
			return events, nil
		})
	}
	if over {
		return ErrEpochOver
	}
	return nil
}

// expireLostBridges also releases their assignments, which no conference has used.
func (h *Host) expireLostBridges() {
	var expired []store.Conference
	now := h.config.Clock.Now()
	h.mu.Lock()
	for room, b := range h.lost {
		if now.After(b.expires) {
			delete(h.lost, room)
			expired = append(expired, store.Conference{RoomID: room, Epoch: b.epoch})
		}
	}
	h.mu.Unlock()
	for _, c := range expired {
		if h.config.Closed != nil {
			h.config.Closed(c)
		}
	}
}
