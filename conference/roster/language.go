package roster

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// ErrNoLanguage means that the room has no channel for a language.
var ErrNoLanguage = errors.New("the room has no channel for this language")

// Languages returns the room's language channels. The slice must not be modified.
func (r *Roster) Languages() []string { return r.settings.Languages }

// NextLanguage returns the channel that follows another. The floor, "", comes before the first and after the last.
func (r *Roster) NextLanguage(after string) string {
	if next := slices.Index(r.Languages(), after) + 1; next < len(r.Languages()) {
		return r.Languages()[next]
	}
	return ""
}

// ChannelFor returns the channel that suits a caller's language, as de suits de-AT, or "".
func (r *Roster) ChannelFor(language string) (channel string) {
	base := func(tag string) string { return strings.ToLower(strings.SplitN(tag, "-", 2)[0]) }
	for _, tag := range r.Languages() {
		if strings.EqualFold(tag, language) {
			return tag
		}
		if channel == "" && base(tag) == base(language) {
			channel = tag
		}
	}
	return channel
}

// SetLanguage sets a member's channel, or with "" the floor, and whether it interprets into it. Listeners choose for themselves.
// Only moderators appoint and release interpreters, who are muted by either change.
func (r *Roster) SetLanguage(now time.Time, id store.ParticipantID, language string, interprets bool, by By) ([]Event, error) {
	m := r.Member(id)
	if m == nil {
		return nil, ErrNotIn
	}
	known := slices.IndexFunc(r.Languages(), func(tag string) bool { return strings.EqualFold(tag, language) })
	switch err := r.mayModerate(by); {
	case err != nil && (r.ended || by.Participant != id || interprets || m.Interprets):
		return nil, err
	case known >= 0:
		language = r.Languages()[known]
	case language == "" && interprets:
		return nil, fmt.Errorf("%w: an interpreter cannot speak into the floor; name one of %q", ErrNoLanguage, r.Languages())
	case language != "":
		return nil, fmt.Errorf("%w: it has %q", ErrNoLanguage, r.Languages())
	}
	if interprets && (m.InLobby || m.Program || m.Role == store.RoleListenOnly) {
		return nil, fmt.Errorf("%w: an interpreter must be an admitted caller who may speak", ErrUnsuitable)
	}
	s := r.step(now, by)
	s.setLanguage(m, language, interprets)
	return s.events, nil
}

func (s *step) setLanguage(m *Member, language string, interprets bool) {
	if m.Language == language && m.Interprets == interprets {
		return
	}
	was := m.Interprets
	if was || interprets {
		s.mute(m)
	}
	s.emit(Event{Kind: LanguageChanged, Participant: m.ID, Language: language, Interprets: interprets})
	if was != interprets && s.r.allMuted && !m.Moderates() && m.MutedByModerator == interprets {
		s.emit(Event{Kind: pick(interprets, ModUnmuted, ModMuted), Participant: m.ID})
	}
	if interprets && !slices.ContainsFunc(s.r.members, m.sharesChannel) {
		s.unmuteOrRequest(m)
	}
}

// sharesChannel reports whether another interpreter has the turn in m's channel.
func (m *Member) sharesChannel(other *Member) bool {
	return other != m && m.Interprets && other.Interprets && other.Language == m.Language && m.Group == 0 && other.Group == 0 && !other.Muted
}

// takeTurn mutes the colleagues of an interpreter who has unmuted itself.
func (s *step) takeTurn(m *Member) {
	if !m.Interprets {
		return
	}
	for _, other := range s.r.members {
		if m.sharesChannel(other) {
			s.mute(other)
		}
	}
}
