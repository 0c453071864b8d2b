package focus

import (
	"context"
	"time"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

// Locator knows where the conferences of this site should run.
type Locator interface {
	// Current returns this node's knowledge of a room of its site, without an RPC.
	Current(room store.RoomID) (sites.Assignment, bool)
	// Healed reports whether the callers of the room's local conference can join the main one again.
	Healed(room store.Room, alone bool) bool
	// Healing reports whether the room's home site answers again, even if it is not trusted yet.
	Healing(room store.Room) bool
}

// shortPartition is 30 s, and the time that a node may need to see the repair.
const shortPartition = 37 * time.Second

// MergeLocal moves the callers of local conferences to the main ones after a partition, if their rooms ask for it, or if a short
// partition has taken callers out of the main conference.
func (s *Service) MergeLocal() {
	for _, c := range s.config.Host.Conferences() {
		if c.Row().Kind != store.KindLocal {
			continue
		}
		room := c.Room()
		merges := room.AfterCut == store.AfterCutBridge || c.CanReturn(shortPartition, s.config.Locator.Healing(room.Room))
		switch healed, leaving := s.config.Locator.Healed(room.Room, c.Alone()), c.Leaving(); {
		case leaving && !healed:
			c.StayLocal()
		case merges && !leaving && healed:
			s.node.Logger.Info("merging a local conference into the main one", "conference", c.ID(), "room", room.ID)
			c.GoHome()
		}
	}
}

// LoseParty ends a bridge whose party has gone during an outage; see conference.Host.LoseParty. It ignores the report of a node
// that was cut off while another one took the call over.
func (s *Service) LoseParty(p conference.LostParty) error {
	if p.Term != nil && s.Fence(p.Participant, *p.Term) != nil {
		return nil
	}
	return s.config.Host.LoseParty(p)
}

// Hangup tells whether a party has ended a bridge; see conference.Host.Hangup.
func (s *Service) Hangup(q conference.HangupQuery) conference.Hangup { return s.config.Host.Hangup(q) }

// Supersede ends the conferences whose rooms have a newer assignment. The ingress of each caller moves it.
func (s *Service) Supersede() {
	for _, c := range s.config.Host.Conferences() {
		room := c.Row().RoomID
		if current, assigned := s.config.Locator.Current(room); assigned {
			s.config.Host.Supersede(room, current.Kind, current.Epoch)
		}
	}
}

// Nodes returns this node and all other live ones.
func (s *Service) Nodes() []store.Place {
	if s.config.Peers == nil {
		return []store.Place{s.node.Place}
	}
	return append([]store.Place{s.node.Place}, s.config.Peers.Others()...)
}

// Running queries the conferences of any node. It returns none if that node does not answer.
func (s *Service) Running(ctx context.Context, node store.Place, q conference.Query) []conference.Running {
	found, _ := s.Query(ctx, node, q)
	return found
}

// Query is Running that also reports whether the node has answered.
func (s *Service) Query(ctx context.Context, node store.Place, q conference.Query) (_ []conference.Running, answered bool) {
	if node == s.node.Place {
		return s.config.Host.Running(q), true
	}
	found, err := s.config.Peers.Running(ctx, node, q)
	if err != nil {
		s.node.Logger.Debug("querying the conferences of a node failed", "node", node.Node, "error", err)
	}
	return found, err == nil
}

// RestrictsGuests is conference.Host.RestrictsGuests.
func (s *Service) RestrictsGuests() bool { return s.config.Host.RestrictsGuests() }
