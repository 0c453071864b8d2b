package billing

import (
	"context"

	"github.com/conclave-voice/conclave/store"
)

// NoteMedia ends a stay's wait for media. The store learns of it at once, in case the node crashes.
func NoteMedia(ctx context.Context, s *Stay) {
	s.Participant.AwaitsMedia = false
	if s.unpaid {
		return
	}
	if err := s.service.store.TakeStay(ctx, reserving(s.Participant, s.Reserved()), s.Reserved()); err != nil {
		s.service.logger.Warn("failed to record that a stay has media", "participant", s.Participant.ID, "error", err)
	}
}

// lackedMedia reports whether a stay's call never had a media path. One that has clearly outlasted the timeout had one, whatever its
// mark says: a write may be lost, and a node of an earlier release does not clear the mark.
func lackedMedia(d store.DeadStay) bool {
	return d.Participant.AwaitsMedia && d.LastSeen.Sub(d.Participant.JoinedAt) <= store.MediaPathTimeout+store.MaxHeartbeat
}
