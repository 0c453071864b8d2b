package roster

import (
	"cmp"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// SetHand raises or lowers a participant's hand.
func (r *Roster) SetHand(now time.Time, id store.ParticipantID, raised bool) []Event {
	if m := r.Member(id); m != nil {
		return r.toggle(now, By{Participant: id}, id, m.HandRaised, raised, HandRaised, HandLowered)
	}
	return nil
}

// LowerHands lowers a participant's hand for a moderator. Without an id it lowers all hands in the moderator's room.
func (r *Roster) LowerHands(now time.Time, id store.ParticipantID, by By) ([]Event, error) {
	return r.moderate(now, by, func(s *step) error {
		moderator := r.Member(by.Participant)
		for _, m := range RaisedHands(r.members) {
			if m.ID == id || id == "" && (moderator == nil || m.Group == moderator.Group) {
				s.emit(Event{Kind: HandLowered, Participant: m.ID})
			}
		}
		return nil
	})
}

// RaisedHands returns the members outside the lobby whose hands are raised, the earliest first.
func RaisedHands(members []*Member) (queue []*Member) {
	for _, m := range members {
		if m.HandRaised && !m.InLobby {
			queue = append(queue, m)
		}
	}
	slices.SortStableFunc(queue, func(a, b *Member) int { return cmp.Compare(a.Order.HandRaisedAt, b.Order.HandRaisedAt) })
	return queue
}

// afterAllHands returns the HandRaisedAt of a new hand. The clock of an earlier focus may have been ahead.
func afterAllHands(members []*Member, now time.Time) int64 {
	at := now.UnixMilli()
	for _, m := range members {
		at = max(at, m.Order.HandRaisedAt+1)
	}
	return at
}
