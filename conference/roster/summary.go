package roster

import (
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Summary returns a snapshot: the shortest list of events whose replay yields the same members, with the same audio. These are
// not the events that actually happened.
func (r *Roster) Summary(now time.Time) []Event {
	settings := r.settings
	events := []Event{
		{Kind: Started, At: now, Settings: &settings},
		{Kind: Restored, At: now, State: &ParticipantState{Locked: r.locked, AllMuted: r.allMuted, Open: r.open}},
	}
	events = append(events, r.timeSummary(now)...)
	if r.lobby != (Lobby{On: settings.Lobby}) {
		events = append(events, Event{Kind: pick(r.lobby.On, LobbyEnabled, LobbyDisabled), At: now, LobbyVersion: r.lobby.Version})
	}
	for _, b := range r.bans.all() {
		events = append(events, b.event(BanRestored, now))
	}
	if r.sharing != (Sharing{}) {
		events = append(events, r.sharing.event(now))
	}
	if b := r.breakout; b != (Breakout{}) {
		events = append(events, Event{Kind: pick(b.Open(), BreakoutOpened, BreakoutClosed), At: now, Breakout: &b})
	}
	for _, m := range r.members {
		state, _ := r.StateOf(m.ID)
		state.Whisper, state.Breakout, state.Bans = Whisper{}, Breakout{}, nil // they have events of their own
		events = append(events, Event{Kind: Returned, At: m.JoinedAt, Participant: m.ID, Caller: m.Caller, State: &state})
		if m.Node != (store.Place{}) {
			events = append(events, Event{Kind: MixedAt, At: now, Participant: m.ID, Node: new(m.Node)})
		}
		if m.OnHold {
			events = append(events, Event{Kind: Held, At: now, Participant: m.ID, HeldByApplication: m.HeldByApplication})
		}
	}
	for _, m := range r.members {
		if whisper := m.Whisper; whisper.To != "" {
			since := now
			if !m.listenerAbsentSince.IsZero() {
				since = m.listenerAbsentSince
			}
			events = append(events, Event{Kind: WhisperStarted, At: since, Participant: m.ID, Whisper: &whisper})
		}
	}
	if !r.endAt.IsZero() {
		events = append(events, Event{Kind: EndScheduled, At: now, Until: r.endAt, Cause: r.endCause})
	}
	if q := r.question; !q.until.IsZero() {
		events = append(events, Event{Kind: StayAsked, At: now, Participant: q.to, Until: q.until})
	}
	if r.Recording().On() {
		events = append(events, Event{Kind: RecordingStarted, At: now, Recording: new(r.Recording())})
	}
	if c := r.Captions(); c != nil {
		events = append(events, Event{Kind: CaptionsStarted, At: now, Captions: c})
	}
	if r.ended {
		events = append(events, Event{Kind: Ended, At: now})
	}
	return events
}
