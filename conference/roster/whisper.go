package roster

import (
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Whisper: a member is heard by only one other member. A coach still hears everybody. In a private talk, each of the two
// hears only the other.

// Whisper is a member's whisper state. The zero value means that everybody hears the member.
type Whisper struct {
	To      store.ParticipantID `json:"to,omitempty"`      // the only listener; empty: everybody
	Private bool                `json:"private,omitempty"` // the member hears only whispers addressed to it
}

// ErrWhisperToSelf means that the speaker and the listener of a whisper are the same participant.
var ErrWhisperToSelf = errors.New("a participant cannot whisper to itself; name another participant")

// SetWhisper starts a member's whisper to another member, or ends it. Any member may end its own whisper.
func (r *Roster) SetWhisper(now time.Time, id store.ParticipantID, a Whisper, by By) ([]Event, error) {
	m, other := r.Member(id), r.Member(a.To)
	switch {
	case m == nil || a.To != "" && (other == nil || other.InLobby || m.InLobby):
		return nil, ErrNotIn
	case m == other:
		return nil, ErrWhisperToSelf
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
	if m.Whisper == a {
		return nil, nil
	}
	s.endWhisper(m)
	if other == nil {
		return s.events, nil
	}
	if a.Private {
		s.endWhisper(other)
		s.emit(Event{Kind: WhisperStarted, Participant: other.ID, Whisper: &Whisper{To: id, Private: true}})
	}
	s.emit(Event{Kind: WhisperStarted, Participant: id, Whisper: &a})
	if other.HandRaised { // the whisper answers the raised hand
		s.emit(Event{Kind: HandLowered, Participant: other.ID})
	}
	return s.events, nil
}

// endWhisper ends a member's whisper; in a private talk, for both members.
func (s *step) endWhisper(m *Member) {
	was := m.Whisper
	if was.To == "" {
		return
	}
	s.emit(Event{Kind: WhisperEnded, Participant: m.ID})
	if other := s.r.Member(was.To); was.Private && other != nil && other.Whisper == (Whisper{To: m.ID, Private: true}) {
		s.emit(Event{Kind: WhisperEnded, Participant: other.ID})
	}
}

// endWhispersTo ends the whispers to a listener who is gone. The speakers may be in the middle of a private word, so they are muted until
// they unmute.
func (s *step) endWhispersTo(gone func(*Member) bool) {
	for _, m := range s.r.members {
		if m.Whisper.To == "" || !gone(m) {
			continue
		}
		s.mute(m)
		s.emit(Event{Kind: WhisperEnded, Participant: m.ID})
	}
}

// isOneSidedWhisper reports whether a member talks in private to one who is present but talks to others, having rejoined earlier or later.
func (r *Roster) isOneSidedWhisper(m *Member) bool {
	other := r.Member(m.Whisper.To)
	return m.Whisper.Private && other != nil && other.Whisper != Whisper{To: m.ID, Private: true}
}

// noteAbsentListeners records since when a whisper's listener has been absent. It may have been lost, and may rejoin.
func (r *Roster) noteAbsentListeners(now time.Time) {
	for _, m := range r.members {
		switch {
		case m.Whisper.To == "" || r.Member(m.Whisper.To) != nil:
			m.listenerAbsentSince = time.Time{}
		case m.listenerAbsentSince.IsZero():
			m.listenerAbsentSince = now
		}
	}
}

// DefaultWhisperTarget returns the default whisper target for a moderator: the participant who raised a hand first, or else the last one
// to join. It is in the moderator's room.
func (r *Roster) DefaultWhisperTarget(moderator store.ParticipantID) (store.ParticipantID, bool) {
	var last store.ParticipantID
	var room Group
	if m := r.Member(moderator); m != nil {
		room = m.Group
	}
	for _, m := range append(RaisedHands(r.members), r.members...) {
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
