package roster

import (
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Whisper: a member is heard by only one other member. A coach still hears everybody. In a private talk, each of the two
// hears only the other.

// Aside is a member's whisper state. The zero value means that everybody hears the member.
type Aside struct {
	To      store.ParticipantID `json:"to,omitempty"`      // the only listener; empty: everybody
	Private bool                `json:"private,omitempty"` // the member hears only whispers addressed to it
}

// ErrToItself means that the speaker and the listener of a whisper are the same participant.
var ErrToItself = errors.New("a participant cannot whisper to itself; name another participant")

// TalkAside starts a member's whisper to another member, or ends it. Any member may end its own whisper.
func (r *Roster) TalkAside(now time.Time, id store.ParticipantID, a Aside, by By) ([]Event, error) {
	m, other := r.Member(id), r.Member(a.To)
	switch {
	case m == nil || a.To != "" && (other == nil || other.InLobby || m.InLobby):
		return nil, ErrNotIn
	case m == other:
		return nil, ErrToItself
	case r.ended:
		return nil, ErrEnded
	case a.To == "" && by.Participant == id:
	default:
		if err := r.mayModerate(by); err != nil {
			return nil, err
		}
	}
	if other != nil && other.Group != m.Group {
		return nil, fmt.Errorf("%w: the two are in different breakout rooms; move one of them first", ErrUnsuitable)
	}
	s := r.step(now, by)
	if m.Aside == a {
		return nil, nil
	}
	s.talkToAll(m)
	if other == nil {
		return s.events, nil
	}
	if a.Private {
		s.talkToAll(other)
		s.emit(Event{Kind: TalksAside, Participant: other.ID, Aside: &Aside{To: id, Private: true}})
	}
	s.emit(Event{Kind: TalksAside, Participant: id, Aside: &a})
	if other.HandRaised { // that is what it was raised for
		s.emit(Event{Kind: HandLowered, Participant: other.ID})
	}
	return s.events, nil
}

// talkToAll ends what a member says aside, for both who talk in private.
func (s *step) talkToAll(m *Member) {
	was := m.Aside
	if was.To == "" {
		return
	}
	s.emit(Event{Kind: TalksToAll, Participant: m.ID})
	if other := s.r.Member(was.To); was.Private && other != nil && other.Aside == (Aside{To: m.ID, Private: true}) {
		s.emit(Event{Kind: TalksToAll, Participant: other.ID})
	}
}

// desert ends what members say to one who is gone. They may be in the middle of a word that is not for all, so that they are
// muted until they say otherwise.
func (s *step) desert(gone func(*Member) bool) {
	for _, m := range s.r.members {
		if m.Aside.To == "" || !gone(m) {
			continue
		}
		s.mute(m)
		s.emit(Event{Kind: TalksToAll, Participant: m.ID})
	}
}

// isForsaken says whether a member talks in private to one who is in, but who talks to others: that one came back earlier, or later.
func (r *Roster) isForsaken(m *Member) bool {
	other := r.Member(m.Aside.To)
	return m.Aside.Private && other != nil && other.Aside != Aside{To: m.ID, Private: true}
}

// await notes since when members talk to one who is not in: it may have been lost, and come back.
func (r *Roster) await(now time.Time) {
	for _, m := range r.members {
		switch {
		case m.Aside.To == "" || r.Member(m.Aside.To) != nil:
			m.awaits = time.Time{}
		case m.awaits.IsZero():
			m.awaits = now
		}
	}
}

// Asks returns the default whisper target for a moderator: the first participant with a raised hand, or else the last one to
// join. It is in the moderator's room.
func (r *Roster) Asks(moderator store.ParticipantID) (store.ParticipantID, bool) {
	var last store.ParticipantID
	var room Group
	if m := r.Member(moderator); m != nil {
		room = m.Group
	}
	for _, m := range r.members {
		switch {
		case m.ID == moderator, m.InLobby, m.Group != room:
		case m.HandRaised:
			return m.ID, true
		default:
			last = m.ID
		}
	}
	return last, last != ""
}
