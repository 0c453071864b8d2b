package conference

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// RestrictsGuests reports whether all nodes enforce bans and restricted screen sharing. Until they do, a ban only removes.
func (h *Host) RestrictsGuests() bool {
	return h.config.GuestRestrictions == nil || h.config.GuestRestrictions()
}

// fingerprints returns those of all seats. The lock is held.
func (c *Conference) fingerprints() roster.Fingerprints {
	known := make(roster.Fingerprints, len(c.seats))
	for id, s := range c.seats {
		known[id] = s.fingerprint
	}
	return known
}

// checkBans refuses a rejoining participant only if it was banned itself, because a colleague with its caller ID may have been.
func (a *Admission) checkBans(r *roster.Roster) error {
	switch {
	case a.State == nil:
		return r.CheckBans(a.Participant, a.Role, a.Traits, a.Fingerprint)
	case a.Newcomer:
		return r.CheckBans(a.Participant, a.Role, a.State.Traits, a.Fingerprint)
	}
	return r.CheckBans(a.Participant, a.Role, a.State.Traits, roster.Fingerprint{})
}

// enforceRestoredBans applies the bans that a rejoining participant has brought along to the others. The conference's lock is held.
func (s *Seat) enforceRestoredBans(r *roster.Roster, now time.Time, rejoined []roster.Event) []roster.Event {
	if !slices.ContainsFunc(rejoined, func(e roster.Event) bool { return e.Kind == roster.BanRestored }) {
		return nil
	}
	others := s.conference.fingerprints()
	delete(others, s.id)
	return r.EnforceBans(now, others)
}

// withoutFingerprints returns the rows of events for the history, which customers read.
func withoutFingerprints(list []store.ConferenceEvent, events []roster.Event) []store.ConferenceEvent {
	if !slices.ContainsFunc(events, func(e roster.Event) bool { return e.Ban != nil }) {
		return list
	}
	events = slices.Clone(events)
	for i, e := range events {
		if e.Ban != nil {
			events[i].Ban = new(*e.Ban)
			events[i].Ban.Fingerprint = roster.Fingerprint{}
		}
	}
	return rows(list[0].ConferenceID, list[0].Seq, events)
}
